import type { Clock } from '../../contract/clock.js';
import type { CommandGroup, SamplingScripts } from '../../lua/exporter/sampling-scripts.js';
import type { ChangeConnection, ChangeHandlers } from './change-listener.js';
import type { CommandConnection } from './connection.js';
import type { HostPort } from './connection-options.js';
import { dataSetReader, type ReadDataSet } from './data-set.js';
import { refusalText } from './errors.js';
import { type ReadServerInfo, serverInfoReader } from './info.js';
import { InfoReader, type InfoSharing } from './info-reader.js';
import { createCommandQueries } from './plain-queries.js';
import { createFallback, createScriptQueries, type Queries, RefusedCommands } from './queries.js';

export interface SampledNode extends Queries {
  /** Unique within a deployment, and stable while the server keeps its address. */
  readonly name: string;
  /** Number of the database that is sampled. */
  readonly db: number;
  readonly redis: Pick<
    CommandConnection,
    'errorReason' | 'explain' | 'untilReady' | 'connections' | 'reconnect' | 'keepOpen' | 'batch' | 'settings'
  >;
  readonly info: InfoReader;
  readonly readDataSet: ReadDataSet;
  readonly readServerInfo: ReadServerInfo;
  readonly listen: Listen;
}

/** Opens a second connection to the server, which receives key changes. */
export type Listen = (handlers: ChangeHandlers) => ChangeConnection;

export interface NodeSet {
  /** Nodes to scan for lock keys. Each key is on exactly one of them. */
  readonly sweep: readonly SampledNode[];
  readonly masters: readonly SampledNode[];
  /**
   * Why these nodes do not have all keys: some slots have no server, or belong to masters that are not sampled.
   * Undefined when none are missing. Call it after the sample, because it may query a server. Never rejects.
   */
  missing(): Promise<'cluster_down' | 'moved' | undefined>;
  /** The master that has, or would have, a key; undefined while its slot has none. @param name one character for each byte */
  masterOf(name: string): SampledNode | undefined;
}

/** One Redis: a standalone server, a Sentinel setup, or a cluster. */
export interface Deployment {
  /** Finds the current nodes. Rejects only with {@link StepFailure}. */
  nodes(): Promise<NodeSet>;
  /** The last result of {@link nodes}. Queries Redis only when there is none yet. */
  knownNodes(): Promise<NodeSet>;
  /** Calls back each time a connection works again. */
  onReady(callback: () => void): void;
  /** Closes all connections permanently. Safe to repeat. */
  close(): void;
  /** Connects to one server of a Sentinel setup, whatever its role. The caller closes it. */
  readonly connectTo?: (address: HostPort) => ConnectedNode;
}

export interface ConnectedNode extends SampledNode {
  readonly redis: CommandConnection;
}

/** Whether a server has the whole keyspace; false for one of several masters of a cluster. Never rejects. */
export type HasAllKeys = () => Promise<boolean>;

/**
 * A deployment of one server.
 * @param master where the keys of held locks are read, if the scanned server `swept` is a replica
 * @param hasAllKeys detects a server that is only one node of a cluster
 */
export function singleServer(
  swept: ConnectedNode,
  master: ConnectedNode = swept,
  hasAllKeys: HasAllKeys = () => Promise.resolve(true),
): Deployment {
  const missing = async () => ((await hasAllKeys()) ? undefined : 'moved');
  const nodes: NodeSet = { sweep: [swept], masters: [master], missing, masterOf: () => master };
  return {
    nodes: () => Promise.resolve(nodes),
    knownNodes: () => Promise.resolve(nodes),
    onReady: (callback) => swept.redis.onReady(callback),
    close: () => {
      swept.redis.close();
      master.redis.close();
    },
  };
}

export interface NodeOptions {
  /** Number of the database that the connection is on. Default 0. */
  readonly db?: number;
  /** How keys are read. `auto`, the default, tries a Lua script first. `plain` uses only plain commands. */
  readonly commands?: 'auto' | 'plain';
  /** Called when plain commands replace a script, with the server's error, which has no key names. */
  readonly onFallback?: (refusal: string) => void;
  /** Called when the server refuses a group of optional commands, at most once per group and connection. */
  readonly onRefused?: (group: CommandGroup) => void;
  /** Called when a reconnect leads to a server with another run id. */
  readonly onNewRun?: ((uptimeMs: number) => void) | undefined;
  /** Opens the connection for change notifications. Needed only if they are used. */
  readonly listen?: Listen;
  readonly sharing?: InfoSharing | undefined;
}

/** Creates a node that queries by script, and falls back to plain commands if the server refuses scripts. */
export function createNode(
  name: string,
  redis: CommandConnection,
  scripts: SamplingScripts,
  clock: Clock,
  {
    db = 0,
    commands = 'auto',
    onFallback = () => {},
    onRefused,
    onNewRun,
    listen = cannotListen,
    sharing,
  }: NodeOptions = {},
): ConnectedNode {
  const readServerInfo = serverInfoReader(redis, onNewRun);
  // Read the run id right after each connect to detect a restart, because clients may report the locks that they lost
  // in it before the next sample.
  if (onNewRun) redis.onReady(() => void readServerInfo());
  const info = new InfoReader(redis, clock, sharing);
  const node = { name, db, redis, info, readDataSet: dataSetReader(redis, info, db), readServerInfo, listen };
  const refused = new RefusedCommands(redis, onRefused);
  const byCommands = createCommandQueries(redis, clock, readServerInfo, refused);
  if (commands === 'plain') return { ...node, ...byCommands };
  const byScript = createScriptQueries(redis, scripts, clock, readServerInfo, refused);
  const connections = () => redis.connections();
  return {
    ...node,
    ask: byCommands.ask,
    step: createFallback(byScript.step, byCommands.step, {
      connections,
      onFallback: (refusal, { lockKeys }) => onFallback(refusalText(refusal, lockKeys.prefixes)),
    }),
    query: createFallback(byScript.query, byCommands.query, {
      connections,
      onFallback: (refusal, keys) => onFallback(refusalText(refusal, keys)),
    }),
  };
}

function cannotListen(): never {
  throw new Error('this node was made without a way to listen');
}
