import { createChosenClassifier, LockNames } from '../../../../client/events/lock-name.js';
import { createResourceClassifier, parseResourceRule } from '../../../../contract/resource.js';
import { makeStore } from './make-store.js';

export const LAYOUTS = {
  sidecar: ['--sample-mode', 'held'],
  shard: ['--sample-mode', 'off'],
  central: ['--sample-mode', 'watch'],
  discovering: ['--sample-mode', 'watch', '--discover'],
};

/** An exporter, and a lock client that reports to it. `nameOf` gives the label under which a key is counted. */
export function namingSite(
  layout: string[],
  { rules = [] as string[], clientRules = [] as string[], config = '', keyPrefix = '' } = {},
) {
  const made = makeStore({
    argv: [...layout, ...rules.flatMap((rule) => ['--resource-rule', rule])],
    config,
  });
  const { clientNames, policies, ledger, metrics } = made.store.state;
  policies.publish();
  const parsed = clientRules.map(parseResourceRule);
  const client = new LockNames('orders', keyPrefix, createResourceClassifier(parsed), {
    classifyChosen: createChosenClassifier(parsed),
  });
  const nameOf = (key: string) => {
    const { lock, resource, batchKey } = client.of(key);
    const [event] = clientNames.ofEvents([{ lock, resource }], { keys: batchKey ? [batchKey] : [] });
    return metrics.names.admit(event?.resource ?? '');
  };
  const nameOfNote = (key: string) => {
    const { lock, resource, batchKey, keyBase64 } = client.of(key);
    const isResourceGuessed = batchKey?.guessedResource !== undefined;
    const note = { event: { lock, resource, owner: 'a' }, keyBase64, isResourceGuessed, ...batchKey };
    return clientNames.ofNote(note as never, ledger).resource;
  };
  return { ...made, nameOf, nameOfNote };
}
