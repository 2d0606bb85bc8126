import type { Clock } from '../../../contract/clock.js';
import type { HostPort } from '../../../exporter/redis/connection-options.js';
import { FORMS } from '../apps/lock-types.js';
import { CHECK, ourClient } from '../apps/our-client.js';
import type { Client } from '../redis/client.js';
import type { Fields } from '../redis/info.js';
import type { Work } from '../redis/meter.js';
import { type Reply, replyError, type Words } from '../redis/protocol.js';
import { ModelRedis, nameOf } from '../redis/server.js';

/** `frozen`: it reads nothing, although its kernel accepts connections. `busy`: a script has run for over 5 s. */
export type ServerState = 'up' | 'frozen' | 'busy' | 'down';

const MAX_MEMORY_BYTES = 100_000_000;
/** The writes of our client's scripts. A full Redis refuses only those that need memory, so renewals go on. */
const WRITES = { all: ['set', 'xadd', 'pexpire', 'del'], needMemory: ['set', 'xadd'] };
const ERRORS = {
  BUSY: 'Redis is busy running a script. You can only call SCRIPT KILL or SHUTDOWN NOSAVE.',
  OOM: "command not allowed when used memory > 'maxmemory'.",
  READONLY: "You can't write against a read only replica.",
};

/** The simulation's Redis, with a replica's place in the history of writes, and with the states in which it refuses them. */
export class Server extends ModelRedis {
  readonly address: HostPort;
  state: ServerState = 'up';
  isFull = false;
  isReplica = false;
  /** Counts writes in place of bytes. */
  #offset = 0;
  #parent: { readonly id: string; readonly offset: number } | undefined;
  readonly #errors: Record<string, number> = {};

  constructor(clock: Clock, host: string) {
    super(clock, [...ourClient('heard').scripts, CHECK, FORMS]);
    this.address = { host, port: 6379 };
    this.keys.observe((_name, change) => {
      if (change !== 'expired') this.#offset += 1;
    });
  }

  get #id(): string {
    return `${this.address.host}${this.run.id}`;
  }

  /** Takes over the keys of a master, as its replica that has received every write so far. */
  succeed(master: Server): void {
    for (const name of master.keys.scan(0, Infinity).names) {
      const entry = master.keys.peek(name);
      if (entry) this.keys.put(name, entry.value, entry.expiresMs);
    }
    this.#offset = master.#offset;
    this.#parent = { id: master.#id, offset: master.#offset };
  }

  closeConnections(): void {
    for (const client of [...this.clients.values()]) {
      this.disconnect(client);
      client.pushes.closed?.();
    }
  }

  override call(client: Client, words: Words, work: Work, name = nameOf(words)): Reply {
    if (this.state === 'busy') return this.#refuse('BUSY');
    // A refused write ends its script, whose reply is the error.
    if (this.isReplica && WRITES.all.includes(name)) throw this.#refuse('READONLY');
    if (this.isFull && WRITES.needMemory.includes(name)) throw this.#refuse('OOM');
    try {
      return super.call(client, words, work, name);
    } catch (error) {
      if (work === 'command' && error instanceof Error && error.name === 'ReplyError') return error;
      throw error;
    }
  }

  override infoFields(section: string): Fields | undefined {
    const fields = super.infoFields(section);
    if (section === 'server') return { ...fields, run_id: this.#id };
    if (section === 'replication') return { ...fields, ...this.#replication() };
    if (section === 'memory')
      return {
        ...fields,
        maxmemory: MAX_MEMORY_BYTES,
        ...(this.isFull && { used_memory: MAX_MEMORY_BYTES + 1 }),
      };
    if (section !== 'errorstats') return fields;
    return Object.fromEntries(
      Object.entries(this.#errors).map(([code, count]) => [`errorstat_${code}`, `count=${count}`]),
    );
  }

  #replication(): Fields {
    return {
      role: this.isReplica ? 'slave' : 'master',
      master_replid: this.#id,
      master_replid2: this.#parent?.id ?? 0,
      master_repl_offset: this.#offset,
      second_repl_offset: this.#parent ? this.#parent.offset + 1 : -1,
      repl_backlog_active: 1,
    };
  }

  #refuse(code: keyof typeof ERRORS): Error {
    this.#errors[code] = (this.#errors[code] ?? 0) + 1;
    return replyError(`${code} ${ERRORS[code]}`);
  }
}
