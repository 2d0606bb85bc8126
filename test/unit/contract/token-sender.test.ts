import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { isShared, LOCK_FORMS, type LockForm, tokenSuffix } from '../../../contract/forms.js';
import { hasMinimumHold, isFiniteWork } from '../../../contract/token-mark.js';
import { senderOfToken, senderTag } from '../../../contract/token-sender.js';
import { isRandom } from '../../../exporter/inference/trace/rules/tokens.js';
import { LockReader } from '../../../exporter/libraries/lock-reader.js';
import { LockRecognizer } from '../../../exporter/libraries/recognizer.js';

const START = 'rle~x7Kq-Zp2_Lm9Vb4Tc8Wd1Yf6';
const SHOP = { app: 'shop', instance: 'pod-1' };

function tokenOf(sender: typeof SHOP, form?: LockForm, start = START): string {
  const owner = form === 'reentrant' ? '0123456789abcdef' : undefined;
  return start + tokenSuffix(form, owner, senderTag(sender));
}

function factsOf(token: string, form?: LockForm, reader = new LockReader(new LockRecognizer())) {
  const content = isShared(form)
    ? { type: 'zset', reply: [Buffer.from(token), Buffer.from('9000')] }
    : { type: 'string', reply: Buffer.from(token) };
  return reader.read('lock:a', { state: 'there', leftMs: 5000, owner: null, ...content }, 0)?.facts;
}

describe.each([undefined, ...LOCK_FORMS])('the token of lock type %s', (form) => {
  it.each([
    SHOP,
    { app: 'my shop:eu', instance: 'ip-10-0-0-1.ec2.internal_7' },
    { app: '订单', instance: 'pöd~🔒%41_41' },
    { app: 'read', instance: 'x.read' },
    { app: 'a'.repeat(64), instance: '<b>"$(id)"' },
  ])('names %j, and is still recognised', (sender) => {
    const token = tokenOf(sender, form);
    const library = form ? `rle-${form}` : 'redis-lock-exporter';
    expect(factsOf(token, form)).toMatchObject({ library, reports: 'yes', owner: { sender } });
    expect(isRandom(token)).toBe(true);
  });

  it('keeps the marks of a minimum hold and of finite work', () => {
    const marked = (mark: string) => tokenOf(SHOP, form, `rle~${mark}${START.slice(8)}`);
    expect([marked('min-'), marked('job-')].map(hasMinimumHold)).toEqual([true, false]);
    expect([marked('min-'), marked('job-')].map(isFiniteWork)).toEqual([false, true]);
  });

  it('is short and readable by the scripts, whatever the names are', () => {
    const name = fc.string({ unit: 'binary', minLength: 1, maxLength: 300, size: 'max' });
    fc.assert(
      fc.property(name, name, (app, instance) => {
        const token = tokenOf({ app, instance }, form);
        expect(token).toMatch(/^[\w~.-]{1,256}$/);
        expect(/^[\w~-]+\.([a-z]+)/.exec(token)?.[1]).toBe(form);
        expect(senderOfToken(token)).toBeDefined();
      }),
    );
  });
});

it('cuts a long name in its middle, so that two pods still differ', () => {
  const instance = `${'节点'.repeat(25)}-7f3k`;
  expect(senderOfToken(tokenOf({ ...SHOP, instance }))).toEqual({
    app: 'shop',
    instance: '节点节点…节点节点-7f3k',
  });
});

it('leaves a token as it is without a sender', () => {
  expect([senderTag(undefined), senderTag({ app: '', instance: 'pod-1' })]).toEqual(['', '']);
  expect([tokenSuffix(undefined), tokenSuffix('fair'), tokenSuffix('reentrant', 'ab')]).toEqual([
    '',
    '.fair',
    '.reentrant.ab',
  ]);
});

it.each([
  ['an older client’s token', START],
  ['a value without our mark', `${START.slice(4)}.~shop~pod-1`],
  ['a value with a short random part', 'rle~abc.~shop~pod-1'],
  ['a third name', `${START}.~shop~pod-1~secret`],
  ['an empty name', `${START}.~~pod-1`],
  ['a raw space', `${START}.~my shop~pod-1`],
  ['an encoded line break', `${START}.~shop_0a~pod-1`],
  ['an encoded escape character', `${START}.~shop~_1b_5b2J`],
  ['invalid UTF-8', `${START}.~shop~_ff`],
  ['a broken escape', `${START}.~shop_~pod-1`],
  ['a name that is too long', `${START}.~shop~${'a'.repeat(97)}`],
])('reads no name from %s', (_, value) => {
  expect(senderOfToken(value)).toBeUndefined();
  expect(factsOf(value)?.owner?.sender).toBeUndefined();
});

it('keeps one facts object for all locks of a process', () => {
  const reader = new LockReader(new LockRecognizer());
  const [first, second, other] = [
    tokenOf(SHOP),
    tokenOf(SHOP, undefined, `rle~${'A'.repeat(24)}`),
    tokenOf({ ...SHOP, instance: 'pod-2' }),
  ].map((token) => factsOf(token, undefined, reader));
  expect(second).toBe(first);
  expect(other?.owner).toEqual({ sender: { app: 'shop', instance: 'pod-2' } });
});
