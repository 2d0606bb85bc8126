import { dirname, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { LineCounter, parseDocument } from 'yaml';
import type { Clock } from '../../contract/clock.js';
import type { Log } from '../model/log.js';
import type { ReadFile } from '../model/read-file.js';
import { readOptionFile } from './given.js';
import { InvalidValue, quote } from './values.js';
import { choiceOf, collect, type Fields, fieldsOf, textOf } from './web-fields.js';
import { readTls, type ServerTls, TLS_FIELDS } from './web-tls.js';
import { describeYamlErrors } from './yaml.js';

/** The file of `--web.config.file`, in the format of Prometheus's exporter-toolkit, with the files that it names. */
export interface WebConfig {
  readonly tls: ServerTls | undefined;
  /** Bcrypt hashes by user name. */
  readonly users: ReadonlyMap<string, string>;
  /** A proxy in front of the exporter checks the logins. There are no users then. */
  readonly isByProxy: boolean;
  /** Users who cannot log in, because the bcrypt cost of their hash is so high that a check would take too long. */
  readonly lockedOut: readonly string[];
  readonly headers: ReadonlyMap<string, string>;
  /** Allows `burst` requests at once, and after that one request per `intervalMs`. */
  readonly rateLimit: { readonly intervalMs: number; readonly burst: number } | undefined;
}

export type ReadWebConfig = typeof readWebConfig;

const BY_PROXY = 'login_by_proxy';
const SECTIONS = ['tls_server_config', 'basic_auth_users', 'http_server_config', 'rate_limit', BY_PROXY];
const HEADERS = [
  ...['Strict-Transport-Security', 'Content-Security-Policy'],
  ...['X-Content-Type-Options', 'X-Frame-Options', 'X-XSS-Protection'],
];
const UNIT_MS: Readonly<Record<string, number>> = {
  ns: 1e-6,
  us: 1e-3,
  µs: 1e-3,
  ms: 1,
  s: 1000,
  m: 60_000,
  h: 3_600_000,
};
const DURATION_PART = /(\d+\.?\d*|\.\d+)(ns|us|µs|ms|s|m|h)/g;
const BCRYPT_HASH = /^\$2[aby]\$(\d\d)\$[./A-Za-z0-9]{53}$/;
/** Accepted range of the bcrypt cost. Each step doubles the work, and a check at the maximum takes about a second. */
const COST = { min: 4, max: 14 };

/** @throws InvalidValue with one line that names each field with a problem, and quotes no key, hash or password */
export function readWebConfig(path: string, readFile: ReadFile): WebConfig {
  const problems: string[] = [];
  const top = fieldsOf(parseYaml(readOptionFile(path, readFile)), 'the top level', SECTIONS, problems);
  const section = (parent: Fields, name: string, known?: readonly string[]): Fields =>
    collect(problems, () => fieldsOf(parent.get(name), name, known, problems)) ?? new Map();
  const tlsFields = section(top, 'tls_server_config', TLS_FIELDS);
  const readBeside = (name: string) => readFile(resolve(dirname(path), name));
  // `http2` is ignored, because a client falls back to HTTP/1.1.
  const headerFields = section(section(top, 'http_server_config', ['http2', 'headers']), 'headers', HEADERS);
  const userFields = section(top, 'basic_auth_users');
  const isByProxy = collect(problems, () => choiceOf(top, BY_PROXY, { true: true, false: false })) ?? false;
  if (isByProxy && userFields.size > 0)
    problems.push(`has both ${BY_PROXY} and basic_auth_users; remove one`);
  const config = {
    tls: tlsFields.size === 0 ? undefined : readTls(tlsFields, readBeside, problems),
    ...readUsers(userFields, problems),
    isByProxy,
    headers: collect(problems, () => readHeaders(headerFields)) ?? new Map(),
    rateLimit: collect(problems, () => readRateLimit(section(top, 'rate_limit', ['interval', 'burst']))),
  };
  if (problems.length > 0) throw new InvalidValue(problems.join('; it '));
  return config;
}

/** Every scalar stays text, so that the user `007` keeps its zeros. */
function parseYaml(saved: string): unknown {
  const text = saved.replace(/\r\n?/g, '\n');
  const lineCounter = new LineCounter();
  const document = parseDocument(text, { lineCounter, schema: 'failsafe', logLevel: 'silent' });
  const [problem] = describeYamlErrors(
    document,
    text,
    (offset) => `line ${lineCounter.linePos(offset).line}`,
  );
  if (problem !== undefined) throw new InvalidValue(`cannot be read: ${problem}`);
  try {
    return document.toJS({ mapAsMap: true });
  } catch {
    throw new InvalidValue('has a value that begins with *, an alias in YAML: put the value in quotes');
  }
}

function readUsers(fields: Fields, problems: string[]): Pick<WebConfig, 'users' | 'lockedOut'> {
  const users = new Map<string, string>();
  const lockedOut: string[] = [];
  for (const [name, value] of fields) {
    const [hash, cost] = BCRYPT_HASH.exec(String(value).trim()) ?? [];
    if (name.includes(':')) problems.push('has a user name with a colon; write "name: hash"');
    else if (hash === undefined || Number(cost) < COST.min)
      problems.push(`has no bcrypt hash for the user ${quote(name)}; htpasswd -nBC 10 makes one`);
    else if (Number(cost) > COST.max) lockedOut.push(name);
    else users.set(name, hash);
  }
  // Fail if all users are locked out, because with no users the listeners would require no login.
  if (users.size === 0 && lockedOut.length > 0)
    problems.push(`has only hashes of too high a cost; use ${COST.min} to ${COST.max}`);
  return { users, lockedOut };
}

function readHeaders(fields: Fields): Map<string, string> {
  const headers = HEADERS.map((name) => [name, textOf(fields, name)?.replace(/\s+/g, ' ') ?? ''] as const);
  const [odd] = headers.find(([, value]) => /[^ -~]/.test(value)) ?? [];
  if (odd) throw new InvalidValue(`has a character in the header ${odd} that HTTP does not allow`);
  return new Map(headers.filter(([, value]) => value !== ''));
}

function readRateLimit(fields: Fields): WebConfig['rateLimit'] {
  const [interval = '0', burst = '0'] = [textOf(fields, 'interval'), textOf(fields, 'burst')];
  if (interval !== '0' && interval.replace(DURATION_PART, '') !== '')
    throw new InvalidValue('needs a duration such as 500ms or 2s for interval in rate_limit');
  const parts = [...interval.matchAll(DURATION_PART)];
  const intervalMs = parts.reduce(
    (sum, [, number, unit = '']) => sum + Number(number) * (UNIT_MS[unit] ?? 0),
    0,
  );
  if (intervalMs === 0) return undefined;
  if (!/^[1-9]\d*$/.test(burst)) throw new InvalidValue('needs a burst of 1 or more in rate_limit');
  return { intervalMs, burst: Number(burst) };
}

const READ_EVERY_MS = 2000;

interface SourceContext {
  readonly clock: Pick<Clock, 'monoMs'>;
  readonly log: Pick<Log, 'info' | 'warn'>;
  readonly readFile: ReadFile;
}

/**
 * Returns a getter for the current web configuration, which yields the same object until the content of a file changes.
 * Files are read by their paths, so a swapped symlink is noticed. After an invalid change, the last configuration stays
 * in force, and the problem is logged once.
 *
 * @throws InvalidValue when the first reading fails
 */
export function createWebConfigSource(
  path: string,
  { clock, log, readFile }: SourceContext,
): () => WebConfig {
  let config = readWebConfig(path, readFile);
  const warnOfLockedOut = () => {
    if (config.lockedOut.length > 0)
      log.warn(`web users whose hashes have a cost above ${COST.max} cannot log in`, {
        users: config.lockedOut.join(' '),
      });
  };
  warnOfLockedOut();
  let readAtMs = clock.monoMs();
  let loggedProblem: string | undefined;
  return () => {
    if (clock.monoMs() - readAtMs < READ_EVERY_MS) return config;
    readAtMs = clock.monoMs();
    try {
      const fresh = readWebConfig(path, readFile);
      checkChange(config, fresh);
      loggedProblem = undefined;
      if (isDeepStrictEqual(fresh, config)) return config;
      config = fresh;
      log.info('the web configuration was reloaded', { users: config.users.size });
      warnOfLockedOut();
    } catch (error) {
      if (!(error instanceof InvalidValue)) throw error;
      const problem = `--web.config.file ${error.message}`;
      if (problem !== loggedProblem)
        log.warn('the web configuration has a fault; the earlier one stays in force', { fault: problem });
      loggedProblem = problem;
    }
    return config;
  };
}

/**
 * Rejects changes that need a restart, such as removing TLS or the last user. A half-written file can be valid YAML,
 * and must not remove the protection of the listeners.
 */
function checkChange(old: WebConfig, fresh: WebConfig): void {
  if ((old.tls === undefined) !== (fresh.tls === undefined))
    throw new InvalidValue('turns TLS on or off, which needs a restart');
  if (old.isByProxy !== fresh.isByProxy)
    throw new InvalidValue(`turns ${BY_PROXY} on or off, which needs a restart`);
  if (old.users.size > 0 && fresh.users.size === 0)
    throw new InvalidValue('removes the last user, which needs a restart');
  if (old.tls?.clientCert.isRequired && !fresh.tls?.clientCert.isRequired)
    throw new InvalidValue('stops requiring client certificates, which needs a restart');
  if (old.tls?.allowedNames && !fresh.tls?.allowedNames)
    throw new InvalidValue('removes client_allowed_sans, which needs a restart');
}
