import { expect, it } from 'vitest';
import { statusOfStores } from '../../../../exporter/store/queries/status.js';
import { makeStore } from './make-store.js';

const STATEMENT = 'a lock client uses database 2, but this store is database 0';
const HOUR_MS = 3_600_000;

function withReportsFrom(...databases: (number | undefined)[]) {
  const made = makeStore({ argv: ['--sample-mode', 'off'] });
  const { clientDatabases } = made.store.state;
  for (const db of databases) clientDatabases.reported({ app: 'shop', db });
  return { ...made, clientDatabases };
}

it('a client in another database is logged once, and is a warning of the verdict', () => {
  const { lines, answers, store } = withReportsFrom(2, 0, 2);
  expect(lines).toMatchObject([{ level: 'warn', msg: STATEMENT, app: 'shop' }]);
  expect(
    answers.verdict(statusOfStores([store], new Map()).stores[0] ?? expect.fail()).warnings,
  ).toMatchObject([{ store: 'orders', statement: STATEMENT }]);
});

it('a client in the store’s database, or one that reports none, causes no warning', () => {
  const { lines, clientDatabases } = withReportsFrom(0, undefined);
  expect([...lines, ...clientDatabases.others]).toEqual([]);
});

it('the warning outlasts the pause of a nightly job, and then ends', () => {
  const { clock, clientDatabases } = withReportsFrom(2);
  clock.stall(24 * HOUR_MS);
  expect(clientDatabases.others).toEqual([2]);
  clock.stall(2 * HOUR_MS);
  expect(clientDatabases.others).toEqual([]);
});

it('a reload ends the warning', async () => {
  const { store, clientDatabases } = withReportsFrom(2);
  await store.reconfigure(store.settings);
  expect(clientDatabases.others).toEqual([]);
});
