import { table } from '../../docs/generator/markdown.js';
import { FIRST_INCREMENT_HOLD_MS } from '../harness/monitor.js';
import type { LabResult, ScenarioResult } from '../harness/result.js';
import { figureText, ruleNames, valueText } from './result-text.js';

const INTRODUCTION = `# Experiments

<!-- Generated from lab/results.json by \`npm run lab -- --write-docs\`; the tests compare. Do not edit. -->

The lab breaks locks on purpose, and checks what client, exporter and alerts show. [Its README](README.md) draws the conclusions.

\`\`\`sh
npm run lab                       # all scenarios; exit status 1 if one fails
npm run lab -- paused-holder      # one or several; --list names them
npm run --silent lab -- --json    # the results as JSON
\`\`\`

It needs Linux, Redis 7 and Prometheus, and for some scenarios g++, make and Python to compile SQLite. As root on Debian it installs them.

## Method

Each scenario has its own Redis, exporter and Prometheus. Workers are lock clients with their own connections. They share the lab's process, unless the scenario pauses or kills them.

Prometheus loads \`alerts/alert-rules.yml\`, and evaluates every group every 5 s. Scrapes run every second, and so do sweeps unless the scenario needs none. \`--sample-duty\` is 100%, and \`--first-increment-hold\` is ${FIRST_INCREMENT_HOLD_MS / 1000} s. There is no Alertmanager, so the lists include alerts that it would mute.

- An alert without \`for\` must be **firing**.
- An alert with \`for\` must be **pending**: Prometheus finds its condition true, and would fire it if that lasted for the time in brackets. The lab does not wait that long. The rule tests in \`alerts/tests/\` cover the wait.
- Every other alert must be neither. Where a condition depends on the machine's speed, the check says "apart from": that alert may be pending, but must not fire. So may \`RedisLockNotWatched\`, if the exporter reports that its watch was lagging, and \`RedisLockCannotPage\`, which follows from the exporter's settings.

Scenarios wait for events, so a busy machine makes them slow. Leases run in real time, however: a scenario can fail if one of its processes stands still for more than a second. In killed-holder and paused-holder the exporter must also read the key in the last 250 ms of the lease, or it cannot report a takeover.

**Checked** values must match exactly in every run. **Measured** values are from one run, with several scenarios at a time, and are not judged. \`--jobs 1\` runs one at a time. A finding is written as kind, resource and cause.`;

/** Text of `lab/experiments.md`. */
export function experimentsPage({ machine, seconds, scenarios }: LabResult): string {
  const overview = table(
    ['scenario', 'shows', 'firing (`RedisLock…`)', 'pending'],
    scenarios.map(({ name, title, alerts, passed }) => [
      `[${name}](#${name})${passed ? '' : ' **failed**'}`,
      title,
      ruleNames(alerts, 'firing') || '–',
      ruleNames(alerts, 'pending') || '–',
    ]),
  );
  const run = `This run took ${seconds} s on ${machine}.`;
  return `${[INTRODUCTION, '## Results', run, overview, ...scenarios.flatMap(section)].join('\n\n')}\n`;
}

function section({ name, story, checks, measurements, timelines }: ScenarioResult): string[] {
  const checked = checks.map(({ what, seen, wanted, passed }) => [
    what,
    valueText(seen) + (passed ? '' : `; **failed**, expected ${valueText(wanted)}`),
  ]);
  const measured = measurements.map((figure) => [figure.what, figureText(figure)]);
  return [
    `### ${name}`,
    story,
    ...(measured.length > 0 ? [table(['measured', 'value'], measured)] : []),
    table(['checked', 'value'], checked),
    ...timelines.map(
      ({ key, text }) =>
        `<details><summary>Timeline of ${key}</summary>\n\n\`\`\`text\n${text}\n\`\`\`\n\n</details>`,
    ),
  ];
}
