import { codeOf } from '../model/basics.js';
import type { ReadFile } from '../model/read-file.js';
import type { ACTIONS, OptionName } from './options.js';
import { InvalidValue, quote } from './values.js';

/** Unparsed values of one option from one source. */
export interface GivenTexts {
  readonly texts: readonly string[];
  /** Where the values come from, such as `--store`, `REDIS_URL`, `exporter.yaml:3` or `default`. */
  readonly origin: string;
  /**
   * How error messages name the option: by its origin, and in a file also by its key, as in `exporter.yaml:3 store`.
   */
  readonly subject: string;
}

export type Given = Partial<Record<OptionName | keyof typeof ACTIONS, GivenTexts>>;

export type Sources = Readonly<Record<OptionName, GivenTexts>>;

/** Problems and warnings of a configuration. Each is one line and contains no secret. */
export interface Diagnostics {
  readonly problems: string[];
  readonly warnings: string[];
}

/** Returns the result of `read`. If it throws {@link InvalidValue}, adds the message to `problems`, after `subject`. */
export function orProblem<T>(problems: string[], subject: string, read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof InvalidValue)) throw error;
    problems.push(`${subject} ${error.message}`.trimStart());
    return undefined;
  }
}

/** Node's error codes for a path that does not exist. */
const NO_PATH: ReadonlySet<string> = new Set(['ENOENT', 'ENOTDIR', 'ENAMETOOLONG', 'ELOOP']);

/**
 * Reads the file that an option names.
 * @throws InvalidValue. If the path does not exist, the message omits it, because the user may have passed the secret
 *   instead of its path
 */
export function readOptionFile(path: string, readFile: ReadFile): string {
  let text: string;
  try {
    text = readFile(path);
  } catch (error) {
    const code = codeOf(error);
    throw new InvalidValue(
      NO_PATH.has(code)
        ? `names no file that exists (${code}): give the path of a file, not what belongs in it`
        : `${quote(path)} cannot be read (${code})`,
    );
  }
  if (text.trim() === '') throw new InvalidValue(`${quote(path)} is empty`);
  return text;
}
