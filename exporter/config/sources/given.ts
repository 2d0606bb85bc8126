import type { ACTIONS, OptionName } from '../options/options.js';
import { InvalidValue, type ValueType } from '../values/value-type.js';

/** Unparsed values of one option from one source. */
export interface GivenTexts {
  readonly texts: readonly string[];
  /** `--store`, `REDIS_URL`, `exporter.yaml:3` or `default`. */
  readonly origin: string;
  /** How a fault names the option, so that it is easy to find: the origin, in a file also the key. */
  readonly subject: string;
}

export type Given = Partial<Record<OptionName | keyof typeof ACTIONS, GivenTexts>>;

export type Sources = Readonly<Record<OptionName, GivenTexts>>;

/** Faults and warnings of a configuration. Each is one line and contains no secret. */
export interface Problems {
  readonly faults: string[];
  readonly warnings: string[];
}

/** Returns the result of `read`; an {@link InvalidValue} becomes a fault of `subject`. */
export function orFault<T>(faults: string[], subject: string, read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof InvalidValue)) throw error;
    faults.push(`${subject} ${error.message}`);
    return undefined;
  }
}

/** Parses a value, ignoring warnings. An invalid value becomes a fault of `subject`. */
export function readValue<T>(
  faults: string[],
  subject: string,
  type: ValueType<T>,
  text: string,
): T | undefined {
  return orFault(faults, subject, () => type.read(text, () => {}));
}
