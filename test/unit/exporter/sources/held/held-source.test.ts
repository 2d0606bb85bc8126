import { expect, it } from 'vitest';
import type { RedisReason } from '../../../../../contract/wire/outcomes.js';
import type { SampledNode } from '../../../../../exporter/redis/deployment.js';
import { DutyBudget } from '../../../../../exporter/redis/duty-budget.js';
import { StepFailure } from '../../../../../exporter/redis/errors.js';
import { Ledger } from '../../../../../exporter/sources/client/ledger.js';
import { HeldSource } from '../../../../../exporter/sources/held/held-source.js';
import { KeyspaceView } from '../../../../../exporter/sources/keys/keyspace.js';
import { holdKey } from '../../../../redis/exporter/sources/sweep/held.js';
import { FakeClock } from '../../../../support/clocks.js';

function failingNode(name: string, reason: RedisReason): SampledNode {
  const redis = { errorReason: () => undefined, explain: () => reason, untilReady: async () => {} };
  const fail = () => Promise.reject(new StepFailure(reason));
  return { name, redis, query: fail, ask: fail } as unknown as SampledNode;
}

it('a failed sample of held keys names the unreachable node of a cluster that is down, not the nodes that replied', async () => {
  const nodes = [
    failingNode('a', 'cluster_down'),
    failingNode('b', 'cluster_down'),
    failingNode('c', 'connection'),
  ];
  const ledger = new Ledger({}, 'test');
  const { heldKeys } = ledger;
  for (const { name } of nodes) holdKey(ledger, `lock:${name}`, `token-${name}`);
  const masterOf = (key: string) => nodes.find(({ name }) => key === `lock:${name}`);
  const set = { sweep: nodes, masters: nodes, missing: async () => undefined, masterOf };
  const source = new HeldSource({
    deployment: { nodes: async () => set },
    heldKeys,
    view: new KeyspaceView(
      () => 'r',
      () => {},
    ),
    duty: new DutyBudget(1),
    clock: new FakeClock(),
    port: { heldKeysRead: () => {}, heldSampleEnded: () => {} },
  });
  expect(await source.sample()).toEqual({ kind: 'failed', reason: 'cluster_down', failedNodes: ['c'] });
});
