import { nameScript, type Script } from '../../../lua/connection.js';
import type { Reply, Words } from './protocol.js';

/** `redis.pcall`: an error is a reply. */
export type ScriptCall = (...words: Words) => Reply;

/** A Lua script with its twin, which the model runs in its place. `real-redis.test.ts` compares the two. */
export interface ModelScript extends Script {
  readonly run: (call: ScriptCall, keys: Words, args: Words) => Reply;
}

export function modelScript(source: string, run: ModelScript['run']): ModelScript {
  return { ...nameScript(source), run };
}

/** Calls TIME, and returns it in µs. */
export function callTime(call: ScriptCall): number {
  const [seconds, micros] = call('TIME') as readonly string[];
  return Number(seconds) * 1e6 + Number(micros);
}
