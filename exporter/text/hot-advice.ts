import { ADVICE, ADVICE_NAMES, type Advice, adviceText, IF_SKIPPING } from '../model/hot-advice.js';

/** Says what to do, in one line for each of these kinds of advice that asks for something. */
export function actionLines(given: readonly (Advice | undefined)[]): string[] {
  return ADVICE_NAMES.filter((advice) => given.includes(advice) && ADVICE[advice].action).map(
    (advice) => `${adviceText(advice)}.${advice === 'giving_up' ? ` ${IF_SKIPPING}` : ''}`,
  );
}

/** The short form of an advice, for a table. */
export function findingOf(advice: Advice | undefined): string {
  return advice ? ADVICE[advice].finding : '';
}
