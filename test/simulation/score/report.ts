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
        `${amount} cannot be seen: ${count.slice(`${subject} apart: `.length)}`,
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
  const ifAny = (count: Count, text: string) => (of(count) > 0 ? [['', `${of(count)} ${text}`]] : []);
  const rest = (subject: 'losses' | 'hangs') => [
    ...ifAny(`${subject} missed`, 'reached nobody, although Redis can show them'),
    ...apart(subject),
    ...ifAny(`${subject} unjudged`, 'came too near the end to be judged'),
  ];
  const healthy = of('healthy verdicts');
  const rows = [
    ['scenarios', `${of('scenarios')}, in ${(simulatedMs / HOUR).toFixed(1)} simulated hours`],
    ...ifAny('incidents that struck no hold', 'incidents struck no hold before the end'),
    ['losses paged', `${of('losses reported')} of all ${of('losses')} true losses`],
    ...ifAny('losses with a ticket', 'opened only a ticket'),
    ...rest('losses'),
    ['hangs reported', `${of('hangs reported')} of all ${of('hangs')} true hangs`],
    ...rest('hangs'),
    ...(['false pages', 'needless tickets', 'false "No loss seen"'] as const).map((count) => [
      count,
      of(count),
    ]),
    ...ifAny('excused Safe', 'more named what they cannot see'),
    [
      'behind a proxy',
      `${of('alerts behind a proxy')} more false alerts, for killed holders whose token the trace cannot follow`,
    ],
    [
      'false Yes',
      `${of('false Yes')} losses did not page after a "Usually" or "Yes" to "Would a loss page?"`,
    ],
    [
      'not "No loss seen"',
      healthy > 0
        ? `${percent(of('healthy verdicts not Safe'), healthy)} of the healthy time`
        : 'no healthy time',
    ],
    ['data as locks', of('data taken for locks')],
    ...numbers,
    ['cost for Redis', `${Math.round(of('commands') / (simulatedMs / SECOND))} commands a second`],
    ['', `${percent(of('MONITOR CPU ms'), simulatedMs)} of a core for MONITOR`],
  ];
  return rows.map(([name = '', value]) => `${String(name).padEnd(22)}${value}\n`).join('');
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
