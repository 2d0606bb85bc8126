import { expect, it } from 'vitest';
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
