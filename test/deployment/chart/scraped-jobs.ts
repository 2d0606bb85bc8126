import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { stringify } from 'yaml';
import { promtool } from '../../support/promtool.js';
import { makeTempDir } from '../../support/temp-dir.js';
import { containersOf, type PodTemplate } from './pods.js';

/** A job of Prometheus that finds pods. */
export interface ScrapeJob {
  readonly job_name: string;
  readonly relabel_configs: readonly object[];
}

/** The targets that a job makes of a pod, each as the values of `shown`: promtool applies its relabelling. */
export async function scrapedTargets(
  pod: PodTemplate,
  job: ScrapeJob,
  shown = ['job', '__address__'],
): Promise<string[]> {
  const dir = makeTempDir('targets');
  const targets = join(dir.path, 'targets.json');
  const config = join(dir.path, 'prometheus.yml');
  writeFileSync(targets, JSON.stringify(discovered(pod)));
  const { job_name, relabel_configs } = job;
  const fromFile = { job_name, relabel_configs, file_sd_configs: [{ files: [targets] }] };
  writeFileSync(config, stringify({ scrape_configs: [fromFile] }));
  const { output } = await promtool(['check', 'service-discovery', '--timeout=1s', config, job_name]);
  dir.remove();
  const found = JSON.parse(output.slice(output.indexOf('['), output.lastIndexOf('\n]') + 2)) as {
    labels: Record<string, string>;
  }[];
  const kept = found.flatMap(({ labels }) => (labels.job ? shown.map((name) => labels[name]).join(' ') : []));
  return [...new Set(kept)];
}

/** A target for each port, with the labels that Prometheus's role `pod` gives it. */
function discovered(pod: PodTemplate): object[] {
  const { labels, annotations = {} } = pod.metadata;
  const meta = (kind: string, values: Readonly<Record<string, string>>) =>
    Object.entries(values).flatMap(([name, value]) => {
      const key = name.replaceAll(/[^a-zA-Z0-9_]/g, '_');
      return [
        [`__meta_kubernetes_pod_${kind}_${key}`, value],
        [`__meta_kubernetes_pod_${kind}present_${key}`, 'true'],
      ];
    });
  const common = Object.fromEntries([...meta('label', labels), ...meta('annotation', annotations)]);
  return containersOf(pod).flatMap(({ ports = [] }) =>
    ports.map(({ name, containerPort }) => ({
      targets: [`10.0.0.1:${containerPort}`],
      labels: {
        ...common,
        __meta_kubernetes_namespace: 'shop',
        __meta_kubernetes_pod_phase: 'Running',
        __meta_kubernetes_pod_container_port_name: name,
      },
    })),
  );
}
