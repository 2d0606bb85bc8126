import { isClusterNode } from '../../contract/cluster-mode.js';
import type { LockConnection } from './lock-connection.js';
import { explainFailure, isCertificateError } from './redis-errors.js';

/** An INFO that times out is sent this often in all. A connection that stays silent for longer is normally replaced. */
const ID_ATTEMPTS = 4;

/**
 * The period from one connect to the next disconnect, in which the client talks to one Redis process. The server's
 * `run_id` is filled in when INFO replies.
 */
export class RedisRun {
  /** Run id of the server; undefined as long as it is not known. */
  id: string | undefined;
  /**
   * True if all keys are on this one server, because INFO showed a `run_id` and no cluster mode. False until INFO has
   * replied, for a proxy without a `run_id`, and on a cluster node.
   */
  hasAllKeys = false;
  /** The certificate error of a Cluster's node, whose removal then ends this run. */
  certificateError: Error | undefined;
  /** In a Cluster, replies may come from several servers, so their times are never compared. */
  readonly #isCluster: boolean;

  constructor({ isCluster }: Pick<LockConnection, 'isCluster'>) {
    this.#isCluster = isCluster;
  }

  /** True only when both are certainly the same Redis process. */
  isSameServer(other: RedisRun): boolean {
    if (this === other) return !this.#isCluster;
    return this.id !== undefined && this.id === other.id;
  }
}

/**
 * Tracks which Redis process a connection leads to. Each `close` starts a new run, and each `ready` asks for the run id,
 * because ioredis does not keep it. The id stays unknown if INFO is not allowed, and on a Cluster. On a Cluster each
 * removed node starts a new run, because its commands may be resent to another node.
 */
export class RedisRuns {
  readonly #connection: LockConnection;
  #current: RedisRun;

  constructor(connection: LockConnection) {
    this.#connection = connection;
    this.#current = new RedisRun(connection);
    if (connection.isCluster) {
      connection.on('-node', this.#begin);
      connection.on('node error', this.#onNodeError);
      return;
    }
    connection.on('ready', this.#askForId);
    connection.on('close', this.#begin);
    if (connection.status === 'ready') this.#askForId();
  }

  get current(): RedisRun {
    return this.#current;
  }

  /** Removes the listeners from the connection. */
  stop(): void {
    this.#connection.off('-node', this.#begin);
    this.#connection.off('node error', this.#onNodeError);
    this.#connection.off('ready', this.#askForId);
    this.#connection.off('close', this.#begin);
  }

  readonly #begin = (): void => {
    this.#current = new RedisRun(this.#connection);
  };

  readonly #onNodeError = (error: Error): void => {
    if (isCertificateError(error)) this.#current.certificateError = error;
  };

  readonly #askForId = (): void => this.#ask(this.#current, ID_ATTEMPTS);

  #ask(redisRun: RedisRun, attempts: number): void {
    this.#connection.info('server').then(
      (info) => {
        redisRun.id = runIdOf(info);
        redisRun.hasAllKeys = redisRun.id !== undefined && !isClusterNode(String(info));
      },
      (error: unknown) => {
        // If INFO is not allowed, or the connection closed, the id stays unknown and is never compared.
        const mayPass = explainFailure(error).reason === 'command_timeout' && redisRun === this.#current;
        if (mayPass && attempts > 1) this.#ask(redisRun, attempts - 1);
      },
    );
  }
}

function runIdOf(info: unknown): string | undefined {
  return typeof info === 'string' ? /^run_id:([0-9A-Za-z]{1,40})\s*$/m.exec(info)?.[1] : undefined;
}
