// Lets Node run the TypeScript of test/bench/ and lab/ in place: types are stripped file by file, as `isolatedModules`
// allows, and `./x.js` finds `./x.ts`. Needs esbuild installed.
import { existsSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { transform } from 'esbuild';
import { inlineWorker } from './inline-worker.mjs';

/** @type {import('esbuild').TransformOptions} */
const OPTIONS = {
  loader: 'ts',
  target: 'es2023',
  tsconfigRaw: { compilerOptions: { verbatimModuleSyntax: true } },
};

export function resolve(specifier, context, next) {
  if (!specifier.startsWith('.') || !specifier.endsWith('.js') || !context.parentURL) {
    return next(specifier, context);
  }
  const url = new URL(specifier.replace(/\.js$/, '.ts'), context.parentURL);
  return existsSync(url) ? next(url.href, context) : next(specifier, context);
}

export async function load(url, context, next) {
  if (!url.startsWith('file:') || !url.endsWith('.ts')) return next(url, context);
  const sourcefile = fileURLToPath(url);
  const { code } = await transform(readFileSync(sourcefile, 'utf8'), { ...OPTIONS, sourcefile });
  return { format: 'module', source: await inlineWorker(code, sourcefile), shortCircuit: true };
}
