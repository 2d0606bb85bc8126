import { randomUUID } from 'node:crypto';
import { type Express, type Response, urlencoded } from 'express';
import type { Clock } from '../../contract/clock.js';
import { DIGEST_DIGITS } from '../../contract/lock-id.js';
import { REFUSALS } from '../../contract/wire/refusals.js';
import type { AnswersOf } from '../http/answers.js';
import { readStore } from '../http/api.js';
import type { RefusalDetails } from '../http/refusals.js';
import { BoundedMap } from '../model/bounded-map.js';
import { copyOf } from '../model/cached.js';
import { FOUND_PATH, foundPage, SETTINGS_PATH, settingsFile } from './found.js';
import { frame, html, relativeTo, SECURITY_POLICY } from './html.js';
import { findingPage, lockPage } from './lock-page.js';
import { overviewPage } from './overview.js';
import { header, MAX_SEARCH, withCode } from './parts.js';
import { addRepairPages } from './repair.js';
import { searchPage } from './search.js';

const DIGEST = new RegExp(`^[0-9a-f]{${DIGEST_DIGITS}}$`);

const SORT = /^-?[a-z]{1,20}\.[a-z0-9-]{1,40}$/;

/** Number of recent searches whose result pages can be opened again. */
const MAX_SEARCHES = 200;

const readForm = urlencoded({ extended: false, inflate: false, limit: '16kb' });

/** The address of a page with a slash added, as some chat programs and proxies do. */
const WITH_SLASH = /^\/((finding|lock)\/[^/]+|found|repair|search)\/$/;

const NO_FINDING = 'It was evicted, is from another exporter, or from before a restart without --state-dir.';
const NO_SEARCH = 'The exporter remembers only its latest searches, and none after a restart.';
const NO_LOCK =
  'A lock’s address has the hash of its key, because addresses end up in logs. To find a lock by its key, press Search.';

/**
 * Adds the HTML pages: the overview at `/`, the discovered locks, the search, and a page for each lock and each finding
 * (the record of a lost or expired lock). They are rendered on each request and contain no scripts.
 */
export function addPages(app: Express, answersOf: AnswersOf, clock: Pick<Clock, 'wallMs'>): void {
  app.use(({ path, url }, response, next) => {
    if (!WITH_SLASH.test(path)) return next();
    response.redirect(308, rootOf(response) + path.slice(1, -1) + url.slice(url.indexOf(path) + path.length));
  });
  app.get('/', (request, response) => {
    const { resource, incident, all, still, sort } = request.query;
    const view = {
      store: readStore(request.query.store),
      resource: typeof resource === 'string' && resource !== '' ? resource : undefined,
      incident: incident !== undefined,
      all: all !== undefined,
      still: still !== undefined,
      sort: typeof sort === 'string' && SORT.test(sort) ? sort : undefined,
    };
    const answers = answersOf(view.store);
    send(response, overviewPage(answers, view, clock.wallMs()));
  });
  addRepairPages(app, answersOf, () => clock.wallMs(), send);
  app.get(FOUND_PATH, (request, response) =>
    send(response, foundPage(answersOf(readStore(request.query.store)))),
  );
  app.get(SETTINGS_PATH, (request, response) => {
    const text = settingsFile(answersOf(readStore(request.query.store)));
    response
      .attachment('locks.yml')
      .set({ 'x-content-type-options': 'nosniff', 'cache-control': 'no-store' })
      .send(text);
  });
  // The search is posted and then redirected, so that Back works. The address has a random id instead of the text,
  // because a key in a URL would end up in logs.
  const searches = new BoundedMap<unknown, string>(MAX_SEARCHES);
  app.post('/search', (request, response) =>
    readForm(request, response, (error) => {
      const text: unknown = error ? undefined : request.body?.q;
      if (typeof text !== 'string' || text.trim() === '') return response.redirect(303, rootOf(response));
      const id = randomUUID();
      searches.set(id, copyOf(text.trim().slice(0, MAX_SEARCH)));
      response.redirect(303, `${rootOf(response)}search?id=${id}`);
    }),
  );
  app.get('/search', ({ query: { id } }, response) => {
    const text = searches.get(id);
    if (text !== undefined) send(response, searchPage(answersOf, text, clock.wallMs()));
    else if (id === undefined) response.redirect(303, rootOf(response));
    else send(response, errorPage('Search again', NO_SEARCH), 404);
  });
  app.get('/lock/:id', (request, response) => {
    const { id } = request.params;
    const { owner } = request.query;
    if (!DIGEST.test(id))
      return send(response, errorPage('No such lock', NO_LOCK, id.slice(0, MAX_SEARCH)), 404);
    const hold = typeof owner === 'string' && DIGEST.test(owner) ? owner : undefined;
    send(response, lockPage(answersOf(), { lock: id, owner: hold }, clock.wallMs()));
  });
  app.get('/finding/:id', (request, response) => {
    const finding = answersOf().finding(request.params.id);
    if (finding) send(response, findingPage(finding, clock.wallMs()));
    else send(response, errorPage('No such finding', NO_FINDING), 404);
  });
}

/** Shows a refused request to a browser. */
export function sendRefusalPage(response: Response, { id, message, headers = {} }: RefusalDetails): void {
  const title = id === 'not_found' ? 'Not found' : 'This page cannot be shown';
  send(response.set(headers), errorPage(title, `${message}.`), REFUSALS[id].status);
}

function errorPage(title: string, text: string, searched?: string): string {
  const body = html`${header(undefined, searched)}
<main><h1>${title}</h1><p>${withCode(text)}</p><p><a href="/">Open the overview</a></p></main>`;
  return frame({ title, body });
}

/**
 * Returns the relative path from the requested page to `/`, such as `../`. Links must be relative, because a proxy may
 * serve the pages under a prefix that the exporter does not know.
 */
function rootOf({ req }: Response): string {
  return '../'.repeat(req.path.split('/').length - 2) || './';
}

function send(response: Response, page: string, status = 200): void {
  response
    .status(status)
    .set({
      'content-type': 'text/html; charset=utf-8',
      'content-security-policy': SECURITY_POLICY,
      'x-content-type-options': 'nosniff',
      // With `no-referrer` a browser would post the search without its origin, and be refused.
      'referrer-policy': 'same-origin',
      'cache-control': 'no-store',
    })
    .send(relativeTo(rootOf(response), page));
}
