import { expect, it } from 'vitest';
import { ownerDigest } from '../../../../../../contract/lock-id.js';
import type { DeletedHold, KeyUses } from '../../../../../../exporter/inference/trace/events.js';
import { A, B, tracing } from './stream.js';

const RELEASE = "redis.call('get')redis.call('del')";
const CHECK = "redis.call('get')";
const take = (ms: number, token = A) => `${ms} 1 set job ${token} px 1000 nx`;
const release = (ms: number, token = A) => `${ms} 1 eval ${RELEASE} 1 job ${token} | get job | del job`;
const inVain = (ms: number, script = RELEASE) => `${ms} 1 eval ${script} 1 job ${A} | get job`;

/** The key `job` is selected once it is proven. */
function play(lines: readonly string[]) {
  const [proofs, writes]: [string[], string[]] = [[], []];
  const deleted: DeletedHold[] = [];
  const uses: KeyUses = {
    db: 0,
    deleted: (hold) => void deleted.push(hold),
    written: (_, how) => void writes.push(how),
    proven: ({ expiredUs }) => void proofs.push(expiredUs ? 'late' : 'released'),
  };
  const selection = { locksOf: [], uses, resourceOf: () => (proofs.length > 0 ? 'job' : undefined) };
  const losses = tracing({ selection })
    .finish(lines)
    .filter((kind) => kind.startsWith('lost'));
  return { proofs, writes, losses, deleted };
}

it.each([
  ['a script that compares the token', [take(0), release(10)]],
  ['DELEX', [take(0), `10 1 delex job ifeq ${A}`]],
  ['a grant by a script', [`0 1 evalsha f 1 job ${A} | exists job | psetex job 1000 ${A}`, release(10)]],
  ['SETNX and EXPIRE', [`0 1 setnx job ${A}`, '1 1 expire job 1', release(10)]],
  ['a random token without a lease', [`0 1 setnx job ${A}`, release(10)]],
  ['a constant with a lease', [take(0, '1'), release(10, '1')]],
  ['a holder among many waiters', [take(0), ...[1, 2, 3, 4, 5].map((at) => take(at, B + at)), release(10)]],
])('the tracer proves that a key is a lock from its conditional release, given %s', (_, lines) => {
  expect(play(lines)).toMatchObject({ proofs: ['released'], losses: [] });
});

it.each([
  ['a plain DEL', [take(0), '10 1 del job']],
  ['a code that is checked and used up', [`0 1 set job ${A} px 1000`, release(10)]],
  [
    'a counter without a lease, whose script has the count as an argument',
    ['0 1 evalsha up 1 job 1 | get job | set job 1', '10 1 evalsha down 1 job 1 | get job | del job'],
  ],
  [
    'a quota whose script has its first value as an argument',
    [take(0, '5'), '5 1 decr job', release(10, '5')],
  ],
  ['a word without a lease', ['0 1 setnx job pending', '10 1 delex job ifeq pending']],
  ['a release with another token', [take(0), release(10, B)]],
  ['the release of a refused caller', [take(0), inVain(10)]],
  ['a script that only reads, after the expiry', [take(0), inVain(2000, CHECK)]],
  ['a failed release within a renewed lease', [take(0), '900 1 pexpire job 5000', inVain(2000)]],
  ['a second release', [take(0), '10 1 del job', inVain(2000)]],
])('the tracer proves neither a lock nor a loss from %s', (_, lines) => {
  expect(play(lines)).toMatchObject({ proofs: [], losses: [] });
});

it('a release after the expiry, on a key’s first traced hold, proves both that the key is a lock and that it was lost', () => {
  expect(play([take(0), inVain(2000)])).toMatchObject({ proofs: ['late'], losses: ['lost:release:token'] });
});

it('a late release of a key already proven to be a lock is reported as exactly one loss', () => {
  expect(play([take(0), release(10), take(20), inVain(2000)]).losses).toEqual(['lost:release:token']);
});

it('the tracer reports to discovery whether a key with a TTL is written with NX or unconditionally', () => {
  expect(play([take(0), `1 1 setex job 5 ${A}`, `2 1 set job ${A}`]).writes).toEqual([
    'if_missing',
    'unconditionally',
  ]);
});

it.each([
  ...['incr job', 'incrby job 2', 'incrbyfloat job 0.5', 'decr job', 'decrby job 2'].map((one) => [
    one,
    'counted',
  ]),
  ['evalsha f 1 job | get job | incr job', 'counted'],
  ['hset job field 1', 'unconditionally'],
  ['hincrbyfloat job field 1', 'unconditionally'],
  ['evalsha f 1 job | hincrby job field 1 | pexpire job 1000', 'unconditionally'],
  ['hsetnx job field 1', 'if_missing'],
  ['evalsha f 1 job | exists job | hincrby job field 1 | pexpire job 1000', 'if_missing'],
])('the tracer reports "%s" to discovery as %s', (command, how) => {
  expect(play([`0 1 ${command}`]).writes).toEqual([how]);
});

it.each([
  ['the connection that set it', [take(0, '1'), '10 1 del job'], { isByTaker: true, wasRead: false }],
  [
    'the connection that set it, after a refused caller',
    [take(0, '1'), '5 2 set job 1 px 1000 nx', '10 1 del job'],
    { isByTaker: true },
  ],
  [
    'the connection that set it with SETNX and EXPIRE',
    ['0 1 setnx job 1', '1 1 expire job 1', '10 1 unlink job'],
    { leaseMs: 1000 },
  ],
  [
    'the connection that set it, after reading it',
    [take(0), '8 1 watch job', '9 1 get job', '10 1 del job'],
    { wasRead: true, owner: ownerDigest(A) },
  ],
  ['the check of a one-time code', [take(0, '341932'), '9 1 get job', '10 1 del job'], { wasRead: false }],
  ['another connection', [take(0), '10 2 del job'], { isByTaker: false }],
])('the tracer reports to discovery the details of a key that is deleted by %s', (_, lines, hold) => {
  expect(play(lines).deleted).toMatchObject([hold]);
});

it.each([
  ['a cache entry', [take(0), '1 1 get job', '2 1 get job']],
  ['a rate limiter', [take(0, '0'), '1 1 incr job']],
  ['a rate limiter in a script', [take(0, '0'), '1 1 evalsha f 1 job | incr job']],
  ['a session', [take(0), `1 1 set job ${B} px 1000 xx`]],
  ['a one-time token', [take(0), '1 1 getdel job']],
  ['a key without expiry', ['0 1 setnx job 1']],
  ['an expired key', ['0 1 set job 1 px 5 nx']],
])('the tracer does not report the deletion of %s as a possible lock release', (_, lines) => {
  expect(play([...lines, '10 1 del job']).deleted).toEqual([]);
});
