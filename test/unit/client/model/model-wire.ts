// Translates between the commands of a connection and `ModelRedis`. The rules of the locks are all in the model.
import type { AcquireArgs } from '../../../../lua/arguments.js';
import { BINDINGS } from '../../../../lua/bindings.js';
import { nameScript, type ScriptArgument } from '../../../../lua/connection.js';
import type { ModelRedis, ScriptCall, ScriptReply } from './model-redis.js';

const PLAIN_SCRIPTS = new Map(
  Object.entries(BINDINGS).map(([name, { source }]) => [nameScript(source).sha, name]),
);
/** The fixed life that stands in for a fence life of `auto`. */
const AUTO_FENCE_TTL_MS = 3_600_000;
/** Number of arguments that every call of the script in `lua/forms/` has. Those of a nested acquire follow. */
const FORM_ARGUMENTS = 8;

/** One call of a lock script, with the arguments of every operation. */
export interface Request {
  readonly name: ScriptCall['name'] | 'confirm';
  readonly args: AcquireArgs & { readonly fence: number };
}

/** Reads the arguments of EVALSHA, for a script of the plain lock or for the script in `lua/forms/`. */
export function readRequest(sha: string, keyCount: number, rest: readonly ScriptArgument[]): Request {
  const plain = PLAIN_SCRIPTS.get(sha);
  const [key = '', ...helperKeys] = rest.slice(0, keyCount).map(String);
  const [name, token = '', ...numbers] = [...(plain ? [plain] : []), ...rest.slice(keyCount)].map(String);
  const [leaseMs = 0, fenceTtlMs = 0, waiterTimeoutMs = 0, maxWaiters = 0, fence = 0] = numbers.map((text) =>
    text === 'auto' ? AUTO_FENCE_TTL_MS : Number(text),
  );
  const fenceKey = plain || fenceTtlMs > 0 ? (helperKeys[0] ?? null) : null;
  const form = { helperKeys, fenceTtlMs, waiterTimeoutMs, maxWaiters };
  const [joinedToken, pass] = plain ? [] : rest.slice(keyCount + FORM_ARGUMENTS).map(String);
  const nested = joinedToken !== undefined && { joinedToken, passesQueue: pass === 'pass' };
  const args = { key, fenceKey, token, leaseMs, fenceTtlMs, fence, ...(!plain && { form }), ...nested };
  return { name: name as Request['name'], args };
}

/** Runs a request on the model, and returns the reply as the script writes it. */
export function replyTo(model: ModelRedis, { name, args }: Request): string {
  return replyText(model[name](args));
}

/** Writes the fields in the order in which the model has set them, which is the order of the scripts. */
function replyText({ word, ...fields }: ScriptReply): string {
  return ['position' in fields ? 'queued' : word, ...Object.values(fields).map((field) => field ?? '-')].join(
    ' ',
  );
}
