import { Redis } from 'ioredis';
import type { Clock, Random } from '../../contract/clock.js';
import { hideSecrets } from '../../contract/hide-secrets.js';
import type { RedisReason } from '../../contract/wire/outcomes.js';
import {
  accessOptions,
  CONNECTION_NAME,
  type ConnectionSettings,
  connectionOptions,
} from './connection-options.js';
import { isReply, redisReasonOf } from './errors.js';
import { renewLogin, reportIgnoredLogin } from './login.js';
import { onSentinelError } from './sentinel.js';
import { survivingTlsErrors } from './socket-errors.js';

export type BatchCommand = readonly [name: string, ...args: (string | Buffer | number)[]];

/** The public members of {@link SampleRedis}, so that another implementation can replace the class. */
export type CommandConnection = Pick<SampleRedis, keyof SampleRedis>;

/** Longest wait for a pending connection before the sample fails. */
export const READY_MS = 1000;

/** Error codes which show that the peer closed the connection, but not why. */
const HANG_UPS: ReadonlySet<unknown> = new Set(['ECONNRESET', 'EPIPE']);

/** The end of ioredis's message when it could not connect to the last Sentinel. */
const UNKNOWN_CAUSE = /(?<=Last error: )Connection is closed\.$/;

/** Command failures after which the connection is dropped. */
const FATAL_REASONS: ReadonlySet<RedisReason> = new Set<RedisReason>(['max_clients', 'command_timeout']);

const BASE_BACKOFF_MS = 50;
/** Longest reconnect backoff. The exporter samples every few seconds, so a longer one would only delay the recovery. */
const MAX_BACKOFF_MS = 2000;
/**
 * Longest reconnect backoff with Sentinels. It is short because lock holders reconnect as soon as the Sentinels name a
 * new master, and the exporter's MONITOR should be running there by then.
 */
const MAX_SENTINEL_BACKOFF_MS = 500;

/**
 * A connection of the sampler. It reconnects forever, and commands fail at once while it is down. Never throws because
 * Redis is unreachable.
 */
export class SampleRedis {
  /** Public, so that callers can open a second connection to the same server. */
  readonly settings: ConnectionSettings;
  readonly #redis: Redis;
  readonly #clock: Clock;
  readonly #pauses: ReconnectPauses;
  readonly #readyCallbacks: (() => void)[] = [];
  /** Pending calls of `untilReady`. Each is resolved once, when it is known whether a new connection works. */
  readonly #waiters = new Set<() => void>();
  /** Redis has answered on this connection. */
  #isAnswered = false;
  /** Redis has answered, and `onInterrupted` was not called since. */
  #isServed = false;
  #connections = 0;
  /** No attempt to connect has failed since the last one that worked. */
  #wasReachable = false;
  /** Why connecting fails; undefined after a successful attempt. */
  #connectError: RedisReason | undefined;
  /** Why the last connection was lost or could not be made; undefined once a command succeeds. */
  #lastError: RedisReason | undefined;
  /** The connection is being dropped. ioredis reports it as ready until it is closed. */
  #isDisconnecting = false;
  /**
   * The error reply to AUTH if Redis ignored the password because its default user needs none. Cleared once a command
   * succeeds on this connection.
   */
  #ignoredPassword: Error | undefined;
  readonly #stopRenewing: () => void;
  #keepOpenCount = 0;
  #isClosed = false;

  constructor(settings: ConnectionSettings) {
    const pauses = new ReconnectPauses(
      settings.random,
      settings.address.kind === 'sentinel' ? MAX_SENTINEL_BACKOFF_MS : MAX_BACKOFF_MS,
    );
    const retryStrategy = () => {
      Object.assign(redis.options, accessOptions(settings));
      // ioredis would select the database of the latest SELECT, even if Redis refused it.
      if (redis.condition) redis.condition.select = settings.db;
      return pauses.nextMs();
    };
    const redis: Redis = survivingTlsErrors(new Redis(connectionOptions(settings, retryStrategy)));
    this.settings = settings;
    this.#redis = redis;
    this.#clock = settings.clock;
    this.#pauses = pauses;
    this.#stopRenewing = renewLogin(settings, (login) => this.#logIn(login));
    reportIgnoredLogin(redis, (part, reply) => {
      hideSecrets(reply);
      if (part === 'password') this.#ignoredPassword = reply;
      settings.onIgnoredLogin?.(part);
    });
    let sentinelError: Error | undefined;
    onSentinelError(redis, (error) => {
      sentinelError = error;
    });
    redis.on('error', (error: Error) => {
      const cause = sentinelError?.message;
      if (cause) error.message = error.message.replace(UNKNOWN_CAUSE, () => cause);
      sentinelError = undefined;
      hideSecrets(error);
      const refusal = this.#preferAuthError(error);
      settings.onError?.(refusal);
      this.#recordError(refusal);
      // Drop a connection whose handshake failed, because after a failed SELECT ioredis goes on in database 0.
      if (redis.status === 'connect') this.reconnect();
    });
    redis.on('close', () => {
      if (!this.#isAnswered) this.#interrupt();
      this.#isDisconnecting = false;
      this.#isAnswered = false;
    });
    redis.on('end', () => this.#releaseWaiters());
    redis.on('connect', () => {
      this.#isDisconnecting = false;
      this.#ignoredPassword = undefined;
    });
    redis.on('ready', () => {
      if (this.#isDisconnecting) return this.#releaseWaiters();
      this.#connectError = undefined;
      this.#wasReachable = true;
      this.#connections += 1;
      void this.#handshake();
    });
  }

  /**
   * Sends the commands in one write, so that no other command on this connection comes between them. Resolves with one
   * reply or Error for each, strings as Buffers. Never rejects.
   */
  async batch(commands: readonly BatchCommand[]): Promise<unknown[]> {
    // Avoid `pipeline()`: each pipeline has its own getter, through which V8 retains all replies until the next full GC.
    const socket: Redis['stream'] | undefined = this.#redis.stream;
    socket?.cork();
    const replies = commands.map(([name, ...args]) =>
      this.#redis.callBuffer(name, ...args).catch((error: unknown) => error),
    );
    socket?.uncork();
    const answers = await Promise.all(replies);
    this.#recordReplies(answers);
    return this.#ignoredPassword ? answers.map((answer) => this.#preferAuthError(answer)) : answers;
  }

  /** Why the connection is unusable, if known. More specific than the error of a failed command. */
  errorReason(): RedisReason | undefined {
    return this.#connectError;
  }

  /** Replaces the general reason `connection` with the cause of the last connection error, if known. */
  explain(reason: RedisReason): RedisReason {
    return reason === 'connection' ? (this.errorReason() ?? this.#lastError ?? reason) : reason;
  }

  /** Resolves when the connection works, or after `timeoutMs`. */
  untilReady(timeoutMs: number): Promise<void> {
    if (this.#isAnswered && !this.#isDisconnecting) return Promise.resolve();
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

  /** Number of connects so far. While it is unchanged, all replies come from one run of one server. */
  connections(): number {
    return this.#connections;
  }

  /**
   * Drops the connection and makes a new one, because late replies after a timeout are useless. Does nothing while
   * connecting: a disconnect during the Sentinel lookup would make ioredis give up permanently.
   */
  reconnect(): void {
    if (this.#redis.status !== 'ready' && this.#redis.status !== 'connect') return;
    this.#isDisconnecting = true;
    this.#redis.disconnect(true);
  }

  /** Closes the connection permanently, as soon as no {@link keepOpen} is outstanding. Safe to repeat. */
  close(): void {
    this.#isClosed = true;
    if (this.#keepOpenCount > 0) return;
    this.#stopRenewing();
    this.#redis.disconnect();
  }

  /**
   * Delays {@link close} until the returned function is called, which must happen only once. Needed while other
   * monitored databases get their key changes through this connection's CLIENT TRACKING.
   */
  keepOpen(): () => void {
    this.#keepOpenCount += 1;
    return () => {
      this.#keepOpenCount -= 1;
      if (this.#isClosed) this.close();
    };
  }

  /**
   * Names the connection. Any reply, even a refusal, shows that Redis serves it. Nothing else is sent until then,
   * because a second write to a server that hung up would lose its error message.
   */
  async #handshake(): Promise<void> {
    const [reply] = await this.batch([['CLIENT', 'SETNAME', this.settings.name ?? CONNECTION_NAME]]);
    this.#isAnswered = isReply(reply);
    this.#isServed ||= this.#isAnswered;
    this.#releaseWaiters();
    if (this.#isAnswered) for (const callback of this.#readyCallbacks) callback();
  }

  async #logIn(login: string[]): Promise<void> {
    const [reply] = await this.batch([['AUTH', ...login]]);
    if (reply instanceof Error) throw reply;
  }

  /**
   * Replaces a NOPERM error with the earlier AUTH error if Redis ignored the password. A password without a user name
   * leaves the connection logged in as the default user, so the real cause of NOPERM is then the login.
   */
  #preferAuthError<T>(answer: T): T | Error {
    return redisReasonOf(answer) === 'no_permission' ? (this.#ignoredPassword ?? answer) : answer;
  }

  #interrupt(): void {
    if (this.#isServed && !this.#isClosed) this.settings.onInterrupted?.();
    this.#isServed = false;
  }

  #releaseWaiters(): void {
    for (const done of [...this.#waiters]) done();
  }

  /**
   * Records the reason of a connection error. ECONNRESET and EPIPE keep the preceding reason, which is more specific.
   */
  #recordError(error: unknown): void {
    const reason = redisReasonOf(error);
    // A timeout has already spaced the attempts, and the first reply after a stall dates its end.
    if (reason === 'command_timeout') this.#pauses.reset();
    const isHangUp = error instanceof Error && 'code' in error && HANG_UPS.has(error.code);
    // A hang-up shows no outage, because servers and proxies also close healthy connections.
    if (this.#wasReachable && reason === 'connection' && !isHangUp) {
      this.#wasReachable = false;
      this.settings.onUnreachable?.();
    }
    this.#lastError = isHangUp ? (this.#lastError ?? reason) : reason;
    this.#connectError = isHangUp ? this.#lastError : reason;
  }

  /**
   * Resets the backoff after a reply, and records failures that end the connection, so that `explain` can report them.
   * A server with too many clients sends an error as its first reply and hangs up; one that times out is dropped.
   */
  #recordReplies(answers: readonly unknown[]): void {
    if (answers.some(isReply)) this.#pauses.reset();
    this.#isServed ||= this.#isAnswered && answers.some(isReply);
    if (answers.some((answer) => redisReasonOf(answer) === 'command_timeout')) this.#interrupt();
    if (answers.some((answer) => !(answer instanceof Error))) {
      this.#lastError = undefined;
      this.#ignoredPassword = undefined;
    }
    // Look for a fatal error even if some commands succeeded, because Redis may stop in the middle of a batch.
    this.#lastError =
      answers.map(redisReasonOf).find((reason) => FATAL_REASONS.has(reason)) ?? this.#lastError;
  }
}

/**
 * Backoff between connection attempts. It grows until Redis replies, not only until it accepts the connection, because
 * a server with too many clients accepts, sends an error and hangs up.
 */
export class ReconnectPauses {
  readonly #random: Random;
  readonly #longestMs: number;
  #tries = 0;

  constructor(random: Random, longestMs = MAX_BACKOFF_MS) {
    this.#random = random;
    this.#longestMs = longestMs;
  }

  nextMs(): number {
    this.#tries += 1;
    const capMs = Math.min(this.#longestMs, BASE_BACKOFF_MS * 2 ** Math.min(this.#tries, 10));
    return Math.ceil(capMs * (0.5 + this.#random() / 2));
  }

  reset(): void {
    this.#tries = 0;
  }
}
