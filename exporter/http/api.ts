import type { Express, Response } from 'express';
import { DIGEST_DIGITS } from '../../contract/lock-id.js';
import { repairOf } from '../findings/repair.js';
import type { ShownFinding } from '../findings/shown-finding.js';
import type { Answers, AnswersOf } from './answers.js';
import { type BodyReading, readJsonBody } from './body.js';
import { RequestRefused, refuseMethod, sendJson } from './refusals.js';

type Query = Readonly<Record<string, unknown>>;

export const DEFAULT_LOCKS_LIMIT = 100;
export const MAX_LOCKS_LIMIT = 1000;
export const DEFAULT_HOT_LIMIT = 20;
export const MAX_HOT_LIMIT = 1024;

/** Matches a lock id or an owner id, both of which are hex digests. */
const DIGEST = new RegExp(`^[0-9a-f]{${DIGEST_DIGITS}}$`);

/** Decimal places for times in milliseconds, which rounds them to a microsecond. */
const MS_DECIMALS = 3;
/** Decimal places for ratios and all other fractions. */
const DECIMALS = 4;

/** Adds the paths under `/api/v1/`. Keys are accepted only in a body, because a URL ends up in logs. */
export function addApiRoutes(app: Express, answersOf: AnswersOf, bodies: BodyReading): void {
  const send = async (response: Response, answer: unknown) =>
    sendJson(response, 200, roundNumbers(await answer));
  const gets: Readonly<Record<string, (answers: Answers, query: Query, params: Query) => unknown>> = {
    '/api/v1/status': (answers) => answers.status(),
    '/api/v1/locks': (answers, query) => answers.locks(readLocksQuery(query)),
    '/api/v1/findings': (answers) => {
      const answer = answers.findings();
      return { ...answer, findings: answer.findings.map(withRepair) };
    },
    '/api/v1/findings/:id': (answers, _, { id }) =>
      withRepair(answers.finding(String(id)) ?? refuseFinding()),
    '/api/v1/resources': (answers) => answers.resources(),
    '/api/v1/finds': (answers) => answers.finds(),
    '/api/v1/verdict': (answers, query) => answers.verdict(readResource(query)),
    '/api/v1/hot': (answers, query) => answers.hot(readHotLimit(query)),
    '/api/v1/unpublished': (answers) => answers.counts(),
    '/api/v1/timeline': (answers, query) => answers.timeline(readLockId(query)),
  };
  const posts: Readonly<Record<string, (answers: Answers, body: Query) => unknown>> = {
    '/api/v1/locks': (answers, body) => answers.locks({ keys: readKeys(body) }),
    '/api/v1/timeline': (answers, body) => answers.timelineOfKey(readKey(body)),
    '/api/v1/releases': (answers, body) => ({ isReported: answers.freedByPerson(readOwner(body)) }),
  };
  for (const [path, answer] of Object.entries(gets))
    app.get(path, ({ query: { store, ...query }, params }, response) =>
      send(response, answer(answersOf(readStore(store)), query, params)),
    );
  for (const [path, answer] of Object.entries(posts))
    app.post(path, async (request, response) => {
      const body = await readJsonBody(request, bodies);
      if (body === undefined) return;
      const fields: Query = Object(body);
      await send(response, answer(answersOf(readStore(request.query.store ?? fields.store)), fields));
    });
  for (const path of new Set([...Object.keys(gets), ...Object.keys(posts)]))
    app.all(
      path,
      refuseMethod([path in gets && 'GET, HEAD', path in posts && 'POST'].filter(Boolean).join(', ')),
    );
}

function withRepair(finding: ShownFinding): ShownFinding {
  const repair = repairOf(finding);
  return repair ? { ...finding, repair } : finding;
}

/** Reads the `store` parameter. An empty value, as an HTML form sends it, gives undefined, which selects all stores. */
export function readStore(store: unknown): string | undefined {
  if (store === undefined || typeof store === 'string') return store || undefined;
  throw badQuery('The parameter store names one store');
}

/** Copies a response body, with its numbers rounded for people to read. */
export function roundNumbers(value: unknown, name = ''): unknown {
  // `report` divides these, and the sum of a few short holds would be rounded to 0.
  if (name === 'counts' && Array.isArray(value)) return value;
  if (typeof value === 'number') return Number.isInteger(value) ? value : round(value, name);
  if (Array.isArray(value)) return value.map((item) => roundNumbers(item, name));
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, roundNumbers(item, key)]));
}

function round(value: number, name: string): number {
  return Number(value.toFixed(name.endsWith('Ms') ? MS_DECIMALS : DECIMALS));
}

function readLocksQuery({ resource, limit, ...others }: Query) {
  const count = readLimit(limit, DEFAULT_LOCKS_LIMIT, MAX_LOCKS_LIMIT);
  if (count === undefined || Object.keys(others).length > 0 || Array.isArray(resource))
    throw badQuery(
      `Only the parameters store, resource and limit are known, each once; limit is a whole number from 1 to ${MAX_LOCKS_LIMIT}`,
    );
  return typeof resource === 'string' ? { resource, limit: count } : { limit: count };
}

function readResource({ resource, ...others }: Query): string | undefined {
  if (Object.keys(others).length > 0 || Array.isArray(resource))
    throw badQuery('Only the parameters store and resource are known, each once');
  return typeof resource === 'string' && resource !== '' ? resource : undefined;
}

function readHotLimit({ limit, ...others }: Query): number {
  const count = readLimit(limit, DEFAULT_HOT_LIMIT, MAX_HOT_LIMIT);
  if (count === undefined || Object.keys(others).length > 0)
    throw badQuery(
      `Only the parameters store and limit are known; limit is a whole number from 1 to ${MAX_HOT_LIMIT}`,
    );
  return count;
}

function readLimit(text: unknown, standard: number, most: number): number | undefined {
  if (text === undefined) return standard;
  const count = typeof text === 'string' && /^\d{1,4}$/.test(text) ? Number(text) : 0;
  return count >= 1 && count <= most ? count : undefined;
}

function readLockId({ lock, ...others }: Query): string {
  if (typeof lock === 'string' && DIGEST.test(lock) && Object.keys(others).length === 0) return lock;
  throw badQuery(
    `The parameter lock must be a lock id of ${DIGEST_DIGITS} lower-case hex digits; a key is posted as {"key": "..."}`,
  );
}

function readKey({ key, keyBase64 }: Query): Buffer {
  if (typeof key === 'string' && key !== '') return Buffer.from(key);
  if (typeof keyBase64 === 'string' && keyBase64 !== '') return Buffer.from(keyBase64, 'base64');
  throw badQuery('The body must be {"key": "..."}, or {"keyBase64": "..."} for a key that is no text');
}

function readKeys({ keysBase64: keys }: Query): Buffer[] {
  if (Array.isArray(keys) && keys.length <= MAX_LOCKS_LIMIT && keys.every((key) => typeof key === 'string'))
    return keys.map((key: string) => Buffer.from(key, 'base64'));
  throw badQuery(`The body must be {"keysBase64": [...]} with at most ${MAX_LOCKS_LIMIT} keys`);
}

function readOwner({ owner }: Query): string {
  if (typeof owner === 'string' && DIGEST.test(owner)) return owner;
  throw badQuery(`The body must be {"owner": "..."} with ${DIGEST_DIGITS} lower-case hex digits`);
}

function refuseFinding(): never {
  throw new RequestRefused(
    'not_found',
    'This exporter has no finding with this id: it was evicted, is from another exporter, or from before a restart without --state-dir',
  );
}

function badQuery(message: string): RequestRefused {
  return new RequestRefused('bad_query', message);
}
