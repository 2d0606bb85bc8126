import { MS_PER_SECOND } from '../model/basics.js';
import { CONNECTION_NAME } from './connection-options.js';

/** One line of CLIENT LIST. */
export interface ListedClient {
  readonly id: number;
  readonly address: string;
  /** Set by CLIENT SETNAME; empty if the client has no name. */
  readonly name: string;
  /** The address without the port. */
  readonly host: string;
  /**
   * `own`: a connection of this or another exporter. Only `application` connections hold locks. INFO's client count
   * excludes replicas.
   */
  readonly role: 'own' | 'replica' | 'application';
  /** Redis reports `age` and `idle` in whole seconds, so both may be off by a second either way. */
  readonly ageMs: number;
  readonly idleMs: number;
  /**
   * Whether `idleMs` is really the time since the client last sent something. It may not be, because Redis also resets
   * `idle` when it pushes a message to the client, or when a blocking command such as BLPOP times out.
   */
  readonly isIdleReliable: boolean;
  /**
   * Whether activity on this connection proves its host alive. False if Redis pushes messages to it, which resets
   * `idle`.
   */
  readonly canProveLiveness: boolean;
  /** A subscriber that sends no other commands, and so takes no locks. */
  readonly isListener: boolean;
}

const FIELD = /(?:^| )(id|addr|name|age|idle|flags|cmd|resp)=(\S*)/g;
const BLOCKING = /^(?:b[lrz]|xread|wait)/;
/** Flags of clients that Redis pushes messages to: subscribers, clients with tracking, and monitors. */
const PUSH_FLAGS = /[PtO]/;

/** Parses the reply to CLIENT LIST. Undefined if a line lacks a field, as with some proxies. */
export function parseClientList(text: string): ListedClient[] | undefined {
  const clients = text.split('\n').filter(Boolean).map(parseClient);
  return clients.every((client) => client !== undefined) ? clients : undefined;
}

function parseClient(line: string): ListedClient | undefined {
  const fields = new Map(Array.from(line.matchAll(FIELD), ([, name, value]) => [name, value]));
  const field = (name: string) => fields.get(name);
  const [id = NaN, age = NaN, idle = NaN] = ['id', 'age', 'idle'].map((name) => Number(field(name) ?? NaN));
  const [address, flags, name = '', command = ''] = ['addr', 'flags', 'name', 'cmd'].map(field);
  if (address === undefined || flags === undefined || Number.isNaN(id + age + idle)) return undefined;
  const role = name.startsWith(CONNECTION_NAME) ? 'own' : 'application';
  return {
    id,
    address,
    name,
    host: address.replace(/:\d+$/, ''),
    role: flags.includes('S') ? 'replica' : role,
    ageMs: age * MS_PER_SECOND,
    idleMs: idle * MS_PER_SECOND,
    isIdleReliable: !PUSH_FLAGS.test(flags) && (flags.includes('b') || !BLOCKING.test(command)),
    canProveLiveness: !PUSH_FLAGS.test(flags),
    isListener: flags.includes('P') && field('resp') !== '3' && /subscribe$|^ping$/.test(command),
  };
}

/** CLIENT LIST is not sent above this number of clients, because it would block Redis for several milliseconds. */
export const MAX_CLIENTS = 2000;
