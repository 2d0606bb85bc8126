import { fenceKey } from '../../../lua/fence-key.js';
import { startClusterSite } from '../../fixtures/cluster.js';
import { PATIENT } from '../../fixtures/leases.js';
import type { Scenario } from '../../harness/scenario.js';

const NAMES = {
  plain: 'lock:name:1',
  'hash tag': 'lock:name:{user-7}:cart',
  'two tags': 'lock:name:{a}{b}',
  'empty tag': 'lock:name:{}{a}',
  'nested braces': 'lock:name:{{a}}',
  'only an opening brace': 'lock:name:{a',
  'only a closing brace': 'lock:name:a}',
  'reversed braces': 'lock:name:}a{',
  Chinese: 'lock:name:库存',
  binary: Buffer.from('lock:name:\x00\xff}\n', 'latin1'),
};
const KEY_PREFIXES = ['', 'shop:', '{shop}:'];

export const scenario: Scenario = {
  title: 'Cluster: lock and fence key share a slot for every kind of name',
  story: `A cluster refuses a script whose keys are in different slots, so the lock's name with a suffix cannot be its fence key.
    The client takes locks with ten kinds of names (tags, stray braces, Chinese, binary), each without a key prefix,
    with one, and with one that has a tag.`,

  async run(lab) {
    const { addresses, redis, workers, monitor } = await startClusterSite(lab);
    const naive = await redis.eval('return 1', 2, NAMES.plain, `${NAMES.plain}:fence`).catch(String);
    lab.expect('a fence key made by a suffix is refused', String(naive).includes('CROSSSLOT'), true);

    for (const keyPrefix of KEY_PREFIXES) {
      const client = await workers.client('A', { cluster: addresses, keyPrefix });
      const stored = (key: string | Buffer) => Buffer.concat([Buffer.from(keyPrefix), Buffer.from(key)]);
      const faulty: string[] = [];
      for (const [kind, key] of Object.entries(NAMES)) {
        const fence = stored(fenceKey(stored(key), keyPrefix));
        // Redis answers EXISTS only for keys of one slot.
        const found = await client
          .withLock(key, PATIENT, () => redis.exists(stored(key), fence))
          .catch(String);
        if (found !== 2) faulty.push(`${kind}: ${found}`);
      }
      lab.expect(`names whose two keys are not in one slot, with the prefix "${keyPrefix}"`, faulty, []);
    }

    await monitor.shows({
      metrics: { release_total: 30, acquire_failures_total: 0, release_not_owned_total: 0 },
    });
  },
};
