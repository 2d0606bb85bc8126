import { readdirSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { readMarkdown } from './examples.js';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));
const english = readMarkdown(ROOT, 'README.md');
const chinese = readMarkdown(ROOT, 'README.zh.md');

/** What a person types or copies: code blocks without their comments, and code within sentences. */
function commandsIn(markdown: string): string[] {
  const blocks = [...markdown.matchAll(/^ *```(?!text)\w+\n([\s\S]*?)^ *```$/gm)].map(
    ([, text = '']) => text,
  );
  const lines = blocks.flatMap((text) => text.split('\n')).map((line) => line.replace(/ +(#|\/\/) .*/, ''));
  return [...lines, ...[...proseOf(markdown).matchAll(/`[^`]+`/g)].map(([text]) => text).toSorted()];
}

/** Every number in sentences and tables, in order of size. */
function figuresIn(markdown: string): string[] {
  return [
    ...proseOf(markdown)
      .replaceAll(/\]\([^)]*\)/g, '')
      .matchAll(/\d+([.,]\d+)*/g),
  ]
    .map(([figure]) => figure)
    .toSorted();
}

const proseOf = (markdown: string) => markdown.replaceAll(/^ *```[\s\S]*?^ *```$/gm, '');
const linksIn = (markdown: string) => [...markdown.matchAll(/\]\(([^)]+)\)/g)].map(([, link]) => link);

it('no document runs npx redis-lock-exporter before installing it, because npx would query the registry', () => {
  const pages = readdirSync(`${ROOT}/docs`, { recursive: true, encoding: 'utf8' }).map(
    (name) => `docs/${name}`,
  );
  for (const page of ['README.md', ...pages.filter((name) => name.endsWith('.md'))]) {
    const [before, after] = readMarkdown(ROOT, page).split('npx redis-lock-exporter');
    if (after !== undefined)
      expect(before, page).toMatch(/npm install \.\/redis-lock-exporter|quick-start\.md#install/);
  }
});

describe('README.zh.md', () => {
  it('has the same commands and code as README.md', () =>
    expect(commandsIn(chinese)).toEqual(commandsIn(english)));
  it('has the same numbers as README.md', () => expect(figuresIn(chinese)).toEqual(figuresIn(english)));
  it('has the same links and images as README.md', () =>
    expect(linksIn(chinese).slice(1).toSorted()).toEqual(linksIn(english).slice(1).toSorted()));
});

it('the README comparison extracts commands without their comments, and numbers only from prose', () => {
  const text = 'About 30 MB, `npm start`\n```sh\nnpm test # checks 5 things\n```\n';
  expect(commandsIn(text)).toEqual(['npm test', '', '`npm start`']);
  expect(figuresIn(text)).toEqual(['30']);
});
