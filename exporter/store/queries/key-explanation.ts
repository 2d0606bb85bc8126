import { discovers } from '../../config/settings.js';
import { shapeOf } from '../../libraries/key-shape.js';
import { matcherOf } from '../../libraries/patterns.js';
import type { StoreState } from '../state.js';
import { notesOnlyText } from './lock-state.js';

export interface KeyExplanation {
  readonly store: string;
  readonly isWatched: boolean;
  /** A few sentences, with code in backticks. */
  readonly text: string;
}

const NO_HISTORY = ' Its clients report to other exporters, so short holds leave no history here.';

/**
 * Explains whether a lock with this key would be monitored, and if not, why. Does not read Redis.
 * @param key the key as a latin1 string
 */
export function explainKey(store: StoreState, key: string): KeyExplanation {
  const { settings, sampling, ledger } = store;
  const explain = (isWatched: boolean, text: string) => ({ store: settings.store, isWatched, text });
  if (settings.isNotesOnly) return explain(false, notesOnlyText(settings));
  const byClients = 'a lock is monitored if its client reports to this exporter';
  if (sampling === undefined || settings.sampleMode === 'held')
    return explain(false, `With \`--sample-mode ${settings.sampleMode}\`, ${byClients}.`);
  if (sampling.watch?.watches(key) && sampling.selects(key))
    return explain(
      true,
      `A lock with this key is monitored.${isReportedElsewhere(store, key) ? NO_HISTORY : ''}`,
    );
  if (sampling.selects(key)) return explain(true, 'A lock with this key is monitored, but only by samples.');
  const anyway = ledger.size().producers > 0 ? ` Even so, ${byClients}.` : '';
  // The text may be only a part of a monitored key.
  return explain(
    false,
    `If this is a whole key, it is not looked for in Redis, because ${whyNot(store, key)}${anyway}`,
  );
}

function isReportedElsewhere({ coverage, sampling }: StoreState, key: string): boolean {
  return coverage.all.get(sampling?.view.resourceOf(key) ?? '')?.showsUnpublished ?? false;
}

function whyNot({ settings, inference, found }: StoreState, key: string): string {
  if (matcherOf(settings.ignore)(key)) return '`--ignore` leaves it out.';
  const select = 'If it is a lock, select it with `--key-pattern`';
  if (!discovers(settings)) return `no setting selects it. ${select}, or add \`--discover\`.`;
  const guess = inference?.discovery.view()?.guesses.find(({ family }) => matcherOf([family.shape])(key));
  if (guess) return `such keys may be no locks: ${guess.reason}. ${select}.`;
  if (matcherOf(found.ignore)(key)) return `such keys were taken for data beside a lock. ${select}.`;
  if (shapeOf(key) === '*') return 'its name has no fixed text to select it by. Give it a prefix.';
  return `no key like it has been seen used as a lock. ${select}.`;
}
