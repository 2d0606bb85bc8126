import { expect, it } from 'vitest';
import { REPORTING_MARK } from '../../../../contract/token-mark.js';
import { LockReader } from '../../../../exporter/libraries/lock-reader.js';
import { LockRecognizer } from '../../../../exporter/libraries/recognizer.js';

const HEX = '932e09f0584592c4ff1a17ae6f13df33';

it.each([
  [['python-redis-lock'], `${REPORTING_MARK}token`, 'redis-lock-exporter'],
  [['python-redis-lock', 'redlock'], HEX, 'redlock'],
  [['python-redis-lock', 'redlock'], 'host-1', 'python-redis-lock'],
  [['redis-py', 'redlock'], HEX, undefined],
])(
  'a lock’s value decides its library, and an ambiguous value gives none (selected %j, value %s)',
  (selected, value, library) => {
    const lock = new LockRecognizer(selected).recognise('lock:a', {
      type: 'string',
      reply: Buffer.from(value),
    });
    expect([lock?.library?.id, lock?.holders.length]).toEqual([library, 1]);
  },
);

it('a holder’s host name in a lock value is decoded as UTF-8', () => {
  const reply = Buffer.from('ADDED:2026-12-24T13:00:00.000Z@büro-1');
  const live = { state: 'there', type: 'string', leftMs: 1, owner: null, reply } as const;
  expect(new LockReader(new LockRecognizer()).read('job-lock:a:b', live, 0)?.facts.owner?.host).toBe(
    'büro-1',
  );
});
