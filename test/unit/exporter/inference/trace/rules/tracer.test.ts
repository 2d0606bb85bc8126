import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { ownerDigest } from '../../../../../../contract/lock-id.js';
import type { KnownHold } from '../../../../../../exporter/inference/trace/events.js';
import { BATCH_SHAS } from '../../../../../compatibility/script-shas.js';
import { runs } from '../../../../../support/properties.js';
import { A, B, SELECTION, START_US, tracing, unitOf } from './stream.js';

const THREAD = '0f8fad5b-d9cb-469f-a165-70867728950e:7';
const take = (token: string, key = 'k') => `set ${key} ${token} NX PX 1000`;
const release = (token: string, key = 'k') => `evalsha r 1 ${key} ${token} | get ${key} | del ${key}`;
const failedRelease = (token: string) => `evalsha r 1 k ${token} | get k`;
const renew = (token: string) => `evalsha x 1 k ${token} 1000 | get k | pexpire k 1000`;
const failedRenew = (token: string) => `evalsha x 1 k ${token} 1000 | get k`;
const save = (token: string) => `evalsha s 2 k state ${token} 3600 | get k | set state 1 | pttl k`;
const enter = (token: string) =>
  `evalsha a 1 k 1000 ${token} | exists k | hincrby k ${token} 1 | pexpire k 1000`;
const refusedEnter = (token: string) =>
  `evalsha a 1 k 1000 ${token} | exists k | hexists k ${token} | pttl k`;

type Case = readonly [name: string, lines: readonly string[], events: string];

describe('the tracer with configured lock keys', () => {
  it.each<Case>([
    [
      'a grant, a renewal and a release for a hold within its lease',
      [`0 1 ${take(A)}`, `500 1 ${renew(A)}`, `1200 1 ${release(A)}`],
      'granted renewed released',
    ],
    [
      'one loss for a holder that renews and releases too late',
      [`0 1 ${take(A)}`, `1100 1 ${failedRenew(A)}`, `1200 1 ${failedRelease(A)}`],
      'granted expired lost:renew:token late_renewal late_release',
    ],
    [
      'no renewal or loss when the holder’s script checks its token and writes another key',
      [`0 1 ${take(A)}`, `300 1 ${save(A)}`, '301 1 getdel k'],
      'plain_del granted released',
    ],
    [
      'a failed call when a non-holder’s script checks its token and writes another key',
      [`0 1 ${take(A)}`, `300 2 ${save(B)}`, `400 1 ${release(A)}`],
      'granted released failed_call',
    ],
    [
      'a failed call for a second thread that is refused with the token of its process',
      [
        `0 1 evalsha t 1 k ${A} 1000 | get k | set k ${A} PX 1000`,
        `9 2 evalsha t 1 k ${A} 1000 | get k | pttl k`,
        `20 1 ${release(A)}`,
      ],
      'granted released failed_call',
    ],
    [
      'one loss for a former leader that keeps sending its renewal script',
      [
        `0 1 ${take(A)}`,
        `500 1 ${renew(A)}`,
        `1600 2 ${take(B)}`,
        ...[1700, 1800, 1900].map((ms) => `${ms} 1 ${failedRenew(A)}`),
      ],
      'granted renewed granted expired lost:renew:token late_renewal unfollowed unfollowed',
    ],
    [
      'an expiry and no loss for a holder that never comes back',
      [`0 1 ${take(A)}`, '62000 2 ping'],
      'granted expired silent',
    ],
    [
      'a loss for an ownership check after the lease has expired',
      [`0 1 ${enter(THREAD)}`, `1500 1 hexists k ${THREAD}`],
      'granted expired lost:check:token unfollowed',
    ],
    [
      'no loss for a check by a thread whose id only begins like the holder’s',
      [`0 1 ${enter(THREAD)}`, `1500 1 hexists k ${THREAD}0`],
      'granted expired unfollowed',
    ],
    [
      'a failed call, not a loss, for a refused caller’s clean-up when the stream starts mid-hold',
      [`0 2 ${take(B)}`, `1 2 ${failedRelease(B)}`, `500 1 ${release(A)}`],
      'released failed_call',
    ],
    [
      'a loss when an operator deletes the key and the holder then releases',
      [`0 1 ${take(A)}`, '200 9 del k', `500 1 ${failedRelease(A)}`],
      'granted deleted lost:release:token late_release',
    ],
    [
      'a loss when FLUSHALL removes the key and the holder then releases',
      [`0 1 ${take(A)}`, '200 9 flushall', `500 1 ${failedRelease(A)}`],
      'granted deleted lost:release:token late_release',
    ],
    [
      'SET IFEQ as a renewal and DELEX as a release',
      [`0 1 ${take(A)}`, `500 1 set k ${A} IFEQ ${A} PX 1000`, `1200 1 delex k IFEQ ${A}`],
      'granted renewed released',
    ],
    [
      'a loss for a DELIFEQ after the expiry',
      [`0 1 ${take(A)}`, `1200 1 delifeq k ${A}`],
      'granted expired lost:release:token late_release',
    ],
    [
      'a grant and a failed call for acquires by FCALL',
      [`0 1 fcall t 1 k ${A} 1000 | exists k | psetex k 1000 ${A}`, `9 2 fcall t 1 k ${B} 1000 | exists k`],
      'granted failed_call unfollowed',
    ],
    [
      'a loss inferred from the connection, not the token, if the token is not random',
      [`0 1 ${take('worker-1')}`, `1200 1 ${failedRelease('worker-1')}`],
      'granted expired lost:release:connection late_release',
    ],
    [
      'a loss inferred from the connection, not the token, if two hosts share the token',
      [`0 1 ${take(A)}`, `9 1 ${release(A)}`, `20 10.0.0.2:1 ${take(A)}`, `1200 1 ${failedRelease(A)}`],
      'granted released granted constant_token expired lost:release:connection late_release',
    ],
    [
      'a loss proven by token for a late Redisson thread whose connections pass two proxies',
      [
        `0 1 ${enter(THREAD)}`,
        `9 1 evalsha u 1 k ${THREAD} | hexists k ${THREAD} | hincrby k ${THREAD} -1 | del k`,
        `20 10.0.0.2:1 ${enter(THREAD)}`,
        `1200 1 evalsha u 1 k ${THREAD} | hexists k ${THREAD}`,
      ],
      'granted released granted expired lost:release:token late_release',
    ],
    [
      'one failed call for a Redisson waiter that unsubscribes from its channel',
      [
        `0 1 ${enter(THREAD)}`,
        `1 2 ${refusedEnter(`${THREAD}1`)}`,
        '2 3 subscribe redisson_lock__channel:{k}',
        `3 2 ${refusedEnter(`${THREAD}1`)}`,
        '500 3 unsubscribe redisson_lock__channel:{k}',
      ],
      'granted failed_call unfollowed',
    ],
    [
      'the grant, release and failed call of our own lock client',
      [`0 1 ${take(`rle~${A}`)}`, `9 2 ${take(`rle~${B}`)}`, `20 1 ${release(`rle~${A}`)}`],
      'granted released failed_call',
    ],
    ...BATCH_SHAS.map((sha): [string, string[], string] => [
      `a release and the next grant in our client's batch script ${sha}`,
      [
        `0 1 ${take(A)}`,
        `9 1 evalsha ${sha} 2 k k TrTLa ${A}${B} ${A.length} ${B.length} 1000 0 | get k | del k | get k | set k ${B} PX 1000`,
        `20 1 ${release(B)}`,
      ],
      'granted released granted released',
    ]),
    [
      'a non-atomic acquire for SETNX followed by EXPIRE',
      [`0 1 setnx k ${A}`, '1 1 expire k 5', `9 1 ${release(A)}`],
      'separate_expire granted released',
    ],
    [
      'that a refused caller extends the lease when EXPIRE always follows SETNX',
      [
        '0 1 multi',
        `0 1 setnx k ${A}`,
        '1 1 expire k 5',
        '1 1 exec',
        `9 2 setnx k ${B}`,
        '9 2 expire k 5',
        `20 1 ${release(A)}`,
      ],
      'refusal_prolongs granted released failed_call',
    ],
    [
      'a failed call for a refused SETNX at the start of the stream',
      [`0 2 setnx k ${B}`, `100 1 setnx k ${A}`, '101 1 expire k 5', `200 1 ${release(A)}`],
      'separate_expire granted released failed_call',
    ],
    [
      'a lock that is taken without an expiry',
      [`0 1 setnx k ${A}`, `9 1 ${release(A)}`],
      'granted no_expiry released',
    ],
    [
      'a non-atomic release for GET followed by DEL',
      [`0 1 ${take(A)}`, '9 1 get k', '10 1 del k'],
      'get_then_del granted released',
    ],
    [
      'a normal release for GET and DEL under WATCH and MULTI',
      [`0 1 ${take(A)}`, '9 1 watch k', '9 1 get k', '10 1 multi', '10 1 del k', '10 1 exec'],
      'granted released',
    ],
    [
      'a loss and the deletion of the next holder’s lock for a late DEL',
      [`0 1 ${take(A)}`, `1100 2 ${take(B)}`, '1200 1 del k'],
      'granted granted plain_del expired lost:release:connection late_release del_of_another deleted unfollowed',
    ],
    [
      'retries at fixed intervals as lacking jitter',
      [`0 1 ${enter(THREAD)}`, ...[1, 2, 3, 4, 5, 6].map((n) => `${n}00 2 ${take(B)}`)],
      'granted no_jitter unfollowed',
    ],
    [
      'acquire calls as unknown once each retry seems to use a new token',
      [`0 1 ${enter(THREAD)}`, ...[1, 2, 3, 4].map((n) => `${n}00 2 ${take(B + n)}`)],
      'granted failed_call failed_call failed_call calls_unknown unfollowed',
    ],
  ])('reports %s', (_, lines, events) => {
    expect(tracing().finish(lines).join(' ')).toBe(events);
  });

  it('groups retries into one acquire call, and names the next holder of a lost lock', () => {
    const { events, finish } = tracing();
    finish([`0 1 ${take(A)}`, `700 2 ${take(B)}`, `1100 2 ${take(B)}`, `1200 1 ${failedRelease(A)}`]);
    expect(events[1]).toMatchObject({ kind: 'granted', call: { waitMs: 400, refusedAttempts: 1 } });
    expect(events.find(({ kind }) => kind === 'lost')).toMatchObject({
      hold: { owner: ownerDigest(A), peakUse: 1.2 },
      next: { owner: ownerDigest(B) },
    });
  });

  it('treats the same key in two databases as separate locks', () => {
    const { tracer, finish } = tracing();
    tracer.apply({ ...unitOf(`0 2 ${take(B)}`), db: 1 });
    expect(finish([`1 1 ${take(A)}`, `9 1 ${release(A)}`]).join(' ')).toBe(
      'granted released granted unfollowed',
    );
  });

  it('reports no loss from a failed release after a gap in the stream', () => {
    const { finish } = tracing();
    finish([`0 1 ${take(A)}`]);
    expect(finish([`1200 1 ${failedRelease(A)}`])).toEqual(['granted', 'unfollowed']);
  });

  it('evicts and counts the holders of one key beyond the limit of 1,000', () => {
    let evicted = 0;
    const { finish } = tracing({ onEvicted: () => (evicted += 1) });
    const events = finish(Array.from({ length: 1010 }, (_, n) => `0 1 zadd k 1 ${A}${n}`));
    expect([evicted, events.filter((kind) => kind === 'unfollowed').length]).toEqual([10, 1010]);
  });
});

describe('the tracer without configured lock keys', () => {
  it('recognises a lock by its release, and also reports earlier holds with the same key pattern', () => {
    const { events, finish } = tracing({ selection: undefined });
    finish([`0 1 ${take(B, 'order:1')}`, `2000 1 ${take(A, 'order:2')}`, `2009 1 ${release(A, 'order:2')}`]);
    expect(events.flatMap((event) => (event.kind === 'granted' ? event.hold.resource : []))).toEqual([
      'order',
      'order',
    ]);
  });

  it.each<readonly [string, readonly string[]]>([
    ['a cache', ['0 1 set product:1 {"a":1} NX EX 60', '9 1 del product:1']],
    ['a session', [`0 1 set sess:1 ${A} NX EX 60`, '5 1 expire sess:1 60', '9 1 del sess:1']],
    ['a counter', ['0 1 set hits:1 0 NX EX 60', '1 1 incr hits:1', '9 1 del hits:1']],
    ['a one-time token', [`0 1 set otp:1 ${A} NX EX 60`, `9 2 ${release(A, 'otp:1')}`]],
    ['a reset link', [`0 1 set reset:1 ${A} NX EX 60`, '9 1 getdel reset:1']],
    ['an idempotency key', ['0 1 set pay:1 pending NX EX 60', '5 1 set pay:1 done EX 60', '9 1 del pay:1']],
    [
      'a sliding window',
      [`0 1 evalsha w 1 api:1 ${A} | zcard api:1 | zadd api:1 1 ${A} | pexpire api:1 1000`],
    ],
    ['a queue', [`0 1 evalsha q 1 jobs ${A} | zadd jobs 1 ${A}`, `9 1 zrem jobs ${A}`]],
  ])('does not take %s for a lock', (_, lines) => {
    expect(tracing({ selection: undefined }).finish(lines)).toEqual([]);
  });
});

describe('the tracer, for a hold that it knows only from a sample,', () => {
  const UUID = THREAD.slice(0, -2);
  const known = (token: string): KnownHold => ({
    db: 0,
    key: 'k',
    resource: 'keys',
    library: undefined,
    owner: ownerDigest(token),
    token,
    ownerInfo: undefined,
    grantedUs: undefined,
    leaseMs: 30_000,
    renewals: 0,
    expiresUs: START_US + 100_000,
  });

  it.each([
    ['a loss for a late release', A, failedRelease(A), 'expired lost:release:token late_release'],
    ['a loss for a late renewal', A, failedRenew(A), 'expired lost:renew:token late_renewal unfollowed'],
    ['a normal release after an unseen renewal', A, release(A), 'released'],
    [
      'no loss for a refused acquire by the same thread',
      THREAD,
      refusedEnter(THREAD),
      'unfollowed failed_call',
    ],
    [
      'no loss for a script that may be an acquire by the same process',
      UUID,
      failedRenew(UUID),
      'unfollowed',
    ],
  ])('reports %s, given the token or only its digest', (_, token, command, events) => {
    for (const hold of [known(token), { ...known(token), token: undefined }]) {
      const { tracer, finish } = tracing();
      tracer.seed(hold);
      expect(finish(['0 9 ping', `700 1 ${command}`]).join(' ')).toBe(events);
    }
  });

  it.each([`hexists k ${THREAD}`, `zrem k ${THREAD}`, 'del k'])(
    'reports a loss for a late "%s" only if the token was read while MONITOR was running',
    (command) => {
      const isLost = (hold: KnownHold) => {
        const { tracer, finish } = tracing();
        tracer.seed(hold);
        return finish(['0 9 ping', `700 1 ${command}`]).some((event) => event.startsWith('lost'));
      };
      expect([isLost(known(THREAD)), isLost({ ...known(THREAD), token: undefined })]).toEqual([true, false]);
    },
  );
});

describe('the tracer, on random command streams,', () => {
  const commands = [A, B, THREAD, '1'].flatMap((token) => [
    ...[take, release, failedRelease, renew, failedRenew, enter, refusedEnter].map((make) => make(token)),
    `setnx k ${token}`,
    `set k ${token}`,
    `set k ${token} XX PX 10`,
    `zrem k ${token}`,
    `hexists k ${token}`,
    `evalsha s 1 k ${token} 9 | get k | set k ${token} PX 1000`,
    `evalsha z 1 k ${token} 9 | zcard k | zadd k 1 ${token} | pexpire k 1000`,
    `evalsha n 1 k ${token} 9 | setnx k ${token} | pexpire k 1000`,
  ]);
  const others = [
    'del k',
    'get k',
    'watch k',
    'pexpire k 500',
    'pexpire k x',
    'flushall',
    'set',
    'eval',
    'zadd k',
  ];
  const line = fc.tuple(
    fc.constantFrom(1, 50, 400, 1000, 7000),
    fc.nat(2),
    fc.constantFrom(...commands, ...others),
  );

  it('ends each hold exactly once, and puts no token into its events', async () => {
    await fc.assert(
      fc.property(
        fc.array(line, { maxLength: 40, size: 'max' }),
        fc.constantFrom(SELECTION, undefined),
        (lines, selection) => {
          const { events, finish } = tracing({ selection, waitForHolderMs: 5000 });
          let ms = 0;
          finish(
            lines.map(([gapMs, client, command]) => {
              ms += gapMs;
              return `${ms} ${client} ${command}`;
            }),
          );
          const stories = new Map<string, string>();
          for (const event of events) {
            if (!('hold' in event) || event.hold.grantedUs === undefined) continue;
            const id = `${event.hold.owner} ${event.hold.grantedUs}`;
            stories.set(id, `${stories.get(id) ?? ''} ${event.kind}`);
          }
          for (const story of stories.values())
            expect(story).toMatch(
              /^ granted( renewed| lapsed| lost| late_renewal)* (released|late_release|silent|unfollowed)$/,
            );
          for (const story of stories.values()) expect(story).not.toMatch(/lost.*(lost|released)/);
          for (const token of [A, B, THREAD]) expect(JSON.stringify(events)).not.toContain(token);
        },
      ),
      { numRuns: runs(300) },
    );
  });
});
