import type { Express, Response } from 'express';
import type { Clock } from '../../contract/clock.js';
import { DIGEST_DIGITS } from '../../contract/lock-id.js';
import { SECURITY_POLICY } from './frame.js';
import { lockPage } from './lock-page.js';
import { overviewPage } from './overview-page.js';
import type { PageData } from './ports.js';
import { RECENT_MS } from './verdict.js';

/** Keeps the table quick to render and short enough to read. */
const MAX_LOCKS = 100;
const DIGEST = new RegExp(`^[0-9a-f]{${DIGEST_DIGITS}}$`);

/** Adds the HTML pages: `/` and one for each lock. They are rendered on each request and contain no scripts. */
export function addPages(app: Express, data: PageData, clock: Pick<Clock, 'wallMs'>): void {
  app.get('/', async (request, response) => {
    const { resource, still } = request.query;
    const wanted = typeof resource === 'string' && resource !== '' ? resource : undefined;
    const page = overviewPage({
      status: await data.status(),
      findings: data.findings().findings,
      locks: data.locks({ ...(wanted === undefined ? {} : { resource: wanted }), limit: MAX_LOCKS }),
      expiries: data.expiries(RECENT_MS),
      nowMs: clock.wallMs(),
      resource: wanted,
      isStill: still !== undefined,
    });
    send(response, page);
  });
  app.get('/lock/:id', async (request, response, next) => {
    const { id } = request.params;
    const { owner } = request.query;
    if (!DIGEST.test(id)) {
      next();
      return;
    }
    const { store } = await data.status();
    const hold = typeof owner === 'string' && DIGEST.test(owner) ? owner : undefined;
    const timeline = data.timeline(id);
    const listed = timeline.entries.length === 0 ? data.locks({ limit: MAX_LOCKS }).locks : [];
    const held = listed.find(({ lock }) => lock === id);
    send(response, lockPage(timeline, store, hold, held));
  });
}

function send(response: Response, page: string): void {
  response
    .status(200)
    .set({
      'content-type': 'text/html; charset=utf-8',
      'content-security-policy': SECURITY_POLICY,
      'x-content-type-options': 'nosniff',
      'referrer-policy': 'no-referrer',
      'cache-control': 'no-store',
    })
    .send(page);
}
