import type { PostPort } from '../../../client/emitter/http/batch-sender.js';
import { HttpChannel, type HttpChannelParts } from '../../../client/emitter/http/http-channel.js';
import { judgeAnswer, retry } from '../../../client/emitter/http/response.js';
import {
  AcquireTimeoutError,
  type HttpEmitter,
  LockClient,
  type LockClientOptions,
  type LockConnection,
} from '../../../client/index.js';
import { Warnings } from '../../../client/warnings.js';
import { MAX_NOTES, NOTE_FIELD, NOTES_TTL_MS } from '../../../contract/loss-notes.js';
import { BINDINGS } from '../../../lua/bindings.js';
import type { ScriptArgument } from '../../../lua/connection.js';
import { BUDGET_MS, NOTE_SCRIPT, REFILL_MS } from '../../../lua/note-script.js';
import { decodeReply, type Reply, type Words, wordOf } from '../redis/protocol.js';
import { callTime, modelScript, type ScriptCall } from '../redis/script.js';
import type { EmitterState } from '../scenario.js';
import type { Caller, Locker, Recipe } from './recipe.js';

const NO_HOLD_LIMIT_MS = 1e10;

/** As in fence-life.lua. */
const [LONG_MS, SHORT_MS] = [3_600_000, 20_000];

/** The twins cover locks without a fence, and with a fence of the default life. */
export const ACQUIRE = modelScript(BINDINGS.acquire.source, (call, [key = '', fence = ''], args) => {
  const [token = '', leaseMs = ''] = args;
  const nowUs = callTime(call);
  const holder = call('GET', key);
  if (holder === token) return `own ${nowUs} ${call('GET', fence) ?? '- -'} ${call('PTTL', key)}`;
  if (holder !== null) return `held ${nowUs} ${call('PTTL', key)}`;
  const latest = call('GET', fence);
  const leftMs = latest === null ? 0 : Number(call('PTTL', fence));
  const granted = Math.max(nowUs, Number.parseInt(String(latest ?? 0), 10) + 1);
  const inheritedMs = leftMs > SHORT_MS ? Math.min(leftMs, LONG_MS) : 0;
  if (fence) call('SET', fence, `${granted} ${nowUs}`, 'PX', String(Number(leaseMs) + LONG_MS + inheritedMs));
  call('SET', key, token, 'PX', leaseMs);
  return `granted ${nowUs} ${fence ? granted : '-'}`;
});

interface OwnLock {
  readonly key: string;
  readonly fence: string;
  readonly nowUs: number;
}

function lifeAfterRelease(call: ScriptCall, { fence, nowUs }: OwnLock, inheritedMs: number): number {
  const heldMs = (nowUs - Number(String(call('GET', fence)).split(' ')[1])) / 1000;
  return Math.round(Math.max(inheritedMs - heldMs, SHORT_MS));
}

function ownScript(source: string, act: (call: ScriptCall, lock: OwnLock, args: Words) => string) {
  return modelScript(source, (call, [key = '', fence = ''], args): Reply => {
    const nowUs = callTime(call);
    const holder = call('GET', key);
    if (holder === args[0]) return `${act(call, { key, fence, nowUs: Number(nowUs) }, args)} ${nowUs}`;
    return `${holder === null ? 'expired' : 'stolen'} ${nowUs} ${call('GET', fence) ?? '- -'}`;
  });
}

export const RENEW = ownScript(BINDINGS.renew.source, (call, lock, [, leaseMs = '', fenceLife]) => {
  const { key, fence } = lock;
  const extraMs = Number(call('PTTL', fence)) - LONG_MS;
  if (extraMs > 0) {
    const inheritedMs = Math.max(0, extraMs - Number(call('PTTL', key)));
    const lifeMs =
      fenceLife === 'last'
        ? lifeAfterRelease(call, lock, inheritedMs)
        : Number(leaseMs) + LONG_MS + inheritedMs;
    call('PEXPIRE', fence, String(lifeMs));
  }
  call('PEXPIRE', key, leaseMs);
  return 'renewed';
});

export const RELEASE = ownScript(BINDINGS.release.source, (call, lock) => {
  const { key, fence } = lock;
  const extraMs = Number(call('PTTL', fence)) - LONG_MS;
  const lifeMs =
    extraMs > SHORT_MS ? lifeAfterRelease(call, lock, extraMs - Number(call('PTTL', key))) : SHORT_MS;
  if (extraMs > 0) call('PEXPIRE', fence, String(lifeMs));
  call('DEL', key);
  return 'released';
});

/** Covers only keys with an expiry. */
export const CHECK = modelScript(BINDINGS.check.source, (call, keys, args) => {
  const reply = String(ownScript('', () => 'held').run(call, keys, args));
  return reply.startsWith('held') ? `${reply} ${call('PTTL', keys[0] ?? '')}` : reply;
});

/** Leaves out the search for repeats, which only an exiting process sends, and the limit that `maxmemory` sets. */
const NOTE = modelScript(NOTE_SCRIPT, (call, [key = ''], args) => {
  call('XREVRANGE', key, '+', '-', 'COUNT', String((args.length / 3) * 2 + 10));
  call('INFO', 'memory');
  const [used, spent, taken] = [new Map([['', 0]]), new Map<string, number>(), [] as number[]];
  for (let at = 0; at < args.length; at += 3) {
    const [budget = '', costMs, note = ''] = args.slice(at);
    const usedMs = used.get(budget) ?? Math.max(0, Number(call('PTTL', budget)));
    const isTaken = usedMs <= BUDGET_MS - REFILL_MS;
    used.set(budget, usedMs + (isTaken ? Number(costMs) : 0));
    taken.push(Number(isTaken));
    if (isTaken) call('XADD', key, 'MAXLEN', String(MAX_NOTES), '*', NOTE_FIELD, note);
    if (isTaken && costMs !== '0') spent.set(budget, usedMs + Number(costMs));
  }
  if (taken.includes(1)) call('PEXPIRE', key, String(NOTES_TTL_MS));
  for (const [budget, usedMs] of spent) call('SET', budget, '', 'PX', String(usedMs));
  return taken;
});

export function connectionOf(caller: Pick<Caller, 'send'>, keyPrefix = ''): LockConnection {
  const send = async (...words: ScriptArgument[]) => {
    const reply = await caller.send(...words.map(wordOf));
    if (reply instanceof Error) throw reply;
    return decodeReply(reply, String);
  };
  // As in ioredis, the prefix is read from `this` at each call. The client turns it off in that way for its loss notes,
  // if the connection has `sendCommand`.
  const scriptCommand = (command: string) =>
    function (this: LockConnection, script: string, keyCount: number, ...words: ScriptArgument[]) {
      const { keyPrefix = '' } = this.options;
      const prefixed = words.map((word, at) => (at < keyCount ? keyPrefix + wordOf(word) : word));
      return send(command, script, keyCount, ...prefixed);
    };
  return {
    status: 'ready',
    isCluster: false,
    options: {},
    ...(keyPrefix && { options: { keyPrefix }, sendCommand() {} }),
    on() {},
    off() {},
    connect: () => Promise.resolve(),
    info: (section) => send('INFO', section),
    evalsha: scriptCommand('EVALSHA'),
    eval: scriptCommand('EVAL'),
  };
}

/** The real channel of events, which posts to the exporter without HTTP. */
export function emitterOf(
  caller: Pick<Caller, 'process' | 'chance' | 'report'> & { readonly service?: string | undefined },
  state: EmitterState,
  parts: Partial<HttpChannelParts> = {},
): HttpEmitter {
  const { process: clock, chance } = caller;
  const port: PostPort = {
    post: async (body) => {
      await clock.sleep(1);
      const answer = state === 'heard' && caller.report(JSON.parse(body.toString()));
      return answer ? judgeAnswer(answer.status, JSON.stringify(answer.body)) : retry('is down', 'transient');
    },
    close() {},
  };
  const identity = {
    producer: chance.uuid(),
    startedAtMs: clock.wallMs(),
    app: caller.service ?? 'shop',
    instance: clock.host,
  };
  return {
    sender: { app: identity.app, instance: identity.instance },
    open: (source) =>
      new HttpChannel({
        identity,
        source,
        port,
        clock,
        random: chance.of('emitter').random,
        queueLimit: undefined,
        warnings: new Warnings(() => {}, clock),
        address: 'exporter',
        onClosed() {},
        ...parts,
      }),
  };
}

/** The real lock client, with the clock of its process and with seeded tokens. */
export function clientOf(
  { process, chance }: Pick<Caller, 'process' | 'chance'>,
  options: LockClientOptions,
): LockClient {
  return new LockClient({
    clock: process,
    random: chance.of('client').random,
    fillRandom: (bytes) => void bytes.write(chance.hex(2 * bytes.length), 'hex'),
    // The model of Redis has no twin of the script that joins commands.
    jointCommands: false,
    onWarning() {},
    ...options,
  });
}

function open(caller: Caller, state: EmitterState): Locker {
  const client = clientOf(caller, {
    redis: connectionOf(caller),
    ...(state !== 'none' && { emitter: emitterOf(caller, state) }),
  });
  return {
    acquire: async ({ key, leaseMs, waitMs, isLeftToExpire }) => {
      const options = {
        leaseMs,
        waitMs,
        maxHoldMs: NO_HOLD_LIMIT_MS,
        holdAtLeastMs: isLeftToExpire ? leaseMs : 0,
      };
      const result = waitMs === 0 ? await client.tryAcquire(key, options) : undefined;
      if (result && result.outcome !== 'acquired') return undefined;
      const lease = result?.lease ?? (await client.acquire(key, options).catch(ignoreTimeout));
      if (lease === undefined) return undefined;
      const release = () => lease.release();
      return { keep: async () => (await lease.renew()).outcome === 'renewed', release, leave: release };
    },
    close: () => client.close(),
  };
}

function ignoreTimeout(error: unknown): undefined {
  if (error instanceof AcquireTimeoutError) return undefined;
  throw error;
}

/** The real lock client of this package. Without its reports, the same is owed as for any lock with a random token. */
export function ourClient(state: EmitterState): Recipe {
  return {
    keyOf: (resource, id) => `lock:${resource}:${id}`,
    lateSign: state === 'heard' ? 'report' : 'token',
    scripts: [ACQUIRE, RENEW, RELEASE, NOTE],
    open: (caller) => open(caller, state),
  };
}
