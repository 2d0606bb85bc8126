import type { Chance } from '../chance.js';
import type { Client } from '../redis/client.js';
import type { Application } from './application.js';
import type { Lender } from './connections.js';
import type { AppProcess } from './process.js';
import type { Caller, Lock, Locker, LockRequest, Send } from './recipe.js';
import type { Call, Hold } from './truth.js';

/** A lock as its holder sees it, with the truth about it. */
export interface Held {
  readonly lock: Lock;
  readonly call: Call;
  readonly hold: Hold;
}

/** What the threads of one process share. */
export interface Host {
  readonly process: AppProcess;
  readonly lend: () => Lender;
  readonly subscribe: Caller['subscribe'];
}

/** A thread of an application. The uses drive it, and it records what they do. */
export class Worker implements Caller {
  readonly app: Application;
  readonly process: AppProcess;
  readonly thread: number;
  readonly chance: Chance;
  readonly subscribe: Caller['subscribe'];
  readonly report: Caller['report'];
  readonly locker: Locker;
  isBusy = false;
  readonly #lender: Lender;
  #call: Call | undefined;

  constructor(app: Application, { process, lend, subscribe }: Host, thread: number) {
    this.app = app;
    this.process = process;
    this.thread = thread;
    this.chance = app.chance.of(`${process.host}/${thread}`);
    this.subscribe = subscribe;
    this.report = app.report;
    this.#lender = lend();
    this.locker = app.recipe.open(this);
  }

  readonly send: Send = (...words) => this.session((send) => send(...words));

  async session<T>(run: (send: Send) => Promise<T>): Promise<T> {
    const client = this.#lender.borrow();
    const result = await run((...words) => this.#sendOn(client, words));
    this.#lender.giveBack?.(client);
    return result;
  }

  /** Handles one request after each pause, until a deploy stops the process. */
  async serve(pauseMs: () => number, handle: () => Promise<unknown>): Promise<void> {
    for (;;) {
      await this.process.sleep(pauseMs());
      if (this.process.isStopping) return;
      this.isBusy = true;
      await handle();
      this.#lender.endRequest?.();
      this.#call = undefined;
      this.isBusy = false;
    }
  }

  /** Calls for the lock with this number. Undefined if it is refused. */
  async take(
    id: number,
    how: Partial<Pick<LockRequest, 'waitMs' | 'isLeftToExpire'>> = {},
  ): Promise<Held | undefined> {
    const { recipe, resource, leaseMs, truth } = this.app;
    const call: Call = { key: recipe.keyOf(resource, id), process: this.process };
    this.#call = call;
    const lock = await this.locker.acquire({ key: call.key, leaseMs, waitMs: 0, ...how });
    truth.times.calls.push(this.process.monoMs());
    if (lock && call.hold) return { lock, call, hold: call.hold };
    truth.times.failedCalls.push(this.process.monoMs());
    return undefined;
  }

  /** Takes a lease that says "done for now", and leaves it to expire. Under another resource it is not part of the truth. */
  async takeLease(resource: string, leaseMs: number): Promise<void> {
    const { recipe, truth } = this.app;
    const key = recipe.keyOf(resource, 'health_check');
    const isOwn = resource === this.app.resource;
    this.#call = isOwn ? { key, process: this.process } : undefined;
    const lock = await this.locker.acquire({ key, leaseMs, waitMs: 0, isLeftToExpire: true });
    if (isOwn) truth.times.calls.push(this.process.monoMs());
    if (isOwn && lock === undefined) truth.times.failedCalls.push(this.process.monoMs());
    this.endWork('left');
    await lock?.leave?.();
  }

  /** Takes a lock, works for this time, and releases it. Returns false if it is refused. */
  async withLock(id: number, workMs: number, waitMs = 0): Promise<boolean> {
    const held = await this.take(id, { waitMs });
    if (held === undefined) return false;
    await this.work(held, workMs);
    await this.release(held);
    return true;
  }

  /** Works for this time, unless an incident is due. The lock may be another worker's. */
  work({ call, hold }: Held, workMs: number): Promise<void> {
    this.#call = call;
    hold.process = this.process;
    return this.app.strike(this, hold, workMs) ?? this.process.sleep(this.app.healthyWorkMs(workMs));
  }

  async release({ lock }: Held): Promise<void> {
    this.endWork('finished');
    const { checksToken } = this.app.scenario;
    if (checksToken) await lock.save?.(this, checksToken);
    await lock.release(this);
  }

  async leave({ lock }: Held): Promise<void> {
    this.endWork('left');
    await lock.leave?.();
  }

  endWork(how: NonNullable<Hold['done']>['how']): void {
    const hold = this.#call?.hold;
    if (hold) hold.done ??= { how, atMs: this.process.monoMs() };
  }

  async #sendOn(client: Client, words: readonly string[]): ReturnType<Send> {
    const { server, truth } = this.app;
    const reply = truth.during(this.#call, client, () => server.execute(client, words));
    await this.process.sleep(1);
    return reply;
  }
}
