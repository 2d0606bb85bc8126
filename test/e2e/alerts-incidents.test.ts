import { expect, it } from 'vitest';
import { AlertScript, series, type Values } from '../support/alert-script.js';

// Prometheus and Alertmanager are real. unit/alerts/hosted.test.ts shows that the muting lasts long enough.

const SIX = ['a', 'b', 'c', 'd', 'e', 'f'];

const events = (kind: string, resources: readonly string[], agoS: number): Values =>
  Object.fromEntries(
    resources.flatMap((resource) => [
      [series('last_event_timestamp_seconds', { store: 'main', resource, kind }), Date.now() / 1000 - agoS],
      [
        series('resource_info', {
          store: 'main',
          resource,
          team: resource === 'theirs' ? 'example' : 'shop',
        }),
        1,
      ],
    ]),
  );

it.concurrent.for([
  { alert: 'MassLost', lost: SIX, failedOver: [] },
  { alert: 'Failover', lost: ['a'], failedOver: ['a'] },
])(
  '$alert mutes the losses of its incident, but not another team’s, nor those ten minutes later',
  async ({ alert, lost, failedOver }, context) => {
    const script = await AlertScript.start(context, { durations: { eventWindow: 3600 } });
    const { desk } = script;
    await script.set({ [series('store_info', { store: 'main', team: 'shop' })]: 1 });

    await script.set(events('lost', ['first'], 610));
    await desk.notified('/page firing RedisLockLost main first');

    await desk.together(async () => {
      await script.set({
        ...events('lost', [...lost, 'theirs'], 600),
        ...events('failover', failedOver, 600),
      });
      for (const resource of lost) await desk.muted(RegExp(alert), 'RedisLockLost', resource);
    });
    await desk.notified(`/page firing RedisLock${alert} main`);
    await desk.notified('/page/example firing RedisLockLost main theirs');

    await script.set(events('lost', ['slow'], 400));
    await desk.muted(RegExp(alert), 'RedisLockLost', 'slow');

    await script.set(events('lost', ['a', 'unrelated'], 0));
    for (const resource of ['a', 'unrelated']) {
      const { labels } = await desk.notified(`/page firing RedisLockLost main ${resource}`);
      expect(labels).toMatchObject({ after_incident: 'true', team: 'shop' });
    }
    await desk.muted(RegExp(alert), 'RedisLockLost', 'slow');
    await desk.expectNothingElse();
  },
);
