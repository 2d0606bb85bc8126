import { HOUR, SECOND } from '../clock.js';
import { type Count, type Failure, idOf, NUMBER_NAMES, type Tally } from './tally.js';

/** The score, for a terminal. */
export function scoreText(tally: Tally): string {
  const of = (count: Count) => tally[count] ?? 0;
  const percent = (part: number, whole: number) => `${((100 * part) / whole).toFixed(1)} %`;
  const apart = (subject: 'losses' | 'hangs') =>
    Object.entries(tally)
      .filter(([count]) => count.startsWith(`${subject} apart: `))
      .sort(([, a = 0], [, b = 0]) => b - a)
      .map(([count, amount]) => [
        '',
        `${amount} more cannot be seen: ${count.slice(`${subject} apart: `.length)}`,
      ]);
  const numbers = NUMBER_NAMES.map((name) => {
    const [compared, dueMs] = [of(`${name}: compared`), of(`${name}: due ms`)];
    const meanError = (of(`${name}: sum of errors`) / compared).toFixed(3);
    const error =
      compared > 0
        ? `mean error ${meanError}, wrong in ${of(`${name}: wrong`)} of ${compared}`
        : 'too few events to compare';
    return [
      name,
      dueMs > 0
        ? `${error}, absent ${percent(of(`${name}: absent ms`), dueMs)} of the time`
        : 'not expected here',
    ];
  });
  const simulatedMs = of('simulated ms');
  const unstruck = of('incidents that struck no hold');
  const rows = [
    ['scenarios', `${of('scenarios')}, in ${(simulatedMs / HOUR).toFixed(1)} simulated hours`],
    ...(unstruck > 0 ? [['', `incidents that struck no hold before the end: ${unstruck}`]] : []),
    ...(['false pages', 'needless tickets', 'false Safe'] as const).map((count) => [count, of(count)]),
    ['losses reported', `${of('losses reported')} of ${of('losses due')}`],
    ...apart('losses'),
    ['hangs reported', `${of('hangs reported')} of ${of('hangs due')}`],
    ...apart('hangs'),
    ...numbers,
    ['cost for Redis', `${Math.round(of('commands') / (simulatedMs / SECOND))} commands a second`],
    ['', `${percent(of('MONITOR CPU ms'), simulatedMs)} of a core for MONITOR`],
  ];
  return rows.map(([name = '', value]) => `${String(name).padEnd(19)}${value}\n`).join('');
}

/** Each kind of failure of each scenario once, with the story of its first case. */
export function failuresText(failures: readonly Failure[], commandOf: (world: string) => string): string {
  const ids = failures.map(idOf);
  return failures
    .flatMap((failure, at) => {
      const id = idOf(failure);
      if (ids.indexOf(id) < at) return [];
      const times = ids.filter((one) => one === id).length;
      const lines = [...failure.story, `repeat: ${commandOf(failure.world)}`];
      return `${id}${times > 1 ? ` (${times} times)` : ''}\n${lines.map((line) => `    ${line}\n`).join('')}\n`;
    })
    .join('');
}
