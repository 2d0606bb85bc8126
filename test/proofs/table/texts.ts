// Fills in the annotations of past alerts. Prometheus runs templates only at the present time. So each template's query
// is asked in the history, and a second Prometheus gets the templates with those results as constants.
import type { AlertRule, Rule } from '../../../alerts/source/rule.js';
import type { Labels } from '../../support/alertmanager-model.js';
import { askHistory } from '../../support/history.js';
import { startPrometheus } from '../../support/prometheus-server.js';
import { waitFor } from '../../support/wait-for.js';

/** An alert at the evaluation that gave it its texts. */
export interface PastAlert {
  readonly labels: Labels;
  readonly atS: number;
}

export type Texts = Readonly<Record<'summary' | 'description', string>>;

const QUERY = /query \(printf "([^"]+)"((?: \(or \$labels\.\w+ ``\))+)\)/;

/** The metrics that the summaries and descriptions of these rules read. */
export function metricsInTexts(rules: readonly Rule[]): string[] {
  const texts = rules.flatMap((rule) => ('alert' in rule ? Object.values(rule.annotations) : []));
  return texts.join().match(/(?<![\w:])redis_lock_\w+/g) ?? [];
}

/** @param url a Prometheus with the history @returns the texts in the order of `alerts` */
export async function fillIn(
  url: string,
  rules: readonly Rule[],
  alerts: readonly PastAlert[],
): Promise<Texts[]> {
  if (alerts.length === 0) return [];
  const constants = [];
  for (const [at, alert] of alerts.entries()) {
    const { summary = '', description = '' } = ruleOf(rules, alert.labels).annotations;
    const annotations = {
      summary: await withResults(url, summary, alert),
      description: await withResults(url, description, alert),
    };
    constants.push({ alert: `Past${at}`, expr: constant(alert.labels, 1), annotations });
  }
  const prometheus = await startPrometheus({
    config: { rule_files: ['rules.yml'] },
    files: { 'rules.yml': JSON.stringify({ groups: [{ name: 'past', interval: '2s', rules: constants }] }) },
  });
  try {
    const filled = async () => {
      const all: { labels: Labels; annotations: Texts }[] = JSON.parse(
        (await prometheus.get('/api/v1/alerts')).body,
      ).data.alerts;
      const indexOf = ({ labels }: (typeof all)[number]) => Number(labels.alertname?.replace('Past', ''));
      return all.length === alerts.length ? all.sort((a, b) => indexOf(a) - indexOf(b)) : undefined;
    };
    return (await waitFor(filled, { what: 'all texts', everyMs: 200 })).map(({ annotations }) => annotations);
  } finally {
    await prometheus.stop();
  }
}

function ruleOf(rules: readonly Rule[], labels: Labels): AlertRule {
  const rule = rules
    .filter((one) => 'alert' in one)
    .find(
      (one) =>
        one.alert === labels.alertname &&
        Object.entries(one.labels).every(([name, value]) => labels[name] === value),
    );
  if (!rule) throw new Error(`no rule has the labels ${JSON.stringify(labels)}`);
  return rule;
}

/** Replaces the template's query by one that always returns the same as it did at that time. */
async function withResults(url: string, template: string, { labels, atS }: PastAlert): Promise<string> {
  const [call, format = '', names = ''] = QUERY.exec(template) ?? [];
  if (call === undefined) return template;
  const values = (names.match(/(?<=labels\.)\w+/g) ?? []).map((name) => JSON.stringify(labels[name] ?? ''));
  let next = 0;
  const query = format.replace(/%(?:\[(\d)\])?q/g, (_, place) => values[place ? place - 1 : next++] ?? '');
  const { result } = await askHistory(url, query, { time: atS });
  const series = result.map(({ metric: { __name__, ...own } }, at) => constant(own, at));
  return template.replace(call, () => `query ${JSON.stringify(`sort(${series.join(' or ') || 'none'})`)}`);
}

function constant(labels: Labels, value: number): string {
  return Object.entries(labels).reduce(
    (series, [name, text]) => `label_replace(${series}, "${name}", ${JSON.stringify(text)}, "", "")`,
    `vector(${value})`,
  );
}
