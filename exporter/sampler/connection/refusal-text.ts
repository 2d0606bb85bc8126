const MAX_LENGTH = 200;
/** Servers truncate long keys in errors, so only this many characters of a key are searched for. */
const NAME_LENGTH = 16;

/** Makes a server's error safe to log, by cutting it off before it repeats arguments or one of these key names. */
export function refusalText(refusal: unknown, names: readonly Buffer[]): string {
  const text = refusal instanceof Error ? refusal.message : String(refusal);
  const marks = [
    ', with args beginning with',
    '\n',
    ...names.map((name) => String(name).slice(0, NAME_LENGTH)),
  ];
  const ends = marks.map((mark) => text.indexOf(mark)).filter((at) => at >= 0);
  return text.slice(0, Math.min(MAX_LENGTH, ...ends)).trim();
}
