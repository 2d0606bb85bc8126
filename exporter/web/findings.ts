import { firstToRead } from '../findings/first-to-read.js';
import { judgeFinding, rowOf } from '../findings/kinds.js';
import { repairOf } from '../findings/repair.js';
import type { ShownFinding } from '../findings/shown-finding.js';
import { groupBy } from '../model/basics.js';
import { shortTime } from '../model/durations.js';
import { RECENT_MS } from '../model/figures.js';
import { byGravity } from '../store/queries/verdict.js';
import { revealedKeyText, shortPartyText } from '../text/names.js';
import { otherHolderText, writesText } from '../text/repair.js';
import { type Html, html, type Part } from './html.js';
import { amount, placeLink, type Scene, storesOf } from './parts.js';

type Group = readonly [ShownFinding, ...ShownFinding[]];
type Context = Pick<Scene, 'findings' | 'stores' | 'nowMs'>;

interface Listing {
  /** With `resource`, all findings of a resource share one line, so that a burst of them does not fill the list. */
  readonly linePer: 'resource' | 'finding';
  /** Maximum number of lines to show for each kind of finding. */
  readonly limit: number;
  /** Text or link that is shown after "N more:" when lines are left out. */
  readonly rest: Part;
  /** Says which findings the exporter has evicted. */
  readonly cut?: string | undefined;
}

/**
 * Renders the findings (records of locks that expired, were lost or had two holders), grouped by kind. Kinds with
 * recent findings come first, and among them the most serious.
 */
export function findingsSection(scene: Context, listing: Listing): Html {
  const groups = [...groupBy(scene.findings, titleOf).values()].sort(
    ([a], [b]) => Number(isOld(a, scene)) - Number(isOld(b, scene)) || byGravity(a, b),
  );
  return html`<section>
<h2>Findings <small>as far as the exporter remembers</small></h2>
${listing.cut && html`<p class="warn">${listing.cut}</p>`}
<div class="card">${groups.map((group) => kindGroup(group, scene, listing))}</div>
</section>`;
}

function titleOf(finding: ShownFinding): string {
  return rowOf(finding).title;
}

function kindGroup(group: Group, scene: Context, listing: Listing): Html {
  const [latest] = group;
  const { linePer, rest, limit } = listing;
  const lineOf = ({ id, store, resource }: ShownFinding) =>
    linePer === 'finding' ? id : JSON.stringify([store, resource]);
  const rows = [...groupBy(group, lineOf).values()];
  // Keep the line of a finding that knows its end, even if newer ones fill the list.
  const offered = firstToRead(latest, group);
  const shown = rows.filter(([first], at) => at < limit || first === offered);
  return html`<div class="group">
<h3 class="${isOld(latest, scene) ? 'old' : judgeFinding(latest).answer}">${titleOf(latest)} <small>${amount(group.length, 'finding')}</small></h3>
<ul>${shown.map((row) => findingLine(row, scene))}</ul>
${rows.length > shown.length && html`<p class="note">${rows.length - shown.length} more: ${rest}</p>`}
</div>`;
}

function findingLine(row: Group, scene: Context): Html {
  const [finding] = row;
  const { id, lock, holder, foundAtMs } = finding;
  const repair = row.length === 1 && repairOf(finding);
  const answers =
    repair &&
    `Other holder: ${otherHolderText(repair, shortPartyText)} · Write: ${writesText({ ...repair, finding })}`;
  return html`<li><span>${placeLink(finding, storesOf(scene))}${row.length > 1 && html` <span class="dim">× ${row.length}</span>`}</span>
<a class="mono" href="/finding/${id}">${revealedKeyText(finding) || lock}</a>
<span>${shortPartyText(holder) || 'holder not known'}${answers && html` <span class="dim">· ${answers}</span>`}</span>
<span class="dim">${shortTime(scene.nowMs - foundAtMs)} ago</span></li>`;
}

function isOld({ foundAtMs }: ShownFinding, { nowMs }: Context): boolean {
  return nowMs - foundAtMs >= RECENT_MS;
}
