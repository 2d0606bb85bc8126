import { ADVICE, ADVICE_NAMES, type Advice, adviceText, IF_SKIPPING } from '../model/hot-advice.js';

const IN_ONE_POD =
  'Callers give up in this pod. `report --prometheus` shows how busy all pods together keep the key.';

/**
 * Says what to do, in one line for each of these kinds of advice that asks for something.
 * @param isPartial the figures cover only some pods
 */
export function actionLines(
  given: readonly (Advice | undefined)[],
  { isPartial }: { readonly isPartial?: boolean | undefined } = {},
): string[] {
  return ADVICE_NAMES.filter((advice) => given.includes(advice) && ADVICE[advice].action).map((advice) => {
    if (advice !== 'giving_up') return `${adviceText(advice)}.`;
    return `${isPartial ? IN_ONE_POD : `${adviceText(advice)}.`} ${IF_SKIPPING}`;
  });
}

/** The short form of an advice, for a table. */
export function findingOf(advice: Advice | undefined): string {
  return advice ? ADVICE[advice].finding : '';
}

/**
 * Explains the column CONTENDED of the tables of hot locks. The column is not called REFUSED, because that word means a
 * call that does not wait.
 */
export const CONTENDED_LEGEND =
  'CONTENDED is the share of attempts that found the lock held, including the retries of calls that wait.';
