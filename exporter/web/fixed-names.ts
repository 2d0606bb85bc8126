import { measuredTime, shortTime } from '../model/durations.js';
import type { ResourceFigures } from '../model/figures.js';
import { listFixedNames, namingAdvice, USE_WORDS } from '../text/fixed-names.js';
import { html, type Part } from './html.js';
import {
  lockLink,
  NOT_KNOWN,
  overviewUrl,
  placeLink,
  type Scene,
  storesOf,
  type View,
  withCode,
} from './parts.js';
import { table } from './table.js';

const ROWS = 10;

/**
 * Lists the keys that contain no id and therefore share one resource, with the settings that give each its own.
 * @param all all resources, including those that the page's filter hides
 */
export function fixedNamesSection(scene: Scene, all: readonly ResourceFigures[], view: View): Part {
  const names = listFixedNames(scene.resources, all, view.all ? undefined : ROWS);
  const { locks, setting, omitted } = names;
  if (locks.length === 0) return undefined;
  const list = table(locks, [
    { title: 'Lock', kind: 'wide', cell: lockLink },
    { title: 'Resource', cell: (lock) => placeLink(lock, storesOf(scene)) },
    { title: 'Used as', cell: ({ use }) => (use ? USE_WORDS[use] : NOT_KNOWN) },
    {
      title: 'Usually held up to',
      kind: 'number',
      cell: ({ usualHoldMs }) => (usualHoldMs === null ? NOT_KNOWN : measuredTime(usualHoldMs)),
    },
    {
      title: 'Last used',
      kind: 'number',
      cell: ({ usedAtMs }) => `${shortTime(Math.max(0, scene.nowMs - usedAtMs))} ago`,
    },
  ]);
  return html`<section id="names"><h2>Locks with fixed names <small>since the start</small></h2>${list}
${omitted > 0 && html`<p class="note"><a href="${overviewUrl({ ...view, all: true }, 'names')}">Show ${omitted} more</a></p>`}
<p class="note">${withCode(namingAdvice(names).join(' '))}</p>
${setting.length > 0 && html`<div class="card" tabindex="0" role="region" aria-label="Setting"><pre>${setting.join('\n')}</pre></div>`}</section>`;
}
