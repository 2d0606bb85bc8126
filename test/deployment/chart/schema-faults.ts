import { readFileSync } from 'node:fs';
import { Ajv } from 'ajv';
import type { KubernetesObject } from './helm.js';

/** Written by scripts/kubernetes-schemas.mjs. */
const schemas = JSON.parse(readFileSync(new URL('schemas.json', import.meta.url), 'utf8'));
const ajv = new Ajv({ strict: false, validateFormats: false, allErrors: true }).addSchema(
  schemas,
  'kubernetes',
);

/** Where the schemas keep the kinds of an API version. */
const PREFIXES: Readonly<Record<string, string>> = {
  v1: 'io.k8s.api.core.v1.',
  'apps/v1': 'io.k8s.api.apps.v1.',
  'networking.k8s.io/v1': 'io.k8s.api.networking.v1.',
  'monitoring.coreos.com/v1': 'monitoring.coreos.com.v1.',
};

/** What the schemas of Kubernetes and the Prometheus Operator have against an object; unknown fields too. */
export function schemaFaults(object: KubernetesObject): string[] {
  const { apiVersion, kind, metadata } = object;
  const validate = ajv.getSchema(`kubernetes#/definitions/${PREFIXES[apiVersion]}${kind}`);
  if (!validate) return [`no schema for ${apiVersion} ${kind}`];
  if (validate(object)) return [];
  return (validate.errors ?? []).map(
    ({ instancePath, message, params }) =>
      `${kind} ${metadata.name}${instancePath} ${message} ${JSON.stringify(params)}`,
  );
}
