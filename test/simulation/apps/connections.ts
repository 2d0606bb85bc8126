import type { Client } from '../redis/client.js';
import type { EntryOf } from '../scenario.js';
import type { AppProcess } from './process.js';

/** How one worker gets a connection. */
export interface Lender {
  borrow(): Client;
  giveBack?(client: Client): void;
  endRequest?(): void;
}

interface ConnectionKind {
  /** Whether other holders use a holder's connection too. */
  readonly isShared: boolean;
  /**
   * Returns a function that is called once for each worker of the process.
   * @param proxy the connections of the application's proxy, which outlive its processes
   */
  open(process: AppProcess, proxy: () => readonly Client[]): () => Lender;
}

const POOL_SIZE = 4;

export const CONNECTION_KINDS: Readonly<Record<EntryOf<'connections'>, ConnectionKind>> = {
  'per-holder': {
    isShared: false,
    open: (process) => () => {
      const client = process.connect();
      return { borrow: () => client };
    },
  },
  // The connection that has been idle for the longest time is the next.
  pool: {
    isShared: true,
    open: (process) => {
      const idle = Array.from({ length: POOL_SIZE }, () => process.connect());
      return () => ({ borrow: () => idle.shift() ?? process.connect(), giveBack: (one) => idle.push(one) });
    },
  },
  'per-process': {
    isShared: true,
    open: (process) => {
      const client = process.connect();
      return () => ({ borrow: () => client });
    },
  },
  'per-request': {
    isShared: false,
    open: (process) => () => {
      let client: Client | undefined;
      return {
        borrow: () => {
          client ??= process.connect();
          return client;
        },
        endRequest: () => {
          if (client) process.disconnect(client);
          client = undefined;
        },
      };
    },
  },
  // Each connection to the proxy is bound to one of the proxy's own.
  proxy: {
    isShared: true,
    open: (_process, proxy) => {
      let workers = 0;
      return () => {
        workers += 1;
        const client = proxy()[workers % proxy().length] as Client;
        return { borrow: () => client };
      };
    },
  },
};
