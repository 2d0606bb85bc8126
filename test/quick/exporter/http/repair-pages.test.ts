import { expect, it } from 'vitest';
import { systemClock } from '../../../../contract/clock.js';
import { NOBODY } from '../../../../exporter/findings/finding.js';
import { type ShownFinding, showFinding } from '../../../../exporter/findings/shown-finding.js';
import type { Answers } from '../../../../exporter/http/answers.js';
import { addPages } from '../../../../exporter/web/pages.js';
import { httpGet } from '../../../support/http.js';
import { closeAfterEach, serveLocal } from './http-bench.js';

closeAfterEach();

/** Every other write was refused, and the rest were late commits. The last ten are of another resource. */
const FINDINGS = Array.from({ length: 260 }, (_, at): ShownFinding => {
  const loss = { by: 'deadline', sinceGrantMs: 1000, leaseMs: 1000, loopDelayMs: 0, isScoped: true } as const;
  const place = {
    resource: at < 250 ? 'a&b' : 'order',
    lock: `lock${at}`,
    holder: { ...NOBODY, owner: 'a' },
  };
  const identity = { id: `f${at}`, store: 'default', foundAtMs: 0, key: `<key>:${at}` };
  return {
    ...showFinding({ kind: 'lost', ...place, loss, goneUs: undefined }, identity),
    damage: { confirmedMs: 0, goneMs: 1000, endMs: 2000, writes: [at % 2 ? 'unfenced' : 'refused'] },
  };
});

async function serve() {
  const answers = { status: () => ({ stores: [] }), findings: () => ({ findings: FINDINGS }) };
  const { url } = await serveLocal({
    ...answers,
    addPages: (app) => addPages(app, () => answers as unknown as Answers, systemClock()),
  });
  return async (path: string) => (await httpGet(`${url}/${path}`)).body;
}

const actionsIn = (page: string) =>
  [...page.matchAll(/class="badge \w+">(\w+)/g)].map(([, action]) => action);
const linkIn = (page: string, text: string) =>
  new RegExp(`href="\\./([^"]*)">${text}`).exec(page)?.[1]?.replaceAll('&amp;', '&') ?? '';

it('the repair list sums up all rows on each page, and its links lead through the rows to check', async () => {
  const get = await serve();
  const first = await get('repair?resource=a%26b');
  const second = await get(linkIn(first, 'Next'));
  expect(actionsIn(second)).toEqual([...Array(25).fill('check'), ...Array(75).fill('repeat')]);
  const last = await get(linkIn(await get(linkIn(second, 'Show only')), 'Next'));
  expect(actionsIn(last)).toEqual(Array(25).fill('check'));
  for (const page of [first, second, last]) {
    expect(page).toContain('125 to repeat, 125 to check, 0 need nothing');
    expect(page).not.toContain('<key>');
    expect((await get(linkIn(page, 'All rows as CSV'))).match(/,<key>:\d+,/g)).toHaveLength(250);
  }
});

it.each([
  ['99', 60],
  ['-1', 100],
  ['x', 100],
])('the page number %s shows %d rows', async (page, rows) => {
  expect(actionsIn(await (await serve())(`repair?page=${page}`))).toHaveLength(rows);
});

it('the API gives each lost hold its row', async () => {
  const { findings } = JSON.parse(await (await serve())('api/v1/findings'));
  expect(findings[0].repair).toEqual({ action: 'repeat', otherHolder: 'unknown', writes: ['refused'] });
});
