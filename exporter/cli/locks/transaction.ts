import {
  decodeFree,
  type FreeReply,
  freeCommand,
  type Read,
  type Words,
  type Write,
} from '../../../lua/exporter/free-lock.js';
import { UnlockRefused } from '../../libraries/unlock.js';
import type { SampledNode } from '../../redis/deployment.js';
import { StepFailure } from '../../redis/errors.js';

/** Errors caused by missing ACL permissions (below: by keys in another cluster slot), and not by the server's state. */
const FORBIDDEN = /NOPERM|ACL failure|can't (?:run|access)|no permissions/i;
const OTHER_SLOT = /^(?:CROSSSLOT|MOVED)/;

/**
 * An optimistic transaction on one server. `read` records each reply, and `commit` runs a script that writes only if
 * all these replies are still the same. Methods reject with StepFailure or UnlockRefused.
 */
export class Transaction {
  readonly #node: SampledNode;
  readonly #reads: Read[] = [];

  constructor(node: SampledNode) {
    this.#node = node;
  }

  async read(command: Words): Promise<readonly string[]> {
    const answer = decode(await this.#send(command), command);
    if (answer.word !== 'read') throw new StepFailure('bad_reply');
    this.#reads.push({ command, reply: answer.reply });
    return answer.reply;
  }

  /**
   * Reads without recording the reply, so `commit` does not check it. Returns an empty reply if Redis refuses the
   * command.
   */
  async peek(command: Words): Promise<readonly string[]> {
    const reply = await this.#send(command);
    const answer = reply instanceof Error ? undefined : decodeFree(reply);
    return answer?.word === 'read' ? answer.reply : [];
  }

  /** @returns false if a reply has changed, or a key under WATCH was written. Then nothing was written */
  async commit(writes: readonly Write[], { isWatching = false } = {}): Promise<boolean> {
    const script = freeCommand(this.#reads, writes);
    const reply = isWatching ? await this.#sendInMulti(script) : (await this.#node.ask([script])).replies[0];
    if (reply === null) return false;
    const answer = decode(reply);
    if (answer.word === 'refused') throw forbidden(writes[answer.index]?.command);
    return answer.word === 'done';
  }

  async #send(command: Words): Promise<unknown> {
    return (await this.#node.ask([freeCommand([{ command }], [])])).replies[0];
  }

  async #sendInMulti(script: ReturnType<typeof freeCommand>): Promise<unknown> {
    const [, queued, results] = (await this.#node.ask([['MULTI'], script, ['EXEC']])).replies;
    if (queued instanceof Error) return queued;
    return Array.isArray(results) ? results[0] : results;
  }
}

function decode(reply: unknown, command?: Words): FreeReply {
  if (reply instanceof Error) throw failureOf(reply, command);
  return decodeFree(reply);
}

function failureOf(error: Error, command: Words | undefined): Error {
  if (FORBIDDEN.test(error.message)) return forbidden(command);
  if (error.message.startsWith('WRONGTYPE'))
    return new UnlockRefused('a key of this lock has another type than its library writes');
  if (OTHER_SLOT.test(error.message))
    return new UnlockRefused(
      'the keys of this lock are not in one slot of one node, so no single step can free it',
    );
  return StepFailure.of(error);
}

function forbidden(command: Words | undefined): UnlockRefused {
  const what = command ? command.slice(0, 2).join(' ') : 'all keys of the lock';
  return new UnlockRefused(
    `the unlock needs a script with ${what}, which this login may not run. Use the application's login`,
  );
}
