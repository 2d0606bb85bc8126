import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { codeBlocks, compileExample, readMarkdown } from '../../unit/docs/examples.js';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));

describe('TypeScript examples in the documentation', () => {
  const blocks = ['docs/client.md', 'docs/reference/lock-types.md'].flatMap((path) =>
    codeBlocks(readMarkdown(ROOT, path), 'ts').map((text, index) => [`${path} ${index + 1}`, text] as const),
  );

  it('at least one example is found to compile', () => {
    expect(blocks.length).toBeGreaterThan(0);
  });

  it.each(blocks)('the code block "%s" (file and block number) compiles', (name, text) => {
    expect(compileExample(ROOT, name.replaceAll(/\W/g, '-'), text)).toEqual([]);
  });

  it('the check reports an example that calls a method which does not exist', () => {
    const text = "import { LockClient } from 'redis-lock-exporter/client';\nLockClient.nothing();\n";
    expect(compileExample(ROOT, 'broken', text)).toEqual([expect.stringContaining('nothing')]);
  });
});
