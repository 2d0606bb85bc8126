import { COLOURS } from '../../../../dashboards/source/meaning.js';
import { queryPanels } from '../../../support/panel-queries.js';
import { describeLint, type Lint, panelWith } from '../lint.js';

const KNOWN = new Set<string>(Object.values(COLOURS));

/** A colour that is chosen for a value or a line is one of the palette, so that it says the same everywhere. */
const lint: Lint = (dashboard) =>
  queryPanels(dashboard).flatMap(({ title, fieldConfig }) =>
    coloursIn(fieldConfig)
      .filter((colour) => !KNOWN.has(colour))
      .map((colour) => `${dashboard.uid} / ${title}: ${colour} has no meaning`),
  );

function coloursIn(value: unknown): string[] {
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([key, part]) =>
    ['color', 'fixedColor'].includes(key) && typeof part === 'string' ? [part] : coloursIn(part),
  );
}

describeLint('dashboard panels use only colours of the shared palette', lint, [
  {
    what: 'a colour outside the palette',
    dashboard: panelWith({
      fieldConfig: { defaults: { color: { mode: 'fixed', fixedColor: 'pink' } }, overrides: [] },
    }),
    fault: 'pink has no meaning',
  },
]);
