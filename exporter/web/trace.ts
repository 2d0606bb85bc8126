import { groupBy } from '../model/basics.js';
import { MAX_CPU } from '../model/source-states.js';
import type { StoreStatus } from '../store/queries/status.js';
import { coreText, sizeText } from '../text/plain.js';
import { type Html, html } from './html.js';

const NAMED_STORES = 5;

/**
 * Renders notes on the state and the cost of MONITOR tracing. Redis databases in the same state share one note. Empty
 * with `--trace off`.
 */
export function traceNotes(stores: readonly StoreStatus[]): Html[] {
  const traced = stores.filter(({ trace }) => trace.setting !== 'off');
  return [...groupBy(traced, ({ trace }) => stateText(trace))].map(([text, some]) => {
    const names = some.slice(0, NAMED_STORES).map(({ store }) => store);
    const more = some.length > NAMED_STORES ? ` and ${some.length - NAMED_STORES} more` : '';
    const isProblem = some.some(({ trace }) => trace.reason !== 'ok' && trace.reason !== 'starting');
    return html`<p class="note${isProblem && ' warn'}">${stores.length > 1 && `${names.join(', ')}${more}: `}${text}${costText(some)}</p>`;
  });
}

function stateText({ setting, mode, reason }: StoreStatus['trace']): string {
  if (reason === 'starting') return 'The trace is starting.';
  if (reason !== 'ok') {
    const rest = mode === 'off' ? 'It is off' : 'It opens only when a lock expires';
    return `The trace is not running as asked (${reason}). ${rest}. The exporter’s log says what to do.`;
  }
  if (mode === 'always') return 'The trace runs all the time.';
  return setting === 'auto'
    ? `Redis is busy, so the trace opens only when a lock expires. It may add ${coreText(MAX_CPU.mean)} as a mean.`
    : 'The trace opens only when a lock expires.';
}

/** Describes what MONITOR costs the busiest of these stores. @param stores must all have the same trace state */
function costText(stores: readonly StoreStatus[]): string {
  const [most] = stores.flatMap(({ trace }) => trace.cost ?? []).sort((a, b) => b.share - a.share);
  const mode = stores[0]?.trace.mode;
  if (most === undefined || mode === 'off') return '';
  const subject = mode === 'always' ? 'It' : 'While it is open, it';
  const each = stores.length > 1 ? ' for the busiest of these stores' : '';
  return ` ${subject} costs Redis about ${coreText(most.share)}, and reads ${sizeText(most.bytesPerS)} a second${each}.`;
}
