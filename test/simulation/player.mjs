// A process of players.ts: simulates each world that it is sent, and answers with the score.
import { registerHooks } from 'node:module';
import * as hooks from '../../scripts/typescript-hooks.mjs';

registerHooks(hooks);
const loading = import(new URL('./simulate.ts', import.meta.url).href);

process.on('message', async ({ world, showsLog }) => {
  const { simulate } = await loading;
  const onLog = (line) => showsLog && process.stderr.write(line);
  const onHour = (hour) =>
    (hour < 6 || hour % 6 === 0) && process.stderr.write(`${world.name}: hour ${hour} is over\n`);
  process.send(await simulate(world, { onLog, onHour }));
});
process.on('disconnect', () => process.exit());
