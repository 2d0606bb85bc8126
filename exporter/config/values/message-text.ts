import { distance } from 'fastest-levenshtein';

const MAX_QUOTED = 80;

/** Longer names are not typos, and comparing them is slow. */
const MAX_COMPARED = 64;

/**
 * ` (did you mean NAME?)` for the nearest known name, or nothing when none is near. Ignores case.
 * @param prefix common to all names; ignored, because it would make all short names similar
 */
export function suggest(unknown: string, known: readonly string[], prefix = ''): string {
  if (unknown.length > MAX_COMPARED) return '';
  const text = unknown.slice(prefix.length).toLowerCase();
  const distances = known
    .filter((name) => name.startsWith(prefix))
    .map((name) => ({ name, steps: distance(text, name.slice(prefix.length).toLowerCase()) }));
  const [nearest] = distances.sort((a, b) => a.steps - b.steps);
  // Two edits turn most words of three letters into each other.
  const maxSteps = text.length <= 3 ? 1 : Math.max(2, Math.floor(text.length / 3));
  const isNear = nearest !== undefined && nearest.steps <= maxSteps;
  return isNear ? ` (did you mean ${nearest.name}?)` : '';
}

/** The text in quotes on one line, control characters escaped, cut when long. */
export function quote(text: string): string {
  const cut = text.length > MAX_QUOTED ? `${text.slice(0, MAX_QUOTED).toWellFormed()}…` : text;
  return JSON.stringify(cut);
}
