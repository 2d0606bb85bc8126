const UNITS = [
  ['d', 86_400],
  ['h', 3600],
  ['m', 60],
  ['s', 1],
] as const;

/** A duration in its two largest units: `2h13m`, `45s`. */
export function shortTime(ms: number): string {
  const seconds = Math.floor(ms / 1000);
  const at = UNITS.findIndex(([, length]) => seconds >= length);
  const unit = UNITS[at];
  if (unit === undefined) return ms > 0 ? '<1s' : '0s';
  const next = UNITS[at + 1];
  const rest = next && Math.floor((seconds % unit[1]) / next[1]);
  return `${Math.floor(seconds / unit[1])}${unit[0]}${rest && next ? `${rest}${next[0]}` : ''}`;
}

/** A measured duration, with two digits below ten seconds: `45ms`, `2.4s`, `1m30s`. */
export function measuredTime(ms: number): string {
  if (ms < 1000) return `${Math.ceil(ms)}ms`;
  return ms < 10_000 ? `${Number((ms / 1000).toFixed(1))}s` : shortTime(ms);
}

/**
 * Like {@link measuredTime}, but rounded. A TTL is read a few ms after it was set, so 29,997 ms should show as `30s`.
 */
export function leaseTime(ms: number): string {
  return measuredTime(ms < 10_000 ? Number(ms.toPrecision(2)) : Math.round(ms / 1000) * 1000);
}
