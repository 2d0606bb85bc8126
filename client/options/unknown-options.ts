import type { LockWarning } from '../warnings.js';

/** Each option of an interface, as `true` or with the options nested in it. The type keeps such a table complete. */
export type KnownOptions<Options> = { readonly [Name in keyof Options]-?: true | OptionTable };

export interface OptionTable {
  readonly [name: string]: true | OptionTable;
}

/** Maps options of the redlock and redis-semaphore packages to our equivalents, for the "Did you mean" hint. */
const COUNTERPARTS: ReadonlyMap<string, string> = new Map([
  ['retryCount', 'waitMs'],
  ['retryDelay', 'retry'],
  ['retryJitter', 'retry'],
  ['automaticExtensionThreshold', 'watchdog'],
  ['lockTimeout', 'leaseMs'],
  ['acquireTimeout', 'waitMs'],
  ['retryInterval', 'retry'],
  ['refreshInterval', 'watchdog'],
]);

const MAX_SHOWN_LENGTH = 64;

/**
 * Warns of each unknown option that is set, and never shows its value. Allocates nothing if all options are known,
 * because it runs for every lock.
 */
export function warnOfUnknownOptions(
  options: unknown,
  known: OptionTable,
  owner: string,
  warn: (warning: LockWarning) => void,
): void {
  if (typeof options !== 'object') return;
  for (const name in options) {
    const nested = known[name];
    if (nested === true) continue;
    const value: unknown = Reflect.get(options, name);
    if (nested !== undefined) warnOfUnknownOptions(value, nested, name, warn);
    else if (value !== undefined) warn({ code: 'unknown_option', message: describe(name, known, owner) });
  }
}

function describe(name: string, known: OptionTable, owner: string): string {
  const names = Object.keys(known);
  const meant = names.find((one) => one === COUNTERPARTS.get(name) || stemOf(one) === stemOf(name));
  const advice = meant === undefined ? `Its options are ${names.join(', ')}.` : `Did you mean ${meant}?`;
  return `${JSON.stringify(name.slice(0, MAX_SHOWN_LENGTH))} is not an option of ${owner}, and is ignored. ${advice}`;
}

function stemOf(name: string): string {
  return name.toLowerCase().replace(/[_-]|ms$/g, '');
}
