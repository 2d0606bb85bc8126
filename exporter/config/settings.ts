import type { GivenSelection } from '../libraries/live-selection.js';
import { type FlagValue, OPTION_ROWS, type OPTIONS, type OptionName } from './options.js';
import type { ResourcePolicy } from './policy.js';
import { Secret } from './values.js';

/**
 * The effective values, by row of the option table, and the policies of resources. Durations in ms, shares as
 * fractions.
 */
export type Settings = { readonly [N in OptionName]: FlagValue<(typeof OPTIONS)[N]> } & {
  /** Whether the user set `--trace-budget` (below: `--trace-share`). `--trace auto` obeys these limits only if set. */
  readonly isTraceBudgetSet: boolean;
  readonly isTraceShareSet: boolean;
  /**
   * Whether secrets in keys are shown unmasked. False for `--reveal-keys=masked`, which a bare address implies.
   */
  readonly showsSecrets: boolean;
  /**
   * False if the Redis URL names no database, in which case `--discover` may also monitor the server's other databases.
   */
  readonly isDatabaseNamed: boolean;
  /** Set, with the sample mode `off`, for a database of which only the loss notes are read. */
  readonly isNotesOnly?: true;
  /** Set for an entry of `stores:`. */
  readonly isStoreEntry?: true;
  readonly policies: ReadonlyMap<string, ResourcePolicy>;
  /** Applies to every resource without a policy of its own. */
  readonly commonPolicy: ResourcePolicy;
  /** Teams by the name or the pattern of a resource. */
  readonly teams: ReadonlyMap<string, string>;
  /**
   * The entries of `stores:`, one for each monitored database, with defaults from the top level. Empty without that
   * list.
   */
  readonly stores: readonly Settings[];
};

/** The settings of each store. Without `stores:` the top level is the only one. */
export function storesOf(settings: Settings): readonly Settings[] {
  return settings.stores.length > 0 ? settings.stores : [settings];
}

export function policiesOf(settings: Settings) {
  const { policies, commonPolicy, team, teams } = settings;
  return {
    byResource: policies,
    byDefault: commonPolicy,
    team,
    teams,
    spelledOut: spelledOutNames(settings),
  };
}

/** The resources that a policy, a team or a rule names without a wildcard. No limit on names applies to them. */
export function spelledOutNames({ policies, teams, resourceRules }: Settings): ReadonlySet<string> {
  const ofTeams = [...teams.keys()].filter((name) => !name.includes('*'));
  const ofRules = resourceRules.map(({ name }) => name).filter((name) => !/\$[A-Za-z]/.test(name));
  return new Set([...policies.keys(), ...ofTeams, ...ofRules]);
}

export function selectionOf(settings: Settings): GivenSelection {
  const [resources, teamResources] = [[...settings.policies.keys()], [...settings.teams.keys()]];
  return { ...settings, discover: discovers(settings), resources, teamResources };
}

/** Whether lock discovery runs: `--discover` is on, and the sample mode scans all lock keys. */
export function discovers(settings: Settings): boolean {
  return settings.discover && sampledBy(settings) === 'sweep';
}

/**
 * The sample mode as alert rules and the status see it. `watch` is reported as `sweep`, because that mode also scans
 * all lock keys, and they only need to know whether scans run.
 */
export function sampledBy({ sampleMode }: Settings): 'sweep' | 'held' | 'off' {
  return sampleMode === 'watch' ? 'sweep' : sampleMode;
}

/** The options whose values differ. */
export function changedOptions(before: Settings, after: Settings): OptionName[] {
  return OPTION_ROWS.map(([option]) => option).filter(
    (option) =>
      comparable(before[option]) !== comparable(after[option]) ||
      (option === 'redisUrl' && before.isDatabaseNamed !== after.isDatabaseNamed) ||
      (option === 'revealKeys' && before.showsSecrets !== after.showsSecrets) ||
      isUnsetLimit(before, option) !== isUnsetLimit(after, option),
  );
}

function comparable(value: unknown): string {
  return JSON.stringify(value, (_, part) => (part instanceof Secret ? part.reveal() : part));
}

/** Whether the option is a limit that has only its default, which `--trace auto` may exceed. */
export function isUnsetLimit(settings: Settings, option: string): boolean {
  if (option === 'traceShare') return !settings.isTraceShareSet;
  return option === 'traceBudgetBytesPerS' && !settings.isTraceBudgetSet;
}

/** The store name for a database in which discovery found locks, other than the database in the Redis URL. */
export function storeOfDatabase(db: number): string {
  return `db${db}`;
}

/** Whether a store needs `store/watch/`, which also judges the scans of an exporter with `--discover`. */
export function needsWatch(settings: Settings): boolean {
  return settings.sampleMode === 'watch' || discovers(settings);
}

/** Whether a store uses the trace, discovery or open connections. */
export function needsInference(settings: Settings): boolean {
  return (
    needsWatch(settings) &&
    (settings.trace !== 'off' || settings.discover || settings.watchConnections !== false)
  );
}
