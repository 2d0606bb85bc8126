import { describe, expect, it } from 'vitest';
import { createChosenClassifier, LockNames } from '../../../../client/events/lock-name.js';
import { createResourceClassifier } from '../../../../contract/resource.js';
import { selectionOf } from '../../../../exporter/config/settings.js';
import { writeFinding } from '../../../../exporter/findings/state-format.js';
import { inferResource } from '../../../../exporter/inference/trace/rules/key-groups.js';
import { LiveSelection } from '../../../../exporter/libraries/live-selection.js';
import { SavedWatch } from '../../../../exporter/store/saved-watch.js';
import { LAYOUTS, namingSite } from './naming-site.js';

const PERSONAL = [
  'amber@example.com',
  'birch7@example.org',
  'amber%40example.com',
  'amber%2540example.com',
  '+15550100123',
  '%2B15550100123',
  '+1 (555) 010-0123',
  '192.0.2.17',
  '192.0.2.17:8080',
  '::ffff:192.0.2.17',
  '2001:db8::beef:7',
  '2a02:db8:0:abcd:0:face:b00c:beef',
  '2001%3Adb8%3A%3Abeef',
  '[2001:db8::beef]:8080',
  'fe80::beef%eth0',
  'fdab:cdef::beef',
  '4711',
  '{4711}',
];

const client = new LockNames('orders', '', createResourceClassifier(), {
  classifyChosen: createChosenClassifier([]),
});

function site(argv: string[], options: Parameters<typeof namingSite>[1] = {}) {
  const made = namingSite(argv, options);
  const { clientNames, settings } = made.store.state;
  const { classify } = new LiveSelection(selectionOf(settings));
  return {
    ...made,
    sampled: (key: string) => classify(Buffer.from(key)),
    posted: (resource: string, keys: Parameters<typeof clientNames.ofEvents>[1]['keys'] = []) =>
      clientNames.ofEvents([{ lock: client.of('lock:a:1').lock, resource }], { keys })[0]?.resource,
  };
}

describe.each(Object.entries(LAYOUTS))('resource names in the layout %s', (_, argv) => {
  it('have no personal data from the segment after the prefix', () => {
    const { nameOf, nameOfNote, sampled } = site(argv);
    for (const key of PERSONAL.map((one) => `lock:${one}:cart`))
      expect([client.of(key).resource, nameOf(key), nameOfNote(key), sampled(key)], key).toEqual(
        Array(4).fill('default'),
      );
  });

  it.each([
    ['ID:cart', 'cart'],
    ['cart:ID', 'cart'],
    ['cart:ID:lock', 'cart'],
    ['shop:cart:ID:pay', 'shop:cart'],
    ['lock:cart:ID', 'cart'],
  ])('have no personal data from a key like %s', (form, name) => {
    const { nameOf } = site(argv);
    for (const key of PERSONAL.map((one) => form.replace('ID', one))) {
      expect(nameOf(key), key).toBe(name);
      expect(inferResource(key), key).toMatch(/^(shop:)?cart(:pay)?$/);
    }
  });

  it.each([
    ['sms-15550100123', 'sms'],
    ['ip_192.0.2.17', 'ip'],
  ])('keep only the word of %s', (segment, name) => {
    const { nameOf, sampled } = site(argv);
    expect([nameOf(`lock:${segment}:1`), sampled(`lock:${segment}:1`)]).toEqual([name, name]);
  });

  it('have no personal data from a client of 0.5, with or without the key', () => {
    const keyBase64 = client.of('lock:a:1').keyBase64 ?? '';
    const { posted } = site(argv, { config: 'ignore: ["lock:a:*"]' });
    const names = ['amber@example.com', 'fdab'].flatMap((one) => [posted(one), posted(one, [{ keyBase64 }])]);
    for (const one of ['+15550100123', 'fe80'])
      names.push(posted(one, [{ keyBase64, guessedResource: one }]));
    names.push(site([...argv, '--key-prefix', 'app:']).posted('192.0.2.17'));
    expect(new Set(names)).toEqual(new Set(['default']));
    expect(posted('4711')).toBe('4711');
  });

  it.each(['amber@example.com', '4711'])('can be %s if the user chose that', (name) => {
    const key = `lock:${name}:cart`;
    const rules = ['lock:<who>:cart=$who'];
    for (const options of [
      { rules },
      { rules, clientRules: rules },
      { config: `resources: { "${name}": { page: false } }` },
      { config: `resources: { "${name}": { team: a } }` },
    ]) {
      const { nameOf, nameOfNote, sampled } = site(argv, options);
      expect([nameOf(key), nameOfNote(key), sampled(key)], JSON.stringify(options)).toEqual([
        name,
        name,
        name,
      ]);
    }
    const { resource, batchKey } = client.of('lock:a:1', name);
    expect(site(argv).posted(resource, batchKey && [batchKey])).toBe(name);
  });
});

it.each(['shard-1', '2fa', 's3', 'oauth2', 'v2', 'sha256', 'feed', 'report-2024'])(
  'the name %s is not taken for personal data',
  (name) => {
    const key = `lock:${name}:1`;
    expect([client.of(key).resource, site(LAYOUTS.central).sampled(key)]).toEqual([name, name]);
  },
);

it.each([
  [[], 'default'],
  [['lock:<who>:cart=$who'], 'amber@example.com'],
])('with the rules %j, a resource and its loss that 0.5 saved are restored as %s', (rules, name) => {
  const resource = 'amber@example.com';
  const [first, next] = [site(LAYOUTS.sidecar).store.state, site(LAYOUTS.sidecar, { rules }).store.state];
  first.coverage.of(resource).earlierCounts = { lost: first.clock.wallMs() };
  new SavedWatch(next).restore(
    { ...new SavedWatch(first).save(), hasSafeNames: undefined },
    { isStillWatched: false },
  );
  const publishedAs = [{ resource, atMs: next.clock.wallMs(), kinds: ['lost'] }];
  const finding = {
    kind: 'lost',
    resource,
    holder: {},
    foundAtMs: next.clock.wallMs(),
    publishedAs,
    entries: [],
  };
  next.restoreFinding(finding as never);
  expect(next.findings.shown()).toMatchObject([{ resource: name, publishedAs: [{ resource: name }] }]);
  expect([...next.coverage.all.keys()].filter((one) => one !== 'default')).toEqual(rules.map(() => name));
});

it('a chosen name that looks like personal data is the same after a restart, so its loss does not page again', () => {
  const resource = '1040';
  const [first, next] = [site(LAYOUTS.sidecar).store.state, site(LAYOUTS.sidecar).store.state];
  const atMs = next.clock.wallMs();
  first.coverage.of(resource).earlierCounts = { lost: atMs };
  new SavedWatch(next).restore(new SavedWatch(first).save(), { isStillWatched: false });
  const publishedAs = [{ resource, atMs, kinds: ['lost'] }];
  const finding = { kind: 'lost', resource, holder: {}, foundAtMs: atMs, publishedAs, entries: [] };
  next.restoreFinding(JSON.parse(writeFinding(finding as never, next.settings)));
  expect(next.findings.shown()).toMatchObject([{ resource, publishedAs }]);
  expect([...next.coverage.all.keys()]).toEqual([resource]);
});

it('a name with @ but without a domain stays', () => {
  expect(site([]).sampled('lock:orders@v2:1')).toBe('orders@v2');
});

it('the name of a queue has no personal data', () => {
  const { sampled } = site(['--locks-of', 'bullmq']);
  expect(['bull:amber@example.com:1:lock', 'bull:sms-15550100123:1:lock'].map(sampled)).toEqual([
    'default',
    'sms',
  ]);
});

it('a key pattern with a hash tag names its resource without the braces', () => {
  expect(site(['--key-pattern', '{locks}:*']).sampled('{locks}:1')).toBe('locks');
});
