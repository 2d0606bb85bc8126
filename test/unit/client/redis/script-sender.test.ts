import type { Redis } from 'ioredis';
import { beforeEach, describe, expect, it } from 'vitest';
import { RedisRun } from '../../../../client/redis/redis-run.js';
import { type Caller, MAX_JOINT_CALLS, ScriptSender } from '../../../../client/redis/script-sender.js';
import type { JointReply } from '../../../../lua/joint-script.js';
import type { AcquireReply, CheckReply, ReleaseReply, RenewReply } from '../../../../lua/replies.js';
import type { LockScripts } from '../../../../lua/scripts.js';

const released = { word: 'released', serverUs: 1 } as const;
const argsOf = (key: string) => ({
  key,
  fenceKey: null,
  token: `token of ${key}`,
  leaseMs: 1000,
  fenceTtlMs: 1000,
});
/** One call, and the promise of its answer. */
function send<Reply>(toSender: (caller: Caller<Reply>) => void, state = { isUnanswered: true }) {
  return new Promise<Reply>((onReply, onError) => {
    toSender({
      get isUnanswered() {
        return state.isUnanswered;
      },
      onReply,
      onError,
    });
  });
}

const acquire = (sender: ScriptSender, key: string, state?: { isUnanswered: boolean }) =>
  send<AcquireReply>((caller) => sender.acquire(argsOf(key), caller), state);
const release = (sender: ScriptSender, key: string) =>
  send<ReleaseReply>((caller) => sender.release(argsOf(key), 0, caller));

/** One connection to a server that surely has all keys. */
const wholeRun = () => Object.assign(new RedisRun({ isCluster: false }), { id: 'run1', hasAllKeys: true });
const turnEnd = () => new Promise<void>((resolve) => setImmediate(resolve));

function replyError(message: string): Error {
  return Object.assign(new Error(message), { name: 'ReplyError' });
}

describe('ScriptSender, which batches lock script calls', () => {
  let sent: string[];
  /** Answers to joint commands, in turn; the default grants and releases everything. */
  let answers: (() => Promise<JointReply[]>)[];
  let redisRuns: { current: RedisRun; stop: () => void };

  const scripts = (): LockScripts => {
    const note = <Reply>(text: string, reply: Reply) => {
      sent.push(text);
      return Promise.resolve(reply);
    };
    return {
      acquire: (_, { key }) => note(`acquire ${key}`, { word: 'granted', serverUs: 1, fence: null }),
      release: (_, { key }) => note(`release ${key}`, released),
      renew: (_, { key }) => note(`renew ${key}`, { word: 'renewed', serverUs: 1 }),
      check: (_, { key }) => note(`check ${key}`, { word: 'held', serverUs: 1, leftMs: 1 }),
      sample: () => Promise.reject(new Error('not used')),
      together: (_, calls) => {
        sent.push(calls.map(({ script, args }) => `${script} ${args.key}`).join(' + '));
        return answers.shift()?.() ?? Promise.resolve(calls.map(() => released));
      },
    };
  };
  const make = (own: LockScripts = scripts(), joins = true) =>
    new ScriptSender({} as Redis, own, redisRuns, { jointCommands: joins });

  beforeEach(() => {
    sent = [];
    answers = [];
    redisRuns = { current: wholeRun(), stop: () => {} };
  });

  it('sends each call immediately when no other call is in flight', async () => {
    const sender = make();
    for (const key of ['a', 'b', 'c']) {
      const answer = acquire(sender, key);
      expect(sent.at(-1)).toBe(`acquire ${key}`);
      await answer;
    }
  });

  it.each([
    ['has succeeded', () => Promise.resolve([released, released])],
    ['has failed', () => Promise.reject(new Error('Connection is closed.'))],
    [
      'was refused with NOPERM and its calls were resent one by one',
      () => Promise.reject(replyError('NOPERM No permissions')),
    ],
  ])('goes back to sending a single call immediately after a batch %s', async (_, answer) => {
    answers = [answer];
    const sender = make();
    await Promise.allSettled(['a', 'b', 'c'].map((key) => acquire(sender, key)));
    void acquire(sender, 'd');
    expect(sent.at(-1)).toBe('acquire d');
  });

  it('batches calls made while another is in flight, and sends them in order at the end of the tick', async () => {
    const sender = make();
    const answers = [acquire(sender, 'a'), release(sender, 'b'), acquire(sender, 'b'), acquire(sender, 'c')];
    expect(sent).toEqual(['acquire a']);
    await Promise.all(answers);
    expect(sent).toEqual(['acquire a', 'release b + acquire b + acquire c']);
  });

  it('sends a single queued call as a plain command, not as a batch', async () => {
    const sender = make();
    await Promise.all([acquire(sender, 'a'), release(sender, 'b')]);
    expect(sent).toEqual(['acquire a', 'release b']);
  });

  it('sends a full batch without waiting for the end of the tick', () => {
    const sender = make();
    for (let index = 0; index <= 2 * MAX_JOINT_CALLS; index += 1) void acquire(sender, `${index}`);
    expect(sent.length).toBe(3);
  });

  it('sends queued calls before a later check or renewal', async () => {
    const sender = make();
    const calls = ['a', 'b', 'c'].map((key) => release(sender, key));
    void send<CheckReply>((caller) => sender.check(argsOf('d'), caller));
    void send<RenewReply>((caller) => sender.renew(argsOf('e'), caller));
    expect(sent).toEqual(['release a', 'release b + release c', 'check d', 'renew e']);
    await Promise.all(calls);
  });

  it.each<[string, { hasAllKeys?: boolean; hasTogether?: boolean; joins?: boolean }]>([
    ['to a server that may own only some of the keys, such as a Cluster node', { hasAllKeys: false }],
    ['when the scripts have no batch variant', { hasTogether: false }],
    ['when jointCommands is false', { joins: false }],
  ])('does not batch calls %s', async (_, { hasAllKeys = true, hasTogether = true, joins = true }) => {
    const { together, ...without } = scripts();
    redisRuns.current.hasAllKeys = hasAllKeys;
    const sender = make(hasTogether && together ? { ...without, together } : without, joins);
    await Promise.all(['a', 'b', 'c'].map((key) => acquire(sender, key)));
    expect(sent).toEqual(['acquire a', 'acquire b', 'acquire c']);
  });

  it.each([
    ['succeeded', () => Promise.resolve([released, released]), 'fulfilled'],
    ['failed', () => Promise.reject(new Error('Connection is closed.')), 'rejected'],
  ])(
    'settles the other calls of a batch when one caller’s callback throws (batch %s)',
    async (_, answer, status) => {
      answers = [answer];
      const sender = make();
      const broken = () => {
        throw new Error('a clock that throws');
      };
      void acquire(sender, 'a');
      sender.release(argsOf('b'), 0, { isUnanswered: true, onReply: broken, onError: broken });
      expect(await Promise.allSettled([release(sender, 'c')])).toMatchObject([{ status }]);
    },
  );

  it('rejects only the call that failed within a batch', async () => {
    answers = [() => Promise.resolve([released, replyError('OOM command not allowed')])];
    const sender = make();
    const settled = await Promise.allSettled(['a', 'b', 'c'].map((key) => release(sender, key)));
    expect(settled.map(({ status }) => status)).toEqual(['fulfilled', 'fulfilled', 'rejected']);
  });

  it('resends the calls of a rejected batch one by one, except those whose caller has given up', async () => {
    // The refusal comes in a later turn, as it would from a server.
    const refuse = () => Promise.reject(replyError('NOPERM No permissions to access a key'));
    answers = [() => turnEnd().then(turnEnd).then(refuse)];
    const sender = make();
    const gone = { isUnanswered: true };
    const calls = [
      acquire(sender, 'a'),
      acquire(sender, 'b'),
      acquire(sender, 'c', gone),
      acquire(sender, 'd'),
    ];
    await turnEnd();
    gone.isUnanswered = false;
    const settled = await Promise.allSettled(calls);
    expect(sent).toEqual(['acquire a', 'acquire b + acquire c + acquire d', 'acquire b', 'acquire d']);
    expect(settled.map(({ status }) => status)).toEqual(['fulfilled', 'fulfilled', 'rejected', 'fulfilled']);
  });

  it('stops batching after a batch is rejected, until the next reconnect', async () => {
    answers = [
      () => turnEnd().then(() => Promise.reject(replyError('CROSSSLOT Keys don’t hash to the same slot'))),
    ];
    const sender = make();
    const first = ['x', 'y', 'z'].map((key) => acquire(sender, key));
    await turnEnd();
    // Gathered while the refusal is on its way, and then followed by one that is sent at once.
    void Promise.resolve().then(() => release(sender, 'w'));
    await Promise.all(first);
    sent = [];
    const three = () => Promise.all(['b', 'c', 'd'].map((key) => acquire(sender, key)));
    await three();
    expect(sent).toEqual(['acquire b', 'acquire c', 'acquire d']);
    redisRuns.current = wholeRun();
    sent = [];
    await three();
    expect(sent).toEqual(['acquire b', 'acquire c + acquire d']);
  });

  it('sends queued calls before a new one when batching is disabled in the middle of a tick', async () => {
    const sender = make();
    void acquire(sender, 'a');
    void acquire(sender, 'b');
    redisRuns.current.hasAllKeys = false;
    void release(sender, 'b');
    expect(sent).toEqual(['acquire a', 'acquire b', 'release b']);
    await turnEnd();
    expect(sent.length).toBe(3);
  });

  it.each([
    'READONLY You can’t write against a read only replica.',
    'LOADING Redis is loading the dataset in memory',
    'ERR upstream failure',
  ])('rejects every call of a batch with the error %s, and resends none', async (message) => {
    answers = [() => Promise.reject(replyError(message))];
    const sender = make();
    const settled = await Promise.allSettled(['a', 'b', 'c'].map((key) => release(sender, key)));
    expect(settled).toMatchObject([
      { status: 'fulfilled' },
      { status: 'rejected', reason: { message } },
      { status: 'rejected', reason: { message } },
    ]);
    expect(sent).toEqual(['release a', 'release b + release c']);
  });

  it('rejects single and batched calls when the connection throws synchronously, and still sends later calls', async () => {
    const broken = () => {
      throw new Error('broken');
    };
    const sender = make({ ...scripts(), acquire: broken, together: broken });
    for (let round = 0; round < 2; round += 1) {
      const settled = await Promise.allSettled(['a', 'b', 'c'].map((key) => acquire(sender, key)));
      expect(settled.map(({ status }) => status)).toEqual(['rejected', 'rejected', 'rejected']);
    }
    await release(sender, 'd');
    expect(sent).toEqual(['release d']);
  });

  it('does not resend a batch after the connection broke, because it may have been executed', async () => {
    answers = [() => Promise.reject(new Error('Connection is closed.'))];
    const sender = make();
    const settled = await Promise.allSettled(['a', 'b', 'c'].map((key) => release(sender, key)));
    expect(settled.map(({ status }) => status)).toEqual(['fulfilled', 'rejected', 'rejected']);
    expect(sent).toEqual(['release a', 'release b + release c']);
  });
});
