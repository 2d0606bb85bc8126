import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { type AlertmanagerServer, startAlertmanager } from '../../../test/support/alertmanager-server.js';
import { startPrometheus } from '../../../test/support/prometheus-server.js';
import { startWebhookReceiver, type WebhookReceiver } from '../../../test/support/webhook-receiver.js';
import { LOCAL_URL, METRICS_ADDRESS } from './exporter.js';
import type { Logs } from './logs.js';
import { EXPORTER_PATH } from './settings.js';

interface Alerting {
  readonly alertmanager: AlertmanagerServer;
  readonly receiver: WebhookReceiver;
}

/** Follows the README's steps to a page, with the starter rules and the routes of the checkout. */
export async function startAlerting(checkout: string, logs: Logs): Promise<Alerting> {
  const receiver = await startWebhookReceiver();
  const routes = readFileSync(join(checkout, 'alerts/alertmanager.yml'), 'utf8');
  const alertmanager = await startAlertmanager(routes.replaceAll('http://127.0.0.1:9095', receiver.url));
  const args = [join(checkout, EXPORTER_PATH), 'rules', '--exporter', LOCAL_URL];
  const rules = await promisify(execFile)(process.execPath, args);
  const prometheus = await startPrometheus({
    files: { 'lock-rules.yml': rules.stdout },
    config: {
      rule_files: ['lock-rules.yml'],
      scrape_configs: [
        { job_name: 'redis-lock', scrape_interval: '15s', static_configs: [{ targets: [METRICS_ADDRESS] }] },
      ],
      alerting: { alertmanagers: [{ static_configs: [{ targets: [alertmanager.target] }] }] },
    },
  });
  logs.add('prometheus', prometheus.process);
  return { alertmanager, receiver };
}
