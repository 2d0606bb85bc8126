import { describe, expect, it } from 'vitest';
import { ownerDigest } from '../../../../contract/lock-id.js';
import { decodeQuery, decodeStep } from '../../../../lua/exporter/sampling-scripts.js';
import { json, live, stepReply } from '../../../support/sampled-keys.js';

const US = 1_700_000_000_000_000;
const OWNER = ownerDigest('token');
const bytes = (text: string) => Buffer.from(text, 'latin1');

/** The reply of a step with all its keys. */
function readStep(reply: unknown) {
  const { keys, ...facts } = decodeStep(reply);
  return { ...facts, keys: [...keys] };
}

describe('decoding the reply of the scan script (step)', () => {
  it('preserves a cursor above 2^53 and binary key names, and returns each key’s TTL, type and owner', () => {
    const name = '\xff\0{ ';
    const reply = stepReply('18446744073709551615', [
      [name, 5, 'string', 'token'],
      ['b', -1, 'hash'],
      ['c', 7],
    ]);
    expect(readStep(reply)).toMatchObject({
      cursor: '18446744073709551615',
      serverUs: US,
      refused: [],
      found: 3,
      hasDeferred: false,
      keys: [
        { name, reading: live(5, OWNER) },
        { name: 'b', reading: live(null, null, 'hash') },
        { name: 'c', reading: { state: 'there', leftMs: 7, type: null, owner: null } },
      ],
    });
  });

  it('maps negative TTL codes to gone, elsewhere and unreadable', () => {
    const { keys } = readStep(
      stepReply('0', [
        ['a', -2],
        ['b', -3],
        ['c', -4],
      ]),
    );
    expect(keys.map(({ reading }) => reading.state)).toEqual(['gone', 'elsewhere', 'unreadable']);
  });

  const [word, cursor, us, refused, names, readings] = stepReply('0', [['a', 5]]);
  it.each([
    [null],
    [[]],
    [bytes('stepped')],
    [[bytes('granted'), cursor, us, refused, names, readings]],
    [[word, bytes('-1'), us, refused, names, readings]],
    [[word, cursor, bytes('now'), refused, names, readings]],
    [[word, cursor, us, null, names, readings]],
    [[word, cursor, us, refused, bytes('a'), readings]],
    [[word, cursor, us, refused, json([7]), readings]],
    [[word, cursor, us, refused, bytes('["a"'), readings]],
    [[word, cursor, us, refused, names]],
    [[word, cursor, us, refused, names, json([5, false])]],
    [[word, cursor, us, refused, names, json([-5, false, false])]],
    [[word, cursor, us, refused, names, json(['5', false, false])]],
    [[word, cursor, us, refused, names, json([5, 7, false])]],
    [[word, cursor, us, refused, names, json([5, false, 7])]],
    [[word, cursor, us, refused, names, json([5, 'hash', [7]])]],
  ])('throws bad_reply for the malformed reply %j', (reply) => {
    expect(() => readStep(reply)).toThrow(expect.objectContaining({ id: 'bad_reply' }));
  });

  it('throws an error that names the argument that the script rejected', () => {
    expect(() => readStep(bytes('bad_argument count'))).toThrow(/count/);
  });
});

describe('decoding the reply of the script that reads keys by name (query)', () => {
  it('returns the readings in request order', () => {
    const readings = json([5, true, 'token', -2, false, false]);
    expect(decodeQuery([bytes('queried'), US, bytes(''), readings], 2)).toMatchObject({
      serverUs: US,
      readings: [live(5, OWNER), { state: 'gone' }],
    });
  });

  it('throws bad_reply when the number of readings differs from the number of keys', () => {
    const reply = [bytes('queried'), US, bytes(''), json([5, false, false])];
    expect(() => decodeQuery(reply, 2)).toThrow(expect.objectContaining({ id: 'bad_reply' }));
  });
});
