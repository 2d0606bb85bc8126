import { JAVA } from './known/java.js';
import { NODE } from './known/node.js';
import { OTHERS } from './known/others.js';
import { OWN } from './known/own.js';
import { PYTHON } from './known/python.js';
import { RUBY } from './known/ruby.js';
import type { Library } from './library.js';

/** Every library whose locks are understood. To add one, add a row to a file in `known/`. */
export const LIBRARIES: readonly Library[] = [...JAVA, ...OWN, ...NODE, ...PYTHON, ...RUBY, ...OTHERS];

const WITHOUT_EXPIRY = new Set(LIBRARIES.filter(({ hasNoExpiry }) => hasNoExpiry).map(({ id }) => id));

/** See `hasNoExpiry` in {@link Library}. */
export function worksWithoutExpiry(id = ''): boolean {
  return WITHOUT_EXPIRY.has(id);
}
