import { ADDRESS } from '../config/flags.js';
import { OPTION_ROWS } from '../config/options.js';
import { writeRedisAddress } from '../config/redis-url.js';
import type { Config } from '../config/resolve.js';
import { MASKED, TICKET } from '../config/values.js';
import { reachable } from '../http/api-pointer.js';
import { libraryById } from '../libraries/all.js';
import { type Log, type LogFields, MESSAGES } from '../model/log.js';
import { capital, plainText, shellWord } from '../text/plain.js';
import type { CommandTools } from './command.js';
import { FindingLines } from './finding-lines.js';

/** The last message of the log. */
export const STOPPED = 'stopped';

/** Matches log messages about a lock that may have been lost, but whose loss is not confirmed yet. */
const POSSIBLE_LOSS = /^(expired|likely lost):|, probably$/;
const MAX_ANNOUNCED = 10_000;

/** The flags that are implied because Redis was given as a bare address on the command line. */
export function impliedFlags({ origins, settings }: Config): string[] {
  return OPTION_ROWS.flatMap(([name, { flag }]) => {
    if (origins[name] !== ADDRESS || !flag) return [];
    if (name === 'revealKeys') return `${flag}=${MASKED}`;
    return settings[name] === TICKET ? `${flag}=${TICKET}` : flag;
  });
}

/**
 * Announces a discovered resource. Its kind and policy are left out, because both change while the exporter learns how
 * the resource is used.
 */
function foundText({ resource, library, guessed, store }: LogFields, mainStore: string): string {
  const title = libraryById(String(library))?.title ?? 'no known library';
  const where = store === undefined || store === mainStore ? '' : ` in the store ${store}`;
  return `Found ${plainText(String(resource))} (${guessed ? 'perhaps ' : ''}${title})${where}.`;
}

/** Whether the web UI is on a unix socket. A browser cannot open that, so the log prints commands instead of links. */
function isSocket(address: string): boolean {
  return address.startsWith('unix:');
}

function startText(config: Config, local: string, metricsPort: string): string {
  const { sampleMode, revealKeys } = config.settings;
  const view = isSocket(local)
    ? `To see lost locks, run: redis-lock-exporter findings --exporter ${shellWord(local)}\n`
    : `Open ${local}/ to see your locks, and whether a loss would page. `;
  return [
    ...(sampleMode === 'held'
      ? [`Lock clients report to ${local}. This exporter sees only their locks.`]
      : []),
    `${view}Prometheus scrapes port ${metricsPort}.`,
    `The address on the command line stands for ${impliedFlags(config).join(' ')}.`,
    ...(revealKeys ? [] : ['Keys are shown as digests, because --reveal-keys is off.']),
  ].join('\n');
}

/**
 * A log in plain sentences for a person at a terminal. It shows the start, discovered locks, findings (such as lost
 * locks) and every warning.
 */
export function createTerminalLog(
  config: Config,
  { writeOut, clock }: Pick<CommandTools, 'writeOut' | 'clock'>,
): Log {
  const redis = writeRedisAddress(config.settings.redisUrl);
  const isSidecar = config.settings.sampleMode === 'held';
  let web = '';
  const sentences: Readonly<Record<string, (fields: LogFields) => string>> = {
    [MESSAGES.listening]: ({ local, metrics }) => {
      web = reachable(String(local));
      return startText(config, web, new URL(String(metrics)).port);
    },
    [MESSAGES.sampling]: () =>
      `Connected to ${redis}. ${isSidecar ? 'Lost locks appear' : 'Use your application, and its locks appear'} here.`,
    [MESSAGES.notSampling]: ({ error, reason, hint }) =>
      `Cannot read ${redis}: ${[error ?? reason, hint ?? 'check the address, and that Redis runs'].filter(Boolean).join('; ')}. Trying again.`,
    [MESSAGES.tracing]: ({ mode }) =>
      mode === 'always'
        ? 'The trace runs all the time.'
        : `${config.settings.trace === 'auto' ? 'Redis is busy, so the' : 'The'} trace opens only when a lock expires.`,
    [MESSAGES.notTracing]: ({ hint }) => String(hint),
    [MESSAGES.awaitingScrape]: () => 'Ending after a last scrape by Prometheus.',
    [MESSAGES.foundDatabase]: ({ database, store }) =>
      `Database ${database} has locks too, and is monitored as the store ${store}.`,
  };
  const announced = new Set<string>();
  const announce = (fields: LogFields) => {
    const name = `${fields.store} ${fields.resource}`;
    if (announced.has(name)) return;
    if (announced.size >= MAX_ANNOUNCED) announced.clear();
    announced.add(name);
    writeOut(`${foundText(fields, config.settings.store)}\n`);
  };
  const findings = new FindingLines(clock, writeOut);
  const addFinding = (msg: string, { id, resource, ...facts }: LogFields) => {
    const time = new Date(clock.wallMs()).toISOString().slice(11, 19);
    const link = isSocket(web)
      ? `Run: redis-lock-exporter findings ${id} --exporter ${shellWord(web)}`
      : `${web}/finding/${id}`;
    // A sidecar prints all details, because only its log outlives its pod. For the same reason, it prints a second line
    // if a lost lock turns out to have had overlapping holders.
    const details = isSidecar ? plainText(detailsText(facts)) : '';
    const line = `${time} UTC ${plainText(String(resource))}: ${msg.replace(/^overrun/, 'lost')}${details}. ${link}\n`;
    if (POSSIBLE_LOSS.test(msg)) findings.addPossible(String(id), line);
    else findings.addConfirmed(isSidecar && msg.startsWith('overlap') ? `${id} overlap` : String(id), line);
  };
  const writer =
    (level: keyof Log) =>
    (msg: string, fields: LogFields = {}) => {
      const sentence = sentences[msg];
      if (sentence) writeOut(`${sentence(fields)}\n`);
      else if (msg === MESSAGES.found) announce(fields);
      else if (msg === STOPPED) findings.flush();
      else if (fields.id !== undefined) addFinding(msg, fields);
      else if (level !== 'info') writeOut(`${warningText(msg, fields)}\n`);
    };
  return { debug: () => {}, info: writer('info'), warn: writer('warn'), error: writer('error') };
}

function detailsText(facts: LogFields): string {
  const details = Object.entries(facts).flatMap(([name, value]) =>
    value === undefined ? [] : `${name}: ${value}`,
  );
  return details.length > 0 ? ` (${details.join(', ')})` : '';
}

function warningText(msg: string, { hint, store: _, ...facts }: LogFields): string {
  const advice = hint === undefined ? '' : ` ${capital(String(hint)).replace(/\.?$/, '.')}`;
  return plainText(`Warning: ${msg}${detailsText(facts)}.${advice}`);
}
