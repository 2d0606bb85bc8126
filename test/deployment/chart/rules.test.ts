import { expect, it } from 'vitest';
import { parse } from 'yaml';
import { runCli } from '../../unit/exporter/cli/run-cli.js';
import { render } from './helm.js';

const BOTH = { prometheusRule: { enabled: true }, rulesConfigMap: { enabled: true } };

interface Group {
  readonly name: string;
}

function groupsOf(files: readonly unknown[]): Group[] {
  const groups = files.flatMap((file) => (file as { groups: Group[] }).groups);
  return groups.sort((one, other) => one.name.localeCompare(other.name));
}

async function expectSameRules(values: object, flags: readonly string[]): Promise<void> {
  const { out, error } = await runCli(['rules', ...flags]);
  expect(error).toBe('');
  const printed = groupsOf([parse(out)]);
  const objects = await render({ ...BOTH, dashboards: { enabled: false }, ...values });
  const rules = objects.filter(({ kind }) => kind === 'PrometheusRule');
  expect(groupsOf(rules.map(({ spec }) => spec))).toEqual(printed);
  const files = objects.find(({ data }) => data?.['alert-rules.yml'])?.data ?? {};
  expect(groupsOf(Object.values(files).map((text) => parse(text)))).toEqual(groupsOf([parse(out)]));
}

const labelFlags = (labels: object) => Object.entries(labels).map((label) => `--label=${label.join('=')}`);

it.each([
  [{}, ['--all']],
  [{ starterOnly: true }, []],
  [{ keepFiringFor: false }, ['--all', '--no-keep-firing-for']],
  [{ starterOnly: true, keepFiringFor: false }, ['--no-keep-firing-for']],
])(
  'with the Helm values alerts=%j, the chart installs the same rules as the rules command prints with the flags %j',
  async (alerts, flags) => {
    await expectSameRules({ alerts }, flags);
    const labels = {
      team: 'R&D "east"',
      cluster: 'eu\\1',
      namespace: 'shop',
      on: 'no',
      cost_center: 12_000_000,
      paid: false,
      note: " it's #1: $1, 锁 ",
    };
    const links = { runbooks: 'https://wiki.example.net/locks', grafana: 'https://grafana.example.net' };
    await expectSameRules({ job: 'my-locks', links, alerts: { ...alerts, labels, interval: '60s' } }, [
      ...flags,
      ...labelFlags(labels),
      ...['--job=my-locks', '--interval=60s', `--runbooks=${links.runbooks}`, `--grafana=${links.grafana}`],
    ]);
  },
);

it.each(['1s', '1m30s', '1.5m', '30 Seconds', '2 min', '1500ms', ''])(
  'the chart parses the rule interval %j like the rules command',
  (interval) => expectSameRules({ alerts: { starterOnly: true, interval } }, [`--interval=${interval}`]),
);

it.each([60, 0, '999ms', '121s', '1h', '1M', '-5s', '5s!'])(
  'the chart and the rules command both reject the rule interval %j',
  async (interval) => {
    expect(await runCli(['rules', `--interval=${interval}`])).toMatchObject({ status: 2 });
    await expect(render({ ...BOTH, alerts: { interval } })).rejects.toThrow('must be a time from 1s to 2m');
  },
);

it.each([
  [{ severity: 'low' }, 'sets severity, which the alerts have themselves'],
  [{ store: 'shop' }, 'sets store, which the alerts have themselves'],
  [{ 'app.kubernetes.io/name': 'shop' }, 'only letters, digits and _'],
  [{ __name__: 'shop' }, 'only letters, digits and _'],
  [{ env: ' ' }, 'alerts.labels.env must have a value'],
  [{ env: '{{ $value }}' }, 'without braces'],
])('the chart and the rules command both reject the alert label %o', async (labels, reason) => {
  expect(await runCli(['rules', ...labelFlags(labels)])).toMatchObject({ status: 2 });
  await expect(render({ ...BOTH, alerts: { labels } })).rejects.toThrow(reason);
});

it.each([
  [{ tlsSecret: 'tls' }, '', 'https://locks.example.net'],
  [{ path: '/locks/' }, '', 'http://locks.example.net/locks'],
  [{}, 'https://edge.example.net', 'https://edge.example.net'],
])(
  'with the Ingress values %j and links.exporter=%j, the chart’s alerts link to %s',
  (ingress, exporter, address) => {
    const ui = { enabled: true, loginByProxy: true, ingress: { host: 'locks.example.net', ...ingress } };
    return expectSameRules({ ui, links: { exporter } }, ['--all', `--exporter=${address}`]);
  },
);

it.each([
  [{}, ''],
  [{ links: { exporter: 'https://edge.example.net/r&d/' } }, 'https://edge.example.net/r&d'],
  [
    { ui: { enabled: true, loginByProxy: true, ingress: { host: 'locks.example.net' } } },
    'http://locks.example.net',
  ],
])(
  'with the Helm values %j, the chart’s dashboards have the same variables as those of the dashboards command',
  async (values, address) => {
    const written = new Map<string, string>();
    await runCli(['dashboards', '--out=.', `--exporter=${address}`], {
      writeFile: (path, text) => written.set(path, text),
    });
    const installed = new Map((await render(values)).flatMap(({ data }) => Object.entries(data ?? {})));
    expect(written.size).toBe(4);
    for (const [name, text] of written)
      expect(JSON.parse(installed.get(name) ?? '{}').templating).toEqual(JSON.parse(text).templating);
  },
);

it('the chart’s alerts do not link to an Ingress that is not installed', () =>
  expectSameRules({ ui: { ingress: { host: 'locks.example.net' } } }, ['--all']));
