import type { Settings } from '../../config/settings.js';
import type { Log } from '../../model/log.js';
import type { WatchPort, WatchReason } from '../../model/source-states.js';
import type { OnRefused } from '../../redis/subscription.js';
import { LiveWatch, type LiveWatchOptions } from './watch.js';
import { MAX_PREFIXES } from './watched-prefixes.js';

type SharedOption =
  | 'deployment'
  | 'view'
  | 'patterns'
  | 'lockKeys'
  | 'streamOf'
  | 'sweepSoon'
  | 'onDeposed'
  | 'port'
  | 'clock'
  | 'needsCloseTiming'
  | 'readPolicy'
  | 'shedding'
  | 'onInternalError';

interface WatchContext extends Pick<LiveWatchOptions, SharedOption> {
  readonly log: Log;
}

/**
 * Builds the reader of Redis's change notifications for `--sample-mode watch`, with its logging. Sends nothing to Redis
 * before `start()`.
 */
export function makeWatch(settings: Settings, context: WatchContext): LiveWatch {
  const { keyPatterns } = settings;
  const { log } = context;
  return new LiveWatch({
    ...context,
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
    port: logWatching(context),
  });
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

function logWatching({ log, port, clock }: WatchContext): WatchPort {
  let logged: WatchReason | undefined;
  let lagLoggedMs = Number.NEGATIVE_INFINITY;
  return {
    watchWasBlind: port.watchWasBlind,
    watchChanged: (reason, sinceMs) => {
      port.watchChanged(reason, sinceMs);
      if (reason === logged || (reason === 'lagging' && clock.monoMs() - lagLoggedMs < LAG_LOG_MS)) return;
      logged = reason;
      if (reason === 'ok') log.info('every change of a lock is seen');
      else if (reason === 'partly' || reason === 'learned')
        log.info('every change of the watched locks is seen');
      else if (reason === 'lagging') {
        lagLoggedMs = clock.monoMs();
        log.info('changes of locks are read late, so some ends are unknown', {
          hint: 'give the exporter more CPU',
        });
      } else if (reason !== 'starting' && reason !== 'overloaded')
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
