import type { Observation } from '../../model/events.js';
import { asPart } from '../../model/internal-errors.js';
import { type Log, logThrottle } from '../../model/log.js';
import type { WatchPort, WatchReason } from '../../model/source-states.js';
import type { OnRefused } from '../../redis/subscription.js';
import { DeposedMaster } from '../failover/deposed-master.js';
import type { Followers, SampledRedis } from '../redis-sources.js';
import type { SharedStreams } from './shared-streams.js';
import { LiveWatch, type LiveWatchOptions } from './watch.js';
import { MAX_PREFIXES } from './watched-prefixes.js';

/** Callbacks through which the watch reports to its store and queries it. */
export interface WatchPorts
  extends Pick<LiveWatchOptions, 'port' | 'readPolicy' | 'shedding' | 'needsCloseTiming'> {
  /** Called for a hold that only the old master has after a failover. */
  readonly onStranded: (hold: Observation) => void;
}

/** Creates the watch of one store, which also follows a deposed master. It sends nothing to Redis before `start()`. */
export function connectWatch(redis: SampledRedis, ports: WatchPorts, streams: SharedStreams): Followers {
  const { settings, emit, ...shared } = redis;
  const { keyPatterns } = settings;
  const { log, clock } = shared;
  const { onStranded } = ports;
  const isWatching = settings.sampleMode === 'watch';
  let deposed: DeposedMaster | undefined;
  const watch = new LiveWatch({
    ...asPart('watch', shared),
    ...ports,
    port: logWatching(ports.port, redis),
    limit: settings.watchLimit,
    mayBeUnused: keyPatterns.length > 0 && !keyPatterns.some((one) => one.startsWith('*')),
    mayWatchAllKeys: settings.watchAllKeys,
    areNotificationsOn: settings.watchNotifications,
    onSetAside: (resource) =>
      log.warn('a resource changes too often to be watched; it is scanned until it calms down', { resource }),
    onUnwatched: (prefixes) => logUnwatched(log, prefixes),
    onSeveralServers: () =>
      log.warn('the address leads to several servers, so locks cannot be watched', {
        hint: 'give --redis-url the address of the master or of its Sentinels, not of a load balancer',
      }),
    onRefused: logRefusals(log),
    streamOf: streams.of(settings, clock),
    onDeposed: ({ address, ...old }, options) => {
      const node = shared.deployment.connectTo?.(address);
      deposed?.close();
      deposed = node && new DeposedMaster({ ...options, ...old, node, log, emit, onStranded });
    },
  });
  return {
    watch,
    emit: (event) => (deposed ? deposed.holds.fromNew(event) : emit(event)),
    start: () => {
      if (isWatching) watch.start();
    },
    stop: async () => {
      deposed?.close();
      if (isWatching) await watch.stop();
    },
  };
}

const WATCH_HINTS: Readonly<Partial<Record<WatchReason, string>>> = {
  refused:
    'give the user the ACL permissions of docs/reference/redis-rights.md for --sample-mode watch, or set --sample-mode sweep',
  too_many_changes:
    'keys change more often than --watch-limit or the budget allows; watching is tried again in 20 s',
  patterns: 'give a --key-pattern that does not begin with *, or set --watch-all-keys',
};

/** Minimum interval between log lines about lag, because on a busy machine the lag comes and goes all the time. */
const LAG_LOG_MS = 600_000;

function logWatching(port: WatchPort, { log, clock }: SampledRedis): WatchPort {
  let logged: WatchReason | undefined;
  const mayLogLag = logThrottle(LAG_LOG_MS);
  return {
    watchWasBlind: port.watchWasBlind,
    watchChanged: (reason, sinceMs) => {
      port.watchChanged(reason, sinceMs);
      if (reason === logged || (reason === 'lagging' && !mayLogLag(clock.monoMs()))) return;
      logged = reason;
      if (reason === 'ok') log.info('every change of a lock is seen');
      else if (reason === 'partly' || reason === 'learned')
        log.info('every change of the watched locks is seen');
      else if (reason === 'lagging')
        log.info('changes of locks are read late, so some ends are unknown', {
          hint: 'give the exporter more CPU',
        });
      else if (reason !== 'starting' && reason !== 'overloaded')
        log.warn('locks are scanned only', { reason, hint: WATCH_HINTS[reason] });
    },
  };
}

/**
 * Maximum number of refused channels that are logged and remembered. A limit is needed because newly discovered locks
 * add channels.
 */
const MAX_LOGGED_CHANNELS = 1000;

/**
 * Returns a callback that logs each refused Pub/Sub channel only once, although the refusal repeats on every master and
 * after every reconnect.
 */
function logRefusals(log: Log): OnRefused {
  const logged = new Set<string>();
  return (channels) => {
    if (logged.size >= MAX_LOGGED_CHANNELS || channels.every((channel) => logged.has(channel))) return;
    for (const channel of channels) logged.add(channel);
    log.warn('Redis refused a subscription', {
      channels: Buffer.from(channels.join(' '), 'latin1').toString(),
      hint: 'give the user +subscribe +psubscribe, and allchannels or exactly these channels, each after an &; then restart the exporter',
    });
  };
}

function logUnwatched(log: Log, prefixes: readonly string[]): void {
  const hint = 'set --watch-all-keys to watch them all';
  const names = prefixes.filter(Boolean).map((name) => `${Buffer.from(name, 'latin1')}*`);
  if (prefixes.includes(''))
    log.info('locks of a pattern that begins with * are watched once a scan has found their like', { hint });
  if (names.length > 0)
    log.info(`some lock keys are only scanned: at most ${MAX_PREFIXES} key prefixes are watched`, {
      keys: names.join(' '),
      hint,
    });
}
