import { type Document, isAlias, isMap, isSeq, LineCounter, parseDocument, type YAMLMap } from 'yaml';
import { cleanResourceName, DEFAULT_RESOURCE_CAP, OTHER_RESOURCE } from '../../contract/resource.js';
import { codeOf } from '../model/basics.js';
import type { ReadFile } from '../model/read-file.js';
import { type Diagnostics, type Given, orProblem } from './given.js';
import { DATABASE_KEY, OPTION_ROWS, STORE_OPTIONS, STORES_KEY } from './options.js';
import { ALL_RESOURCES, DEFAULT_POLICY, POLICIES_KEY, POLICY_FIELDS, type ResourcePolicy } from './policy.js';
import { MAX_DB } from './redis-url.js';
import { count, InvalidValue, quote, suggest } from './values.js';
import { describeYamlErrors, scalarText, scalarValue } from './yaml.js';

/** Longest settings file, in UTF-16 units. Real files are short, and parsing must not stall startup. */
const MAX_LENGTH = 262_144;

/**
 * Maximum number of entries in `stores:`. Each store (one monitored Redis database) needs connections, timers and about
 * a megabyte.
 */
const MAX_STORES = 256;

/**
 * Maximum number of entries in `resources:`. Comfortably above the number of resources that can have their own series.
 */
const MAX_POLICIES = 1000;

const DATABASE = count(0, MAX_DB);

/**
 * The entries of `resources:`. Teams are kept apart from policies, so that giving a resource a team does not also give
 * it a policy, which would change which alerts page.
 */
interface Resources {
  readonly policies: ReadonlyMap<string, ResourcePolicy>;
  readonly teams: ReadonlyMap<string, string>;
}

/** Options and policies, of the top level or of one store. */
export interface SettingsMap extends Resources {
  readonly given: Given;
}

export interface StoreEntry extends SettingsMap {
  /** Where the entry begins, as `file:line`. */
  readonly origin: string;
  readonly database: number | undefined;
}

export interface SettingsFile extends SettingsMap {
  readonly stores: readonly StoreEntry[];
}

interface Reading {
  /** Converts a character offset to `file:line`. */
  readonly at: (offset: number) => string;
  readonly diagnostics: Diagnostics;
  readonly document: Document;
}

type Pairs = YAMLMap.Parsed['items'];

/**
 * Reads a settings file in YAML: one map, whose keys are the flags without their dashes. Problems name file and line and
 * never quote the text, which may hold a URL with a password.
 */
export function readSettingsFile(path: string, readFile: ReadFile, diagnostics: Diagnostics): SettingsFile {
  const { problems } = diagnostics;
  const lines = new LineCounter();
  const at = (offset: number) => `${path}:${lines.linePos(offset).line}`;
  const text = orProblem(problems, '--config', () => readText(path, readFile)) ?? '';
  const document = parseDocument(text, { lineCounter: lines, prettyErrors: false, logLevel: 'silent' });
  problems.push(...describeYamlErrors(document, text, at));
  const isReliable = document.errors.every(({ code }) => code === 'DUPLICATE_KEY');
  const { contents } = document;
  if (isReliable && !isMap(contents) && scalarValue(contents) !== null)
    problems.push(`${path} must be a map: one "option: value" a line`);
  const pairs = isReliable && isMap(contents) ? contents.items : [];
  const list = pairs.find(({ key }) => scalarValue(key) === STORES_KEY);
  const reading = { at, diagnostics, document };
  const top = readMap(
    pairs.filter((pair) => pair !== list),
    reading,
  );
  return { ...top, stores: list ? readStores(list, reading) : [] };
}

function readText(path: string, readFile: ReadFile): string {
  let text: string;
  try {
    text = readFile(path);
  } catch (error) {
    throw new InvalidValue(`${path} cannot be read (${codeOf(error)})`);
  }
  if (text.length > MAX_LENGTH) throw new InvalidValue(`${path} is larger than ${MAX_LENGTH} characters`);
  if (text.includes('\ufffd'))
    throw new InvalidValue(`${path} is not saved as UTF-8 or UTF-16: save it as UTF-8`);
  // The parser does not end a line at a bare CR, so the first comment would swallow the rest of the file.
  return text.replace(/\r\n?/g, '\n');
}

function readMap(pairs: Pairs, reading: Reading): SettingsMap {
  const { at, diagnostics } = reading;
  const { problems } = diagnostics;
  const given: Given = {};
  let resources: Resources = { policies: new Map(), teams: new Map() };
  for (const { key, value } of pairs) {
    const origin = at(key.range[0]);
    const name = scalarValue(key);
    const row = OPTION_ROWS.find(([, { flag }]) => flag === `--${name}`);
    if (name === POLICIES_KEY) resources = readResources(value, origin, reading);
    else if (row === undefined) problems.push(`${origin} ${unknownKey(name)}`);
    else {
      const [option, { type, count }] = row;
      const subject = `${origin} ${name}`;
      const nodes = isSeq(value) && count === 'many' ? value.items : [value];
      const texts = orProblem(problems, subject, () => nodes.map((node) => scalarText(node, type)));
      if (texts !== undefined) given[option] = { texts, origin, subject };
    }
  }
  return { given, ...resources };
}

function readStores({ key, value }: Pairs[number], reading: Reading): StoreEntry[] {
  const { problems } = reading.diagnostics;
  const subject = `${reading.at(key.range[0])} ${STORES_KEY}`;
  const entries = isSeq(value) ? value.items : [];
  if (entries.length === 0 || !entries.every((entry) => isMap(entry)))
    problems.push(
      `${subject} must be a list with at least one entry, such as "- { store: orders, database: 1 }"`,
    );
  else if (entries.length > MAX_STORES) problems.push(`${subject} has more than ${MAX_STORES} entries`);
  else return entries.map((entry) => readStore(entry as YAMLMap.Parsed, reading));
  return [];
}

function readStore({ items, range }: YAMLMap.Parsed, reading: Reading): StoreEntry {
  const { problems } = reading.diagnostics;
  const origin = reading.at(range[0]);
  const number = items.find(({ key }) => scalarValue(key) === DATABASE_KEY);
  const { given, ...resources } = readMap(
    items.filter((pair) => pair !== number),
    reading,
  );
  if (!items.some(({ key }) => scalarValue(key) === 'store'))
    problems.push(`${origin} an entry of ${STORES_KEY} needs a name, such as "store: orders"`);
  for (const [option] of OPTION_ROWS) {
    if (given[option] === undefined || STORE_OPTIONS.has(option)) continue;
    problems.push(`${given[option].subject} concerns the whole process: move it to the top level`);
    delete given[option];
  }
  const database =
    number &&
    orProblem(problems, `${reading.at(number.key.range[0])} ${DATABASE_KEY}`, () =>
      DATABASE.read(scalarText(number.value, DATABASE), () => {}),
    );
  return { origin, given, ...resources, database };
}

/**
 * Reads the value of `resources`: a map from a resource to a map of {@link POLICY_FIELDS}.
 * @param origin `file:line` of the `resources` key
 */
function readResources(
  node: unknown,
  origin: string,
  { at, document, diagnostics: { problems, warnings } }: Reading,
): Resources {
  const policies = new Map<string, ResourcePolicy>();
  const teams = new Map<string, string>();
  const entries = isMap<{ range: [number] }>(node) ? node.items : undefined;
  if (entries === undefined)
    problems.push(`${origin} ${POLICIES_KEY} must be a map from resources to their policy`);
  else if (entries.length > MAX_POLICIES)
    problems.push(`${origin} ${POLICIES_KEY} has more than ${MAX_POLICIES} entries`);
  else
    for (const { key, value } of entries) {
      const subject = `${at(key.range[0])} ${POLICIES_KEY}:`;
      const name = scalarValue(key);
      if (typeof name !== 'string' || cleanResourceName(name) !== name)
        problems.push(
          `${subject} the name of a resource must be text of 1 to 64 characters without control characters`,
        );
      const fields = isAlias(value) ? value.resolve(document) : value;
      const { policy, team } = readResource(String(name), fields, subject, problems);
      if (policy) policies.set(String(name), policy);
      if (team) teams.set(String(name), team);
    }
  const names = [...policies.keys()].filter((name) => name !== ALL_RESOURCES);
  if (names.length > DEFAULT_RESOURCE_CAP)
    warnings.push(
      `${origin} ${POLICIES_KEY} has ${names.length} policies, which use up the limit of ${DEFAULT_RESOURCE_CAP} resources: ` +
        `any resource that the settings do not name is counted as ${OTHER_RESOURCE}`,
    );
  return { policies, teams };
}

function readResource(
  name: string,
  node: unknown,
  origin: string,
  problems: string[],
): { policy?: ResourcePolicy; team: string | undefined } {
  const subject = `${origin} ${quote(name)}`;
  const { team: given, ...fields } = readFields(node, subject, problems);
  const team = given as string | undefined;
  if (team !== undefined && Object.keys(fields).length === 0) return { team };
  if (team !== undefined && name !== ALL_RESOURCES && name.includes('*'))
    problems.push(
      `${subject} is a pattern, which can have only team; the other fields need a resource's name`,
    );
  return { policy: toPolicy({ ...DEFAULT_POLICY, ...fields }, subject, problems), team };
}

function readFields(node: unknown, subject: string, problems: string[]): Record<string, unknown> {
  const fields: Record<string, unknown> = {};
  if (!isMap(node)) problems.push(`${subject} must be a map of ${Object.keys(POLICY_FIELDS).join(', ')}`);
  for (const { key, value } of isMap(node) ? node.items : []) {
    const name = String(scalarValue(key));
    const type = Object.hasOwn(POLICY_FIELDS, name) ? POLICY_FIELDS[name]?.type : undefined;
    if (type === undefined)
      problems.push(
        `${subject} has an unknown field ${quote(name)}${suggest(name, Object.keys(POLICY_FIELDS))}`,
      );
    else
      fields[name] = orProblem(problems, `${subject} ${name}`, () =>
        type.read(scalarText(value, type), () => {}),
      );
  }
  return fields;
}

function toPolicy(fields: Record<string, unknown>, subject: string, problems: string[]): ResourcePolicy {
  const { interval: intervalMs, 'page-on': pageOn, 'hold-limit': holdLimitMs, ...others } = fields;
  // An invalid kind is undefined here. It may be a misspelling of cron, so the interval is not reported as well.
  if ('interval' in fields && others.kind !== undefined && others.kind !== 'try' && others.kind !== 'cron')
    problems.push(`${subject} interval is allowed only with kind try or cron`);
  if (holdLimitMs !== undefined && others.kind === 'leader')
    problems.push(`${subject} hold-limit is not allowed with kind leader, which is held permanently`);
  return {
    ...others,
    pageOn,
    intervalMs,
    ...(holdLimitMs !== undefined && { holdLimitMs }),
  } as ResourcePolicy;
}

function unknownKey(key: unknown): string {
  if (typeof key !== 'string') return 'has a key that is no text';
  if (key === STORES_KEY) return `${STORES_KEY} belongs at the top level`;
  if (key === DATABASE_KEY || key === 'db')
    return `"${key}" is not an option here: end redis-url with its number, or give "${DATABASE_KEY}" in an entry of ${STORES_KEY}`;
  const known = [...OPTION_ROWS.flatMap(([, { flag }]) => flag?.slice(2) ?? []), POLICIES_KEY, STORES_KEY];
  return `${JSON.stringify(key.slice(0, 64))} is not an option${suggest(key, known)}; --help shows all`;
}
