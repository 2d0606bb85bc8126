import { expect, it } from 'vitest';
import { createTokenSource } from '../../../../exporter/http/access.js';
import { FakeClock } from '../../../support/clocks.js';

it('the token file has one token per line, is read again after 2 s, and its last tokens stay valid if it disappears', () => {
  const clock = new FakeClock();
  let text: string | undefined = 'one\r\n\n two \n';
  const tokens = createTokenSource(
    't',
    () => {
      if (text === undefined) throw new Error('gone');
      return text;
    },
    clock,
  );
  expect(tokens()).toEqual(['one', 'two']);
  text = 'three';
  expect(tokens()).toEqual(['one', 'two']);
  clock.jumpMono(2000);
  expect(tokens()).toEqual(['three']);
  text = undefined;
  clock.jumpMono(2000);
  expect(tokens()).toEqual(['three']);
});

it.each([
  ['a comment header', '# Ansible managed\n#\n#old\none\n', ['one']],
  ['bare CR line ends', '# managed\rone\rtwo\r', ['one', 'two']],
  ['byte order marks', '\ufeff# managed\r\n\ufeffone\r\n', ['one']],
  ['indented comments', '  # managed\n\t#old\none', ['one']],
  ['comments after tokens', 'one  # shop\ntwo\t#billing', ['one', 'two']],
  ['// and ; comments', '//\n// managed\n ; managed\none', ['one']],
  ['comment characters in tokens', 'a#b\n//c=\n;d', ['a#b', '//c=', ';d']],
  ['only comments', '# managed\n# old\n', []],
  ['no content yet', '\n', ['old']],
])('reloading a token file with %s yields the right tokens', (_, changed, expected) => {
  const clock = new FakeClock();
  let text = 'old';
  const tokens = createTokenSource('t', () => text, clock);
  expect(tokens()).toEqual(['old']);
  text = changed;
  clock.jumpMono(2000);
  expect(tokens()).toEqual(expected);
});
