// A held lock does not keep the process alive. So once its connection has closed, Node would exit in the middle of work
// that only waits for its abort signal, as a leader's does. That signal is aborted first, so that `withLock` rejects.
// No loss is reported, because the lease is still valid.
import { REAL_CLOCK } from '../scheduling/real-time.js';
import { holdingClients } from './overdue-holds.js';

/** All clients share one listener, because Node warns of a leak above ten. */
let openClients = 0;

function abortAll(): void {
  for (const client of holdingClients(REAL_CLOCK)) client.abortIdleWork();
}

/** Call it for each new client. Returns the function to call once when that client has ended. */
export function abortIdleWorkAtExit(): () => void {
  if (openClients === 0) process.on('beforeExit', abortAll);
  openClients += 1;
  return () => {
    openClients -= 1;
    if (openClients === 0) process.off('beforeExit', abortAll);
  };
}
