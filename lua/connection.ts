import { createHash } from 'node:crypto';

export type ScriptArgument = string | Buffer | number;

/**
 * The methods that the lock scripts call on a connection. ioredis's `Redis` and `Cluster` (5 and later) have it, as
 * does any other object of this shape.
 */
export interface ScriptConnection {
  evalsha(sha: string, numberOfKeys: number, ...keysAndArgs: ScriptArgument[]): Promise<unknown>;
  eval(script: string, numberOfKeys: number, ...keysAndArgs: ScriptArgument[]): Promise<unknown>;
}

/** Connection to one server for the scripts without keys. Replies are Buffers, because key names are bytes. */
export interface SampleConnection {
  callBuffer(command: string, ...args: ScriptArgument[]): Promise<unknown>;
}

/** The text of a script and the name under which Redis caches it. */
export interface Script {
  source: string;
  /** SHA-1 of the source in hex. */
  sha: string;
}

/** Matches a Lua line that is empty or has only a comment. Our scripts have no block comments or multi-line strings. */
const LINE_WITHOUT_CODE = /^ *(?:--.*)?\n/gm;

/**
 * Prepares a script for Redis: removes its comment lines, and computes the SHA-1 for EVALSHA. Exporters recognise some
 * of our scripts in MONITOR output by their SHA-1, so neither a comment nor CRLF line endings may change it.
 */
export function nameScript(text: string): Script {
  const source = text.replaceAll('\r\n', '\n').replace(LINE_WITHOUT_CODE, '');
  return { source, sha: createHash('sha1').update(source).digest('hex') };
}

/**
 * Runs a script with EVALSHA, and falls back to EVAL on NOSCRIPT. That happens after a restart, a failover or SCRIPT
 * FLUSH, and once on each node of a cluster. NOSCRIPT means that nothing ran, so the EVAL never repeats a write. Other
 * errors pass through unchanged.
 *
 * Not `async`, because each extra promise measurably slows down a single caller.
 */
export function runScript<Reply>(
  connection: ScriptConnection,
  script: Script,
  keys: readonly (string | Buffer)[],
  args: readonly ScriptArgument[],
  decode: (reply: unknown) => Reply,
): Promise<Reply> {
  return connection.evalsha(script.sha, keys.length, ...keys, ...args).then(decode, (error: unknown) => {
    if (!isNoScript(error)) throw error;
    return connection.eval(script.source, keys.length, ...keys, ...args).then(decode);
  });
}

/** {@link runScript} for a script without keys, with replies as Buffers. */
export function runKeylessScript<Reply>(
  connection: SampleConnection,
  script: Script,
  args: readonly ScriptArgument[],
  decode: (reply: unknown) => Reply,
): Promise<Reply> {
  return connection.callBuffer('EVALSHA', script.sha, 0, ...args).then(decode, (error: unknown) => {
    if (!isNoScript(error)) throw error;
    return connection.callBuffer('EVAL', script.source, 0, ...args).then(decode);
  });
}

function isNoScript(error: unknown): boolean {
  return Error.isError(error) && error.message.startsWith('NOSCRIPT');
}
