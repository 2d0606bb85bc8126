import { it } from 'vitest';
import { expectOfRules, queryOf, shows } from './shown.js';

/** Series of one target, each with a value every 30 s for ten minutes. */
function target(instance: string, series: Record<string, string>) {
  return Object.entries(series).map(([text, values]) => {
    const [name, labels = ''] = text.split(' ');
    const own = name === 'up' ? 'up{' : `redis_lock_${name}{store="default",`;
    return { series: `${own}job="redis-lock",instance="${instance}",pod="${instance}",${labels}}`, values };
  });
}

const exporter = (instance: string, mode: string, values = '1x20', up = values) =>
  target(instance, {
    up,
    exporter_build_info: values,
    [`store_info mode="${mode}"`]: values,
    ...(mode === 'sweep' && { 'notes_up databases="own"': values }),
  });
const reports = (instance: string, kind = 'mutex') =>
  target(instance, {
    'resource_source_info resource="stock",source="client"': '1x20',
    [`resource_info resource="stock",kind="${kind}"`]: '1x20',
    'loss_would_page resource="stock",reason="ok"': '1x20',
  });
const SIDECAR = [...exporter('a', 'held'), ...reports('a')];
const CENTRAL = exporter('central', 'sweep');
const GONE = '1x10 stale';

it.each([
  ['Yes', 'a sidecar has left', [...SIDECAR, ...CENTRAL, ...exporter('b', 'held', GONE)]],
  [
    'Yes',
    'the central exporter was replaced',
    [...SIDECAR, ...exporter('old', 'sweep', GONE), ...exporter('new', 'sweep', '_x13 1x7')],
  ],
  ['Not if its pod dies: nobody reads notes', 'there never was a central exporter', SIDECAR],
  [
    'Not if its pod dies: nobody reads notes',
    'the central exporter does not say that it reads notes',
    [...SIDECAR, ...CENTRAL.slice(0, -1)],
  ],
  [
    'Not sure: a client uses another database',
    'a client locks in another database than its store',
    [...SIDECAR, ...CENTRAL, ...target('a', { 'notes_up databases="clients"': '0x20' })],
  ],
  [
    'Not always: a central exporter is missing',
    'the central exporter has left',
    [...SIDECAR, ...exporter('central', 'sweep', GONE)],
  ],
  [
    'Not always: an exporter is down',
    'a sidecar is down',
    [...SIDECAR, ...exporter('b', 'held', GONE, '1x10 0x9')],
  ],
  ['No: every exporter is down', 'the only exporter is down', exporter('central', 'sweep', GONE, '1x10 0x9')],
  [
    'Not in every resource',
    'one resource lacks evidence of losses',
    [...SIDECAR, ...target('central', { 'loss_would_page resource="mail",reason="no_evidence"': '0x20' })],
  ],
])('the dashboard panel "Would a loss page now?" shows "%s" when %s', (answer, _, series) =>
  expectOfRules(series, shows({ 'Would a loss page now?': answer }), ['recording-rules.yml']),
);

it.each([
  { kind: 'mutex', failed: 0.5 },
  { kind: 'leader', failed: 0 },
])(
  'the resource dashboard attributes losses and failed calls of a $kind lock to their pod, not to the central exporter',
  ({ kind, failed }) => {
    const counts = (instance: string, lost: number, failures: number) =>
      target(instance, {
        'lost_total resource="stock",detected_by="renew"': `0x9 ${lost}x10`,
        'acquire_total resource="stock",mode="wait"': '0+10x20',
        'acquire_failures_total resource="stock",mode="wait",reason="wait_limit"': `0+${failures}x20`,
      });
    const series = [
      ...reports('a', kind),
      ...reports('b', kind),
      ...counts('a', 3, 5),
      ...counts('b', 0, 0),
      ...counts('central', 3, 0).slice(0, 1),
    ];
    const column = (name: string, ofA: number) => ({
      expr: `sum by (pod) (${queryOf(`In which pod? Losses and failed calls of the time shown / ${name}`).expr})`,
      exp_samples: [
        { labels: '{pod="a"}', value: ofA },
        { labels: '{pod="b"}', value: 0 },
      ],
    });
    return expectOfRules(series, [column('Lost', 3), column('Failed', failed)], ['recording-rules.yml']);
  },
);
