import { ClientCore, type LockClientStats } from './client-core.js';
import { Locks, scriptedForm } from './forms/locks.js';
import { multiForm } from './forms/multi.js';
import type { MultiLease } from './forms/multi-lease.js';
import { type ReentrantOptions, reentrantForm } from './forms/reentrant.js';
import type { Lease } from './hold/lease.js';
import type { CloseOptions, LockClientOptions, LockKey } from './options/options.js';

/**
 * Acquires locks on one Redis and reports their events. Before the first lock it sends only one INFO, once the connection
 * is ready. While it is idle, it does not keep the process alive. It never closes the connection it was given.
 */
export class LockClient extends Locks implements AsyncDisposable {
  readonly #core: ClientCore;
  readonly #forms: Pick<LockClient, 'reentrant' | 'multi' | 'fair' | 'read' | 'write'>;

  /** @throws RedisLockError `invalid_option`, `invalid_resource_rule` */
  constructor(options: LockClientOptions) {
    const core = new ClientCore(options);
    super(core, scriptedForm(core));
    this.#core = core;
    this.#forms = {
      reentrant: new Locks(core, reentrantForm(core)),
      multi: new Locks(core, multiForm(core)),
      fair: new Locks(core, scriptedForm(core, 'fair')),
      read: new Locks(core, scriptedForm(core, 'read')),
      write: new Locks(core, scriptedForm(core, 'write')),
    };
  }

  /** Locks that their owner may enter again. A nested call passes the outer lease, or the same text, as `owner`. */
  get reentrant(): Locks<LockKey, Lease, ReentrantOptions> {
    return this.#forms.reentrant;
  }

  /** Several locks, all or none. Accepts an array of 1 to 100 keys, and returns a `MultiLease`. `waitMs` is the limit for all together. */
  get multi(): Locks<readonly LockKey[], MultiLease> {
    return this.#forms.multi;
  }

  /** Locks that are granted in request order, across processes. */
  get fair(): Locks {
    return this.#forms.fair;
  }

  /** Locks that readers hold together. A reader waits behind a writer that asked before it. */
  get read(): Locks {
    return this.#forms.read;
  }

  /** Locks that exclude readers and other writers, granted in request order. */
  get write(): Locks {
    return this.#forms.write;
  }

  /** Number of locks held, of calls that wait, and of clean-ups (background releases after a failure). */
  get stats(): LockClientStats {
    return this.#core.stats;
  }

  /**
   * Sends the events from before the call, and leaves the client open. Await it before a response after which the
   * platform freezes the process. It does not wait for later events, takes half a second at most, and never rejects.
   */
  flush(): Promise<void> {
    return this.#core.context.events.flushForCaller();
  }

  /**
   * Shuts the client down: refuses new acquires, ends waiting ones (`aborted`, `closed`), waits up to `workMs` until
   * all locks are released, and flushes the events. It releases no lock itself. A `withLock` that is still running then
   * goes on, may re-enter a reentrant lock, and still sends events. A lease from `acquire` has its signal aborted, and
   * stays until its holder releases it or it ends. Repeated calls share one promise, which never rejects. The connection stays open.
   * @throws RedisLockError `invalid_option`
   */
  close(options: CloseOptions = {}): Promise<void> {
    return this.#core.close(options);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}
