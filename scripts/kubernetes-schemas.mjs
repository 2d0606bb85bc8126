// `node scripts/kubernetes-schemas.mjs`: writes test/deployment/chart/schemas.json, by which the tests check Kubernetes objects.
// The schemas come from the Go modules of Kubernetes and of the Prometheus Operator, so it needs `go`.
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fail, ROOT } from './setup.mjs';

const KUBERNETES = 'k8s.io/kubernetes@v1.36.0';
const OPERATOR = 'github.com/prometheus-operator/prometheus-operator@v0.94.1';

/** Kinds of the core API, by the file that defines them. */
const KINDS = {
  apis__apps__v1_openapi: ['io.k8s.api.apps.v1.Deployment', 'io.k8s.api.apps.v1.StatefulSet'],
  api__v1_openapi: [
    'io.k8s.api.core.v1.ConfigMap',
    'io.k8s.api.core.v1.PersistentVolumeClaim',
    'io.k8s.api.core.v1.Service',
  ],
  'apis__networking.k8s.io__v1_openapi': [
    'io.k8s.api.networking.v1.Ingress',
    'io.k8s.api.networking.v1.NetworkPolicy',
  ],
};
const CUSTOM_KINDS = ['podmonitors', 'prometheusrules'];

const definitions = {};
const kubernetes = download(KUBERNETES);
for (const [file, names] of Object.entries(KINDS)) {
  const path = join(kubernetes, 'api', 'openapi-spec', 'v3', `${file}.json`);
  const { schemas } = JSON.parse(readFileSync(path, 'utf8')).components;
  for (const name of names) take(name, schemas);
}
const operator = download(OPERATOR);
for (const name of CUSTOM_KINDS) {
  const path = join(operator, 'jsonnet', 'prometheus-operator', `${name}-crd.json`);
  const { spec } = JSON.parse(readFileSync(path, 'utf8'));
  const { openAPIV3Schema } = spec.versions.find((version) => version.storage).schema;
  definitions[`${spec.group}.v1.${spec.names.kind}`] = strict(openAPIV3Schema);
}
const lines = Object.entries(definitions).map(([name, schema]) => `"${name}":${JSON.stringify(schema)}`);
const comment = `From ${KUBERNETES} and ${OPERATOR} (Apache-2.0), by scripts/kubernetes-schemas.mjs`;
const text = `{"$comment":"${comment}","definitions":{\n${lines.join(',\n')}\n}}\n`;
writeFileSync(join(ROOT, 'test', 'unit', 'chart', 'schemas.json'), text);

/** The folder of a Go module, which `go` downloads unless it has it. */
function download(module) {
  const cwd = mkdtempSync(join(tmpdir(), 'schemas-'));
  const { stdout, error } = spawnSync('go', ['mod', 'download', '-json', module], { cwd, encoding: 'utf8' });
  rmSync(cwd, { recursive: true });
  if (error) fail(`go cannot be started: ${error.message}`);
  const { Dir, Error: reason } = JSON.parse(stdout);
  if (reason) fail(reason);
  return Dir;
}

/** Adds a definition and all that it refers to. */
function take(name, schemas) {
  if (name in definitions) return;
  definitions[name] = strict(schemas[name]);
  const references = JSON.stringify(definitions[name]).matchAll(/"#\/definitions\/([^"]+)"/g);
  for (const [, other] of references) take(other, schemas);
}

/** JavaScript's regular expressions have no `(?i)`. */
function isForeignPattern(value) {
  return typeof value === 'string' && value.includes('(?i)');
}

/** Without texts, and closed to fields that are not listed: `kubectl apply` refuses them too. */
function strict(schema) {
  if (Array.isArray(schema)) return schema.map(strict);
  if (typeof schema !== 'object' || schema === null) return schema;
  const kept = Object.entries(schema).filter(
    ([key, value]) =>
      !key.startsWith('x-') &&
      !(key === 'description' && typeof value === 'string') &&
      !(key === 'pattern' && isForeignPattern(value)),
  );
  const result = Object.fromEntries(kept.map(([key, value]) => [key, strict(value)]));
  if (typeof result.$ref === 'string') result.$ref = result.$ref.replace('components/schemas', 'definitions');
  const isObject = typeof result.properties === 'object' && result.type === 'object';
  if (isObject && !('additionalProperties' in result)) result.additionalProperties = false;
  return result;
}
