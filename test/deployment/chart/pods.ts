import { parse } from 'yaml';
import { type ConfigReading, loadConfig } from '../../../exporter/config/load.js';
import { readYaml } from '../../unit/compose/yaml-files.js';
import type { KubernetesObject } from './helm.js';

/** Stands for the value of a variable that comes from a Secret. */
const URL_IN_SECRET = 'redis://from-secret:6379';

export interface Container {
  readonly name: string;
  readonly env?: readonly {
    readonly name: string;
    readonly value?: string;
    readonly valueFrom?: { readonly secretKeyRef?: { name: string; key: string; optional?: boolean } };
  }[];
  readonly ports?: readonly { readonly name: string; readonly containerPort: number }[];
  readonly volumeMounts?: readonly { readonly name: string; readonly mountPath: string }[];
}

/** One source of a projected volume. */
interface Source {
  readonly configMap?: { readonly name: string };
  readonly secret?: {
    readonly name: string;
    readonly items?: readonly { readonly key: string; readonly path: string }[];
  };
  readonly downwardAPI?: {
    readonly items: readonly { readonly path: string; readonly fieldRef: { readonly fieldPath: string } }[];
  };
}

export interface PodTemplate {
  readonly metadata: {
    readonly labels: Readonly<Record<string, string>>;
    readonly annotations?: Readonly<Record<string, string>>;
  };
  readonly spec: {
    readonly terminationGracePeriodSeconds: number;
    readonly containers: readonly Container[];
    readonly initContainers?: readonly Container[];
    readonly volumes: readonly {
      readonly name: string;
      readonly projected?: { readonly sources: Source[] };
    }[];
  };
}

/** The pods of the only object of this kind. */
export function podOf(objects: readonly KubernetesObject[], kind = 'Deployment'): PodTemplate {
  const [workload, another] = objects.filter((object) => object.kind === kind);
  if (!workload || another) throw new Error(`there must be one ${kind}`);
  return (workload.spec as { template: PodTemplate }).template;
}

/** Every container of a pod. */
export function containersOf({ spec }: PodTemplate): Container[] {
  return [...(spec.initContainers ?? []), ...spec.containers];
}

/** The keys of each Secret, by its name. */
export type Secrets = Readonly<Record<string, Readonly<Record<string, string>>>>;

/** The variables of the exporter in a pod, and the files that Kubernetes would mount. */
export function inputsOf(pod: PodTemplate, objects: readonly KubernetesObject[], secrets: Secrets = {}) {
  const exporter = containersOf(pod).find(({ env }) => env !== undefined);
  const env = Object.fromEntries(
    (exporter?.env ?? []).flatMap(({ name, value = URL_IN_SECRET, valueFrom }) => {
      const from = valueFrom?.secretKeyRef;
      const text = (from && secrets[from.name]?.[from.key]) ?? (from?.optional ? undefined : value);
      return text === undefined ? [] : [[name, text] as const];
    }),
  );
  return { env, files: mountedFiles(pod, exporter, objects, secrets) };
}

/** Loads the settings of the exporter in a pod. */
export function readSettings(
  pod: PodTemplate,
  objects: readonly KubernetesObject[],
  secrets: Secrets = {},
): ConfigReading {
  const { env, files } = inputsOf(pod, objects, secrets);
  const readFile = (path: string) => {
    const text = files.get(path);
    if (text === undefined) throw Object.assign(new Error(`no ${path}`), { code: 'ENOENT' });
    return text;
  };
  return loadConfig({ argv: [], env, readFile });
}

function mountedFiles(
  { spec, metadata }: PodTemplate,
  exporter: Container | undefined,
  objects: readonly KubernetesObject[],
  secrets: Secrets,
): Map<string, string> {
  const files = new Map<string, string>();
  for (const { name, mountPath } of exporter?.volumeMounts ?? []) {
    const volume = spec.volumes.find((one) => one.name === name);
    for (const { configMap, secret, downwardAPI } of volume?.projected?.sources ?? []) {
      const source = objects.find((one) => one.kind === 'ConfigMap' && one.metadata.name === configMap?.name);
      for (const [path, text] of Object.entries(source?.data ?? {})) files.set(`${mountPath}/${path}`, text);
      const given = secrets[secret?.name ?? ''] ?? {};
      for (const { key, path } of secret?.items ?? Object.keys(given).map((key) => ({ key, path: key })))
        files.set(`${mountPath}/${path}`, given[key] ?? 'secret');
      for (const { path, fieldRef } of downwardAPI?.items ?? []) {
        const [, key = ''] = /^metadata\.annotations\['(.+)'\]$/.exec(fieldRef.fieldPath) ?? [];
        files.set(`${mountPath}/${path}`, metadata.annotations?.[key] ?? '');
      }
    }
  }
  return files;
}

/** A Deployment after `kubectl patch`: lists of named things are joined by name, as in a strategic merge. */
export function patched(deployment: KubernetesObject, patch: string): KubernetesObject {
  const withoutNulls = parse(patch, (_, value) => value ?? undefined);
  return merge(deployment, withoutNulls) as KubernetesObject;
}

type Fields = Readonly<Record<string, unknown>>;

function merge(old: unknown, change: unknown): unknown {
  if (isNamedList(old) && isNamedList(change)) {
    const others = change.filter(({ name }) => !old.some((one) => one.name === name));
    return [...old.map((one) => merge(one, change.find(({ name }) => name === one.name) ?? {})), ...others];
  }
  if (!isFields(old) || !isFields(change)) return change;
  const merged = Object.entries(change).map(([key, value]) => [key, merge(old[key], value)]);
  return { ...old, ...Object.fromEntries(merged) };
}

function isFields(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function isNamedList(value: unknown): value is Fields[] {
  return Array.isArray(value) && value.every((one) => isFields(one) && 'name' in one);
}

/** The pod of the example CronJob. */
export function podOfCronJob(): PodTemplate {
  const [cronJob] = readYaml('deploy/kubernetes/cronjob.yaml');
  return (cronJob as unknown as { spec: { jobTemplate: { spec: { template: PodTemplate } } } }).spec
    .jobTemplate.spec.template;
}
