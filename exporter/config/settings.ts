import type { OptionSpec } from './options/option.js';
import type { OPTIONS, OptionName } from './options/options.js';
import type { ResourcePolicy } from './values/resource-policy.js';

type Setting<O> =
  O extends OptionSpec<infer T, infer C> ? { one: T; optional: T | undefined; many: readonly T[] }[C] : never;

/**
 * The effective values, by row of the option table, and the policies of resources. Durations in ms, shares as
 * fractions.
 */
export type Settings = { readonly [N in OptionName]: Setting<(typeof OPTIONS)[N]> } & {
  readonly policies: ReadonlyMap<string, ResourcePolicy>;
  /** Applies to every resource without a policy of its own. */
  readonly commonPolicy: ResourcePolicy;
};
