import { expect, it } from 'vitest';
import { readFoundLock } from '../../../../../exporter/cli/locks/found-lock.js';
import { LockReader } from '../../../../../exporter/libraries/lock-reader.js';
import { LockRecognizer } from '../../../../../exporter/libraries/recognizer.js';
import { live } from '../../../../support/sampled-keys.js';

it.each([
  ['string', true],
  ['hash', true],
  ['list', false],
  ['stream', false],
])(
  'the CLI and the sampler agree on whether a %s key under the lock prefix, with its value unread, is a lock',
  (type, isLock) => {
    const recognizer = new LockRecognizer();
    const key = live(null, null, type);
    const options = { recognizer, classify: () => 'jobs', serverUs: 0, isSelected: true };
    expect(readFoundLock('lock:jobs', key, options) !== undefined).toBe(isLock);
    expect(new LockReader(recognizer).read('lock:jobs', key, 0) !== undefined).toBe(isLock);
  },
);
