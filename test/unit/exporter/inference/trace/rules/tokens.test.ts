import { expect, it } from 'vitest';
import { isRandom } from '../../../../../../exporter/inference/trace/rules/tokens.js';
import { Chance } from '../../../../../simulation/chance.js';
import { tracing } from './stream.js';

const TIME = 1_798_630_717_654;
const BASE_36 = '0123456789abcdefghijklmnopqrstuvwxyz';
const BASE_62 = `${BASE_36}ABCDEFGHIJKLMNOPQRSTUVWXYZ`;
const CROCKFORD = '0123456789ABCDEFGHJKMNPQRSTVWXYZ';

type Draw = (alphabet: string, length: number) => string;

/** The share of 1,000 such tokens that count as random. */
function randomShareOf(make: (draw: Draw) => string): number {
  const chance = new Chance('tokens');
  const draw: Draw = (alphabet, length) =>
    Array.from({ length }, () => alphabet[Math.floor(chance.random() * alphabet.length)]).join('');
  return Array.from({ length: 1000 }, () => make(draw)).filter(isRandom).length / 1000;
}

it.each<[string, number, (draw: Draw) => string]>([
  ['a timestamp and 11 base-36 digits', 0.95, (draw) => `redis_${TIME}_${draw(BASE_36, 11)}`],
  ['a timestamp and 7 base-36 digits', 0.9, (draw) => `lock-${TIME}-${draw(BASE_36, 7)}`],
  ['9 base-36 digits and a timestamp', 0.95, (draw) => `job:${draw(BASE_36, 9)}:${TIME}`],
  ['11 base-36 digits', 0.85, (draw) => `lock_${draw(BASE_36, 11)}`],
  ['a process id and 16 base-62 digits', 0.85, (draw) => `web-7:4711:${draw(BASE_62, 16)}`],
  ['a Nano ID', 0.85, (draw) => `owner:${draw(`${BASE_62}_-`, 21)}`],
  ['22 base-64 digits', 0.85, (draw) => `worker:${draw(`${BASE_62}+/`, 22)}==`],
  ['a ULID', 0.85, (draw) => `run_01JG${draw(CROCKFORD, 22)}`],
  ['a cuid', 0.85, (draw) => `c${draw(BASE_36, 24)}:worker`],
  ['a uniqid', 1, (draw) => `lock_${draw('0123456789abcdef', 14)}.${draw('0123456789', 8)}`],
])('a lock token that combines a word with %s is nearly always classified as random', (_, share, make) => {
  expect(randomShareOf(make)).toBeGreaterThanOrEqual(share);
});

it.each([':1', '', `:${TIME}`])(
  'a Kubernetes pod name with the suffix "%s" is never classified as a random lock token',
  (suffix) => {
    const pod = (draw: Draw) => `api-${draw('456789bcdf', 10)}-${draw('bcdfghjklmnpqrstvwxz2456789', 5)}`;
    expect(randomShareOf((draw) => pod(draw) + suffix)).toBe(0);
  },
);

it.each([
  'web-7:4711',
  'ip-172-31-22-105.ec2.internal:4711',
  'aks-nodepool1-12345678-vmss00001b',
  'gke-prod-default-pool-1a2b3c4d-x9z8',
  'payments-reconciliation-worker-7d9f8b6c5x2k9p',
  'nightly-report-29384756-x2k9p',
  'worker:3f2a9c1b7d4e',
  'worker:usw2prdapp01',
  'worker:lnxprdwrk7',
  'app:wn0sdwk000abc',
  'celery@us1prd2k8s3',
  'us1prd2k8s3.example.com:4711',
  'WIN-8K3J2H5G6F7',
  'Alices-MacBook-Pro-2.local:4711',
  'http-nio-8080-exec-17',
  'ForkJoinPool.commonPool-worker-3',
  'job:SendWeeklyNewsletterJob',
  'job:ExportXlsxToS3Job',
  'job:rebuildsearchindexjob',
  'job:report2024q1',
  'job:http2session',
  'job:oauth2callback',
  `projects:${TIME}`,
  `SYNC_INVOICES:${TIME}`,
  `web-7:4711:${TIME}`,
  `SendWeeklyNewsletterJob-${TIME}`,
  'backup:20270115T083417Z',
  'ADDED:2027-01-15T08:00:00.000Z@web',
])('the lock token %s is not classified as random', (token) => {
  expect(isRandom(token)).toBe(false);
});

it('a random token with a word as its prefix proves a loss even on another connection', () => {
  const token = `redis_${TIME}_k3j4h5g6f7d8e`;
  expect(
    tracing().finish([`0 1 set k ${token} NX PX 1000`, `2000 2 evalsha r 1 k ${token} | get k`]),
  ).toContain('lost:release:token');
});
