import { copyFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { stripTypeScriptTypes } from 'node:module';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { startPostgres } from '../../support/postgres-server.js';
import type { ChildHandle } from '../../support/processes.js';
import { waitFor } from '../../support/wait-for.js';
import { codeBlocks, readMarkdown } from '../../unit/docs/examples.js';
import { ROOT } from '../install.js';
import type { Site } from './site.js';

/** Each takes the locks from a holder that has halted between two statements. */
const FAULTS: Record<string, (site: Site, holder: ChildHandle) => Promise<unknown>> = {
  pause: (site, holder) => holder.pause().then(site.endLeases),
  kill: (site, holder) => holder.kill().then(site.endLeases),
  restart: (site) => site.restart(),
  async cut({ cut, endLeases, proxy }) {
    cut();
    await endLeases();
    await proxy.accept();
  },
};

function installRecipe(cwd: string): void {
  const recipe = codeBlocks(readMarkdown(ROOT, 'docs/client.md'), 'ts').find((text) =>
    text.includes('const CLAIM'),
  );
  writeFileSync(join(cwd, 'recipe.mjs'), stripTypeScriptTypes(recipe ?? ''));
  copyFileSync(new URL('mover.mjs', import.meta.url), join(cwd, 'mover.mjs'));
  symlinkSync(join(ROOT, 'test/package/node_modules/pg'), join(cwd, 'node_modules/pg'));
}

function ask(child: ChildHandle, order: object): Promise<string> {
  child.write(`${JSON.stringify(order)}\n`);
  return child.stdout.next(/./, {}, child.stdout.lines.length);
}

/** Interrupts a transfer by each fault before each of its four statements, while another transfer uses one of its rows. */
export async function playTransfers(site: Site) {
  installRecipe(site.cwd);
  const { url, query, stop } = await startPostgres();
  onTestFinished(stop);
  await query(
    'CREATE TABLE stock (item int PRIMARY KEY, count int, fence BIGINT); INSERT INTO stock SELECT generate_series(0, 2), 1000',
  );
  const start = () => site.start(['mover.mjs'], { POSTGRES_URL: url });
  const rival = await start();
  let holder = await start();
  const confirmed: { from: number; to: number; count: number }[] = [];
  const cases = Object.values(FAULTS).flatMap((disturb) =>
    [1, 2, 3, 4].map((haltAt) => ({ disturb, haltAt })),
  );
  for (const { disturb, haltAt } of site.shuffled(cases)) {
    const [from = 0, to = 0, third = 0] = site.shuffled([0, 1, 2]);
    const first = { from, to, count: 1 + Math.floor(site.random() * 20) };
    const second = {
      from: site.random() < 0.7 ? to : from,
      to: third,
      count: 1 + Math.floor(site.random() * 20),
    };
    expect(await ask(holder, { ...first, haltAt })).toBe('halted');
    await disturb(site, holder);
    const competing = ask(rival, second).then((answer) => answer === 'moved' && confirmed.push(second));
    await waitFor(
      async () =>
        confirmed.includes(second) || (await query('SELECT 1 FROM pg_locks WHERE NOT granted')).length > 0,
      {
        what: 'the other transfer to finish, or to wait for a row',
      },
    );
    if (!holder.running) holder = await start();
    else if ((await holder.resume().then(() => ask(holder, {}))) === 'moved') confirmed.push(first);
    await competing;
  }
  return {
    stored: (await query('SELECT count FROM stock ORDER BY item')).map(Number),
    confirmed: [0, 1, 2].map((item) =>
      confirmed.reduce(
        (sum, { from, to, count }) => sum + count * (Number(to === item) - Number(from === item)),
        1000,
      ),
    ),
  };
}
