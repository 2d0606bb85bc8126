import { describe, expect, it } from 'vitest';
import { A, B, START_US, tracing } from './stream.js';

type Case = readonly [name: string, lines: readonly string[], events: string];

const anyKey = { locksOf: [], resourceOf: () => 'keys' };
const take = (token: string, key = 'k') => `set ${key} ${token} NX PX 1000`;
const release = (token: string, key = 'k') => `evalsha r 1 ${key} ${token} | get ${key} | del ${key}`;

function readsWithAndWithoutSelection(cases: readonly Case[]): void {
  it.each(cases)('%s', (_, lines, events) => {
    for (const selection of [anyKey, undefined])
      expect(tracing({ selection }).finish(lines).join(' ')).toBe(events);
  });
}

describe('tracing sidekiq-unique-jobs', () => {
  const key = `uniquejobs:${A}:LOCKED`;
  const [job, duplicate] = [A.slice(0, 24), B.slice(0, 24)];
  const ask = (id: string) => `evalsha l 1 ${key} ${id} 0 1 | hexists ${key} ${id} | hlen ${key}`;
  const lock = `${ask(job)} | hset ${key} ${job} 1800000000.1`;
  const unlock = `evalsha u 1 ${key} ${job} | hexists ${key} ${job} | hdel ${key} ${job} | unlink ${key}`;
  readsWithAndWithoutSelection([
    [
      'counts the grant and the release, and reports acquire calls as unknown',
      [`0 1 ${lock} | pexpire ${key} 1000`, `5 1 ${ask(duplicate)}`, `9 2 ${unlock}`],
      'calls_unknown granted released',
    ],
    [
      'reports a lock without lock_ttl as having no expiry',
      [`0 1 ${lock}`, `9 2 ${unlock}`],
      'calls_unknown granted no_expiry released',
    ],
  ]);
});

describe('tracing Laravel locks', () => {
  const [probe, run] = ['KAVoGspoRu8dg2bv', '6F1bbfrxQI3DYxKn'];
  const deletedByAnother = (key: string) => [
    `0 1 ${take(probe, key)}`,
    `1 1 ${release(probe, key)}`,
    `9 1 ${take(run, key)}`,
    `500 2 del ${key}`,
  ];
  readsWithAndWithoutSelection([
    [
      'a DEL by another process counts as the release of a scheduled background task’s lock',
      deletedByAnother(`laravel_cache:framework/schedule-${A}01234567`),
      'granted released granted plain_del released',
    ],
    [
      'a DEL by another process is not a release of a queue job’s lock',
      deletedByAnother('laravel_cache:laravel-queue-overlap:Import:1'),
      'granted released granted del_of_another deleted unfollowed',
    ],
  ]);
});

describe('tracing DistributedLock', () => {
  const [one, two] = [`web-1_42_${A}`, `web-2_42_${B}`];
  const ask = (id: string) => `evalsha a 2 k.writer k.readers ${id} 1000 | exists k.writer`;
  const read = (id: string) => `${ask(id)} | sadd k.readers ${id} | pttl k.readers | pexpire k.readers 1000`;
  const leave = (id: string) => `evalsha l 1 k.readers ${id} | srem k.readers ${id}`;
  const tryWrite = (id: string) =>
    `evalsha w 2 k.writer k.readers ${id} 1000 | get k.writer | scard k.readers`;
  const write = (id: string) => `${tryWrite(id)} | set k.writer ${id} px 1000`;
  const end = (ms: number) => START_US / 1000 + ms + 1000;
  const permit = (ms: number, id: string) =>
    `${ms} 1 evalsha p 1 k 1000 ${id} | zremrangebyscore k -inf 1 | zcard k | zadd k ${end(ms)} ${id} | pttl k | pexpire k 3000`;
  const extend = (ms: number, id: string) =>
    `${ms} 1 evalsha x 1 k 1000 ${id} | zadd k XX CH ${end(ms)} ${id} | pttl k | pexpire k 3000`;
  readsWithAndWithoutSelection([
    [
      'a read lock is reported as granted and released',
      [`0 1 ${read(one)}`, `9 1 ${leave(one)}`],
      'granted released',
    ],
    [
      'a reader that outlasts its own lease is not reported as lost if a later reader has extended the shared key',
      [`0 1 ${read(one)}`, `800 2 ${read(two)}`, `1500 1 ${leave(one)}`, `1600 2 ${leave(two)}`],
      'granted granted released released',
    ],
    [
      'a reader that releases after the expiry is reported as lost',
      [`0 1 ${read(one)}`, `1500 1 ${leave(one)}`],
      'granted expired lost:release:token late_release',
    ],
    [
      'a reader that a writer blocks counts as one failed call',
      [`0 1 ${write(one)}`, `5 2 ${ask(two)}`, `9 1 ${release(one, 'k.writer')}`],
      'granted released failed_call',
    ],
    [
      'extending a semaphore permit counts as a renewal',
      [permit(0, one), extend(500, one), `1200 1 zrem k ${one}`],
      'granted renewed released',
    ],
    [
      'a renewal of a permit that was removed is a loss, and no grant',
      [permit(0, one), permit(1100, two), extend(1200, one), `1300 1 zrem k ${two}`],
      'granted granted expired lost:renew:token late_renewal released unfollowed',
    ],
    [
      'a renewal after the key has expired is a loss',
      [permit(0, one), extend(3100, one)],
      'granted expired lost:renew:token late_renewal unfollowed',
    ],
    [
      'a late renewal succeeds while nobody has removed the permit',
      [permit(0, one), extend(1100, one), `1200 1 zrem k ${one}`],
      'granted renewed released',
    ],
  ]);

  it('a writer that a reader blocks counts as one failed call', () => {
    const lines = [`0 1 ${read(one)}`, `5 2 ${tryWrite(two)}`, `9 1 ${leave(one)}`];
    expect(tracing({ selection: anyKey }).finish(lines).join(' ')).toBe('granted released failed_call');
  });
});

describe('a traced renewal script that recreates a missing key, as in RedLock.net,', () => {
  const renew = `evalsha x 1 k ${A} 1000 | get k | pexpire k 1000`;
  const set = `evalsha x 1 k ${A} 1000 | get k | set k ${A} PX 1000`;
  const LOST = 'expired lost:renew:token late_renewal unfollowed granted released';
  readsWithAndWithoutSelection([
    [
      'is reported as a loss after the lease has expired',
      [`0 1 ${take(A)}`, `500 1 ${renew}`, `2000 1 ${set}`, `2100 1 ${release(A)}`],
      `granted renewed ${LOST}`,
    ],
    [
      'is reported as a loss even if it is the hold’s first renewal',
      [`0 1 ${take(A)}`, `2000 1 ${set}`, `2100 1 ${release(A)}`],
      `granted ${LOST}`,
    ],
    [
      'counts as a normal renewal within the lease',
      [`0 1 ${take(A)}`, `900 1 ${set}`, `1800 1 ${release(A)}`],
      'granted renewed released',
    ],
    [
      'is not reported as a loss if the same script and token also acquire the lock',
      [`0 1 ${set}`, `9 1 ${release(A)}`, `20 1 ${set}`, `2000 1 ${set}`, `2100 1 ${release(A)}`],
      'granted released granted expired unfollowed granted released',
    ],
  ]);
});

describe('tracing ShedLock', () => {
  const value = 'ADDED:2027-01-15T08:00:00.000Z@web';
  const write = (ms: number, flags: string) => `${ms} 1 set job-lock:default:a ${value} ${flags}`;
  readsWithAndWithoutSelection([
    ...[599, 600, 620].map(
      (leftMs): Case => [
        `an unlock that keeps the key for ${leftMs} of the remaining 600 ms is the release`,
        [write(0, 'PX 1000 NX'), write(400, `PX ${leftMs} XX`), '2000 1 ping'],
        'granted released',
      ],
    ),
    [
      'an extension is a renewal',
      [write(0, 'PX 1000 NX'), write(500, 'PX 1000 XX')],
      'granted renewed unfollowed',
    ],
  ]);
});

describe('a traced command that the tracer has no rule for', () => {
  it.each([
    'delex k IFDEQ 1a2b',
    `set k ${A} IFDEQ 1a2b PX 5000`,
    'persist k',
    'getex k PX 5000',
    'rename other k',
    `evalsha g 1 k ${A} | get k | persist k`,
  ])(
    '"%s" may change the lock, so the hold is reported as a blind spot and no longer followed',
    (command) => {
      const lines = [`0 1 ${take(A)}`, `500 1 ${command}`, `3000 1 delifeq k ${A}`];
      expect(tracing().finish(lines).join(' ')).toBe('blind_spot granted unfollowed');
    },
  );

  it.each(['strlen k', 'pfcount k', 'digest k', 'publish k 1', 'lpush queue k', 'persist k2'])(
    '"%s" cannot change the lock, so the hold is followed to its release',
    (command) => {
      expect(
        tracing()
          .finish([`0 1 ${take(A)}`, `500 1 ${command}`, `900 1 ${release(A)}`])
          .join(' '),
      ).toBe('granted released');
    },
  );
});
