import { describe, expect, it } from 'vitest';
import { DEFAULT_POLICY } from '../../../../../exporter/config/policy.js';
import { selectionOf } from '../../../../../exporter/config/settings.js';
import type { Gap } from '../../../../../exporter/inference/discovery/keyspace-scan.js';
import { savedDiscoverySchema } from '../../../../../exporter/inference/discovery/saved-discovery.js';
import { StoreDiscovery } from '../../../../../exporter/inference/discovery/store-discovery.js';
import { TimeBudget } from '../../../../../exporter/inference/discovery/time-budget.js';
import type { DeletedHold } from '../../../../../exporter/inference/trace/events.js';
import { LiveSelection } from '../../../../../exporter/libraries/live-selection.js';
import { prefixPattern } from '../../../../../exporter/libraries/patterns.js';
import { createLog } from '../../../../../exporter/model/log.js';
import { asJavaString } from '../../../../../exporter/model/serialized.js';
import { WatchedPrefixes } from '../../../../../exporter/sources/watch/watched-prefixes.js';
import { Coverage } from '../../../../../exporter/store/resources/coverage.js';
import {
  bytes,
  range,
  Story,
  settingsOf,
  UUID,
} from '../../../../unit/exporter/inference/discovery/story.js';
import { makeMetrics } from '../../../../unit/exporter/metrics/page-reader.js';

/** A store with `--discover`, which is given one sample after the other. */
function start(yaml = '', wallMs = 1_796_000_000_000) {
  const settings = settingsOf(yaml, '--discover', '--redis-url=redis://redis/0');
  const selection = new LiveSelection(selectionOf(settings));
  const state = { nowMs: 0, dropped: 0, open: 0, lines: [] as string[] };
  const coverage = new Coverage({ metrics: makeMetrics(), hasOwner: () => false });
  const discovery = new StoreDiscovery(settings, {
    clock: { monoMs: () => state.nowMs, wallMs: () => wallMs + state.nowMs },
    log: createLog('info', (line) => state.lines.push(line), { wallMs: () => 0 }),
    coverage,
    onDropped: () => void state.dropped++,
    onSelection: (found) => selection.setFound(found),
    onEvicted: () => {},
    onPolicies: () => {},
    onReport: () => {},
    countOpen: () => state.open,
  });
  const see = (write: (story: Story) => void, { db = 0, gaps = [] as Gap[] } = {}) => {
    const story = new Story();
    write(story);
    discovery.apply({ databases: [[db, story.seen.families()]], gaps, unread: [] }, () => true);
  };
  const prove = (key: string, expiredUs?: number) =>
    discovery.uses.proven({ key, token: 'k7ab', leaseMs: 30_000, grantedUs: 0, expiredUs });
  const end = (resource: string, ends: { released: number; expired?: number }) => {
    Object.assign(coverage.of(resource).ends, ends);
    see(() => {});
    return discovery.policies.get(resource)?.kind;
  };
  const resourceOf = (key: string) =>
    selection.lockKeys.matches(bytes(key)) ? selection.classify(Buffer.from(key)) : undefined;
  return {
    discovery,
    selection,
    coverage,
    state,
    see,
    prove,
    end,
    resourceOf,
    policyOf: (name: string) => discovery.policies.get(name),
  };
}

const using =
  (...keys: string[]) =>
  (story: Story) =>
    story.use(keys);
const handWritten = (story: Story) => () => `worker-7/${story.token().slice(0, 9)}`;

it('discovery keeps a library that it recognised by a reused token, even if a later sample shows no reuse', () => {
  const { discovery, see, prove } = start();
  prove('seat:1');
  let draws = 0;
  const fresh = () => UUID.slice(0, -2) + String(10 + draws++);
  const librariesAfter = (value: () => string) => {
    see((story) => story.use(['seat:1', 'seat:2'], value));
    return discovery.selection.locksOf;
  };
  expect(librariesAfter(fresh)).toEqual([]);
  expect(librariesAfter(() => UUID)).toEqual(['spring-integration']);
  expect(librariesAfter(fresh)).toEqual(['spring-integration']);
});

describe('resource names of discovered locks', () => {
  it.each([
    [['order:17'], 'order'],
    [['shop:order:17'], 'shop:order'],
    [['report:daily', 'report:weekly'], 'report'],
    [['user:ann:lock', 'user:bob:lock', 'user:eve:lock'], 'user'],
    [['tenant:acme:order:1'], 'tenant:order'],
    [['login:ann@example.com'], 'login'],
    [['login:ann%40example.com'], 'login'],
    [['lock:ann%40example.com:cart'], 'default'],
    [[`import-${UUID}`], 'import'],
    [['scheduler'], 'scheduler'],
    [['lock:ann@example.com:cart'], 'default'],
    [['lock:4711:cart'], 'default'],
    [['lock:user17:cart'], 'user'],
  ])('the keys %j get the resource name %s, in whatever order they are found', (keys, name) => {
    const atOnce = start();
    atOnce.see(using(...keys));
    const singly = start();
    for (const key of keys.toReversed()) singly.see(using(key));
    for (const { resourceOf, discovery } of [atOnce, singly]) {
      expect(keys.map(resourceOf)).toEqual(keys.map(() => name));
      expect([...discovery.policies.keys()]).toEqual([name]);
    }
  });

  it('an id in a BullMQ queue name is left out of the resource name, even before that queue is discovered', () => {
    const { see, resourceOf } = start();
    see((story) => story.use(['bull:mail:1:lock'], () => `${UUID}:7`));
    const keys = ['mail', 'tenant-4711', '4711', 'default'].map((queue) => `bull:${queue}:2:lock`);
    expect(keys.map(resourceOf)).toEqual(['mail', 'tenant', 'bull', 'bull:default']);
  });
});

describe('policies of discovered locks', () => {
  const uuid1 = (story: Story) => () => story.token().replace(/^(.{12}).(...)./, '$11$28');

  it('a token format specific to a lock library gives the kind "mutex", and a merely random value gives "unknown"', () => {
    const { see, policyOf, discovery } = start();
    see((story) => {
      story.use(['order:1'], uuid1(story));
      story.use(['upload:1']);
    });
    expect(policyOf('order')).toMatchObject({ kind: 'mutex', page: true, pageOn: 'overruns' });
    expect(policyOf('upload')).toMatchObject({ kind: 'unknown', page: true, pageOn: DEFAULT_POLICY.pageOn });
    expect(['order', 'upload'].map((name) => discovery.standingOf(name).isUnconfirmed)).toEqual([
      false,
      true,
    ]);
  });

  it.each([
    ['upload:1', { released: 19 }, 0, 'unknown'],
    ['upload:1', { released: 20 }, 0, 'mutex'],
    ['upload:1', { released: 20 }, 1, 'unknown'],
    ['upload:1', { released: 48, expired: 1 }, 0, 'unknown'],
    ['upload:1', { released: 49, expired: 1 }, 0, 'mutex'],
    ['upload:1:lock', { released: 2 }, 0, 'unknown'],
    ['upload:1:lock', { released: 3 }, 0, 'mutex'],
    ['upload:1:lock', { released: 8, expired: 1 }, 0, 'unknown'],
    ['upload:1:lock', { released: 3 }, 40, 'unknown'],
  ])(
    'a key like %s, whose holds ended as %j with %i still held, is classified as "%s"',
    (key, ends, open, kind) => {
      const { see, end, state } = start();
      see((story) => story.use([key], handWritten(story)));
      state.open = open;
      expect(end('upload', ends)).toBe(kind);
    },
  );

  it('a resource confirmed as a mutex stays one after many expiries', () => {
    const { see, end, discovery } = start();
    see(using('upload:1'));
    end('upload', { released: 20 });
    see(using('upload:1'));
    expect(end('upload', { released: 20, expired: 30 })).toBe('mutex');
    expect(discovery.isKindInQuestion('upload', { isByDefault: true })).toBe(false);
  });

  it('long-lived one-time tokens are not classified as a mutex, even if all of them are deleted', () => {
    const { see, end } = start();
    see((story) => {
      for (const at of range(10)) {
        story.set(`invite:${at}`, uuid1(story)(), 900_000);
        story.gone(`invite:${at}`);
      }
    });
    expect(end('invite', { released: 500 })).toBe('unknown');
  });

  it.each([
    [{ released: 0, expired: 0 }, false],
    [{ released: 0, expired: 1 }, true],
    [{ released: 10, expired: 2 }, false],
    [{ released: 10, expired: 3 }, true],
    [{ released: 40, expired: 3 }, true],
    [{ released: 400, expired: 3 }, false],
  ])(
    'a key that may not be a lock is assumed to expire by design only if it expires often (holds ended as %j, by design: %s)',
    (ends, isAsked) => {
      const { see, end, discovery } = start();
      see(using('tick:1'));
      end('tick', ends);
      expect(discovery.isKindInQuestion('tick', { isByDefault: true })).toBe(isAsked);
    },
  );

  it('keys that vanish while Redis evicts are not taken for released locks', () => {
    const { see, resourceOf } = start();
    see((story) => {
      for (const at of range(10)) story.set(`page:${at}`, story.token(), 60_000);
      for (const at of range(10)) story.gone(`page:${at}`);
      story.seen.confirmReleases(true);
    });
    expect(resourceOf('page:1')).toBeUndefined();
  });

  it('a lock that was never released becomes a mutex only after 30 s, and loses that kind when it expires', () => {
    const { see, state, policyOf, discovery, coverage } = start();
    const token = uuid1(new Story());
    const released = (story: Story) => story.use(['settle:2:lock'], token);
    const kindAfter = (write: (story: Story) => void) => {
      see(write);
      return policyOf('settle')?.kind;
    };
    expect(kindAfter((story) => story.set('settle:1:lock', token(), 600_000))).toBe('unknown');
    expect(discovery.standingOf('settle').wasMutex).toBe(false);
    state.nowMs += 30_000;
    expect(kindAfter(() => {})).toBe('mutex');
    coverage.of('settle').ended('expired');
    expect(kindAfter(() => {})).toBe('unknown');
    expect(discovery.standingOf('settle').wasMutex).toBe(true);
    expect(kindAfter(released)).toBe('mutex');
    expect(kindAfter((story) => story.set('settle:3:lock', token(), 600_000))).toBe('mutex');
  });
});

describe('discovery with evidence from MONITOR', () => {
  it('classifies a key as a mutex after one release that proves its token, whatever its name and value', () => {
    const { see, prove, policyOf, resourceOf } = start();
    prove('digest:1');
    see(() => {});
    expect([resourceOf('digest:2'), policyOf('digest')?.kind]).toEqual(['digest', 'mutex']);
  });

  it('monitors a key at once when a late holder proves that it is a lock, unless the "ignore" setting matches it', () => {
    const { prove, resourceOf } = start('ignore: ["tmp:*"]');
    for (const key of ['digest:1', 'tmp:1']) prove(key, 1);
    expect(['digest:1', 'tmp:1'].map(resourceOf)).toEqual(['digest', undefined]);
  });

  it('rules out keys that are only ever written without NX, unless their name contains "lock"', () => {
    const { see, discovery, resourceOf } = start();
    const keys = ['version:1', 'mixed:1', 'cart:1:lock'];
    see(using(...keys));
    discovery.uses.written('mixed:1', 'if_missing');
    for (const key of keys) discovery.uses.written(key, 'unconditionally');
    see(using(...keys));
    expect(keys.map(resourceOf)).toEqual([undefined, 'mixed', 'cart']);
  });

  const flags = (keys: readonly string[]) => (story: Story) => {
    for (const key of range(5).flatMap(() => keys)) {
      story.set(key, '1', 20_000);
      story.gone(key, 100);
    }
  };

  it('rules out keys that are counted, even with NX, unless they hold a token or their name contains "lock"', () => {
    const { see, discovery, resourceOf } = start();
    const keys = ['attempts:1', 'import:1:lock', 'seat:1'];
    const sample = (story: Story) => {
      flags(keys.slice(0, 2))(story);
      story.use(keys.slice(2));
    };
    see(sample);
    expect(keys.map(resourceOf)).toEqual(['attempts', 'import', 'seat']);
    for (const how of ['counted', 'if_missing'] as const)
      for (const key of keys) discovery.uses.written(key, how);
    see(sample);
    expect(keys.map(resourceOf)).toEqual([undefined, 'import', 'seat']);
  });

  it.each(['0', '2', '-1', '1.5'])(
    'rules out keys with the value 1 without a trace, once one of them holds %s',
    (count) => {
      const { see, resourceOf } = start();
      see(flags(['attempts:1']));
      expect(resourceOf('attempts:1')).toBe('attempts');
      see((story) => {
        flags(['attempts:1'])(story);
        for (const value of ['1', count]) story.set('attempts:1', value, 20_000);
      });
      expect(resourceOf('attempts:1')).toBeUndefined();
    },
  );

  it('keeps a lock that stores small numbers, if the trace shows that it is set with NX and never counted', () => {
    const { see, discovery, resourceOf } = start();
    discovery.uses.written('crawl:1', 'if_missing');
    see((story) => {
      flags(['crawl:1'])(story);
      for (const worker of ['1', '0']) story.set('crawl:1', worker, 20_000);
    });
    expect(resourceOf('crawl:1')).toBe('crawl');
  });

  it('rules out hashes like those of Redisson that are only ever written without a check', () => {
    const { see, discovery, resourceOf } = start();
    const keys = ['basket:1', 'order:1', 'cart:1:lock'];
    const sample = (story: Story) => {
      for (const key of keys) story.setHash(key, { [`${UUID}:17`]: '1' }, 30_000);
    };
    see(sample);
    expect(resourceOf('basket:1')).toBe('basket');
    discovery.uses.written('order:1', 'if_missing');
    for (const key of keys) discovery.uses.written(key, 'unconditionally');
    see(sample);
    expect(keys.map(resourceOf)).toEqual([undefined, 'order', 'cart']);
  });
});

describe('discovered keys that differ only in one word', () => {
  const NAMES = ['amber', 'birch.oak', 'cedar-fir', 'delta', 'ember', 'fjord', 'grove', 'heath', 'inlet'];
  const namesOf = (form: string, count: number, yaml = '') => {
    const { see, resourceOf } = start(yaml);
    const keys = NAMES.slice(0, count).map((name) => form.replace('NAME', name));
    for (const key of keys) see(using(key));
    return [...new Set(keys.map(resourceOf))];
  };

  it.each([
    ['sync-NAME', 'sync'],
    ['sync-NAME:17', 'sync'],
    ['export:NAME:17', 'export'],
    ['lock:NAME:cart', 'cart'],
    ['NAME:cart:lock', 'cart'],
  ])(
    'keys of the form %s are merged into the resource "%s" once eight different words are seen for NAME',
    (form, name) => {
      expect(namesOf(form, 7)).toHaveLength(7);
      expect(namesOf(form, 8)).toEqual([name]);
    },
  );

  it.each(['lock:NAME:17', 'NAME:17', 'NAME:17:pay', 'shop:lock:NAME:17', 'laravel_database_NAME:17'])(
    'keys of the form %s keep a separate resource for each word in place of NAME',
    (form) => {
      expect(namesOf(form, 9)).toHaveLength(9);
    },
  );

  it('all end up in one resource when found one by one, including the first few, which began as separate resources', () => {
    const { see, resourceOf } = start();
    const keys = NAMES.map((name) => `sync-${name.slice(0, 5)}`);
    for (const count of range(keys.length)) see(using(...keys.slice(0, count + 1)));
    expect([...new Set(keys.map(resourceOf))]).toEqual(['sync']);
  });

  it('are not merged with a resource that the settings name', () => {
    const yaml = 'resources: { amber: { kind: mutex } }';
    expect(namesOf('lock:NAME:cart', 9, yaml)).toEqual(['amber', 'cart']);
  });
});

describe('discovery with very many different key names', () => {
  const DAY_MS = 86_400_000;
  const word = (at: number) =>
    `x${[...String(at).padStart(4, '0')].map((digit) => 'ghijmnpqrs'[Number(digit)]).join('')}`;
  const keysOf = (form: string, count: number) => range(count).map((at) => form.replaceAll('NAME', word(at)));
  const jobs = (keys: string[]) => (story: Story) => story.use(keys, () => `${UUID}:7`);

  it.each([
    ['NAME:import:17', '*:import:*', 'import'],
    ['NAME:cart:lock', '*:cart:lock', 'cart'],
    ['export:NAME:17', 'export:*:*', 'export'],
    ['tenant:NAME:order:1', 'tenant:*:order:*', 'tenant:order'],
  ])('merges the tenants of %s, found one by one, into the pattern %s', (form, pattern, name) => {
    const { see, discovery, resourceOf } = start();
    for (const key of keysOf(form, 12)) see(using(key));
    expect(discovery.selection.keyPatterns).toEqual([pattern]);
    expect([...discovery.policies.keys()]).toEqual([name]);
    expect(resourceOf(form.replace('NAME', 'unseen'))).toBe(name);
  });

  it('gives 600 tenants one resource, ignores the data keys beside their locks, and drops nothing', () => {
    const { see, discovery, resourceOf, coverage, state } = start();
    see((story) => {
      story.use([...keysOf('NAME:import:1', 600), 'zone:1']);
      for (const key of keysOf('NAME:import:1:rows', 600)) story.set(key, '{}', null);
    });
    expect(['new:import:2', 'new:import:2:rows', 'zone:2'].map(resourceOf)).toEqual([
      'import',
      undefined,
      'zone',
    ]);
    expect([...coverage.all.keys()]).toEqual(['import', 'zone']);
    expect([discovery.selection.ignore, state.dropped]).toEqual([['*:import:*:*'], 0]);
  });

  it('keeps each tenant’s watched prefix and a configured resource name after a restart', () => {
    const yaml = 'resources: { "late:import": { page: false } }';
    const [first, next] = [start(yaml), start(yaml)];
    first.see(using(...keysOf('NAME:import:1', 8)));
    first.see(using('late:import:1'));
    next.discovery.restore(savedDiscoverySchema.parse(first.discovery.save()));
    expect(next.discovery.selection.prefixes).toEqual([...keysOf('NAME:import:', 8), 'late:import:']);
    expect(['late:import:2', 'new:import:2'].map(next.resourceOf)).toEqual(['late:import', 'import']);
  });

  it.each(['shop', 'café'])(
    'watches all job classes of the Laravel app %s under one prefix, also after a restart',
    (app) => {
      const prefix = `${app}_database_laravel_cache:laravel-queue-overlap:`;
      const [first, next] = [start(), start()];
      first.see((story) =>
        story.use(keysOf(`${prefix}App\\Jobs\\NAME:1`, 40), () => story.token().slice(0, 16)),
      );
      next.discovery.restore(savedDiscoverySchema.parse(first.discovery.save()));
      for (const { discovery } of [first, next]) expect(discovery.selection.prefixes).toEqual([prefix]);
    },
  );

  it('does not merge similar lock patterns into one that would also match data keys', () => {
    const { see, discovery } = start();
    see((story) => {
      story.use(keysOf('shop:NAME:1', 8));
      story.set('shop:page:1', '{}', null);
    });
    expect(discovery.selection.keyPatterns).toHaveLength(8);
  });

  it('still finds a new lock after 625 finished BullMQ jobs whose ids are words', () => {
    const { see, resourceOf, policyOf, state } = start();
    const keys = keysOf('bull:mail:NAME:lock', 625);
    for (const at of range(5)) see(jobs(keys.slice(at * 125, (at + 1) * 125)));
    see(using('payout:1'));
    expect([...new Set([...keys, 'payout:2'].map(resourceOf))]).toEqual(['mail', 'payout']);
    expect([policyOf('payout')?.page, state.dropped]).toEqual([true, 0]);
  });

  it.each([
    ['keeps a pattern whose lock was used three days ago', 3, 0, false],
    ['keeps a pattern whose lock is held', 30, 1, false],
    ['evicts a pattern whose lock is unused for five days', 5, 0, true],
  ])('at the pattern limit, %s', (_, days, open, isEvicted) => {
    const { see, prove, resourceOf, state, coverage } = start();
    const keys = keysOf('NAME:1', 100);
    for (const key of keys) prove(key);
    see(() => {});
    for (const key of keys) resourceOf(key);
    Object.assign(state, { nowMs: days * DAY_MS, open });
    coverage.of(word(0)).usedMs = state.nowMs - DAY_MS;
    see(using('payout:1'));
    expect(keys.filter((key) => !resourceOf(key))).toEqual(isEvicted ? [keys[1]] : []);
    expect(resourceOf('payout:2')).toBe(isEvicted ? 'payout' : undefined);
  });

  it('at the resource limit, gives a new queue its own resource once the others are unused for five days', () => {
    const { see, resourceOf, policyOf, state } = start();
    see(jobs(keysOf('bull:NAME:1:lock', 100)));
    expect(resourceOf('bull:mail:1:lock')).toBe('__other__');
    state.nowMs += 5 * DAY_MS;
    see(jobs(['bull:mail:1:lock']));
    expect([resourceOf('bull:mail:1:lock'), policyOf('mail')?.page]).toEqual(['mail', true]);
  });

  it('evicts the ignore patterns of vanished data keys, so that new data keys are ignored too', () => {
    const { see, resourceOf } = start();
    see(using('order:1'));
    see((story) => {
      for (const key of keysOf('order:1:NAME', 200)) story.set(key, '{}', null);
    });
    see((story) => story.set('order:1:total', '{}', null));
    expect(resourceOf('order:2:total')).toBeUndefined();
  });

  it('still uses MONITOR to tell data keys from locks after it has seen thousands of other key patterns', () => {
    const { see, discovery, resourceOf } = start();
    discovery.uses.written('seat:1', 'if_missing');
    for (const key of [...keysOf('NAME', 6000), 'version:1', 'seat:1'])
      discovery.uses.written(key, 'unconditionally');
    see(using('version:1', 'seat:1'));
    expect(['version:1', 'seat:1'].map(resourceOf)).toEqual([undefined, 'seat']);
  });
});

describe('discovery of data keys under a lock’s prefix', () => {
  it('ignores the data keys, including those with suffixes that it has not seen', () => {
    const { see, resourceOf, discovery } = start();
    see((story) => {
      story.use(['order:17', 'order:18']);
      story.set('order:17:total', '{"sum": 3}', null);
    });
    expect(['order:19', 'order:19:total', 'order:19:notes'].map(resourceOf)).toEqual([
      'order',
      undefined,
      undefined,
    ]);
    expect(settingsOf(discovery.settingsText())).toMatchObject({
      keyPatterns: ['order:*'],
      ignore: ['order:*:*'],
    });
  });

  it('does not mistake a long-held lock with the same token format for data', () => {
    const { see, resourceOf } = start();
    see(using('job:1'));
    see((story) => story.set('job:nightly', story.token(), 900_000));
    expect(resourceOf('job:nightly')).toBe('job');
  });
});

describe('discovery combined with the user’s settings', () => {
  it('keeps the configured resource names and policies', () => {
    const yaml =
      'key-pattern: ["shop:*"]\nresource-rule: ["seat:*=seats"]\nresources: { order: { page: false } }';
    const { see, resourceOf, discovery } = start(yaml);
    see(using('shop:cart:1', 'seat:1', 'order:1'));
    expect(['shop:cart:1', 'seat:1', 'order:1'].map(resourceOf)).toEqual(['shop', 'seats', 'order']);
    expect([...discovery.policies.keys()].sort()).toEqual(['seats', 'shop']);
  });

  it('applies the "*" policy to discovered resources too', () => {
    const { see, policyOf } = start('resources: { "*": { page: false } }');
    see(using('order:1'));
    expect(policyOf('order')?.page).toBe(false);
  });

  it('never treats ignored keys as locks, whichever pattern matches them', () => {
    const { see, resourceOf, discovery } = start('ignore: ["order:*", "lock:tmp:*", "seat:9*"]');
    see(using('order:1', 'lock:tmp:1', 'seat:1'));
    expect(['order:1', 'lock:tmp:1', 'seat:9', 'seat:2'].map(resourceOf)).toEqual([
      undefined,
      undefined,
      undefined,
      'seat',
    ]);
    expect([...discovery.policies.keys()]).toEqual(['seat']);
  });

  it('watches configured prefixes before discovered ones', () => {
    const prefixes = new WatchedPrefixes(['lock:', 'mine:'].map(prefixPattern), false);
    prefixes.setFound(range(30).map((at) => prefixPattern(`found${at}:`)));
    expect(prefixes.watched.slice(0, 2)).toEqual(['lock:', 'mine:']);
    expect(['mine:1', 'found1:1'].map((key) => prefixes.isFound(key))).toEqual([false, true]);
  });
});

it('a discovered lock stays monitored when later samples do not contain it', () => {
  const { see, resourceOf } = start();
  see(using('order:1'));
  see(using('seat:1'));
  expect(['order:2', 'seat:2'].map(resourceOf)).toEqual(['order', 'seat']);
});

it('data keys that appear under a discovered pattern are ignored until they behave like locks', () => {
  const { see, resourceOf } = start();
  see(using('order:1'));
  see((story) => {
    for (const at of range(8)) story.set(`order:${at}:pay`, story.token(), 900_000);
  });
  see(() => {});
  expect(['order:2', 'order:2:pay'].map(resourceOf)).toEqual(['order', undefined]);
  see(using('order:1:pay'));
  expect(resourceOf('order:2:pay')).toBe('order');
});

it('discovery’s settings file has the user’s settings, the discovered locks with their names, and a store for another database', () => {
  const { see, discovery, state } = start(
    'key-pattern: ["mine:*"]\nresources: { mine: { kind: cron } }\nreveal-keys: masked',
  );
  see((story) => story.use(['report:daily'], handWritten(story)));
  see(using('seat:1'), { db: 3 });
  const [home, other] = settingsOf(discovery.settingsText()).stores;
  expect(home).toMatchObject({ keyPatterns: ['mine:*', 'report:daily'], discover: true });
  expect(home?.resourceRules).toEqual([{ pattern: 'report:daily', name: 'report' }]);
  expect(Object.fromEntries(home?.policies ?? [])).toMatchObject({
    mine: { kind: 'cron' },
    report: { page: true },
  });
  expect(other).toMatchObject({ store: 'db3', keyPatterns: ['seat:*'], redisUrl: { db: 3 } });
  expect(state.lines.filter((line) => line.includes('"database":3'))).toHaveLength(1);
  expect(state.lines.join()).not.toContain('report:daily');
});

it('discovery logs only once that the Redis user may not read all keys', () => {
  const { see, state, discovery } = start();
  for (const _ of range(3)) see(() => {}, { gaps: ['unreadable', 'refused'] });
  expect(state.lines).toEqual([expect.stringContaining('may not read all keys')]);
  expect(discovery.view()?.problems).not.toEqual([]);
});

it('discovery’s time budget refills while it waits, and does not accumulate without limit', () => {
  let nowMs = 0;
  const budget = new TimeBudget(() => nowMs);
  nowMs += 3_600_000;
  budget.spend(1_000_000);
  nowMs += 60_000;
  expect(budget.isSpent).toBe(true);
  nowMs += 60_000;
  expect(budget).toMatchObject({ isSpent: false, isReadyForBurst: true });
});

describe('a discovered lock restored from saved state', () => {
  const DAY_MS = 86_400_000;
  function restarted(afterMs: number, yaml = '') {
    const first = start();
    first.see(using('report:17', 'report:18', 'user:ann:lock', 'user:bob:lock', 'lock:secret'));
    first.end('report', { released: 20 });
    const text = JSON.stringify(first.discovery.save());
    const next = start(yaml, 1_796_000_000_000 + afterMs);
    next.discovery.restore(savedDiscoverySchema.parse(JSON.parse(text)));
    return { ...next, first, text };
  }

  it('is monitored at once with its name and policy, and the saved state contains no key or token', () => {
    const { first, resourceOf, policyOf, text } = restarted(DAY_MS);
    expect([resourceOf('report:99'), resourceOf('user:eve:lock')]).toEqual(['report', 'user']);
    expect(policyOf('report')).toEqual({ ...first.policyOf('report'), kind: 'mutex', page: true });
    expect(text).not.toMatch(/report:1[78]|ann|bob|secret|[0-9a-f]{32}/);
  });

  it('is dropped if it was unused for --state-max-age, or if the settings now ignore it', () => {
    expect(restarted(8 * DAY_MS).resourceOf('report:99')).toBeUndefined();
    expect(restarted(0, 'ignore: ["report:*"]').policyOf('report')).toBeUndefined();
  });

  it('is dropped when its keys now hold data, but not when a sample is merely inconclusive', () => {
    const { see, resourceOf } = restarted(0);
    see((story) => story.set('report:5', story.token(), 30_000));
    expect(resourceOf('report:99')).toBe('report');
    see((story) => story.set('report:5', '{"rows": []}', null));
    expect(resourceOf('report:99')).toBeUndefined();
  });
});

it('discovery records locks that no pattern can separate from data keys, until the settings ignore them', () => {
  const { see, coverage, discovery } = start();
  see((story) => {
    story.use(['order:17:lock', 'order:18:lock']);
    story.set('order:19:lock', `{"sum": "${'3'.repeat(300)}"}`, null);
  });
  expect(coverage.of('order').unselected).toMatchObject({
    mayPage: true,
    why: expect.stringMatching(/other keys/),
  });
  discovery.reconfigure(settingsOf('ignore: ["order:*"]', '--discover', '--redis-url=redis://redis/0'));
  expect(coverage.of('order').unselected).toBeUndefined();
});

describe('discovery of keys that are set with NX and later deleted', () => {
  type World = ReturnType<typeof start>;
  const compared = (at: number) => ({ wasRead: true, owner: String(at) });

  function hold(
    world: World,
    shape: string,
    how = (_: number): Partial<DeletedHold> | undefined => ({}),
    times = 12,
  ) {
    for (const at of range(times)) {
      const key = shape.replace('*', String(at % 3));
      const usual = { key, owner: 'a', leaseMs: 5000, isByTaker: true, wasRead: false };
      world.discovery.uses.written(key, 'if_missing');
      if (how(at)) world.discovery.uses.deleted({ ...usual, ...how(at) });
    }
    world.see((story) => story.set(shape.replace('*', '1'), 'busy', 5000));
    return world;
  }

  function restart({ discovery }: World) {
    const next = start();
    next.discovery.restore(savedDiscoverySchema.parse(JSON.parse(JSON.stringify(discovery.save()))));
    next.see((story) => story.set('job:1', 'busy', 5000));
    return next;
  }

  it.each([
    ['a plain DEL by the creator', 'job:*', () => ({}), false],
    ['a read of a constant before the DEL', 'job:*', () => ({ wasRead: true }), false],
    [
      'a read of a one-time code before the DEL',
      'job:*',
      (at: number) => ({ ...compared(at), key: `job:${at}`, leaseMs: 300_000 }),
      false,
    ],
    ['a token comparison before the DEL', 'job:*', compared, true],
    ['"lock" in their name', 'job:*:lock', () => ({}), true],
  ])(
    'monitors keys with %s, and remembers after a restart whether their loss should page',
    (_, shape, how, page) => {
      const first = hold(start(), shape, how);
      for (const world of [first, restart(first)]) {
        world.end('job', { released: 100 });
        expect(world.resourceOf(shape.replace('*', '77'))).toBe('job');
        expect(world.policyOf('job')?.page).toBe(page);
        expect(settingsOf(world.discovery.settingsText()).policies.get('job')?.page).toBe(page);
      }
    },
  );

  it.each([
    ['are seldom used', 'job:*', () => ({}), 9],
    ['often expire', 'job:*', (at: number) => (at % 2 ? {} : undefined), 100],
    ['are deleted by other clients', 'job:*', () => ({ isByTaker: false }), 100],
    [
      'are named like sessions, and sometimes expire',
      'session:*',
      (at: number) => (at % 10 ? {} : undefined),
      100,
    ],
  ])('does not monitor those that %s', (_, shape, how, times) => {
    expect(hold(start(), shape, how, times).discovery.selection.keyPatterns).toEqual([]);
  });

  it('enables paging once a script compares their value', () => {
    const world = hold(start(), 'job:*');
    world.prove('job:1', 1);
    world.state.nowMs += 30_000;
    world.see(() => {});
    expect(world.policyOf('job')).toMatchObject({ kind: 'mutex', page: true });
  });

  it('lets the user’s key-pattern and resource policy override its own decision', () => {
    expect(hold(start('key-pattern: ["job:*"]'), 'job:*').policyOf('job')?.page).toBe(true);
    expect(hold(start('resources: { job: { kind: mutex } }'), 'job:*').policyOf('job')).toBeUndefined();
  });

  it('gives them a separate non-paging resource if a proven lock has the same resource name', () => {
    const world = hold(start(), 'job:*:version');
    world.prove('job:1:lock', 1);
    expect(['job:1:lock', 'job:1:version'].map(world.resourceOf)).toEqual(['job', 'job:other']);
    expect(['job', 'job:other'].map((name) => world.policyOf(name)?.page)).toEqual([true, false]);
  });

  it('suspends paging for random-valued keys after an expiry, until enough releases confirm them as locks', () => {
    const world = hold(start(), 'job:*');
    world.see(using('job:1', 'job:2'));
    const pagesAfter = (released: number, expired: number) => {
      world.end('job', { released, expired });
      return world.policyOf('job')?.page;
    };
    expect([pagesAfter(5, 0), pagesAfter(5, 1), pagesAfter(100, 1)]).toEqual([true, false, true]);
  });
});

it.each([
  ['stock_lock_1', '*stock_lock_*', 'stock_lock'],
  ['lock:order:1', '*lock:order:*', 'order'],
  ['shop:order:1', '*shop:order:*', 'order'],
])(
  'the discovered key %s with a Java serialization header is watched at any key length, also after a restart',
  (key, pattern, resource) => {
    const [first, next] = [start(), start()];
    first.prove(asJavaString(key), 1);
    next.discovery.restore(savedDiscoverySchema.parse(first.discovery.save()));
    const longer = asJavaString(`${key}000`);
    for (const { discovery } of [first, next]) {
      const live = new LiveSelection(selectionOf(settingsOf('', '--discover')), discovery.selection);
      expect(discovery.selection.keyPatterns).toEqual([pattern]);
      expect(live.classify(Buffer.from(longer, 'latin1'))).toBe(resource);
      expect(new WatchedPrefixes(live.foundToWatch, false).covers(longer)).toBe(true);
    }
  },
);

it('discovery finds a lock whose token is in quotes, and does not store the value', () => {
  const story = new Story();
  story.use(['refund:1', 'refund:2'], () => `"${UUID}"`);
  expect(story.file().keyPatterns).toEqual(['refund:*']);
  expect(JSON.stringify(story.seen.families())).not.toContain(UUID);
});

it.each([
  ['sms:1', undefined, true],
  ['sms_lock:1', '341932', false],
])(
  'a numeric value is used as the holder’s name only if the discovered key has "lock" in its name (key: %s)',
  (key, name, isLikeData) => {
    const { discovery, selection, see, resourceOf } = start();
    for (const _ of range(12)) {
      discovery.uses.written(key, 'if_missing');
      discovery.uses.deleted({ key, owner: 'one', leaseMs: 5000, isByTaker: true, wasRead: false });
    }
    see(() => {});
    const lock = selection.recognizer.recognise(key, { type: 'string', reply: Buffer.from('341932') });
    expect(lock?.holders).toEqual([{ token: '341932', name }]);
    expect(discovery.unlisted(resourceOf(key) ?? '')).toMatchObject({ isLikeData });
  },
);

it('keys that the store of another database monitors are no guesses here, unless this database has such keys too', () => {
  const { discovery, see } = start();
  see((story) => {
    for (const id of [1, 2, 3]) story.seen.addBrief(`import-lock-${id}`, 2);
    for (const id of [1, 2, 3]) story.set(`reset:${id}`, story.token(), 600_000, 'scan');
  });
  const guesses = () =>
    discovery
      .view()
      ?.guesses.map(({ family }) => family.shape)
      .sort();
  expect(guesses()).toEqual(['import-lock-*', 'reset:*']);
  discovery.isMonitoredElsewhere = () => true;
  expect(guesses()).toEqual(['reset:*']);
});
