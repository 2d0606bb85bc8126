import querystring from 'node:querystring';
import { escapeRegex, parseJson } from '../../../contract/text.js';
import { parseTokens } from '../../../contract/token-file.js';
import { orProblem, readOptionFile } from '../../config/given.js';
import { InvalidValue } from '../../config/values.js';
import { groupBy } from '../../model/basics.js';
import type { ReadFile } from '../../model/read-file.js';
import { plainText } from '../../text/plain.js';
import type { HttpAnswer } from '../ask.js';
import { CommandError, type CommandTools, requestError } from '../command.js';
import { anyText, type CommandLine, valueFlag } from '../command-line.js';
import type { Labels } from './series.js';
import { remarksText } from './text.js';
import type { Period } from './windows.js';

/** One series of an instant query. */
export interface Series {
  readonly labels: Labels;
  readonly value: number;
}

/** Body of a query response. Every field is optional, because a proxy may respond with any JSON. */
interface Body {
  readonly status?: unknown;
  readonly error?: unknown;
  readonly message?: unknown;
  readonly warnings?: unknown;
  readonly infos?: unknown;
  readonly data?: { readonly result?: readonly Result[] };
}

interface Result {
  readonly metric?: Labels;
  readonly value?: readonly [number, string];
  readonly values?: readonly (readonly [number, string])[];
}

const QUERY_PATH = '/api/v1/query';
const MAX_REDIRECTS = 5;
const MAX_QUOTED = 1000;
const LOGIN =
  'Give user:password@ in the URL, or --prometheus-token-file; for a tenant, --prometheus-tenant-file';

const HINTS: Readonly<Record<number, string>> = {
  401: `It needs a valid login. ${LOGIN}`,
  403: `This login may not query it. ${LOGIN}`,
  404: 'Check the path prefix in the URL; that of Mimir is /prometheus',
};

/**
 * Client of the query API of Prometheus, Thanos or Mimir. It collects the `warnings` and `infos` of all responses as
 * `remarks`, and masks secrets in its messages.
 */
export class Prometheus {
  /** The server's host and path prefix for messages, without user and password. */
  readonly address: string;
  readonly #url: URL;
  readonly #headers: Record<string, string>;
  readonly #secrets: string[];
  readonly #fetchAnswer: CommandTools['fetchAnswer'];
  readonly #remarks = { warnings: new Set<string>(), infos: new Set<string>() };

  /** @throws CommandError */
  constructor(text: string, headers: Labels, fetchAnswer: CommandTools['fetchAnswer']) {
    const url = parseUrl(text);
    const prefix = url.pathname.replace(/(\/api\/v1(\/query)?)?\/*$/, '');
    this.address = `${url.host}${prefix}`;
    this.#url = new URL(`${url.origin}${prefix}${QUERY_PATH}${url.search}`);
    this.#fetchAnswer = fetchAnswer;
    this.#headers = { ...headers };
    // Unlike decodeURIComponent, this does not throw on a bare percent sign.
    const [user, password] = [querystring.unescape(url.username), querystring.unescape(url.password)];
    if (user || password) {
      if (headers.authorization)
        throw new CommandError(
          'give either user:password@ in --prometheus or --prometheus-token-file, not both',
        );
      this.#headers.authorization = `Basic ${Buffer.from(`${user}:${password}`).toString('base64')}`;
    }
    const sent = Object.values(this.#headers).map((value) => value.replace(/^(Basic|Bearer) /, ''));
    this.#secrets = [...sent, password || user]
      .filter(Boolean)
      .flatMap((one) => [one, encodeURIComponent(one)]);
  }

  get remarks(): { warnings: string[]; infos: string[] } {
    return { warnings: [...this.#remarks.warnings], infos: [...this.#remarks.infos] };
  }

  /** Builds an error whose message begins with the address, and ends with the server's warnings and infos so far. */
  error(text: string): CommandError {
    return new CommandError(`${this.address} ${plainText(text)}\n${remarksText(this.remarks)}`.trimEnd());
  }

  /** The server's time in whole Unix seconds, so that all queries can be about the same period. @throws CommandError */
  async nowS(): Promise<number> {
    const [now] = await this.#results({ query: 'vector(time())' });
    return Math.ceil(Number(now?.value?.[1]) || Date.now() / 1000);
  }

  /** @throws CommandError */
  async query(query: string, atS: number): Promise<Series[]> {
    return (await this.#results({ query, time: String(atS) }))
      .map((one) => ({ labels: one?.metric ?? {}, value: Number(one?.value?.[1]) }))
      .filter(({ value }) => Number.isFinite(value));
  }

  /** The Unix times of the selected samples, ascending. @throws CommandError */
  async sampleTimes(selector: string, { endS, seconds }: Period): Promise<number[]> {
    return (await this.samples(`${selector}[${seconds}s]`, endS)).map(({ atS }) => atS).sort((a, b) => a - b);
  }

  /** All samples of a range or a subquery, each with its Unix time. @throws CommandError */
  async samples(range: string, atS: number): Promise<(Series & { readonly atS: number })[]> {
    return (await this.#results({ query: range, time: String(atS) })).flatMap((one) =>
      (one?.values ?? []).map((sample) => ({
        labels: one.metric ?? {},
        atS: Number(sample?.[0]),
        value: Number(sample?.[1]),
      })),
    );
  }

  async #results(parameters: Labels): Promise<readonly Result[]> {
    const answer = await this.#ask(parameters);
    const body = (parseJson(answer.text) ?? undefined) as Body | undefined;
    for (const kind of ['warnings', 'infos'] as const)
      for (const remark of [body?.[kind] ?? []].flat()) this.#remarks[kind].add(this.#quote(remark));
    const result = body?.data?.result;
    if (answer.status >= 300 || body?.status === 'error' || !Array.isArray(result))
      throw this.error(this.#refusal(answer, body));
    return result;
  }

  /**
   * Asks by GET, because read-only proxies refuse POST. It follows redirects itself, because `fetch` would send the
   * tenant's header on to any host.
   */
  async #ask(parameters: Labels): Promise<HttpAnswer> {
    let url = new URL(this.#url);
    for (let redirects = 0; redirects <= MAX_REDIRECTS; redirects += 1) {
      for (const [name, value] of Object.entries(parameters)) url.searchParams.set(name, value);
      const answer = await this.#fetchAnswer(url.href, this.#headers).catch((error: unknown) => {
        throw this.error(this.#quote(requestError('cannot be asked', error).message));
      });
      const { status, location } = answer;
      if (status < 300 || status >= 400 || !location || !URL.canParse(location, url.href)) return answer;
      url = this.#redirect(url, new URL(location, url), status);
    }
    throw this.error(`redirects more than ${MAX_REDIRECTS} times. ${LOGIN}`);
  }

  /**
   * Checks a redirect, which must lead to a query API. If credentials or a tenant are sent, it must also stay on the
   * same host, although it may switch to HTTPS.
   */
  #redirect(from: URL, to: URL, status: number): URL {
    const words = `redirects (${status}) to ${this.#quote(`${to.origin}${to.pathname}`)}`;
    if (!to.pathname.endsWith(QUERY_PATH)) throw this.error(`${words}, probably a login page. ${LOGIN}`);
    const isSameServer = to.host === from.host && [from.protocol, 'https:'].includes(to.protocol);
    if (!isSameServer && this.#secrets.length > 0)
      throw this.error(
        `${words}. Login and tenant are not sent on; if you trust that server, name it in --prometheus`,
      );
    return to;
  }

  #refusal({ status, text }: HttpAnswer, body: Body | undefined): string {
    const isPage = text.trimStart().startsWith('<');
    const title = /<title[^>]*>([^<]*)/i.exec(text)?.[1] ?? '';
    const said = this.#quote(body?.error ?? body?.message ?? (isPage ? title : text));
    const quoted = said && `: ${said}`;
    const hint = HINTS[status];
    if (body?.status === 'error' && !hint) return `refuses the query${quoted} (status ${status})`;
    if (status >= 300) return `answers with status ${status}${quoted}${hint ? `. ${hint}` : ''}`;
    if (isPage)
      return `answers with a web page${quoted}. It is not Prometheus, or asks for a login. ${LOGIN}`;
    return `is not Prometheus: its answer has no query result${quoted}`;
  }

  /**
   * Prepares a server's text for a message, and masks our secrets, which a proxy may echo. A short secret is masked
   * only where it is a whole word.
   */
  #quote(said: unknown): string {
    let text = typeof said === 'string' ? said : JSON.stringify(said);
    for (const secret of this.#secrets) {
      const literal = escapeRegex(secret);
      text = text.replace(new RegExp(secret.length < 8 ? `(?<!\\w)${literal}(?!\\w)` : literal, 'g'), '***');
    }
    text = text.trim();
    return text.length > MAX_QUOTED ? `${text.slice(0, MAX_QUOTED)}…` : text;
  }
}

/** Reads one item after another, so that a report does not flood the server. */
export async function inTurn<Item, Row>(
  items: Iterable<Item>,
  read: (item: Item) => Promise<Row[]>,
): Promise<Row[]> {
  const parts: Row[][] = [];
  for (const item of items) parts.push(await read(item));
  return parts.flat();
}

/** As {@link inTurn}, with two items in flight. */
export async function twoAtOnce<Item, Row>(
  items: readonly Item[],
  read: (item: Item) => Promise<Row[]>,
): Promise<Row[]> {
  const parts: Row[][] = [];
  // Both workers share one generator. An error in one worker closes it, which stops the other too.
  const pending = (function* () {
    yield* items.entries();
  })();
  const work = async () => {
    for (const [at, item] of pending) parts[at] = await read(item);
  };
  await Promise.all([work(), work()]);
  return parts.flat();
}

/** Joins the series that have the same labels. */
export function merged(series: readonly Series[], join: 'sum' | 'max'): Series[] {
  const groups = groupBy(series, ({ labels }) => JSON.stringify(Object.entries(labels).sort()));
  return [...groups.values()].map((group) => ({
    labels: group[0].labels,
    value: group.map(({ value }) => value).reduce((a, b) => (join === 'sum' ? a + b : Math.max(a, b))),
  }));
}

export function valuesBy(series: readonly Series[], keyOf: (labels: Labels) => string): Map<string, number> {
  return new Map(series.map(({ labels, value }) => [keyOf(labels), value]));
}

function parseUrl(text: string): URL {
  const full = text.includes('://') ? text : `http://${text}`;
  const url = URL.canParse(full) && /^https?:/i.test(full) ? new URL(full) : undefined;
  // Reject an @ after the host. It means that an unescaped /, ? or # in the password made the parser misread the host.
  if (url && !`${url.pathname}${url.search}${url.hash}`.includes('@')) return url;
  throw new CommandError(
    '--prometheus must be a URL, such as http://prometheus:9090; in a password, write / ? # as %2F %3F %23',
  );
}

export const LOGIN_FLAGS = {
  tokenFile: valueFlag('--prometheus-token-file FILE', anyText('path'), {
    description: 'a file with a bearer token',
  }),
  tenantFile: valueFlag('--prometheus-tenant-file FILE', anyText('path'), {
    description: 'a file with the tenant for X-Scope-OrgID, or with a whole header: "THANOS-TENANT: shop"',
  }),
};

type Header = readonly [name: string, value: string];

/** Builds the token and tenant headers from the files that the flags name. Problems never quote a file's content. */
export function loginHeaders(
  flags: CommandLine<typeof LOGIN_FLAGS>['flags'],
  readFile: ReadFile,
  problems: string[],
): Record<string, string> {
  const read = (name: keyof typeof LOGIN_FLAGS, parse: (line: string) => Header) => {
    const path = flags[name];
    const header =
      path === undefined
        ? undefined
        : orProblem(problems, `${LOGIN_FLAGS[name].flag}`, () => parse(onlyLine(path, readFile)));
    return header ? [header] : [];
  };
  return Object.fromEntries([...read('tokenFile', tokenHeader), ...read('tenantFile', tenantHeader)]);
}

function tokenHeader(line: string): Header {
  return ['authorization', `Bearer ${headerValue(line)}`];
}

function tenantHeader(line: string): Header {
  const [, name = 'x-scope-orgid', value = line] =
    /^([a-z]+(?:-\w+)+)\s*:\s*(.*)$/i.exec(line) ?? /^(\w+): +(.*)$/.exec(line) ?? [];
  return [name.toLowerCase(), headerValue(value)];
}

function headerValue(value: string): string {
  if (/^[!-~]+$/.test(value) && !/["']/.test(value)) return value;
  throw new InvalidValue('names a file that must hold only the value, in ASCII without spaces or quotes');
}

function onlyLine(path: string, readFile: ReadFile): string {
  const [line, ...more] = parseTokens(readOptionFile(path, readFile));
  if (line !== undefined && more.length === 0) return line;
  throw new InvalidValue('names a file that must have one value on one line');
}
