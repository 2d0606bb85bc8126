import { fileURLToPath } from 'node:url';
import { spawnNode } from '../../../test/support/holder-process.js';
import { startRedis } from '../../../test/support/redis-server.js';
import type { Scenario } from '../../harness/scenario.js';
import { startSiteFor } from '../../harness/site.js';

const HOLDER = fileURLToPath(new URL('../../fixtures/redlock-holder.mjs', import.meta.url));
const LEASE_MS = 8000;

export const scenario: Scenario = {
  title: 'Without our client, a late holder pages and a killed one does not',
  story: `Two processes hold locks with the redlock package, which reports nothing. One is killed, and the other works
    beyond its lease. Both keys expire, and look the same in Redis. With \`--trace after-expiry\` the exporter sees the
    late holder's release, and pages only for that one.`,

  async run(lab) {
    const server = await lab.use(startRedis({ args: ['--enable-debug-command', 'local'] }));
    const redis = server.client();
    // Keys then expire when they are read. An expiry while a busy machine stops the exporter would be an unknown end.
    await redis.call('DEBUG', 'SET-ACTIVE-EXPIRE', 0);
    await redis.config('SET', 'client-output-buffer-limit', 'normal 32mb 0 0');
    const { monitor } = await startSiteFor(lab, server.url, {
      trace: 'after-expiry',
      // A sweep reads keys too, and could let them expire before the watch is back from such a stop.
      'sample-schedule': '0 0 1 1 *',
      'key-pattern': ['invoice:*', 'export:*'],
      resources: { invoice: { kind: 'mutex' }, export: { kind: 'mutex' } },
    });
    await monitor.reaches('tracing', 1);
    await monitor.reaches('watching', 1);
    const hold = async (key: string) => {
      const holder = await spawnNode(HOLDER, { args: [server.url, key, String(LEASE_MS)] });
      await lab.use(holder.process);
      await holder.next('held');
      return holder;
    };

    const [late, killed] = await Promise.all([hold('invoice:1'), hold('export:1')]);
    await killed.process.kill('SIGKILL');
    await monitor.reaches('observed_expired_total', 2);
    await monitor.reaches('trace_open_seconds_total', 0.1);
    late.send({});
    lab.expect('the late release finds its lock', (await late.next('released')).isReleased, false);

    await monitor.shows({
      metrics: {
        'lost_total{resource="invoice"}': 1,
        'release_not_owned_total{resource="invoice"}': 1,
        'lost_total{resource="export"}': 0,
      },
      findings: { 'lost invoice slow_work': 1, 'expired export': 1 },
      firing: ['RedisLockLost invoice'],
    });
    await monitor.recordTimeline('invoice:1');
  },
};
