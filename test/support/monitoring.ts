import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { ruleFiles } from '../../alerts/source/files.js';
import { scaleRouting } from '../../alerts/source/routing.js';
import { DEFAULT_OPTIONS } from '../../alerts/source/rule.js';
import type { Thresholds } from '../../alerts/source/thresholds.js';
import { type AlertmanagerServer, startAlertmanager } from './alertmanager-server.js';
import { type PrometheusServer, startPrometheus } from './prometheus-server.js';
import { PATIENCE_MS, waitFor } from './wait-for.js';
import { startWebhookReceiver, type WebhookReceiver } from './webhook-receiver.js';

const ALERTS = new URL('../../alerts/', import.meta.url);
/** Where the example's receivers point. */
const RECEIVERS = 'http://127.0.0.1:9095';

/** A Prometheus and an Alertmanager with the shipped files, and the webhook that Alertmanager notifies. */
export interface Monitoring {
  readonly prometheus: PrometheusServer;
  readonly alertmanager: AlertmanagerServer;
  readonly webhook: WebhookReceiver;
  /** Resolves when Prometheus has found Alertmanager. It drops the alerts that fire earlier, and sends them a minute later. */
  connected(): Promise<unknown>;
  /** Rules that failed or never ran, and why. @throws Error when there are none at all */
  unhealthyRules(): Promise<string[]>;
  stop(): Promise<void>;
}

/** Labels of the target, as a service discovery adds them. */
export const TARGET_LABELS = { cluster: 'lab', namespace: 'shop' };

/** Without the optional ones, the files are the shipped ones, byte for byte but for the receivers' address. */
export interface MonitoringOptions {
  /** `127.0.0.1:port` of the exporter. */
  readonly target: string;
  /** Time between two scrapes, which is also the time that one may take. */
  readonly scrapeMs: number;
  /** Generates the rules from other thresholds. */
  readonly thresholds?: Thresholds;
  /** Seconds that an hour of the daily figures takes. Needs `thresholds`. */
  readonly hour?: number | undefined;
  /** Loads the default rules instead of all. */
  readonly isStarter?: boolean;
  /** Replaces the text of `alertmanager.yml`. */
  readonly routes?: string | undefined;
  /** Divides the times of Alertmanager's routes. */
  readonly routeFactor?: number;
}

/** Starts all three on free ports of 127.0.0.1. @throws Error when one does not get ready */
export async function startMonitoring(options: MonitoringOptions): Promise<Monitoring> {
  const ends: (() => Promise<void>)[] = [];
  const stop = async () => {
    for (const end of ends.splice(0).reverse()) await end();
  };
  try {
    const webhook = await startWebhookReceiver();
    ends.push(() => webhook.stop());
    const alertmanager = await startAlertmanager(routing(options, webhook.url));
    ends.push(() => alertmanager.stop());
    const prometheus = await startPrometheus(scraping(options, alertmanager.target));
    ends.push(() => prometheus.stop());
    const connected = () =>
      waitFor(() => hasAlertmanager(prometheus), {
        what: 'Prometheus to find Alertmanager',
        everyMs: 200,
      });
    return {
      prometheus,
      alertmanager,
      webhook,
      connected,
      stop,
      unhealthyRules: () => unhealthyRules(prometheus),
    };
  } catch (error) {
    await stop();
    throw error;
  }
}

function scraping(
  { target, scrapeMs, thresholds, hour, isStarter }: MonitoringOptions,
  alertmanager: string,
) {
  // A test with short hours waits until every group has run, also that of the report.
  const sooner = (text: string) => (hour ? text.replace('interval: 10m', `interval: ${hour}s`) : text);
  const all = Object.fromEntries(
    [...ruleFiles(thresholds, DEFAULT_OPTIONS, hour)].map(([name, text]) => [
      name,
      thresholds ? sooner(text) : readShipped(name),
    ]),
  );
  const files = isStarter ? { 'rules.yml': readShipped('starter-rules.yml') } : all;
  const interval = `${scrapeMs}ms`;
  const config = {
    global: { scrape_interval: interval, scrape_timeout: interval, evaluation_interval: interval },
    rule_files: Object.keys(files),
    alerting: {
      alertmanagers: [{ timeout: `${PATIENCE_MS}ms`, static_configs: [{ targets: [alertmanager] }] }],
    },
    scrape_configs: [
      { job_name: DEFAULT_OPTIONS.job, static_configs: [{ targets: [target], labels: TARGET_LABELS }] },
    ],
  };
  return { files, config, args: ['--web.enable-admin-api'] };
}

function routing({ routes, routeFactor }: MonitoringOptions, url: string): string {
  const shipped = routes ?? readShipped('alertmanager.yml');
  if (!shipped.includes(RECEIVERS)) throw new Error(`alertmanager.yml has no receiver at ${RECEIVERS}`);
  const text = shipped.replaceAll(RECEIVERS, url);
  if (routeFactor === undefined) return text;
  // No notification may be repeated while a test runs.
  return scaleRouting(text, routeFactor).replaceAll(/repeat_interval: \w+/g, 'repeat_interval: 1h');
}

/** Text of a file in `alerts/`. */
export function readShipped(name: string): string {
  return readFileSync(fileURLToPath(new URL(name, ALERTS)), 'utf8');
}

async function hasAlertmanager(prometheus: PrometheusServer): Promise<boolean> {
  const { body } = await prometheus.get('/api/v1/alertmanagers');
  return (
    (JSON.parse(body) as { data: { activeAlertmanagers: unknown[] } }).data.activeAlertmanagers.length > 0
  );
}

interface RulesAnswer {
  data: { groups: { rules: { name: string; health: string; lastError?: string }[] }[] };
}

async function unhealthyRules(prometheus: PrometheusServer): Promise<string[]> {
  const { data } = JSON.parse((await prometheus.get('/api/v1/rules')).body) as RulesAnswer;
  const rules = data.groups.flatMap((group) => group.rules);
  if (rules.length === 0) throw new Error('Prometheus has no rules');
  return rules
    .filter(({ health, lastError = '' }) => health !== 'ok' || lastError !== '')
    .map(({ name, health, lastError }) => `${name}: ${health} ${lastError}`);
}
