import { expect, it } from 'vitest';
import { asPart, internalErrorReporter, rethrowBug } from '../../../../exporter/model/internal-errors.js';
import { createLog } from '../../../../exporter/model/log.js';
import { FakeClock } from '../../../support/clocks.js';

function bench() {
  const clock = new FakeClock();
  const [lines, counted]: [string[], string[]] = [[], []];
  const log = createLog('error', (line) => lines.push(line), clock);
  const onInternalError = internalErrorReporter({ log, clock }, (part) => counted.push(part));
  return { clock, onInternalError, lines, counted };
}

it('an internal error is logged with its stack, but without its message, which may contain a secret', () => {
  const { onInternalError, lines } = bench();
  onInternalError(new TypeError('secret\n    at another secret'));
  expect(JSON.parse(lines.join())).toMatchObject({
    part: 'core',
    name: 'TypeError',
    stack: expect.stringContaining('internal-errors.test.ts'),
  });
  expect(lines.join()).not.toContain('secret');
});

it('a repeated internal error is counted each time, and logged once a minute', async () => {
  const { onInternalError, lines, counted, clock } = bench();
  const error = new Error();
  for (let second = 0; second < 90; second += 1) {
    onInternalError(error, 'trace');
    await clock.advance(1000);
  }
  expect([counted.length, lines.length]).toEqual([90, 2]);
});

it('errors that a component reports, or that its timers throw, are counted under the component’s name', async () => {
  const context = bench();
  const { clock, onInternalError } = asPart('watch', context);
  onInternalError('not even an Error');
  clock.setTimer(() => JSON.parse(''), 1);
  clock.setTimer(async () => JSON.parse(''), 2);
  await context.clock.advance(10);
  expect(context.counted).toEqual(['watch', 'watch', 'watch']);
});

it('rethrowBug rethrows a programming error, but not a connection or socket error', () => {
  expect(() => rethrowBug(new TypeError('x is not a function'))).toThrow(TypeError);
  expect(rethrowBug(new Error('Connection is closed.'))).toBeUndefined();
  expect(rethrowBug(Object.assign(new RangeError(), { code: 'ERR_SOCKET_BAD_PORT' }))).toBeUndefined();
});
