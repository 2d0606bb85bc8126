import { describe, expect, it } from 'vitest';
import { DEFAULT_POLICY } from '../../../../../exporter/config/policy.js';
import { selectionOf } from '../../../../../exporter/config/settings.js';
import type { Gap } from '../../../../../exporter/inference/discovery/keyspace-scan.js';
import { savedDiscoverySchema } from '../../../../../exporter/inference/discovery/saved-discovery.js';
import { StoreDiscovery } from '../../../../../exporter/inference/discovery/store-discovery.js';
import { TimeBudget } from '../../../../../exporter/inference/discovery/time-budget.js';
import type { DeletedHold } from '../../../../../exporter/inference/trace/events.js';
import { WatchedPrefixes } from '../../../../../exporter/inference/watch/watched-prefixes.js';
import { LiveSelection } from '../../../../../exporter/libraries/live-selection.js';
import { prefixPattern } from '../../../../../exporter/libraries/patterns.js';
import { createLog } from '../../../../../exporter/model/log.js';
import { asJavaString } from '../../../../../exporter/model/serialized.js';
import { Coverage } from '../../../../../exporter/store/records/coverage.js';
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

it('a library that was recognised by a reused token stays when a later sample shows no reuse', () => {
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

describe('names', () => {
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
  ])('%j is the resource %s, in whatever order its keys are found', (keys, name) => {
    const atOnce = start();
    atOnce.see(using(...keys));
    const singly = start();
    for (const key of keys.toReversed()) singly.see(using(key));
    for (const { resourceOf, discovery } of [atOnce, singly]) {
      expect(keys.map(resourceOf)).toEqual(keys.map(() => name));
      expect([...discovery.policies.keys()]).toEqual([name]);
    }
  });

  it('the id in the name of a queue is no label, also before that queue is found', () => {
    const { see, resourceOf } = start();
    see((story) => story.use(['bull:mail:1:lock'], () => `${UUID}:7`));
    const keys = ['mail', 'tenant-4711', '4711', 'default'].map((queue) => `bull:${queue}:2:lock`);
    expect(keys.map(resourceOf)).toEqual(['mail', 'tenant', 'bull', 'bull:default']);
  });
});

describe('policies', () => {
  const uuid1 = (story: Story) => () => story.token().replace(/^(.{12}).(...)./, '$11$28');

  it('a token that only a lock library makes earns the kind mutex, and a random value does not', () => {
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
  ])('%s with the ends %j and %i open holds has the kind %s', (key, ends, open, kind) => {
    const { see, end, state } = start();
    see((story) => story.use([key], handWritten(story)));
    state.open = open;
    expect(end('upload', ends)).toBe(kind);
  });

  it('losses do not take back what was earned', () => {
    const { see, end, discovery } = start();
    see(using('upload:1'));
    end('upload', { released: 20 });
    see(using('upload:1'));
    expect(end('upload', { released: 20, expired: 30 })).toBe('mutex');
    expect(discovery.isKindInQuestion('upload', { isByDefault: true })).toBe(false);
  });

  it('long-lived tokens that were all used up earn nothing', () => {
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
  ])('after the ends %j, further expiries of doubtful keys give no findings: %s', (ends, isAsked) => {
    const { see, end, discovery } = start();
    see(using('tick:1'));
    end('tick', ends);
    expect(discovery.isKindInQuestion('tick', { isByDefault: true })).toBe(isAsked);
  });

  it('an eviction is no release', () => {
    const { see, resourceOf } = start();
    see((story) => {
      for (const at of range(10)) story.set(`page:${at}`, story.token(), 60_000);
      for (const at of range(10)) story.gone(`page:${at}`);
      story.seen.confirmReleases(true);
    });
    expect(resourceOf('page:1')).toBeUndefined();
  });

  it('a lock without a release is a mutex only after a while, and only until it expires', () => {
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

describe('the trace', () => {
  it('proves a lock by its first release, whatever its name and value', () => {
    const { see, prove, policyOf, resourceOf } = start();
    prove('digest:1');
    see(() => {});
    expect([resourceOf('digest:2'), policyOf('digest')?.kind]).toEqual(['digest', 'mutex']);
  });

  it('selects the lock of a late holder at once, unless it is ignored', () => {
    const { prove, resourceOf } = start('ignore: ["tmp:*"]');
    for (const key of ['digest:1', 'tmp:1']) prove(key, 1);
    expect(['digest:1', 'tmp:1'].map(resourceOf)).toEqual(['digest', undefined]);
  });

  it('refutes keys that are only ever written unconditionally, unless their name says lock', () => {
    const { see, discovery, resourceOf } = start();
    const keys = ['version:1', 'mixed:1', 'cart:1:lock'];
    see(using(...keys));
    discovery.uses.written('mixed:1', 'if_missing');
    for (const key of keys) discovery.uses.written(key, 'unconditionally');
    see(using(...keys));
    expect(keys.map(resourceOf)).toEqual([undefined, 'mixed', 'cart']);
  });
});

describe('siblings', () => {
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
  ])('%s is the one resource %s from eight names on', (form, name) => {
    expect(namesOf(form, 7)).toHaveLength(7);
    expect(namesOf(form, 8)).toEqual([name]);
  });

  it.each(['lock:NAME:17', 'NAME:17', 'NAME:17:pay', 'shop:lock:NAME:17', 'laravel_database_NAME:17'])(
    '%s keeps its names',
    (form) => {
      expect(namesOf(form, 9)).toHaveLength(9);
    },
  );

  it('include the first few, which were named before a wider pattern covered the others', () => {
    const { see, resourceOf } = start();
    const keys = NAMES.map((name) => `sync-${name.slice(0, 5)}`);
    for (const count of range(keys.length)) see(using(...keys.slice(0, count + 1)));
    expect([...new Set(keys.map(resourceOf))]).toEqual(['sync']);
  });

  it('leave the names of the settings alone', () => {
    const yaml = 'resources: { amber: { kind: mutex } }';
    expect(namesOf('lock:NAME:cart', 9, yaml)).toEqual(['amber', 'cart']);
  });
});

describe('limits', () => {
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
  ])('tenants of %s that come one by one share the pattern %s', (form, pattern, name) => {
    const { see, discovery, resourceOf } = start();
    for (const key of keysOf(form, 12)) see(using(key));
    expect(discovery.selection.keyPatterns).toEqual([pattern]);
    expect([...discovery.policies.keys()]).toEqual([name]);
    expect(resourceOf(form.replace('NAME', 'unseen'))).toBe(name);
  });

  it('600 tenants with data beside their locks fill no table, and give no name', () => {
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

  it('tenants keep their prefixes and a listed name, also after a restart', () => {
    const yaml = 'resources: { "late:import": { page: false } }';
    const [first, next] = [start(yaml), start(yaml)];
    first.see(using(...keysOf('NAME:import:1', 8)));
    first.see(using('late:import:1'));
    next.discovery.restore(savedDiscoverySchema.parse(first.discovery.save()));
    expect(next.discovery.selection.prefixes).toEqual([...keysOf('NAME:import:', 8), 'late:import:']);
    expect(['late:import:2', 'new:import:2'].map(next.resourceOf)).toEqual(['late:import', 'import']);
  });

  it.each(['shop', 'café'])(
    'the job classes of the Laravel app %s share one watched prefix, also after a restart',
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

  it('siblings share no prefix with other data', () => {
    const { see, discovery } = start();
    see((story) => {
      story.use(keysOf('shop:NAME:1', 8));
      story.set('shop:page:1', '{}', null);
    });
    expect(discovery.selection.keyPatterns).toHaveLength(8);
  });

  it('finished jobs whose ids are words make way at once', () => {
    const { see, resourceOf, policyOf, state } = start();
    const keys = keysOf('bull:mail:NAME:lock', 625);
    for (const at of range(5)) see(jobs(keys.slice(at * 125, (at + 1) * 125)));
    see(using('payout:1'));
    expect([...new Set([...keys, 'payout:2'].map(resourceOf))]).toEqual(['mail', 'payout']);
    expect([policyOf('payout')?.page, state.dropped]).toEqual([true, 0]);
  });

  it.each([
    ['was used three nights ago stays', 3, 0, false],
    ['is held stays', 30, 1, false],
    ['is unused makes way', 5, 0, true],
  ])('a pattern whose lock %s', (_, days, open, isEvicted) => {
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

  it('an unused queue leaves its name to a new one', () => {
    const { see, resourceOf, policyOf, state } = start();
    see(jobs(keysOf('bull:NAME:1:lock', 100)));
    expect(resourceOf('bull:mail:1:lock')).toBe('__other__');
    state.nowMs += 5 * DAY_MS;
    see(jobs(['bull:mail:1:lock']));
    expect([resourceOf('bull:mail:1:lock'), policyOf('mail')?.page]).toEqual(['mail', true]);
  });

  it('shapes of data that is gone make way for new data', () => {
    const { see, resourceOf } = start();
    see(using('order:1'));
    see((story) => {
      for (const key of keysOf('order:1:NAME', 200)) story.set(key, '{}', null);
    });
    see((story) => story.set('order:1:total', '{}', null));
    expect(resourceOf('order:2:total')).toBeUndefined();
  });

  it('the trace still tells data from locks after thousands of other shapes', () => {
    const { see, discovery, resourceOf } = start();
    discovery.uses.written('seat:1', 'if_missing');
    for (const key of [...keysOf('NAME', 6000), 'version:1', 'seat:1'])
      discovery.uses.written(key, 'unconditionally');
    see(using('version:1', 'seat:1'));
    expect(['version:1', 'seat:1'].map(resourceOf)).toEqual([undefined, 'seat']);
  });
});

describe('data beside a lock', () => {
  it('is left out, also the parts that were not seen', () => {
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

  it('is not a slow lock with the same kind of token', () => {
    const { see, resourceOf } = start();
    see(using('job:1'));
    see((story) => story.set('job:nightly', story.token(), 900_000));
    expect(resourceOf('job:nightly')).toBe('job');
  });
});

describe('settings by hand', () => {
  it('keep their names and policies', () => {
    const yaml =
      'key-pattern: ["shop:*"]\nresource-rule: ["seat:*=seats"]\nresources: { order: { page: false } }';
    const { see, resourceOf, discovery } = start(yaml);
    see(using('shop:cart:1', 'seat:1', 'order:1'));
    expect(['shop:cart:1', 'seat:1', 'order:1'].map(resourceOf)).toEqual(['shop', 'seats', 'order']);
    expect([...discovery.policies.keys()].sort()).toEqual(['seats', 'shop']);
  });

  it('the policy for all resources also holds for finds', () => {
    const { see, policyOf } = start('resources: { "*": { page: false } }');
    see(using('order:1'));
    expect(policyOf('order')?.page).toBe(false);
  });

  it('ignored keys are never locks, whatever selects them', () => {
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

  it('found prefixes come after the given ones', () => {
    const prefixes = new WatchedPrefixes(['lock:', 'mine:'].map(prefixPattern), false);
    prefixes.setFound(range(30).map((at) => prefixPattern(`found${at}:`)));
    expect(prefixes.watched.slice(0, 2)).toEqual(['lock:', 'mine:']);
    expect(['mine:1', 'found1:1'].map((key) => prefixes.isFound(key))).toEqual([false, true]);
  });
});

it('a find stays when later samples lack it', () => {
  const { see, resourceOf } = start();
  see(using('order:1'));
  see(using('seat:1'));
  expect(['order:2', 'seat:2'].map(resourceOf)).toEqual(['order', 'seat']);
});

it('data that appears under a found pattern is left out, until it proves to be a lock', () => {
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

it('the offered file has the settings by hand, the finds with their names, and a store for another database', () => {
  const { see, discovery, state } = start('key-pattern: ["mine:*"]\nresources: { mine: { kind: cron } }');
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

it('a user that may not read other keys gets one line', () => {
  const { see, state, discovery } = start();
  for (const _ of range(3)) see(() => {}, { gaps: ['unreadable', 'refused'] });
  expect(state.lines).toEqual([expect.stringContaining('may not read all keys')]);
  expect(discovery.view()?.problems).not.toEqual([]);
});

it('the allowance is paid back by waiting, and is not saved up without limit', () => {
  let nowMs = 0;
  const budget = new TimeBudget(() => nowMs);
  nowMs += 3_600_000;
  budget.spend(1_000_000);
  nowMs += 60_000;
  expect(budget.isSpent).toBe(true);
  nowMs += 60_000;
  expect(budget).toMatchObject({ isSpent: false, isReadyForBurst: true });
});

describe('a saved lock', () => {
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

  it('is watched at once, under its name and policy, and has no key or token', () => {
    const { first, resourceOf, policyOf, text } = restarted(DAY_MS);
    expect([resourceOf('report:99'), resourceOf('user:eve:lock')]).toEqual(['report', 'user']);
    expect(policyOf('report')).toEqual({ ...first.policyOf('report'), kind: 'mutex', page: true });
    expect(text).not.toMatch(/report:1[78]|ann|bob|secret|[0-9a-f]{32}/);
  });

  it('is dropped when it was not in use for --state-max-age, or is ruled out', () => {
    expect(restarted(8 * DAY_MS).resourceOf('report:99')).toBeUndefined();
    expect(restarted(0, 'ignore: ["report:*"]').policyOf('report')).toBeUndefined();
  });

  it('is dropped when its keys hold data now, and not for a doubt', () => {
    const { see, resourceOf } = restarted(0);
    see((story) => story.set('report:5', story.token(), 30_000));
    expect(resourceOf('report:99')).toBe('report');
    see((story) => story.set('report:5', '{"rows": []}', null));
    expect(resourceOf('report:99')).toBeUndefined();
  });
});

it('records locks that no pattern can select, until they are ruled out', () => {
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

describe('keys that their takers delete', () => {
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
    ['a plain DEL', 'job:*', () => ({}), false],
    ['a read of a constant', 'job:*', () => ({ wasRead: true }), false],
    [
      'a read of a one-time code',
      'job:*',
      (at: number) => ({ ...compared(at), key: `job:${at}`, leaseMs: 300_000 }),
      false,
    ],
    ['a comparison', 'job:*', compared, true],
    ['a name that says lock', 'job:*:lock', () => ({}), true],
  ])('are monitored with %s, also after a restart', (_, shape, how, page) => {
    const first = hold(start(), shape, how);
    for (const world of [first, restart(first)]) {
      world.end('job', { released: 100 });
      expect(world.resourceOf(shape.replace('*', '77'))).toBe('job');
      expect(world.policyOf('job')?.page).toBe(page);
      expect(settingsOf(world.discovery.settingsText()).policies.get('job')?.page).toBe(page);
    }
  });

  it.each([
    ['are seldom used', 'job:*', () => ({}), 9],
    ['often expire', 'job:*', (at: number) => (at % 2 ? {} : undefined), 100],
    ['others delete', 'job:*', () => ({ isByTaker: false }), 100],
    [
      'are named like sessions, and sometimes expire',
      'session:*',
      (at: number) => (at % 10 ? {} : undefined),
      100,
    ],
  ])('do not include those that %s', (_, shape, how, times) => {
    expect(hold(start(), shape, how, times).discovery.selection.keyPatterns).toEqual([]);
  });

  it('page once a script compares their value', () => {
    const world = hold(start(), 'job:*');
    world.prove('job:1', 1);
    world.state.nowMs += 30_000;
    world.see(() => {});
    expect(world.policyOf('job')).toMatchObject({ kind: 'mutex', page: true });
  });

  it('follow the settings of the user', () => {
    expect(hold(start('key-pattern: ["job:*"]'), 'job:*').policyOf('job')?.page).toBe(true);
    expect(hold(start('resources: { job: { kind: mutex } }'), 'job:*').policyOf('job')).toBeUndefined();
  });

  it('stay out of the resource of a lock', () => {
    const world = hold(start(), 'job:*:version');
    world.prove('job:1:lock', 1);
    expect(['job:1:lock', 'job:1:version'].map(world.resourceOf)).toEqual(['job', 'job:other']);
    expect(['job', 'job:other'].map((name) => world.policyOf(name)?.page)).toEqual([true, false]);
  });

  it('with a random value do not page between an expiry and their confirmation', () => {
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
])('%s with the header of Java is watched at any length, also after a restart', (key, pattern, resource) => {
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
});

it('finds a token in quotes, and keeps no value', () => {
  const story = new Story();
  story.use(['refund:1', 'refund:2'], () => `"${UUID}"`);
  expect(story.file().keyPatterns).toEqual(['refund:*']);
  expect(JSON.stringify(story.seen.families())).not.toContain(UUID);
});

it.each([
  ['sms:1', undefined, true],
  ['sms_lock:1', '341932', false],
])('the value of the deleted key %s names the holder %s', (key, name, isLikeData) => {
  const { discovery, selection, see, resourceOf } = start();
  for (const _ of range(12)) {
    discovery.uses.written(key, 'if_missing');
    discovery.uses.deleted({ key, owner: 'one', leaseMs: 5000, isByTaker: true, wasRead: false });
  }
  see(() => {});
  const lock = selection.recognizer.recognise(key, { type: 'string', reply: Buffer.from('341932') });
  expect(lock?.holders).toEqual([{ token: '341932', name }]);
  expect(discovery.unlisted(resourceOf(key) ?? '')).toMatchObject({ isLikeData });
});
