// Calls the manual's function once for each argument, and freezes the process right after the last response.
import { writeSync } from 'node:fs';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { handler } from './function.mjs';

const responses = [];
for (const orderId of process.argv.slice(2)) {
  responses.push(handler({ orderId }).catch(({ name }) => name));
  // The requests begin in different turns, so that some take their locks while others flush.
  await nextTurn();
}
writeSync(1, `${await Promise.all(responses)}\n`);
process.kill(process.pid, 'SIGSTOP');
