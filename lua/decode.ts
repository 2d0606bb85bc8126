import { RedisLockError } from '../contract/errors.js';
import type {
  AcquireReply,
  CheckReply,
  Held,
  NotOwned,
  ReleaseReply,
  RenewReply,
  WrongType,
} from './replies.js';

/** Format of a script's reply: a status word, then fields that are each a number, `-` for none, `lock` or `fence`. */
const STATUS = /^[a-z_]+(?: (?:\d{1,16}|-|lock|fence))+$/;

type Field = string | undefined;

/**
 * One decoder for each status word of a script, with one parameter for each field of that reply. A test checks that
 * these status words match the script's code and its header comment.
 */
type Decoders<Reply extends { word: string }> = Record<Reply['word'], (...fields: Field[]) => Reply>;

const held = (us: Field, left: Field): Held => ({
  word: 'held',
  serverUs: whole(us),
  leftMs: wholeOrNone(left),
});

const wrongType = (of: Field): WrongType => {
  if (of !== 'lock' && of !== 'fence') throw badReply();
  return { word: 'wrong_type', of };
};

const notOwned = (word: NotOwned['word'], us: Field, fence: Field, grantUs: Field): NotOwned => ({
  word,
  serverUs: whole(us),
  latestFence: wholeOrNone(fence),
  latestGrantUs: wholeOrNone(grantUs),
});

const NOT_OWNED_DECODERS: Decoders<NotOwned | WrongType> = {
  expired: (us, fence, grantUs) => notOwned('expired', us, fence, grantUs),
  stolen: (us, fence, grantUs) => notOwned('stolen', us, fence, grantUs),
  wrong_type: wrongType,
};

export const ACQUIRE_DECODERS: Decoders<AcquireReply> = {
  granted: (us, fence) => ({ word: 'granted', serverUs: whole(us), fence: wholeOrNone(fence) }),
  own: (us, fence, grantUs, left) => ({
    word: 'own',
    serverUs: whole(us),
    fence: wholeOrNone(fence),
    grantUs: wholeOrNone(grantUs),
    leftMs: wholeOrNone(left),
  }),
  held,
  wrong_type: wrongType,
};

/** Replies of `forms/operations.lua`. */
const FORM_ACQUIRE_DECODERS: Decoders<AcquireReply> & Record<string, (...fields: Field[]) => AcquireReply> = {
  ...ACQUIRE_DECODERS,
  granted: (us, fence, holders) => ({ ...ACQUIRE_DECODERS.granted(us, fence), holders: whole(holders) }),
  own: (us, fence, grantUs, left, holders) => ({
    ...ACQUIRE_DECODERS.own(us, fence, grantUs, left),
    holders: whole(holders),
  }),
  queued: (us, left, position, ticket, firstTicket) => ({
    ...held(us, left),
    position: wholeOrNone(position),
    ticket: wholeOrNone(ticket),
    firstTicket: wholeOrNone(firstTicket),
  }),
};

export const RENEW_DECODERS: Decoders<RenewReply> = {
  renewed: (us) => ({ word: 'renewed', serverUs: whole(us) }),
  ...NOT_OWNED_DECODERS,
};

export const RELEASE_DECODERS: Decoders<ReleaseReply> = {
  released: (us) => ({ word: 'released', serverUs: whole(us) }),
  ...NOT_OWNED_DECODERS,
};

export const CHECK_DECODERS: Decoders<CheckReply> = { held, ...NOT_OWNED_DECODERS };

/**
 * Makes a reader of one script's replies: a status word and its fields, divided by spaces.
 * The reader throws a RedisLockError: `bad_reply`, or `invalid_option` when the script refused an argument.
 */
export function decoder<Reply extends { word: string }>(
  decoders: Decoders<Reply>,
): (reply: unknown) => Reply {
  const readers = new Map<Field, (...fields: Field[]) => Reply>(Object.entries(decoders));
  return (reply) => {
    if (typeof reply !== 'string') throw badReply();
    const words = reply.split(' ');
    const read = STATUS.test(reply) ? readers.get(words[0]) : undefined;
    if (read === undefined) throw refusalOf(reply);
    if (read.length !== words.length - 1) throw badReply();
    return read(words[1], words[2], words[3], words[4], words[5]);
  };
}

export const decodeAcquire = decoder(ACQUIRE_DECODERS);
export const decodeFormAcquire = decoder<AcquireReply>(FORM_ACQUIRE_DECODERS);
export const decodeRenew = decoder(RENEW_DECODERS);
export const decodeRelease = decoder(RELEASE_DECODERS);
export const decodeCheck = decoder(CHECK_DECODERS);

function whole(text: Field): number {
  const value = Number(text);
  if (!Number.isSafeInteger(value)) throw badReply();
  return value;
}

function wholeOrNone(text: Field): number | null {
  return text === '-' ? null : whole(text);
}

/** The error for a reply that cannot be decoded. Its message does not quote the reply. */
export function badReply(): RedisLockError {
  return new RedisLockError('bad_reply', 'A script returned something unknown');
}

/** The error for a reply without a known status word: `invalid_option` for `bad_argument`, otherwise `bad_reply`. */
export function refusalOf(reply: string): RedisLockError {
  const [, name] = /^bad_argument ([A-Za-z]{1,32})$/.exec(reply) ?? [];
  if (name === undefined) return badReply();
  return new RedisLockError('invalid_option', `A script refused ${name}: it is out of range`);
}
