import { hashSync } from 'bcryptjs';
import { expect, it } from 'vitest';
import { type Clock, systemClock } from '../../../../contract/clock.js';
import { Logins, MAX_PENDING_CHECKS } from '../../../../exporter/http/logins.js';
import type { RequestRefused } from '../../../../exporter/http/refusals.js';
import { FakeClock } from '../../../support/clocks.js';

function loginsOf(hash: string, clock: Clock = systemClock()) {
  const users = new Map([['ann', hash]]);
  const logins = new Logins(() => users, clock);
  const attempt = (login: string) =>
    logins.require(`Basic ${Buffer.from(login).toString('base64')}`).then(
      () => 'admitted',
      (error: RequestRefused) => error.note.id,
    );
  return { users, attempt };
}

it.each(['$2a$', '$2b$', '$2y$'])(
  'basic auth verifies a %s bcrypt hash, and rejects a wrong password or user name',
  async (form) => {
    const { attempt } = loginsOf(form + hashSync('pä:ss', 4).slice(4));
    const results = await Promise.all(['ann:pä:ss', 'ann:pä', 'bob:pä:ss', 'ann'].map(attempt));
    expect(results).toEqual(['admitted', 'unauthorized', 'unauthorized', 'unauthorized']);
  },
);

it('basic auth limits pending password checks, and still admits a cached login until its hash changes', async () => {
  const { users, attempt } = loginsOf(hashSync('right', 4));
  await attempt('ann:right');
  const wrong = Array.from({ length: MAX_PENDING_CHECKS }, (_, index) => attempt(`ann:${index}`));
  expect(await Promise.all(['ann:more', 'ann:right'].map(attempt))).toEqual(['overloaded', 'admitted']);
  expect(new Set(await Promise.all(wrong))).toEqual(new Set(['unauthorized']));
  users.set('ann', hashSync('new', 4));
  expect(await attempt('ann:right')).toBe('unauthorized');
});

it('after a wrong password, basic auth pauses for nine times the duration of the check before the next one', async () => {
  const clock = new FakeClock();
  const { attempt } = loginsOf(hashSync('right', 4), clock);
  const wrong = attempt('ann:wrong');
  // The check has begun, and bcrypt answers in a later turn.
  await Promise.resolve();
  clock.jumpMono(100);
  expect(await wrong).toBe('unauthorized');

  const right = attempt('ann:right');
  await clock.settle();
  expect(clock.nextTimerInMs).toBe(900);
  await clock.advance(900);
  expect(await right).toBe('admitted');
});
