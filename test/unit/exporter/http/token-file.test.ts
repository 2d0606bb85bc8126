import { expect, it } from 'vitest';
import { createTokenSource } from '../../../../exporter/http/access.js';
import { FakeClock } from '../../../support/clocks.js';

it('one token a line; the file is read again after a while, and a lost file leaves the last tokens in force', () => {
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
  ['a header', '# Ansible managed\n#\n#old\none\n', ['one']],
  ['bare CR line ends', '# managed\rone\rtwo\r', ['one', 'two']],
  ['byte order marks', '\ufeff# managed\r\n\ufeffone\r\n', ['one']],
  ['indented comments', '  # managed\n\t#old\none', ['one']],
  ['comments after tokens', 'one  # shop\ntwo\t#billing', ['one', 'two']],
  ['headers in other styles', '//\n// managed\n ; managed\none', ['one']],
  ['comment characters in tokens', 'a#b\n//c=\n;d', ['a#b', '//c=', ';d']],
  ['only comments', '# managed\n# old\n', []],
  ['nothing yet', '\n', ['old']],
])('reloads a file with %s', (_, changed, expected) => {
  const clock = new FakeClock();
  let text = 'old';
  const tokens = createTokenSource('t', () => text, clock);
  expect(tokens()).toEqual(['old']);
  text = changed;
  clock.jumpMono(2000);
  expect(tokens()).toEqual(expected);
});
