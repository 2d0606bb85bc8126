import { groupBy } from '../model/basics.js';
import { shortTime } from '../model/durations.js';
import { revealedKey, type ShownKey } from '../model/revealed.js';
import type { Warning } from '../store/queries/verdict.js';
import type { Trouble, TroubledLock } from '../store/troubles/troubles.js';
import { partyText, revealedKeyText, sharersText } from '../text/names.js';
import { capital, countText, plainText } from '../text/plain.js';
import {
  blockingText,
  mayBeLeftOver,
  saturationText,
  usualText,
  WAITS_FOR_ITSELF,
  waitersText,
} from '../text/troubles.js';
import type { NextCommands } from './next-commands.js';

const MAX_TROUBLES = 10;

/** Formats the current problems that an exporter reports, such as deadlocks, each with its locks and advice. */
export function troubleLines(troubles: readonly Trouble[], commands: NextCommands): string[] {
  const lines = troubles.slice(0, MAX_TROUBLES).flatMap((trouble) => {
    const { store, resource, statement, advice } = trouble;
    const place = resource ? `Resource: ${plainText(resource)}` : `Store: ${plainText(store)}`;
    const details = [...lockLines(trouble), ...commandLines(trouble, commands), plainText(advice)];
    return [
      '',
      `${capital(plainText(statement))}. ${place}`,
      ...details.filter(Boolean).map((line) => `  ${line}`),
    ];
  });
  return troubles.length > MAX_TROUBLES
    ? [...lines, '', `… and ${troubles.length - MAX_TROUBLES} more: --resource chooses one`]
    : lines;
}

/** Formats the recent outages of Redis, each with the stores that it hit. */
export function outageLines(outages: readonly Warning[]): string[] {
  return [...groupBy(outages, ({ statement }) => statement)].flatMap(([statement, same]) => [
    '',
    `Outage: ${plainText(statement)}. Store: ${plainText([...new Set(same.map(({ store }) => store))].join(', '))}`,
  ]);
}

/** Formats an exporter's warnings about specific held locks, and skips all other warnings. */
export function warningLines(warnings: readonly Warning[]): string[] {
  return warnings.slice(0, MAX_TROUBLES).flatMap(({ resource = '', statement, advice, held }) => {
    if (!held) return [];
    const details = [`${heldText(held)}.`, blockingText(held), plainText(advice)].filter(Boolean);
    return [
      '',
      `${capital(plainText(statement))}. Resource: ${plainText(resource)}`,
      ...details.map((line) => `  ${line}`),
    ];
  });
}

/** One line for each lock of a deadlock. */
export function cycleLines(cycle: readonly TroubledLock[]): string[] {
  if (cycle.length === 1) return cycle.map((lock) => `${heldText(lock)}. ${WAITS_FOR_ITSELF}`);
  return cycle.map(
    (lock, at) => `${heldText(lock)}. That thread waits for ${nameOf(cycle[at + 1] ?? cycle[0] ?? lock)}.`,
  );
}

function lockLines({ held, cycle, free, hot, kind, others = [] }: Trouble): string[] {
  if (hot) return [`${nameOf(hot)} ${saturationText(hot)}`];
  if (cycle) return cycleLines(cycle);
  if (free)
    return [
      `${nameOf(free)} has been free for at least ${shortTime(free.freeMs)}, with ${countText(free.waiters, 'waiter')} in its queue.`,
    ];
  if (!held) return [];
  const more = held.locks > 1 ? `, and there are ${held.locks - 1} more such locks` : '';
  return [
    `${heldText(held)}${more}.`,
    usualText(held),
    blockingText(held, kind),
    waitersText(held),
    ...others.map((other) => `${heldText(other)}.`),
  ];
}

function commandLines({ kind, store, resource, held, free }: Trouble, commands: NextCommands): string[] {
  if (free) return [`\`${commands.locks(store, resource)}\` shows its queue.`];
  if (!held) return [];
  // A `blocking` problem without an owner is about a key that is not monitored, so `locks` is not suggested for it.
  const isListed = kind !== 'blocking' || held.owner !== undefined;
  const key = mayBeLeftOver(kind) ? revealedKey(held) : undefined;
  return [
    isListed ? `\`${commands.locks(store, resource)}\` shows its key and holder.` : '',
    key ? `If its holder is dead: \`${commands.release(store, key)}\`` : '',
  ];
}

function heldText(lock: TroubledLock): string {
  return `${nameOf(lock)} is held by ${partyText(lock) || 'somebody'}${sharersText(lock)} for at least ${shortTime(lock.heldMs)}`;
}

function nameOf(lock: ShownKey & { readonly lock: string }): string {
  return revealedKeyText(lock) || `Lock ${lock.lock}`;
}
