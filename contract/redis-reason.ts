import type { RedisReason } from './wire/outcomes.js';

/** First words of Redis's error replies. */
const BY_CODE: ReadonlyMap<string, RedisReason> = new Map([
  ['READONLY', 'readonly'],
  ['WRONGTYPE', 'wrong_type'],
  ['LOADING', 'loading'],
  ['BUSY', 'busy'],
  ['OOM', 'out_of_memory'],
  ['NOPERM', 'no_permission'],
  ['NOAUTH', 'no_auth'],
  ['WRONGPASS', 'no_auth'],
  ['CLUSTERDOWN', 'cluster_down'],
  ['CROSSSLOT', 'cross_slot'],
  ['MOVED', 'moved'],
  ['ASK', 'moved'],
  ['TRYAGAIN', 'moved'],
  ['MASTERDOWN', 'master_down'],
  ['NOREPLICAS', 'no_replicas'],
  ['NOSCRIPT', 'script'],
]);

/** Texts of replies whose first word is only `ERR`, in the order in which they are tried. */
const BY_TEXT: readonly (readonly [RegExp, RedisReason])[] = [
  [/max number of clients/i, 'max_clients'],
  [/operation not permitted|invalid password|without any password/i, 'no_auth'],
  // Inside a script Redis 7 words an ACL refusal in its own way, and does not begin it with NOPERM.
  [/can't run this command|no permissions|can't access at least one of the keys/i, 'no_permission'],
  // The error of a command inside a script while the cluster is down.
  [/cluster is down/i, 'cluster_down'],
  [/script|lua/i, 'script'],
];

/** The generic code. Such replies are classified by their text. */
const NO_CODE = 'ERR';

/**
 * The first word of a Redis error reply, such as `MISCONF`; undefined for `ERR` and for other texts. If a command failed
 * inside a script, returns the code of that command's error.
 */
export function codeOfReply(message: string): string | undefined {
  // Redis 6 wraps it: "ERR Error running script ... @user_script: 3: -MISCONF Redis is ...".
  const codes = [/^[A-Z]+\b/.exec(message)?.[0], /@user_script:\s?\d+: -?([A-Z]+)\b/.exec(message)?.[1]];
  return codes.find((code) => code !== undefined && code !== NO_CODE);
}

/**
 * Maps the text of a Redis error reply to one of the reasons that client and exporter share. Connection errors are not
 * replies, so the caller classifies them first.
 */
export function reasonOfReply(message: string): RedisReason {
  const code = codeOfReply(message);
  // An error with its own code is not a script error, even if it occurred inside a script.
  if (code !== undefined) return BY_CODE.get(code) ?? 'other';
  return BY_TEXT.find(([pattern]) => pattern.test(message))?.[1] ?? 'other';
}
