// Calls the manual's function once, and freezes the process right after the response.
import { writeSync } from 'node:fs';
import { handler } from './function.mjs';

const response = await handler({ orderId: process.argv[2] }).catch(({ name }) => name);
writeSync(1, `${response}\n`);
process.kill(process.pid, 'SIGSTOP');
