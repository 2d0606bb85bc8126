import { Redis } from 'ioredis';
import type { Clock } from '../../../contract/clock.js';
import { hideSecrets } from '../../../contract/hide-secrets.js';
import type { RedisReason } from '../../../contract/outcomes.js';
import { accessOptions, type ConnectionSettings, connectionOptions } from './connection-settings.js';
import { reportIgnoredLogin } from './ignored-login.js';
import { ReconnectPauses } from './reconnect-pauses.js';
import { redisReasonOf } from './redis-reason.js';

export type { ConnectionSettings, HostPort, ServerAddress } from './connection-settings.js';

export type BatchCommand = readonly [name: string, ...args: (string | Buffer | number)[]];

/** How CLIENT LIST names the connection. */
const CONNECTION_NAME = 'redis-lock-exporter';

/** Codes of a connection that the other side ended: they say that, and not why. */
const HANG_UPS: ReadonlySet<unknown> = new Set(['ECONNRESET', 'EPIPE']);

/** Reasons of a failed command for which the connection is given up. */
const FATAL_REASONS: ReadonlySet<RedisReason> = new Set<RedisReason>(['max_clients', 'command_timeout']);

/**
 * A connection of the sampler: commands fail at once while it is down, and it comes back by itself, however long that takes.
 * Nothing is thrown when Redis is away.
 */
export class SampleRedis {
  readonly #redis: Redis;
  readonly #clock: Clock;
  readonly #pauses: ReconnectPauses;
  readonly #readyCallbacks: (() => void)[] = [];
  /** Called once each, when it is known whether a new connection works. */
  readonly #waiters = new Set<() => void>();
  /** Redis has answered on this connection. */
  #isAnswered = false;
  #connections = 0;
  /** Why the attempts to connect fail; undefined once one did not. */
  #fault: RedisReason | undefined;
  /** Why a connection was last lost, or never came about; undefined since a command was answered. */
  #lastFault: RedisReason | undefined;
  /** The connection is being given up; ioredis calls it ready until it is closed. */
  #leaving = false;
  /** Why this connection is not on its database. ioredis goes on with database 0 then. */
  #selectFault: RedisReason | undefined;

  constructor(settings: ConnectionSettings) {
    const pauses = new ReconnectPauses(settings.random);
    const retryStrategy = () => {
      Object.assign(redis.options, accessOptions(settings));
      return pauses.nextMs();
    };
    const redis: Redis = new Redis(connectionOptions(settings, retryStrategy));
    this.#redis = redis;
    this.#clock = settings.clock;
    this.#pauses = pauses;
    reportIgnoredLogin(redis, (part) => settings.onIgnoredLogin?.(part));
    redis.on('error', (error: Error) => {
      hideSecrets(error);
      settings.onError?.(error);
      if (isOfSelect(error)) this.#selectFault = redisReasonOf(error);
      else this.#noteFault(error);
    });
    redis.on('close', () => {
      this.#leaving = false;
      this.#isAnswered = false;
    });
    redis.on('end', () => this.#releaseWaiters());
    redis.on('connect', () => {
      this.#leaving = false;
      this.#selectFault = undefined;
    });
    redis.on('ready', () => {
      this.#fault = undefined;
      this.#connections += 1;
      void this.#greet();
    });
  }

  /**
   * Sends the commands in one write, so that no other client's command of this connection comes between, and
   * resolves with one reply or Error each, strings as Buffers. Never rejects.
   */
  async batch(commands: readonly BatchCommand[]): Promise<unknown[]> {
    // Not `pipeline()`: each has a getter of its own, through which V8 keeps all its replies until the next full collection.
    const socket: Redis['stream'] | undefined = this.#redis.stream;
    socket?.cork();
    const replies = commands.map(([name, ...args]) =>
      this.#redis.callBuffer(name, ...args).catch((error: unknown) => error),
    );
    socket?.uncork();
    const answers = await Promise.all(replies);
    this.#learn(answers);
    return answers;
  }

  /** Why the connection does not work, as far as it is known better than by a failed command. */
  fault(): RedisReason | undefined {
    return this.#selectFault ?? this.#fault;
  }

  /** Makes the reason of a failed command more exact: why the connection was lost, as far as its last error said. */
  explain(reason: RedisReason): RedisReason {
    return reason === 'connection' ? (this.fault() ?? this.#lastFault ?? reason) : reason;
  }

  /** Resolves when the connection works, or after `timeoutMs`. */
  untilReady(timeoutMs: number): Promise<void> {
    if (this.#isAnswered && !this.#leaving) return Promise.resolve();
    return new Promise((resolve) => {
      const done = () => {
        timer.cancel();
        this.#waiters.delete(done);
        resolve();
      };
      const timer = this.#clock.setTimer(done, timeoutMs);
      this.#waiters.add(done);
    });
  }

  /** Calls back each time that Redis answers on a new connection. */
  onReady(callback: () => void): void {
    this.#readyCallbacks.push(callback);
  }

  /** How often it was made. While this stays, the answers come from one run of one server. */
  connections(): number {
    return this.#connections;
  }

  /**
   * Drops the connection and makes a new one: after a command timed out, its late replies help nobody. One in the making is
   * left alone: ioredis would end it for good while it asks the Sentinels.
   */
  reconnect(): void {
    if (this.#redis.status !== 'ready' && this.#redis.status !== 'connect') return;
    this.#leaving = true;
    this.#redis.disconnect(true);
  }

  /** Ends it for good. May be repeated. */
  close(): void {
    this.#redis.disconnect();
  }

  /**
   * Names the connection. Whatever Redis answers to that, even a refusal, shows that it talks to us. Nothing else is
   * sent before: a second write to a server that hung up would lose what it said.
   */
  async #greet(): Promise<void> {
    const [reply] = await this.batch([['CLIENT', 'SETNAME', CONNECTION_NAME]]);
    this.#isAnswered = isReply(reply);
    this.#releaseWaiters();
    if (this.#isAnswered) for (const callback of this.#readyCallbacks) callback();
  }

  #releaseWaiters(): void {
    for (const done of [...this.#waiters]) done();
  }

  /** That the server hung up says less than its error before. */
  #noteFault(error: unknown): void {
    const reason = redisReasonOf(error);
    const isHangUp = error instanceof Error && 'code' in error && HANG_UPS.has(error.code);
    this.#lastFault = isHangUp ? (this.#lastFault ?? reason) : reason;
    this.#fault = isHangUp ? this.#lastFault : reason;
  }

  /**
   * A server with too many clients says so in the place of the first answer, and hangs up. One that did not answer in
   * time is left. Who meets no connection then learns why.
   */
  #learn(answers: readonly unknown[]): void {
    if (answers.some(isReply)) this.#pauses.reset();
    if (answers.some((answer) => !(answer instanceof Error))) this.#lastFault = undefined;
    else
      this.#lastFault =
        answers.map(redisReasonOf).find((reason) => FATAL_REASONS.has(reason)) ?? this.#lastFault;
  }
}

/** True for what a server says that serves us, errors included. */
function isReply(answer: unknown): boolean {
  if (!(answer instanceof Error)) return true;
  return answer.name === 'ReplyError' && redisReasonOf(answer) !== 'max_clients';
}

function isOfSelect(error: unknown): boolean {
  const command = error instanceof Error && 'command' in error ? error.command : undefined;
  return typeof command === 'object' && command !== null && 'name' in command && command.name === 'select';
}
