import type { Redis } from 'ioredis';

/** As much of an ioredis connection as a lock client with other scripts looks at. */
export function fakeConnection(status = 'ready', runId = 'a'.repeat(40)): Redis & { status: string } {
  const listeners = new Map<string, Set<() => void>>();
  const connection = {
    status,
    isCluster: false,
    options: {
      keyPrefix: '',
      enableOfflineQueue: false,
      retryStrategy: () => 1,
    },
    info: () => Promise.resolve(`# Server\r\nrun_id:${runId}\r\n`),
    connect: () => Promise.resolve(),
    on: (name: string, listener: () => void) => {
      listeners.set(name, (listeners.get(name) ?? new Set()).add(listener));
    },
    off: (name: string, listener: () => void) => {
      listeners.get(name)?.delete(listener);
    },
    emit: (name: string) => {
      for (const listener of listeners.get(name) ?? []) listener();
    },
    listenerCount: (name: string) => listeners.get(name)?.size ?? 0,
  };
  return connection as unknown as Redis & { status: string };
}
