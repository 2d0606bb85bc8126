import { discovers } from '../../config/settings.js';
import { shapeOf } from '../../libraries/key-shape.js';
import { matcherOf } from '../../libraries/patterns.js';
import type { StoreState } from '../state.js';

export interface KeyExplanation {
  readonly store: string;
  readonly isWatched: boolean;
  /** One or two sentences, with code in backticks. */
  readonly text: string;
}

/**
 * Explains whether a lock with this key would be monitored, and if not, why. Does not read Redis.
 * @param key the key as a latin1 string
 */
export function explainKey(store: StoreState, key: string): KeyExplanation {
  const isWatched = store.sampling?.selects(key) === true && store.sampling.watch?.watches(key) === true;
  const text = isWatched
    ? 'A lock with this key is monitored.'
    : `This key is not monitored, because ${whyNot(store, key)}`;
  return { store: store.settings.store, isWatched, text };
}

function whyNot({ settings, sampling, inference, found }: StoreState, key: string): string {
  if (sampling === undefined || settings.sampleMode !== 'watch')
    return `the exporter runs with \`--sample-mode ${settings.sampleMode}\`.`;
  if (sampling.selects(key))
    return 'its changes are not read now, and it is only sampled. The exporter’s log says why.';
  if (matcherOf(settings.ignore)(key)) return '`--ignore` leaves it out.';
  const select = 'If it is a lock, select it with `--key-pattern`';
  if (!discovers(settings)) return `no setting selects it. ${select}, or add \`--discover\`.`;
  const guess = inference?.discovery.view()?.guesses.find(({ family }) => matcherOf([family.shape])(key));
  if (guess) return `such keys may be no locks: ${guess.reason}. ${select}.`;
  if (matcherOf(found.ignore)(key)) return `such keys were taken for data beside a lock. ${select}.`;
  if (shapeOf(key) === '*') return 'its name has no fixed text to select it by. Give it a prefix.';
  return `no key like it has been seen used as a lock. ${select}.`;
}
