import { describe, expect, it } from 'vitest';
import { helm, type KubernetesObject, render } from './helm.js';
import { type PodTemplate, podOf, readSettings } from './pods.js';
import { CASES } from './values.js';

const NAME = 'redis-lock-exporter';

function settingsOf(objects: readonly KubernetesObject[], kind: string) {
  const reading = readSettings(podOf(objects, kind), objects);
  if (!reading.ok) expect.fail(reading.problems.join('\n'));
  expect(reading.warnings).toEqual([]);
  return reading.config.settings;
}

/** Kinds and names of the objects that select the pod. */
function selecting(objects: readonly KubernetesObject[], { metadata }: PodTemplate): string[] {
  return objects.flatMap(({ kind, metadata: { name }, spec }) => {
    const { selector } = (spec ?? {}) as { selector?: { matchLabels?: object } };
    if (!selector) return [];
    const wanted = Object.entries(selector.matchLabels ?? selector);
    return wanted.every(([label, value]) => metadata.labels[label] === value) ? `${kind} ${name}` : [];
  });
}

describe('the chart’s shards', () => {
  it('share the central exporter’s settings, but sample only held keys', async () => {
    const { settings } = CASES['all parts'];
    const objects = await render({
      ...CASES['all parts'],
      settings: { ...settings, 'sample-mode': 'watch', 'sample-max-keys': 2_000_000, 'watch-limit': 500 },
      shards: 2,
    });
    const exporter = settingsOf(objects, 'Deployment');
    expect(exporter).toMatchObject({ store: 'shop', sampleMode: 'watch' });
    const { store, policies, localListen, tokenFile, sampleMaxKeys } = exporter;
    const shared = { store, policies, localListen, tokenFile, sampleMaxKeys };
    expect(settingsOf(objects, 'StatefulSet')).toMatchObject({ ...shared, sampleMode: 'held' });
  });

  it('do not sample Redis if the central exporter has sample-mode "off"', async () => {
    const objects = await render({ ...CASES.shards, settings: { 'sample-mode': 'off' } });
    expect(settingsOf(objects, 'Deployment').sampleMode).toBe('off');
    expect(settingsOf(objects, 'StatefulSet').sampleMode).toBe('off');
  });

  it('share no Service or workload selector with the central exporter', async () => {
    const objects = await render(CASES.shards);
    expect(selecting(objects, podOf(objects)).sort()).toEqual([`Deployment ${NAME}`, `Service ${NAME}`]);
    expect(selecting(objects, podOf(objects, 'StatefulSet')).sort()).toEqual([
      `Service ${NAME}-shard`,
      `StatefulSet ${NAME}-shard`,
    ]);
  });

  it('are listed by address, in order, in Helm’s install notes, for clients and for commands', async () => {
    const values = { ...CASES.shards, shards: 11 };
    const name = `${NAME}-shard`;
    const specs = (await render(values)).flatMap(
      ({ metadata, spec }) => (metadata.name === name && spec) || [],
    );
    expect(specs).toMatchObject([{ clusterIP: 'None' }, { replicas: 11, serviceName: name }]);

    const { output, errors } = await helm(['install', NAME, '--dry-run=client', '--namespace=shop'], values);
    const [, notes = errors] = output.split('\nNOTES:\n');
    const addresses = Array.from({ length: 11 }, (_, index) => `${name}-${index}.${name}.shop.svc:9723`);
    const found = (pattern: RegExp) => [...notes.matchAll(pattern)].map(([, address]) => address);
    expect(found(/'http:\/\/([^\s']+)'/g), notes).toEqual(addresses);
    expect(found(/--exporter (\S+)/g)).toEqual(['127.0.0.1:9723', ...addresses]);
  });
});
