import { JAVA } from './known/java.js';
import { NODE } from './known/node.js';
import { OTHERS } from './known/others.js';
import { OWN } from './known/own.js';
import { PYTHON } from './known/python.js';
import { RUBY } from './known/ruby.js';
import type { Library } from './library.js';

/** Every library whose locks are understood. To add one, add a row to a file in `known/`. */
export const LIBRARIES: readonly Library[] = [...JAVA, ...OWN, ...NODE, ...PYTHON, ...RUBY, ...OTHERS];

const BY_ID = new Map(LIBRARIES.map((library) => [library.id, library]));

export function libraryById(id = ''): Library | undefined {
  return BY_ID.get(id);
}

/** Whether this library's locks normally have no TTL. See `hasNoExpiry` in {@link Library}. */
export function worksWithoutExpiry(id?: string): boolean {
  return libraryById(id)?.hasNoExpiry ?? false;
}
