import type { Clock } from '../../../contract/clock.js';
import type { Settings } from '../../config/settings.js';
import { LIBRARIES } from '../../libraries/all.js';
import { type Log, logThrottle, MESSAGES } from '../../model/log.js';
import type { NodeState } from './node-tracing.js';

/** A state that comes and goes is logged at most this often. */
const REPEAT_LOG_MS = 600_000;
const WITH_RUN_ID = LIBRARIES.filter(({ hasRunId }) => hasRunId).map(({ id }) => id);

/**
 * Returns a function that logs the state of MONITOR tracing. It logs each change of the mode, a rate-limited warning
 * for each problem, and the return to normal after each warning.
 */
export function logTracing(
  { watchConnections }: Pick<Settings, 'watchConnections'>,
  { log, clock }: { readonly log: Log; readonly clock: Clock },
): (state: NodeState) => void {
  const mayLog = logThrottle(REPEAT_LOG_MS);
  const unless = watchConnections === true ? ', or no connection to Redis closes during its hold' : '';
  const lost = `Until then, a holder that outlives its lock does not page, unless its library names its process (${WITH_RUN_ID.join(', ')})${unless}.`;
  let workingMode: NodeState['mode'] | undefined;
  return ({ mode, reason, message }) => {
    // Log nothing during startup. A fallback because the exporter is short of CPU is logged elsewhere.
    if (reason === 'starting' || (reason === 'overloaded' && mode !== 'off')) return;
    if (reason === 'ok') {
      if (mode !== workingMode) log.info(MESSAGES.tracing, { mode });
      workingMode = mode;
      return;
    }
    if (!mayLog(clock.monoMs(), `${mode} ${reason}`)) return;
    workingMode = undefined;
    const text = mode === 'off' ? 'locks are watched, but not traced' : 'tracing falls back to after-expiry';
    const hint = mode === 'off' ? `${message?.replace(/\.?$/, '.')} ${lost}` : message;
    log.warn(`${text}; it is tried again later`, { reason, hint });
  };
}
