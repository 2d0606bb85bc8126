import type { ReadFile } from '../model/read-file.js';
import { checkSettings } from './checks.js';
import type { SettingsFile } from './file.js';
import { ADDRESS, readArguments } from './flags.js';
import { type Diagnostics, type Given, type GivenTexts, orProblem, type Sources } from './given.js';
import { isLocalOnly } from './listen-address.js';
import { ALL_ROWS, OPTION_ROWS, OPTIONS, type OptionName, type OptionSpec } from './options.js';
import { ALL_RESOURCES, DEFAULT_POLICY } from './policy.js';
import { namesDatabase } from './redis-url.js';
import type { Settings } from './settings.js';
import { completeStore, findDuplicateStores, loginServersOf } from './stores.js';
import { MASKED, quote, suggest, TICKET } from './values.js';
import type { ReadWebConfig } from './web.js';

type Environment = Readonly<Record<string, string | undefined>>;

export interface ConfigSources {
  readonly argv: readonly string[];
  readonly env: Environment;
  readonly readFile: ReadFile;
}

/** The effective settings and their origins. Raw texts are omitted, because they may be secrets. */
export interface Config {
  readonly settings: Settings;
  readonly origins: Origins;
  /** The origins of each store's settings, in the order of `settings.stores`. */
  readonly storeOrigins: readonly Origins[];
}

export type Origins = Readonly<Record<OptionName, string>>;

/** The configuration or all its problems, plus warnings. Each message is one line, names the option and has no secret. */
export type ConfigReading = { readonly warnings: readonly string[] } & (
  | { readonly ok: true; readonly config: Config }
  | { readonly ok: false; readonly problems: readonly string[] }
);

export type LoadConfig = (sources: ConfigSources) => ConfigReading;

/**
 * Readers of the settings file and the web configuration. They are passed in, so that a process without these files
 * does not load the YAML parser.
 */
interface YamlReaders {
  readonly readSettingsFile: (path: string, readFile: ReadFile, diagnostics: Diagnostics) => SettingsFile;
  readonly readWebConfig: ReadWebConfig;
}

const NO_FILE: SettingsFile = { given: {}, policies: new Map(), teams: new Map(), stores: [] };

/** Actions that replace serving, in order of precedence. */
const ACTIONS = ['help', 'version', 'checkConfig', 'printConfig'] as const;

const DEFAULTS = Object.fromEntries(
  OPTION_ROWS.map(([name, { flag, default: text }]): [string, GivenTexts] => {
    return [name, { texts: text === undefined ? [] : [text], origin: 'default', subject: flag ?? '' }];
  }),
) as Sources;

/**
 * Separators of list values. Resource rules are split only at a comma after "=", so that a pattern may contain commas.
 */
const COMMAS = { rule: /(?<==[^,]*),/, other: ',' };

/** Reads the requested action. Needs no valid configuration, so that `--help` always works. */
export function readAction(argv: readonly string[]): (typeof ACTIONS)[number] | 'run' {
  const flags = readArguments(argv, []).options;
  return ACTIONS.find((name) => flags[name] !== undefined) ?? 'run';
}

/** Whether a flag or a variable names a YAML file. If none does, {@link resolveWithoutYaml} is enough. */
export function namesYamlFile({ argv, env }: Omit<ConfigSources, 'readFile'>): boolean {
  const given: Given = { ...readVariables(env, []), ...readArguments(argv, []).options };
  return given.config !== undefined || given.webConfigFile !== undefined;
}

/** Reads settings that consist only of flags and variables. */
export function resolveWithoutYaml(sources: ConfigSources): ConfigReading {
  const problems: string[] = [];
  const flags = readArguments(sources.argv, problems).options;
  const refuse = (): never => {
    throw new Error('Settings that name a file in YAML need loadConfig');
  };
  return resolveConfig(flags, problems, sources, { readSettingsFile: refuse, readWebConfig: refuse });
}

/** The path of `--config`, if there is one. */
export function settingsPath({ argv, env }: Omit<ConfigSources, 'readFile'>): string | undefined {
  return (readArguments(argv, []).options.config ?? readVariables(env, []).config)?.texts[0];
}

/**
 * Combines and validates all settings. Precedence: flag, environment, file, default.
 * @param earlier problems of the command line, which come first
 */
export function resolveConfig(
  flags: Given,
  earlier: readonly string[],
  { env, readFile }: Omit<ConfigSources, 'argv'>,
  { readSettingsFile, readWebConfig }: YamlReaders,
): ConfigReading {
  const diagnostics: Diagnostics = { problems: [...earlier], warnings: [] };
  const { problems, warnings } = diagnostics;
  const variables = readVariables(env, warnings);
  const path = (flags.config ?? variables.config)?.texts[0];
  const file = path === undefined ? NO_FILE : readSettingsFile(path, readFile, diagnostics);
  const given: Given = { ...file.given, ...variables, ...flags };
  const sources: Sources = {
    ...DEFAULTS,
    ...impliedByAddress(
      { ...DEFAULTS, ...given },
      file.stores.map((entry) => entry.given),
    ),
    ...given,
  };
  // Invalid values are undefined in `options`. They never reach the caller, who gets only the problems in that case.
  const options = readOptions(sources, diagnostics);
  const top = {
    ...options,
    showsSecrets: options.revealKeys === true && !isMasked(sources),
    ...splitPolicies(file.policies),
    teams: file.teams,
    isTraceBudgetSet: 'traceBudgetBytesPerS' in given,
    isTraceShareSet: 'traceShare' in given,
    isDatabaseNamed: file.stores.length > 0 || namesDatabase(given.redisUrl?.texts[0] ?? ''),
    stores: [],
  };
  const entries = file.stores.map((entry) => ({ entry, ownOptions: readOptions(entry.given, diagnostics) }));
  const loginServers = loginServersOf(
    top,
    entries.map(({ ownOptions }) => ownOptions),
    { hasTopAddress: 'redisUrl' in given },
  );
  const stores = entries.map(({ entry, ownOptions }) => {
    const policies = splitPolicies(new Map([...file.policies, ...entry.policies]));
    const isTraceBudgetSet = top.isTraceBudgetSet || 'traceBudgetBytesPerS' in entry.given;
    const isTraceShareSet = top.isTraceShareSet || 'traceShare' in entry.given;
    const teams = new Map([...file.teams, ...entry.teams]);
    const own = {
      ...ownOptions,
      showsSecrets: !isMasked(entry.given) && (ownOptions.revealKeys ?? top.showsSecrets),
      ...policies,
      teams,
      isTraceBudgetSet,
      isTraceShareSet,
      isStoreEntry: true as const,
    };
    return {
      entry,
      settings: completeStore(top, own, entry, loginServers, problems),
      sources: { ...sources, ...entry.given },
    };
  });
  // If the file has `stores:`, the top level only provides defaults, so it is checked as a part of each store.
  const checked = stores.length > 0 ? stores : [{ settings: top, sources }];
  problems.push(
    ...new Set(checked.flatMap((one) => checkSettings(one.settings, one.sources, readFile, readWebConfig))),
  );
  problems.push(...findDuplicateStores(stores));
  if (
    checked.some(
      ({ settings, sources }) =>
        settings.discover &&
        sources.discover.origin !== ADDRESS &&
        ['held', 'off'].includes(settings.sampleMode ?? ''),
    )
  )
    warnings.push(`${OPTIONS.discover.flag} has no effect with --sample-mode held or off`);
  if (problems.length > 0) return { ok: false, problems, warnings };
  if (stores.length > 0 && sources.store !== DEFAULTS.store)
    warnings.push(`${sources.store.subject} has no effect, because each entry of stores has its own name`);
  const settings = { ...top, stores: stores.map((one) => one.settings) } as Settings;
  const storeOrigins = stores.map((one) => originsOf(one.sources));
  return { ok: true, config: { settings, origins: originsOf(sources), storeOrigins }, warnings };
}

/**
 * The defaults that change when Redis is given as a bare address. `--discover` and `--watch-connections=ticket` are set
 * if a store reads all lock keys, which a sidecar does not. `--reveal-keys` is turned on if no other machine can reach
 * the web UI.
 */
function impliedByAddress({ redisUrl, localListen, sampleMode }: Sources, stores: readonly Given[]): Given {
  if (redisUrl.origin !== ADDRESS) return {};
  const on: GivenTexts = { texts: ['true'], origin: ADDRESS, subject: ADDRESS };
  const listen = readOptions({ localListen }, { problems: [], warnings: [] }).localListen;
  const modes = [{ sampleMode }, ...stores].map(
    (own) => readOptions(own, { problems: [], warnings: [] }).sampleMode,
  );
  const readsAllKeys = modes.includes('watch') || modes.includes('sweep');
  return {
    ...(readsAllKeys && { discover: on, watchConnections: { ...on, texts: [TICKET] } }),
    ...(listen && isLocalOnly(listen) && { revealKeys: { ...on, texts: [MASKED] } }),
  };
}

function isMasked({ revealKeys }: Given): boolean {
  return revealKeys?.texts.at(-1)?.trim().toLowerCase() === MASKED;
}

function readOptions(given: Given, diagnostics: Diagnostics): Partial<Settings> {
  return Object.fromEntries(
    OPTION_ROWS.flatMap(([name, spec]) =>
      given[name] ? [[name, readValues(given[name], spec, diagnostics)]] : [],
    ),
  );
}

/** Parses an option's texts into one value or a list, depending on its `count`. Undefined if a text is invalid. */
function readValues(
  { texts, subject }: GivenTexts,
  { type, count }: OptionSpec,
  diagnostics: Diagnostics,
): unknown {
  const isMany = count === 'many';
  const parts = isMany
    ? texts.flatMap((text) => text.split(type.form === 'rule' ? COMMAS.rule : COMMAS.other))
    : texts;
  const values = parts.map((part) => {
    // Templates and files leave spaces and line ends around a value.
    const text = type.form === 'password' ? part : part.trim();
    const name = type.isSecret ? subject : `${subject} ${quote(text)}`;
    return orProblem(diagnostics.problems, name, () =>
      type.read(text, (warning) => diagnostics.warnings.push(`${name} ${warning}`)),
    );
  });
  if (!isMany) return values[0];
  return values.includes(undefined) ? undefined : values;
}

function splitPolicies(all: Settings['policies']): Pick<Settings, 'policies' | 'commonPolicy'> {
  const policies = new Map(all);
  policies.delete(ALL_RESOURCES);
  return { policies, commonPolicy: all.get(ALL_RESOURCES) ?? DEFAULT_POLICY };
}

function originsOf(sources: Sources): Origins {
  return Object.fromEntries(OPTION_ROWS.map(([name]) => [name, sources[name].origin])) as Origins;
}

const OWN_PREFIX = 'REDIS_LOCK_';
const MAX_NAMED = 20;
/** Variables that Kubernetes puts into every pod of a namespace with a service called `redis-lock-…`. */
const SERVICE_LINK = /_SERVICE_(HOST|PORT(_[A-Z0-9_]+)?)$|_PORT(_\d+_(TCP|UDP|SCTP)(_(PROTO|PORT|ADDR))?)?$/;

/** Reads the environment. An empty variable counts as not set, because deployment templates write it for "no value". */
function readVariables(env: Environment, warnings: string[]): Given {
  warnings.push(...unknownVariables(env));
  const given: Given = {};
  for (const [option, spec] of ALL_ROWS) {
    const name = spec.env.find((one) => env[one]);
    if (name !== undefined) given[option] = { texts: [env[name] ?? ''], origin: name, subject: name };
  }
  return given;
}

/**
 * One warning for all variables `REDIS_LOCK_…` that no option knows. They are not problems, because applications have
 * variables of their own, and a shared ConfigMap passes them to the exporter too. The warning shows no value.
 */
function unknownVariables(env: Environment): string[] {
  const known = ALL_ROWS.flatMap(([, spec]) => spec.env);
  const unknown = Object.keys(env).filter(
    (name) => name.startsWith(OWN_PREFIX) && !known.includes(name) && !SERVICE_LINK.test(name),
  );
  if (unknown.length === 0) return [];
  const names = unknown.slice(0, MAX_NAMED).map((name) => {
    const shown = /^\w{1,80}$/.test(name) ? name : quote(name);
    return `${shown}${suggest(name, known, OWN_PREFIX)}`;
  });
  const more = unknown.length > MAX_NAMED ? ` and ${unknown.length - MAX_NAMED} more` : '';
  return [`ignored, because the exporter has no such variable: ${names.join(', ')}${more}`];
}
