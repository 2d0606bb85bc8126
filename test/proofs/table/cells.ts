// Chooses the cells of the table that are played, and lists those that cannot hold.
import type { Chance } from '../../simulation/chance.js';
import { INCIDENTS } from './incidents.js';
import { CALLS, HISTORIES, KEYS, LAYOUTS, POLICIES, type Setup } from './setups.js';

const COLUMNS = {
  incident: INCIDENTS,
  layout: LAYOUTS,
  key: KEYS,
  policy: POLICIES,
  call: CALLS,
  history: HISTORIES,
};
type Column = keyof typeof COLUMNS;
const NAMES = Object.keys(COLUMNS) as Column[];

/** One value of each column. */
export type Cell = { readonly [Name in Column]: keyof (typeof COLUMNS)[Name] };

interface Exception {
  /** It applies to the cells that have one of these values in each of these columns. */
  readonly where: { readonly [Name in Column]?: readonly Cell[Name][] };
  readonly reason: string;
}

const UNWATCHED = ['a key outside lock:', 'keyPrefix'] as const;

/** Cells that cannot hold, or that the user has turned off. They are not played, and cover no pair. */
export const EXCEPTIONS: readonly Exception[] = [
  {
    where: { incident: ['a loss while the exporter is down'], layout: ['a sidecar alone'] },
    reason: 'only a central exporter reads the loss notes',
  },
  {
    where: { incident: ['most calls fail'], policy: ['kind try', 'kind cron'] },
    reason: 'the user has said that callers may give up',
  },
  {
    where: { incident: ['a key is saturated'], policy: ['kind cron'] },
    reason: 'the user has said that callers are meant to queue',
  },
  {
    where: { incident: ['events do not arrive'], layout: ['a sidecar alone'] },
    reason:
      'a sidecar reads only the locks that were reported to it, so the service looks as if it had ended',
  },
  {
    where: { incident: ['events do not arrive'], key: UNWATCHED },
    reason: 'no exporter watches these keys, so the service looks as if it had ended',
  },
  {
    where: {
      incident: ['work hangs'],
      layout: ['just moved to sidecars'],
      key: UNWATCHED,
      history: ['thousands of runs'],
    },
    reason: 'only the sidecar sees the hang, and only the central exporter has seen more than three runs',
  },
];

/** Every combination. */
export const ALL_CELLS = NAMES.reduce<object[]>(
  (cells, name) =>
    cells.flatMap((cell) => Object.keys(COLUMNS[name]).map((value) => ({ ...cell, [name]: value }))),
  [{}],
) as Cell[];

export function applies({ where }: Exception, cell: Cell): boolean {
  return NAMES.every((name) => (where[name] as readonly string[] | undefined)?.includes(cell[name]) ?? true);
}

export function isExcepted(cell: Cell): boolean {
  return EXCEPTIONS.some((exception) => applies(exception, cell));
}

export function pairsOf(cell: Cell): string[] {
  return NAMES.flatMap((first, at) =>
    NAMES.slice(at + 1).map((second) => `${cell[first]} + ${cell[second]}`),
  );
}

/** Draws few cells that cover every pair. Each next cell is one of those with the most pairs that are still missing. */
export function drawCells(chance: Chance): Cell[] {
  const candidates = ALL_CELLS.filter((cell) => !isExcepted(cell)).map((cell) => ({
    cell,
    missing: pairsOf(cell),
  }));
  const drawn = new Set<Cell>();
  for (;;) {
    const most = Math.max(...candidates.map(({ missing }) => missing.length));
    if (most === 0) return ALL_CELLS.filter((cell) => drawn.has(cell));
    const { cell, missing } = chance.pick(candidates.filter((one) => one.missing.length === most));
    const covered = new Set(missing);
    drawn.add(cell);
    for (const one of candidates) one.missing = one.missing.filter((pair) => !covered.has(pair));
  }
}

export function titleOf({ incident, layout, key, policy, call, history }: Cell): string {
  return `${incident}: ${[layout, key, policy, call, history].join(', ')}`;
}

export function setupOf({ layout, key, policy, call, history }: Cell): Setup {
  return {
    layout: LAYOUTS[layout],
    key: KEYS[key],
    policy: POLICIES[policy],
    call: CALLS[call],
    history: HISTORIES[history],
  };
}
