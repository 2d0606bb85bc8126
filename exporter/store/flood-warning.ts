import { DEFAULT_KEY_PREFIX, type ResourceRule } from '../../contract/resource.js';
import { spelledOutNames } from '../config/settings.js';
import { type NamedKey, proposeRules } from '../libraries/rule-proposal.js';
import { shellWord } from '../text/plain.js';
import type { StoreState } from './state.js';

/** Warns once when a store has more resource names than its limits allow, and proposes rules that end the flood. */
export class FloodWarning {
  readonly #state: StoreState;
  #hasWarned = false;

  constructor(state: StoreState) {
    this.#state = state;
  }

  tick(): void {
    const { clientNames, metrics, coverage, settings, log } = this.#state;
    const isFlooded = clientNames.limit.hasOverflowed || metrics.names.hasOverflowed;
    if (this.#hasWarned || !isFlooded) return;
    this.#hasWarned = true;
    const sampled = [...coverage.all].flatMap(([name, { key }]): NamedKey[] => (key ? [[name, key]] : []));
    const rules = proposeRules([...clientNames.limit.examples(), ...sampled], [...spelledOutNames(settings)]);
    log.warn(
      "too many resource names: further locks share a name, perhaps because keys have a tenant's name",
      {
        advice: `${adviceOf(rules)} Then restart the exporters.`,
      },
    );
  }
}

function adviceOf(rules: readonly ResourceRule[]): string {
  if (rules.length === 0)
    return `Give all exporters a resource-rule with * in place of each word that varies. For keys under ${DEFAULT_KEY_PREFIX}, give the lock client the same rule in resourceRules. Keep ids out of its option resource.`;
  const flags = rules.map(({ pattern, name }) => `--resource-rule ${shellWord(`${pattern}=${name}`)}`);
  const forClient = rules.some(({ pattern }) => pattern.startsWith(DEFAULT_KEY_PREFIX))
    ? ' Give the lock client the same in its option resourceRules, as { pattern, name }.'
    : '';
  return `Give all exporters ${flags.join(' ')}, after rules for any other locks that match.${forClient}`;
}
