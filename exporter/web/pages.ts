import type { Express, Response } from 'express';
import type { Clock } from '../../contract/clock.js';
import { DIGEST_DIGITS } from '../../contract/lock-id.js';
import type { AnswersOf } from '../http/answers.js';
import { readStore } from '../http/api.js';
import { SETTINGS_PATH, settingsFile } from './found.js';
import { frame, html, SECURITY_POLICY } from './html.js';
import { findingPage, lockPage } from './lock-page.js';
import { overviewPage } from './overview.js';

/** Held locks that are searched for one without a history. */
const MAX_LOCKS = 100;
const DIGEST = new RegExp(`^[0-9a-f]{${DIGEST_DIGITS}}$`);

const NO_FINDING = frame({
  title: 'No such finding',
  body: html`<header><a class="brand" href="/">Redis locks</a></header>
<main><h1>No such finding</h1><p>It was evicted, is from another exporter, or from before a restart without --state-dir.</p></main>`,
});

/** Adds the HTML pages: `/`, and one for each lock and each finding. They are rendered on each request and contain no scripts. */
export function addPages(app: Express, answersOf: AnswersOf, clock: Pick<Clock, 'wallMs'>): void {
  app.get('/', (request, response) => {
    const { resource, all, still } = request.query;
    const view = {
      store: readStore(request.query.store),
      resource: typeof resource === 'string' && resource !== '' ? resource : undefined,
      all: all !== undefined,
      still: still !== undefined,
    };
    const answers = answersOf(view.store);
    send(response, overviewPage(answers, view, clock.wallMs()));
  });
  app.get(SETTINGS_PATH, (request, response) => {
    const text = settingsFile(answersOf(readStore(request.query.store)));
    response
      .attachment('locks.yml')
      .set({ 'x-content-type-options': 'nosniff', 'cache-control': 'no-store' })
      .send(text);
  });
  app.get('/lock/:id', (request, response, next) => {
    const { id } = request.params;
    const { owner } = request.query;
    if (!DIGEST.test(id)) {
      next();
      return;
    }
    const hold = typeof owner === 'string' && DIGEST.test(owner) ? owner : undefined;
    const answers = answersOf();
    const timeline = answers.timeline(id);
    const listed = timeline.entries.length === 0 ? answers.locks({ limit: MAX_LOCKS }).locks : [];
    const held = listed.find(({ lock }) => lock === id);
    send(response, lockPage(timeline, hold, held));
  });
  app.get('/finding/:id', (request, response) => {
    const finding = answersOf().finding(request.params.id);
    if (finding) send(response, findingPage(finding, clock.wallMs()));
    else send(response, NO_FINDING, 404);
  });
}

function send(response: Response, page: string, status = 200): void {
  response
    .status(status)
    .set({
      'content-type': 'text/html; charset=utf-8',
      'content-security-policy': SECURITY_POLICY,
      'x-content-type-options': 'nosniff',
      'referrer-policy': 'no-referrer',
      'cache-control': 'no-store',
    })
    .send(page);
}
