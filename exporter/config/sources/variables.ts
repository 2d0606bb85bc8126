import { ALL_ROWS } from '../options/options.js';
import { quote, suggest } from '../values/message-text.js';
import type { Given } from './given.js';

export type Environment = Readonly<Record<string, string | undefined>>;

const OWN_PREFIX = 'REDIS_LOCK_';
const MAX_NAMED = 20;
/** Variables that Kubernetes puts into every pod of a namespace with a service called `redis-lock-…`. */
const SERVICE_LINK = /_SERVICE_(HOST|PORT(_[A-Z0-9_]+)?)$|_PORT(_\d+_(TCP|UDP|SCTP)(_(PROTO|PORT|ADDR))?)?$/;

/** Reads the environment. An empty variable counts as not set, because deployment templates write it for "no value". */
export function readVariables(env: Environment, warnings: string[]): Given {
  warnings.push(...unknownVariables(env));
  const given: Given = {};
  for (const [option, spec] of ALL_ROWS) {
    const name = spec.env.find((one) => env[one]);
    if (name !== undefined) given[option] = { texts: [env[name] ?? ''], origin: name, subject: name };
  }
  return given;
}

/**
 * One warning for all variables `REDIS_LOCK_…` that no option knows. They are not faults, because applications have
 * variables of their own, and a shared ConfigMap passes them to the exporter too. The warning shows no value.
 */
function unknownVariables(env: Environment): string[] {
  const known = ALL_ROWS.flatMap(([, spec]) => spec.env);
  const unknown = Object.keys(env).filter(
    (name) => name.startsWith(OWN_PREFIX) && !known.includes(name) && !SERVICE_LINK.test(name),
  );
  if (unknown.length === 0) return [];
  const names = unknown.slice(0, MAX_NAMED).map((name) => {
    const shown = /^\w{1,80}$/.test(name) ? name : quote(name);
    return `${shown}${suggest(name, known, OWN_PREFIX)}`;
  });
  const more = unknown.length > MAX_NAMED ? ` and ${unknown.length - MAX_NAMED} more` : '';
  return [`ignored, because the exporter has no such variable: ${names.join(', ')}${more}`];
}
