import { readdirSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { readMarkdown } from './examples.js';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));
const wordsIn = (page: string) => readMarkdown(ROOT, page).trim().split(/\s+/).length;

it('the manual has at most 45,000 words with the README, and the way to production at most 1,200', () => {
  const pages = readdirSync(`${ROOT}/docs`, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.md'))
    .map((name) => `docs/${name}`);
  expect(['README.md', ...pages].reduce((sum, page) => sum + wordsIn(page), 0)).toBeLessThanOrEqual(45_000);
  expect(wordsIn('docs/production.md')).toBeLessThanOrEqual(1200);
});
