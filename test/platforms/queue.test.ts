// Runs the manual's queue worker unchanged on real BullMQ, which retries a job that throws.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { ROOT, run } from '../package/install.js';
import { codeBlocks, readMarkdown } from '../unit/docs/examples.js';
import { compileForNest, type Site, startSite } from './site.js';

let site: Site;
let jobs: Record<string, unknown>;

beforeAll(async () => {
  site = await startSite();
  const [provider = '', recipe = ''] = codeBlocks(readMarkdown(ROOT, 'docs/platforms.md'), 'ts');
  writeFileSync(join(site.folder, 'lock-service.ts'), provider);
  writeFileSync(join(site.folder, 'jobs.ts'), recipe.replace('./work.js', './payouts.js'));
  await compileForNest(site, 'nest-payouts.ts');
  jobs = JSON.parse(await run(process.execPath, ['nest-payouts.js'], site.folder, site.env));
}, 300_000);
afterAll(() => site?.stop());

it.each([
  ['slow', 'pays once under its lock when a step outlasts the lease', { attempts: 1, result: 'valid' }],
  ['lost', 'pays once when the lock is lost after the payment', { attempts: 1, result: 'receipt' }],
  ['void', 'pays once when work without a result loses its lock', { attempts: 1, result: null }],
  ['stopped', 'retries work that stopped at its signal', { attempts: 2, result: 'receipt' }],
  ['nested', 'retries work that a nested call’s loss ended', { attempts: 2, result: 'receipt' }],
])('the queue recipe’s job "%s" %s', (id, _, expected) => {
  expect(jobs[id]).toEqual({ state: 'completed', payments: 1, ...expected });
});

it('the queue recipe reports each loss, although its jobs complete', async () => {
  const lost = { resource: 'shipment', detected_by: 'check' };
  expect(await site.exporter.value('redis_lock_lost_total', lost)).toBe(3);
});
