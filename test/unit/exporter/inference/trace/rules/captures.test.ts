import { readdirSync, readFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { CommandReader } from '../../../../../../exporter/inference/trace/parser.js';
import { runs } from '../../../../../support/properties.js';
import { tracing } from './stream.js';

/** Makes the reader deliver the script that it holds back. */
const START = Buffer.from('OK\n');
const KINDS = ['granted', 'failed_call', 'renewed', 'released', 'lost'];

// Real libraries, with the counts of the applications. Renewals that a library makes by itself are those in the file.
it.each([
  ['bsm', 'upload:', [3, 1, 1, 2, 1]],
  ['dramatiq', 'distributed-mutex', [2, 1, 0, 1, 1]],
  ['huey', 'huey.results.', [2, 1, 0, 2, 0]],
  ['laravel', 'laravel_database_laravel_cache:', [3, 1, 0, 2, 1]],
  ['lock4j', 'lock4j:', [2, 1, 0, 1, 1]],
  ['own-client', 'lock:', [10, 5, 5, 5, 5]],
  ['redisson-semaphore', 'gpu:', [2, 1, 0, 1, 1]],
  ['redisson-write', 'catalog:', [3, 1, 2, 2, 1]],
  ['rueidislock', 'rueidislock:', [3, 1, 3, 3, 0]],
  ['shedlock-least', 'job-lock:', [2, 1, 0, 1, 1]],
  ['spring-integration', 'shop:', [2, 1, 0, 1, 1]],
  ['symfony', 'invoice-pdf', [3, 1, 1, 2, 1]],
])(
  'the tracer counts grants, failures, renewals, releases and losses in a MONITOR capture of %s, with or without key patterns',
  (name, prefix, counts) => {
    const resourceOf = (db: number, key: string) => (db === 0 && key.startsWith(prefix) ? name : undefined);
    for (const selection of [{ locksOf: [], resourceOf }, undefined]) {
      const { tracer, events } = tracing({ selection });
      const reader = new CommandReader({ onCommand: (unit) => tracer.apply(unit) });
      reader.push(readFileSync(new URL(`../../../../../captures/${name}.txt`, import.meta.url)));
      reader.push(START);
      tracer.interrupt();
      expect(KINDS.map((kind) => events.filter((event) => event.kind === kind).length)).toEqual(counts);
    }
  },
);

it('the tracer gives every granted hold in the MONITOR captures exactly one final event, wherever the stream has a gap', async () => {
  const folder = new URL('../../../../../captures/', import.meta.url);
  const captures = readdirSync(folder)
    .filter((name) => name.endsWith('.txt'))
    .map((name) => readFileSync(new URL(name, folder), 'latin1').split('\n'));
  await fc.assert(
    fc.property(fc.constantFrom(...captures), fc.array(fc.nat(), { maxLength: 3 }), (lines, gaps) => {
      const { tracer, events } = tracing({ selection: undefined });
      const reader = new CommandReader({ onCommand: (unit) => tracer.apply(unit) });
      for (const [at, line] of lines.entries()) {
        reader.push(Buffer.from(`${line}\n`, 'latin1'));
        if (gaps.some((gap) => gap % lines.length === at)) tracer.interrupt();
      }
      reader.push(START);
      tracer.interrupt();
      const holdsOf = (...kinds: string[]) =>
        events
          .flatMap((event) =>
            kinds.includes(event.kind) && 'hold' in event && event.hold.grantedUs
              ? [`${event.hold.key} ${event.hold.owner} ${event.hold.grantedUs}`]
              : [],
          )
          .sort();
      expect(holdsOf('released', 'late_release', 'silent', 'unfollowed')).toEqual(holdsOf('granted'));
    }),
    { numRuns: runs(60) },
  );
});
