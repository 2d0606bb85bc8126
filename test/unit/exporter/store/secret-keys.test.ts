import { expect, it } from 'vitest';
import { createChosenClassifier, LockNames } from '../../../../client/events/lock-name.js';
import { createResourceClassifier } from '../../../../contract/resource.js';
import { selectionOf } from '../../../../exporter/config/settings.js';
import { DiscoveredLocks } from '../../../../exporter/inference/discovery/discovered-locks.js';
import { settingsText } from '../../../../exporter/inference/discovery/settings-text.js';
import { shapeOf } from '../../../../exporter/libraries/key-shape.js';
import { LiveSelection, NOTHING_FOUND } from '../../../../exporter/libraries/live-selection.js';
import { unmaskingSelection, withMaskedKeys } from '../../../../exporter/libraries/whole-keys.js';
import { hasMaskOf, MASK, maskedKeyOf } from '../../../../exporter/model/masks.js';
import { seededRandom } from '../../../support/clocks.js';
import { keyTexts } from '../../../support/secret-keys.js';
import { bytes, Story, settingsOf } from '../inference/discovery/story.js';
import { LAYOUTS, namingSite } from './naming-site.js';

const { secrets, ids, base62 } = keyTexts(seededRandom(1));
const FORMS = [
  'lock:cart:#',
  'lock:#:cart',
  'lock:{#}:cart',
  'refresh-#',
  '#',
  'locks/#/items',
  'job_#.lock',
];
const draws = (count: number, draw: () => string) => Array.from({ length: count }, draw);

/** Whether a text has twelve characters in a row of a secret. */
function hasPieceOf(text: string, secret: string): boolean {
  for (let at = 0; at + 12 <= secret.length; at += 1)
    if (text.includes(secret.slice(at, at + 12))) return true;
  return false;
}

it.each(Object.entries(secrets))(
  'hides at least 199 of 200 secrets in %s from keys and patterns',
  (_, draw) => {
    for (const form of FORMS) {
      const shown = draws(200, draw).filter((secret) => {
        const key = form.replace('#', secret);
        return hasPieceOf(`${maskedKeyOf(key) ?? key} ${shapeOf(key)}`, secret);
      });
      expect(shown.slice(1), form).toEqual([]);
    }
  },
);

it.each([
  ['lock:cart:#', 'Zq8Lr2-xT0aYb7NcK4m_d9HsE1uPf6Gj'],
  ['lock:{#}:cart', 'Zq8Lr2/xT0aYb7NcK4m+d9HsE1uPf6GjR3oXi5Bt/0w='],
  ['job_#.lock', 'Zq8Lr2VxT0aYb7NcK4mWd9HsE1uPf6Gj'],
  ['s3/#/upload', 'Zq8Lr2VxT0aYb7NcK4mWd9HsE1uPf6Gj'],
  ['lock:api:sk_live_#', 'Zq8Lr2VxT0aYb7NcK4mWd9Hs'],
  ['lock:cart:#', 'k3x9_q7zt2mw8vb4n-c6hj1yd5rf0gp_s8lu2ex7'],
  ['lock:licence:#', 'K3X9Q-7ZT2M-W8VB4-NC6HJ-1YD5R-F0GPS-8LU2E-X7QA9'],
  ['lock:cart:#', 'k3x!9q7(zt2m@w8v^b4n-c6h$j1y=d5r&f0g#ps8)lu2+ex7q_'],
  ['lock:cart:#', 'Zq8Lr~2xT0aYb7N.cK4m_d9Hs~E1uPf6GjR3oXi5'],
  ['lock:cart:#', 'Zq8Lr2xT0aYb7N,cK4md9HsE1uPf-6GjR3oXi5,Bt0wQz7Vn'],
  ['lock:cart:#', 'fulrcouavawhytomufkhlsisjgffmblw'],
  ['lock:cart:#', '285475da91524c83822a67ee2f116a79'],
  ['285475da-9152-4c83-822a-67ee2f116a79-#', '9e107d9d372bb6826bd81d3542a419d6'],
])('keeps the words around the secret in %s, and finds the key by its mask', (form, secret) => {
  const key = form.replace('#', secret);
  const masked = maskedKeyOf(key) ?? '';
  expect(masked.replace(MASK, '#')).toBe(form);
  expect(hasMaskOf(masked, key)).toBe(true);
});

it.each(Object.entries(ids))('does not mask a %s', (_, draw) => {
  const forms = [
    ...FORMS.slice(0, -1),
    'invoice_export_#_2027-01-08',
    'tenants/#/orders/#',
    'kyc-run-#',
    'api/v1/#',
    'job_#_run',
  ];
  const keys = forms.flatMap((form) => draws(200, () => form.replaceAll('#', draw)));
  expect(keys.filter(maskedKeyOf)).toEqual([]);
});

it.each([
  'nightly_reconciliation_of_customer_accounts_v2',
  'sync-eu-west-1-to-us-east-2-s3-k8s-db-v2-0001',
  'SendWelcomeMailToNewlyRegisteredCustomersJob',
  'GetAllOldJobsByDayAndRunForEachOrgId',
  'exportPDFToSFTPServerAndS3BucketV2',
  'SyncCRMToS3AndGCSForEUWest1TenantsDB',
  'com.example.billing.jobs.MonthlyInvoiceJob.run',
  'NIGHTLY_RECONCILIATION_EU_WEST_1_SHARD_0042',
  'donaudampfschifffahrtsgesellschaftsabrechnung',
  '/var/lib/app/uploads/2027/01/08/IMG_20270108_131649.JPG',
  'https%3A%2F%2Fexample.com%2Fapi%2Fv2%2FgetUserById%3Fid%3D17',
  'report_2027-01-08T13.16.49.000Z_2027-01-09T13.16.49.000Z',
  '01J9ZK3V7Q8XW2M4N6P0R5T1YB_01J9ZK3V7Q8XW2M4N6P0R5T1YC',
  '507f1f77bcf86cd799439011_507f191e810c19729de860ea',
  'k8s-eu1-api-gw-v2-7d9f8b6c5d-x2k4p',
  'SKU-AB12-XL-RED-EU42-FW26-DE-B2B-X1',
  's3/acme-prod/dt=2027-01-08/hr=13/part-00000-c000.snappy.parquet',
  'T024BE7LD-C024BE91L-1704721500.123456',
  'monthlyReport(tenant=acme,region=eu-west-1,format=pdf)',
  'nightlycustomerinvoicereconciliationjob',
  'x'.repeat(200),
])('does not mask the long name %s', (name) => {
  expect(maskedKeyOf(`lock:${name}`)).toBeUndefined();
});

/** The resources of a key in a client's reports to its sidecar, and in the samples of a central exporter. */
function namer() {
  const { nameOf } = namingSite(LAYOUTS.sidecar);
  const central = new LiveSelection(selectionOf(settingsOf('')));
  return (key: string) => [nameOf(key), central.classify(Buffer.from(key))];
}

it.each(Object.entries(secrets))('a secret in %s names no resource', (_, draw) => {
  const namesOf = namer();
  for (const form of ['lock:#:cart', 'lock:job_#:cart', '#:lock'])
    expect(draws(50, draw).filter((one) => hasPieceOf(namesOf(form.replace('#', one)).join(), one))).toEqual(
      [],
    );
});

it('a customer’s id is counted under its prefix, by a sidecar and by a central exporter', () => {
  expect(namer()('lock:cus_NffrFeUfNV2Hib:invoice')).toEqual(['cus', 'cus']);
  expect(namer()('lock:cus_NffrFeUfNVxHib:invoice')).toEqual(['cus', 'cus']);
});

it('a customer’s id names a resource in the client only by a rule or the option resource', () => {
  const id = 'cus_NffrFeUfNV2Hib';
  const rules = [{ pattern: 'ruled:<customer>:*', name: '$customer' }];
  const names = new LockNames('orders', '', createResourceClassifier(rules, ['lock:', 'own:']), {
    classifyChosen: createChosenClassifier(rules, ['own:']),
  });
  for (const key of [`lock:${id}:invoice`, `lock:{${id}}:invoice`, `own:${id}:invoice`])
    expect(names.of(key)).toMatchObject({ resource: 'cus', batchKey: { guessedResource: 'cus' } });
  expect(names.of(`ruled:${id}:invoice`).resource).toBe(id);
  expect(names.of('lock:invoice:1', id).resource).toBe(id);
  expect(names.of('lock:oauth2-refresh:1').resource).toBe('oauth2-refresh');
});

it.each([
  ['cus', 14],
  ['in', 14],
  ['acct', 16],
  ['sub_sched', 24],
])('at most 1 of 100 ids with the prefix %s and %i characters names a resource', (prefix, length) => {
  const namesOf = namer();
  const named = draws(1000, () => base62(length)).filter((id) =>
    hasPieceOf(namesOf(`lock:${prefix}_${id}:invoice`).join(), id),
  );
  expect(named.slice(10)).toEqual([]);
});

it.each(['job_SendWelcomeMail', 'cron_deleteOldData', 'job_exportPDFToSFTPServer', 'sync_getURLByIDAndETag'])(
  'the name %s is not taken for an id with a prefix',
  (name) => {
    expect(namer()(`lock:${name}:1`)).toEqual([name, name]);
  },
);

it('the offered settings file has a discovered whole key only with reveal-keys', () => {
  const story = new Story();
  story.use(['user:alicesmith:lock', 'order:1', 'order:2']);
  const fileOf = (yaml: string) => {
    const [settings, locks] = [settingsOf(yaml), new DiscoveredLocks()];
    locks.add(story.seen.families(), settings, 0);
    return settingsText(
      { databases: [{ db: 0, plan: locks.plan(settings) }], gaps: [], unread: [] },
      settings,
    );
  };
  const hidden = fileOf('key-pattern: [backup]');
  expect(hidden).not.toContain('alicesmith');
  expect(hidden).toContain('left out without reveal-keys');
  expect(settingsOf(hidden)).toMatchObject({ discover: true, keyPatterns: ['backup', 'order:*'] });
  expect(settingsOf(fileOf('reveal-keys: masked')).keyPatterns).toContain('user:alicesmith:lock');
});

it('a command selects, names and ignores whole keys of which the API gives only masks', () => {
  const found = withMaskedKeys({
    ...NOTHING_FOUND,
    keyPatterns: ['user:zoë:lock', 'order:*'],
    resourceRules: [{ pattern: 'user:zoë:lock', name: 'profile' }],
    ignore: ['order:zoë'],
    prefixes: ['user:zoë:lock'],
    secret: ['user:zoë:lock'],
  });
  expect(JSON.stringify(found)).not.toContain('zoë');
  const selectionFor = unmaskingSelection({ ...selectionOf(settingsOf('')), discover: true }, found);
  const keys = ['user:zoë:lock', 'order:1', 'order:zoë', 'user:bob:lock'].map(bytes);
  expect(keys.map((key) => selectionFor(key).lockKeys.matches(key))).toEqual([true, true, false, false]);
  expect(selectionFor(bytes('user:zoë:lock')).classify(Buffer.from('user:zoë:lock'))).toBe('profile');
});
