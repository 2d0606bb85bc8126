import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { Chance } from '../../../../../simulation/chance.js';
import { runs } from '../../../../../support/properties.js';
import { tracing } from '../../../../../unit/exporter/inference/trace/rules/stream.js';

const LEASE_MS = 2000;
const HEALTHY_MS = 60_000;
const END_MS = 180_000;

const applications = fc.record({
  seed: fc.nat(),
  release: fc.constantFrom('del', 'get', 'script'),
  connections: fc.constantFrom('own', 'one', 'two', 'pool', 'mostly one'),
  tries: fc.constantFrom(1, 5),
  gapMs: fc.constantFrom(300, 3000),
  quirk: fc.constantFrom('none', 'asks', 'asks first', 'unlocks twice', 'unlocks when refused'),
});
type Application = typeof applications extends fc.Arbitrary<infer Value> ? Value : never;

/** Four threads use one key. After a healthy minute, some holders skip their release or are late. */
function play(app: Application, fault: 'skips' | 'late') {
  const chance = new Chance(String(app.seed));
  const lines: string[] = [];
  let key: { value: string; untilMs: number } | undefined;
  let nowMs = 0;
  let losses = 0;
  const live = () => (key && key.untilMs >= nowMs ? key : undefined);

  /** Yields its pauses. */
  function* thread(id: number): Generator<number, never> {
    const send = (command: string) => {
      const drawn = chance.between(0, 7);
      const ports = { own: id, one: 0, two: id % 2, pool: drawn % 4, 'mostly one': Number(drawn === 0) };
      lines.push(`${nowMs} ${ports[app.connections]} ${command}`);
      return chance.between(1, 8);
    };
    function* unlock(value: string) {
      const frees = app.release === 'del' || live()?.value === value;
      if (app.release === 'get') yield send('get k');
      if (frees) key = undefined;
      if (app.release === 'script') yield send(`evalsha r 1 k ${value} | get k${frees ? ' | del k' : ''}`);
      else if (frees) yield send('del k');
    }
    for (;;) {
      yield chance.between(1, 2 * app.gapMs);
      const value = { del: '1', get: chance.uuid(), script: `web-${id}` }[app.release];
      if (app.quirk.startsWith('asks')) yield send('get k') + (app.quirk === 'asks' ? 400 : 0);
      let own: typeof key;
      for (let left = app.tries; left > 0 && !own; left -= 1) {
        own = live() ? undefined : { value, untilMs: nowMs + LEASE_MS };
        key = own ?? key;
        yield send(`set k ${value} NX PX ${LEASE_MS}`) + (own || left === 1 ? 0 : 100);
      }
      if (!own && app.quirk === 'unlocks when refused') yield* unlock(value);
      if (!own) continue;
      const isFaulty = nowMs > HEALTHY_MS && chance.between(0, 9) === 0;
      if (isFaulty && fault === 'skips') continue;
      yield isFaulty ? 2 * LEASE_MS : chance.between(20, 400);
      losses += Number(live() !== own);
      yield* unlock(value);
      if (app.quirk === 'unlocks twice') yield* unlock(value);
    }
  }

  const threads = [0, 1, 2, 3].map((id) => ({ atMs: 0, steps: thread(id) }));
  while (nowMs < END_MS) {
    const next = threads.reduce((one, other) => (other.atMs < one.atMs ? other : one));
    nowMs = next.atMs;
    next.atMs += next.steps.next().value;
  }
  const events = tracing({ waitForTokenMs: 3_600_000 }).finish(lines);
  return { losses, proven: events.filter((event) => /^lost.*(only_sender|token)/.test(event)).length };
}

it('the tracer proves no loss for holders that merely skip their release, whatever else shares their connections', async () => {
  await fc.assert(
    fc.property(applications, (app) => {
      const { losses, proven } = play(app, 'skips');
      fc.pre(losses === 0);
      expect(proven).toBe(0);
    }),
    { numRuns: runs(100) },
  );
});

it.each(['del', 'get', 'script'] as const)(
  'the tracer proves more than half of the real losses, and no more than occurred, for holders whose release starts with a %s call',
  (release) => {
    for (const connections of ['own', 'two'] as const) {
      const { losses, proven } = play(
        { seed: 1, release, connections, tries: 1, gapMs: 3000, quirk: 'none' },
        'late',
      );
      expect(proven).toBeGreaterThan(losses / 2);
      expect(proven).toBeLessThanOrEqual(losses);
    }
  },
);
