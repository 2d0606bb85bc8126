import { loadLockScripts } from '../../lua/scripts.js';
import { ClientCore, type LockClientStats } from '../client-core.js';
import type { CloseOptions, LockClientOptions } from '../options/options.js';
import type { LockConnection } from '../redis/lock-connection.js';
import { REAL_CLOCK } from '../scheduling/real-time.js';
import { Locks, scriptedForm } from './locks.js';
import { MajorityScripts } from './majority-scripts.js';
import { Masters } from './masters.js';

/** `LockClientOptions` without `redis`, `queue` and `jointCommands`, and: */
export interface RedlockOptions extends Omit<LockClientOptions, 'redis' | 'queue' | 'jointCommands'> {
  /** Connections to three or more masters that do not replicate each other, the same masters for all callers. An odd number is best. */
  masters: readonly LockConnection[];
}

/**
 * Acquires each lock on a majority of independent masters, so that locks survive the failure of a minority.
 *
 * This makes nothing absolutely safe. It assumes that no master's clock jumps or runs more than 1 % fast, that a master which
 * lost its data stays down for the longest lease, and that no holder pauses beyond its lease. Let the storage check the fencing token.
 */
export class Redlock extends Locks implements AsyncDisposable {
  readonly #core: ClientCore;

  /** @throws RedisLockError `invalid_option`, `invalid_resource_rule` */
  constructor(options: RedlockOptions) {
    const { masters: connections, clock = REAL_CLOCK, scripts = loadLockScripts(), ...rest } = options;
    const masters = new Masters(connections);
    const core = new ClientCore(
      { ...rest, clock, redis: masters, scripts: new MajorityScripts(masters, scripts, clock) },
      { connections: masters.all, onEnd: () => masters.stop() },
    );
    super(core, scriptedForm(core, 'redlock'));
    this.#core = core;
    masters.start();
  }

  /** As `stats` of `LockClient`. */
  get stats(): LockClientStats {
    return this.#core.stats;
  }

  /** As `flush` of `LockClient`. */
  flush(): Promise<void> {
    return this.#core.context.events.flushForCaller();
  }

  /** As `close` of `LockClient`. The connections stay open. */
  close(options: CloseOptions = {}): Promise<void> {
    return this.#core.close(options);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}
