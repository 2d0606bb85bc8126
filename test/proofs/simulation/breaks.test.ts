// A score is only worth something if a wrong exporter gets a worse one.

import { afterEach, describe, expect, it, vi } from 'vitest';
import { ConnectionWatch } from '../../../exporter/inference/connections/connection-watch.js';
import * as discovery from '../../../exporter/inference/discovery/judge.js';
import { TracedEnds } from '../../../exporter/inference/holds/traced-ends.js';
import { NodeTracing } from '../../../exporter/inference/trace/node-tracing.js';
import * as troubles from '../../../exporter/store/troubles/troubles.js';
import { LiveRuns } from '../../../exporter/store/watch/live-runs.js';
import { alertsOf, STARTER_RULES } from '../../simulation/alerts.js';
import { MINUTE } from '../../simulation/clock.js';
import { drawWorld } from '../../simulation/drawn-world.js';
import { FIXED_SET } from '../../simulation/fixed-set.js';
import { play } from '../../simulation/play.js';
import type { World } from '../../simulation/scenario.js';
import { judge } from '../../simulation/score/judge.js';
import { compareWithKnown, readKnownFailures } from '../../simulation/score/known-failures.js';
import { requireBinary } from '../../support/require-binary.js';

requireBinary('promtool', 'prometheus');
afterEach(() => void vi.restoreAllMocks());

/** The checks that fail in a world of the fixed set, and are not known to. */
async function newFailures(name: string, rules = STARTER_RULES): Promise<string[]> {
  const recording = await play(FIXED_SET.find((world) => world.name === name) as World);
  const { failures } = judge(recording, await alertsOf(recording.scrapes, rules));
  return compareWithKnown(failures, readKnownFailures()).added.map(({ check }) => check);
}

function rulesWith(right: string, wrong: string): string {
  expect(STARTER_RULES).toContain(right);
  return STARTER_RULES.replaceAll(right, wrong);
}

describe('the simulation reports a new failure if the exporter is deliberately broken so that', () => {
  it('it ignores a late holder’s release or renewal in the MONITOR stream', async () => {
    vi.spyOn(TracedEnds.prototype, 'apply').mockImplementation(() => {});
    expect(await newFailures('cache-evicts-control')).toEqual(
      expect.arrayContaining(['missed loss', 'false Yes']),
    );
  });

  it('it never starts MONITOR after an expiry on a busy Redis', async () => {
    vi.spyOn(NodeTracing.prototype, 'leaseEnds').mockImplementation(() => {});
    vi.spyOn(NodeTracing.prototype, 'expired').mockImplementation(() => {});
    expect(await newFailures('many-bytes-churn')).toContain('missed loss');
  });

  it('it does not treat a process that takes another lock as alive', async () => {
    vi.spyOn(LiveRuns.prototype, 'observed').mockImplementation(() => {});
    expect(await newFailures('no-monitor-churn')).toContain('missed loss');
  });

  it('it treats a killed holder as still connected', async () => {
    vi.spyOn(ConnectionWatch.prototype, 'ask').mockImplementation((_lastWrite, answer) => answer('open'));
    expect(await newFailures('hand-written-killed')).toContain('needless ticket RedisLockLikelyLost');
  });

  it('discovery accepts every candidate key as a lock', async () => {
    vi.spyOn(discovery, 'judge').mockReturnValue({ is: 'lock', reason: '' });
    expect(await newFailures('look-alikes-quiet')).toContain('sessions taken for locks');
  });

  it('the verdict overlooks a hung holder', async () => {
    vi.spyOn(troubles, 'findTroubles').mockReturnValue([]);
    expect(await newFailures('second-hang-control')).toContain('false "No loss seen"');
  });

  it('RedisLockAcquireFailing counts refused callers that did not wait', async () => {
    const rules = rulesWith('reason!~"contended|', 'reason!~"');
    expect(await newFailures('standbys-retry-control', rules)).toContain(
      'false page RedisLockAcquireFailing',
    );
  });

  it('the alert for hung holders matches only deadlocks', async () => {
    const rules = rulesWith('reason=~"stuck|overdue"', 'reason=~"deadlock"');
    expect(await newFailures('second-hang-control', rules)).toContain('missed hang');
  });
});

it('the simulation is reproducible for one seed, even with an exporter restart, and differs for another seed', async () => {
  const run = async (seed: number) => {
    const { scenarios, ...world } = drawWorld({
      seed,
      hours: 0.1,
      locks: 2,
      redis: 'quiet',
      recipe: 'our-client',
    });
    const restart = { use: 'mutex', recipe: 'token', connections: 'pool', incident: 'restart' } as const;
    const log: string[] = [];
    const { scrapes, cost } = await play(
      { ...world, scenarios: [...scenarios, { ...restart, timesMs: [3 * MINUTE] }] },
      { onLog: (line) => log.push(line.replace(/"file":"[^"]*"/, '')) },
    );
    return { log, cost, up: scrapes.up, series: scrapes.all() };
  };
  const first = await run(1);
  expect(first.up.filter((isUp) => !isUp)).toHaveLength(2);
  expect(await run(1)).toEqual(first);
  expect((await run(2)).series).not.toEqual(first.series);
});
