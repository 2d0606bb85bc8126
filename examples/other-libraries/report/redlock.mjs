import { hostname } from 'node:os';

export async function release(lock, grantedMs) {
  const wasHeld = lock.expiration !== 0; // 0 after a release, and on the old lock after an extend
  try {
    await lock.release();
  } catch (error) {
    error.attempts?.[0]
      ?.then(({ votesAgainst, quorumSize }) => {
        const gone = [...votesAgainst.values()].filter(({ name }) => name === 'ResourceLockedError'); // not an outage
        if (!wasHeld || gone.length < quorumSize) return;
        const body = JSON.stringify({
          key: lock.resources[0],
          holder: `${hostname()}:${process.pid}`,
          holdMs: performance.now() - grantedMs,
        });
        return fetch('http://127.0.0.1:9723/v1/losses', {
          method: 'POST',
          headers: { 'Content-Type': 'application/json' },
          body,
          signal: AbortSignal.timeout(2000),
        });
      })
      .catch(() => {});
    throw error;
  }
}
