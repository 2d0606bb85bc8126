// A process of players.ts: simulates each world that it is sent, and answers with the score.
import { register } from 'node:module';

register('../../scripts/typescript-hooks.mjs', import.meta.url);
const loading = import(new URL('./simulate.ts', import.meta.url).href);

process.on('message', async ({ world, showsLog }) => {
  const { simulate } = await loading;
  process.send(await simulate(world, showsLog ? (line) => process.stderr.write(line) : undefined));
});
process.on('disconnect', () => process.exit());
