import { readPattern, toRegExp } from '../libraries/patterns.js';
import { InvalidValue, type ValueType } from './values.js';

const RANGE = '1 to 64 characters, without control characters';

/** The name of a team, as the label `team` shows it. */
export const TEAM: ValueType<string> = {
  form: 'text',
  range: RANGE,
  read: (text) => {
    const name = text.trim();
    if (!/^\P{C}{1,64}$/u.test(name)) throw new InvalidValue(`must have ${RANGE}`);
    return name;
  },
  write: String,
};

/** The teams that own a store (one monitored Redis database) and its resources. */
export interface Teams {
  /** Owns the store, and every resource that no entry of `teams` matches. */
  readonly team?: string | undefined;
  /** Teams by the name of a resource, or by a pattern in which `*` stands for any text. */
  readonly teams?: ReadonlyMap<string, string>;
}

/** The team of a resource: by its name, else by the pattern with the most literal text, else the store's. */
export function teamOf(resource: string, { team, teams = new Map() }: Teams): string | undefined {
  const bytes = Buffer.from(resource).toString('latin1');
  const literalLength = (pattern: string) => pattern.replaceAll('*', '').length;
  const [best] = [...teams]
    .filter(([name]) => name.includes('*') && toRegExp(readPattern(name)).test(bytes))
    .sort(([one], [other]) => literalLength(other) - literalLength(one));
  return teams.get(resource) ?? best?.[1] ?? team;
}
