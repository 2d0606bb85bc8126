import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ModuleKind, ScriptTarget } from 'typescript/sync';
import { typeErrors } from '../../support/type-errors.js';

/** The fenced blocks of a language in a Markdown text. */
export function codeBlocks(markdown: string, language: string): string[] {
  const fence = new RegExp(`^\`\`\`${language}\\n([\\s\\S]*?)^\`\`\`$`, 'gm');
  return [...markdown.matchAll(fence)].map(([, text]) => text ?? '');
}

/** Points an example at the same client in the exporter's package, so that it runs without the client's own package. */
export function withBuiltClient(example: string): string {
  return example.replaceAll("'redis-lock-exporter-client'", "'redis-lock-exporter/client'");
}

/**
 * Compiles a TypeScript text as a user of the package would: with its public entries, strictly. Returns the faults.
 * The file is written inside the package, where its own name resolves to its exports.
 */
export function compileExample(root: string, name: string, text: string): string[] {
  const folder = join(root, '.cache', 'examples');
  mkdirSync(folder, { recursive: true });
  const file = join(folder, `${name}.ts`);
  writeFileSync(file, withBuiltClient(text));
  return typeErrors(file, {
    strict: true,
    noEmit: true,
    skipLibCheck: true,
    module: ModuleKind.NodeNext,
    target: ScriptTarget.ES2025,
    types: ['node'],
  });
}

/** The Markdown files that users read, relative to `root`. */
export function readMarkdown(root: string, path: string): string {
  return readFileSync(join(root, path), 'utf8');
}
