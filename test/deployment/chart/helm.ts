import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseAllDocuments, stringify } from 'yaml';
import { spawnChild } from '../../support/processes.js';
import { requireBinary } from '../../support/require-binary.js';
import { makeTempDir } from '../../support/temp-dir.js';
import { ROOT } from '../../unit/compose/yaml-files.js';

export const CHART = join(ROOT, 'deploy/helm/redis-lock-exporter');

/** A Kubernetes object, as far as the tests read it. */
export interface KubernetesObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly labels?: Readonly<Record<string, string>> };
  readonly data?: Readonly<Record<string, string>>;
  readonly spec?: unknown;
}

/** How helm ended, and what it wrote. */
export interface HelmResult {
  readonly ok: boolean;
  readonly output: string;
  readonly errors: string;
}

/** Runs a command of helm on the chart, with these values instead of the defaults. */
export async function helm(command: readonly string[], values: object): Promise<HelmResult> {
  const program = requireBinary('helm');
  const dir = makeTempDir('helm');
  const file = join(dir.path, 'values.yaml');
  // Helm reads YAML 1.1, where an unquoted `no` is false.
  writeFileSync(file, stringify(values, { compat: 'yaml-1.1' }));
  const child = await spawnChild(program, {
    args: [...command, CHART, '--values', file],
    // No settings and no cluster of whoever runs the tests.
    env: { HOME: dir.path, KUBECONFIG: join(dir.path, 'none') },
  });
  const { code } = await child.exited;
  dir.remove();
  return { ok: code === 0, output: child.stdout.text(), errors: child.stderr.text() };
}

/** The objects that the chart makes of these values. @throws Error with what helm said when it makes none */
export async function render(values: object): Promise<KubernetesObject[]> {
  const { ok, output, errors } = await helm(['template', 'redis-lock-exporter'], values);
  if (!ok) throw new Error(errors);
  return parseAllDocuments(output).flatMap((document) => {
    if (document.errors[0]) throw document.errors[0];
    return (document.toJS() as KubernetesObject | null) ?? [];
  });
}
