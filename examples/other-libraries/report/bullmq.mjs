import { errorMonitor } from 'node:events';
import { hostname } from 'node:os';

export function reportLosses(worker) {
  const holds = new Map();
  worker.on('active', ({ id, processedOn }) => {
    holds.set(id, { grantedMs: processedOn, renewedMs: processedOn });
    if (holds.size > 10_000) holds.delete(holds.keys().next().value); // a job that delays itself ends without an event
  });
  worker.on('locksRenewed', ({ jobIds }) => {
    for (const id of jobIds) if (holds.has(id)) holds.get(id).renewedMs = Date.now();
  });
  for (const end of ['completed', 'failed']) worker.on(end, (job) => holds.delete(job?.id));
  worker.on(errorMonitor, (error) => {
    const id = /^(?:Missing lock|Lock mismatch|could not renew lock) for job (.+?)(?:\. |$)/.exec(
      error?.message,
    )?.[1];
    const [hold, leaseMs] = [holds.get(id), worker.opts.lockDuration];
    // BullMQ raises these errors without a loss too, as after moveToDelayed
    if (!holds.delete(id) || Date.now() - hold.renewedMs < leaseMs) return;
    const body = JSON.stringify({
      key: worker.toKey(`${id}:lock`),
      holder: `${hostname()}:${process.pid}`,
      holdMs: Date.now() - hold.grantedMs,
      leaseMs,
    });
    fetch('http://127.0.0.1:9723/v1/losses', {
      method: 'POST',
      headers: { 'Content-Type': 'application/json' },
      body,
      signal: AbortSignal.timeout(2000),
    }).catch(() => {});
  });
}
