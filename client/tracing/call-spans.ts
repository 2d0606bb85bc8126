import type { LockForm } from '../../contract/forms.js';
import { readTraceId } from '../acquire/trace-id.js';
import type { EventFields, EventSubject, SubjectObserver } from '../events/client-event.js';
import type { AcquireResult } from '../hold/lease.js';
import type { LockSpan, LockTracer, SpanAttributes } from './tracer.js';

const WAIT = 'redis_lock.wait';
const HOLD = 'redis_lock.hold';
/** OpenTelemetry's `SpanStatusCode.ERROR`. */
const ERROR = 2;
const LOST = ['lock_lost', 'the lock was lost'] as const;
/** Matches the all-zero trace id, which OpenTelemetry returns when no SDK is installed. */
const NO_TRACE = /^0+$/;

/**
 * The two OpenTelemetry spans of one call: the wait for the lock, then the hold. A call for several locks also has only
 * these two. Construct it and begin the hold in the caller's async context, so that the spans get the right parent;
 * `onEvent` runs in the connection's context. Exceptions of the tracer are ignored.
 */
export class CallSpans implements SubjectObserver {
  readonly #tracer: LockTracer;
  readonly #isScoped: boolean;
  /** Attributes of both spans. */
  readonly #facts: SpanAttributes;
  #span: LockSpan | undefined;
  #isHolding = false;
  #attempts = 0;
  /** Locks of this call that are not released yet. */
  #held = 0;
  #outcome = 'released';

  constructor(tracer: LockTracer, plan: { form: LockForm | undefined; leaseMs: number; isScoped: boolean }) {
    this.#tracer = tracer;
    this.#isScoped = plan.isScoped;
    this.#facts = { 'redis_lock.form': plan.form ?? 'plain', 'redis_lock.lease_ms': plan.leaseMs };
    guarded(() => {
      this.#span = tracer.startSpan(WAIT);
    });
  }

  /**
   * Records each event of the call before it is sent. Adds the trace id to a loss event, so that the exporter can show
   * it with the loss.
   */
  onEvent({ name, fence }: EventSubject, event: EventFields): void {
    if (event.kind === 'acquire') {
      this.#attempts += event.attempts;
      this.#held += Number(event.outcome === 'acquired');
      this.#facts['redis_lock.resource'] ??= name.resource;
      this.#facts['redis_lock.attempts'] = this.#attempts;
      if (fence !== undefined) this.#facts['redis_lock.fence'] ??= fence;
    } else if (event.kind === 'renew') {
      const facts = { 'redis_lock.outcome': event.outcome, 'redis_lock.lease_ms': event.leaseMs };
      guarded(() => this.#span?.addEvent('redis_lock.renew', facts));
    } else if (event.kind === 'lost') this.#lost(event);
    else if (event.kind === 'release') {
      this.#held -= 1;
      if (this.#outcome === 'released') this.#outcome = event.outcome;
      this.#endIfOver();
    }
  }

  endWait(result: AcquireResult<unknown> | { readonly outcome: 'invalid' }): void {
    const { outcome } = result;
    const reason = 'reason' in result ? result.reason : undefined;
    if (reason !== undefined) guarded(() => this.#span?.setAttributes({ 'redis_lock.reason': reason }));
    // Contention and aborts do not mark the span as failed, because contention is normal and an abort is intended.
    if (outcome !== 'acquired' && outcome !== 'contended' && outcome !== 'aborted')
      this.#fail(reason ?? outcome, `the lock was not granted: ${reason ?? outcome}`);
    this.#end(outcome);
  }

  beginHold(): void {
    guarded(() => this.#holdIn(this.#tracer.startSpan(HOLD)));
  }

  /** Begins the hold, and runs the work inside its span: exactly once, whatever the tracer does. */
  runInHold<Result>(work: () => Result): Promise<Awaited<Result>> {
    let running: Promise<Awaited<Result>> | undefined;
    const start = () => (running ??= this.#record(work));
    guarded(() =>
      this.#tracer.startActiveSpan(HOLD, (span) => {
        this.#holdIn(span);
        void start();
      }),
    );
    return start();
  }

  /**
   * Runs the work, and records its error on the span as OpenTelemetry advises. If the lock was lost, the span keeps the
   * loss as its error, because that explains more.
   */
  async #record<Result>(work: () => Result): Promise<Awaited<Result>> {
    try {
      return await work();
    } catch (error) {
      if (this.#outcome !== 'lost')
        guarded(() =>
          Error.isError(error)
            ? this.#fail(error.constructor.name || error.name, error.message)
            : this.#fail('_OTHER', ''),
        );
      throw error;
    }
  }

  #holdIn(span: LockSpan): void {
    this.#span = span;
    this.#isHolding = true;
    if (this.#outcome === 'lost') this.#fail(...LOST);
    this.#endIfOver();
  }

  #lost(event: EventFields & { readonly kind: 'lost' }): void {
    this.#outcome = 'lost';
    guarded(() => {
      const traceId = readTraceId(this.#span?.spanContext().traceId);
      if (traceId !== undefined && !NO_TRACE.test(traceId)) Object.assign(event, { traceId });
    });
    guarded(() => this.#span?.addEvent('redis_lock.lost', { 'redis_lock.detected_by': event.by }));
    this.#fail(...LOST);
    this.#endIfOver();
  }

  /**
   * Ends the hold span when all locks are released. Outside `withLock` a loss ends it too, because a lost lease might
   * never be released, and an open span is never exported.
   */
  #endIfOver(): void {
    const isOver = this.#held === 0 || (this.#outcome === 'lost' && !this.#isScoped);
    if (this.#isHolding && isOver) this.#end(this.#outcome);
  }

  #fail(type: string, message: string): void {
    guarded(() => this.#span?.setAttributes({ 'error.type': type }));
    guarded(() => this.#span?.setStatus({ code: ERROR, message }));
  }

  #end(outcome: string): void {
    const span = this.#span;
    this.#span = undefined;
    guarded(() => span?.setAttributes({ ...this.#facts, 'redis_lock.outcome': outcome }));
    guarded(() => span?.end());
  }
}

function guarded(callTracer: () => unknown): void {
  try {
    callTracer();
  } catch {
    // A tracer's fault must not fail a lock.
  }
}
