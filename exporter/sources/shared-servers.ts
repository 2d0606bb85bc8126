import type { Clock } from '../../contract/clock.js';
import { serverKey } from '../config/redis-url.js';
import type { Settings } from '../config/settings.js';
import { ChangeStream } from '../inference/watch/change-stream.js';
import type { NodeWatchOptions } from '../inference/watch/node-watch.js';
import { DutyBudget } from '../redis/duty-budget.js';

/** Bounds the memory for unread changes in the process. */
const MAX_UNREAD = 200_000;

/** Each kind of sample has a budget of its own. */
type SampleKind = 'sweep' | 'held' | 'lease_end';

/** One store's use of {@link SharedServers}. */
export interface ServerShare {
  /** Call it once for each kind. */
  duty(kind: SampleKind): DutyBudget;
  readonly streamOf: NodeWatchOptions['streamOf'];
  /** Safe to repeat. */
  leave(): void;
}

/** A limit that the stores divide among them. */
interface ProcessLimit {
  join(used: () => number, total: number): { limit(): number; leave(): void };
}

interface Member {
  readonly server: string;
  readonly duties: Map<string, DutyBudget>;
}

/** Limits and streams that the samplers of all stores share. The process has one. */
export class SharedServers {
  /** The limit on known lock keys. */
  readonly keys: ProcessLimit;
  readonly #unread: ProcessLimit;
  readonly #members = new Set<Member>();
  readonly #streams = new Map<string, ChangeStream>();

  constructor(limits: Readonly<Record<'keys' | 'unread', ProcessLimit>>) {
    this.keys = limits.keys;
    this.#unread = limits.unread;
  }

  join(settings: Settings, clock: Clock): ServerShare {
    const member: Member = { server: serverKey(settings.redisUrl), duties: new Map() };
    const access = accessKey(settings);
    this.#members.add(member);
    return {
      duty: (kind) => {
        const name = kind === 'sweep' ? `sweep of ${settings.sampleFrom}` : kind;
        const duty = new DutyBudget(settings.sampleDuty, () => this.#otherDuties(member, name));
        member.duties.set(name, duty);
        return duty;
      },
      // During a failover, one address can lead two stores to different servers.
      streamOf: (node, serverId) =>
        this.#streamOf([member.server, access, serverId ?? node.name].join(), clock),
      leave: () => void this.#members.delete(member),
    };
  }

  #otherDuties(member: Member, name: string): readonly DutyBudget[] {
    return [...this.#members]
      .filter((other) => other !== member && other.server === member.server)
      .flatMap(({ duties }) => duties.get(name) ?? []);
  }

  #streamOf(key: string, clock: Clock): ChangeStream {
    const stream =
      this.#streams.get(key) ??
      new ChangeStream({
        clock,
        joinUnread: (used) => this.#unread.join(used, MAX_UNREAD),
        onEnd: () => this.#streams.delete(key),
      });
    this.#streams.set(key, stream);
    return stream;
  }
}

/** Equal for stores that log in alike. Other logins have other rights, so they share no stream. Contains secrets. */
export function accessKey(settings: Settings): string {
  const { address, user, password } = settings.redisUrl;
  return JSON.stringify([
    settings.redisUser ?? user,
    settings.redisPasswordFile ?? (settings.redisPassword ?? password)?.reveal(),
    settings.redisSentinelPasswordFile,
    address.kind !== 'unix' && address.tls,
    settings.redisCa,
    settings.redisServerNames,
    settings.redisCert,
    settings.redisKey,
  ]);
}
