import { expect, it } from 'vitest';
import { isRandom } from '../../../../exporter/inference/trace/rules/tokens.js';
import { holderOf } from '../../../../exporter/libraries/holders.js';
import { shapeOf } from '../../../../exporter/libraries/key-shape.js';
import { MASK, maskedKeyOf } from '../../../../exporter/model/masks.js';
import { keepKey } from '../../../../exporter/model/revealed.js';
import { asJavaString } from '../../../../exporter/model/serialized.js';
import { revealedKeyText } from '../../../../exporter/text/names.js';
import { findingPage, lockPage } from '../../../../exporter/web/lock-page.js';
import { overviewPage } from '../../../../exporter/web/overview.js';
import { searchPage } from '../../../../exporter/web/search.js';
import { Story, settingsOf, UUID } from '../inference/discovery/story.js';
import { simulatedStore } from './simulated-store.js';

const ID = 'k3v9q0m1c7e2t5r8b4n6d0s1ha';

it.each([
  ['Java', asJavaString],
  ['JSON', (text: string) => `"${text}"`],
  ['PHP', (text: string) => `s:${text.length}:"${text}";`],
])('unwraps keys and tokens that were serialized as %s strings', (_, wrap) => {
  expect(revealedKeyText(keepKey(wrap('order:1')))).toBe('order:1');
  expect(holderOf(wrap('web-7'))).toEqual({ token: wrap('web-7'), name: 'web-7' });
  expect([UUID, 'xK3v9Qm1c7E2t5Rb', 'locked', 'web-1|5880'].map(wrap).map(isRandom)).toEqual([
    true,
    true,
    false,
    false,
  ]);
});

it.each([
  ['PHPREDIS_SESSION:#_LOCK', ID],
  ['PHPREDIS_SESSION:#_LOCK', 'k3V9,q0m1-C7e2t5R8b4n6'],
  ['_oauth2_proxy-#.lock', UUID.replaceAll('-', '')],
  ['laravel_database_laravel_cache_:session:#', 'Zq8Lr2VxT0aYb7NcK4mWd9HsE1uPf6GjR3oXi5Bt'],
  ['sf_#.lock', `s${ID}`],
  ['#.lock', `session${ID}`],
  ['spring:session:lock:#', UUID],
  ['lock:sess:#', 'Zq8Lr2-xT0aYb7NcK4m_d9HsE1uPf6Gj'],
  ['{shop_#}_Write_Lock', 'kavxqbmrcyeztwrlbpnudosh'],
])('masks the session id in a key like %s, and keeps it out of the derived key pattern', (form, id) => {
  const key = form.replace('#', id);
  expect(maskedKeyOf(key)?.replace(MASK, '#')).toBe(form);
  expect(shapeOf(key)).not.toContain(id.slice(-8));
});

it.each([
  `lock:order:${UUID}`,
  'lock:session:4711',
  'lock:session-cleanup-2-of-16-shards',
  'job:SyncCRMSessionsToS3',
])('does not mask the key %s, which has no session id', (key) => {
  expect(maskedKeyOf(key)).toBeUndefined();
});

it('shows session ids only when reveal-keys is set explicitly, not when keys are revealed by default', () => {
  expect(settingsOf('', '--reveal-keys').showsSecrets).toBe(true);
  expect(settingsOf('', 'redis://redis')).toMatchObject({ revealKeys: true, showsSecrets: false });
  const { stores } = settingsOf('stores: [{ store: a, reveal-keys: true }, { store: b, database: 1 }]');
  expect(stores.map(({ showsSecrets }) => showsSecrets)).toEqual([true, false]);
});

it('the settings file that discover writes replaces session ids with a wildcard, and does not reveal them', () => {
  const story = new Story();
  story.use([`PHPREDIS_SESSION:${ID}_LOCK`]);
  expect(story.file()).toMatchObject({ keyPatterns: ['PHPREDIS_SESSION:*_LOCK'], showsSecrets: false });
});

it('the web UI never shows a session id, and a search for the masked key finds its lock', async () => {
  const { clock, server, store, answers, healthy } = simulatedStore(
    '{ resources: { session: { hold-limit: 5s } } }',
  );
  await store.reconfigure({ ...store.settings, revealKeys: true });
  const key = `lock:session:${ID}`;
  await clock.advance(2000);
  await healthy('session');
  server.take(key, 'e'.repeat(32), 3000);
  await clock.advance(20_000);
  server.take(key, 'f'.repeat(32), 3_600_000);
  await clock.advance(70_000);
  const finding = answers().finding(answers().findings().findings[0]?.id ?? '');
  if (!finding?.maskedKey) throw new Error('no finding with a masked key');
  const { lock, maskedKey } = finding;
  const nowMs = clock.wallMs();
  const pages = [
    overviewPage(answers(), {}, nowMs),
    lockPage(answers(), { lock }, nowMs),
    findingPage(finding, nowMs),
    searchPage(answers, maskedKey, nowMs),
  ];
  for (const page of pages) {
    expect(page).toContain(maskedKey);
    expect(page).not.toContain(ID);
  }
  expect(pages[1]).toMatch(/release \S+masked/);
  expect(answers().timelineOfKey(Buffer.from(maskedKey))).toMatchObject({ lock, key: maskedKey });
  expect(searchPage(answers, ID.slice(0, 8), nowMs)).toContain('remembers nothing of');
});
