// For `registerHooks`. Lets Node run the TypeScript of test/bench/ and lab/ in place: `./x.js` finds `./x.ts`, and a
// worker's module is inlined. Needs esbuild installed.
import { existsSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { transformSync } from 'esbuild';
import { inlineWorker } from './inline-worker.mjs';

/** @type {import('esbuild').TransformOptions} */
const OPTIONS = {
  loader: 'ts',
  target: 'node26',
  tsconfigRaw: { compilerOptions: { verbatimModuleSyntax: true } },
};

export function resolve(specifier, context, next) {
  const { parentURL } = context;
  if (!/^\..*\.js$/.test(specifier) || !parentURL || parentURL.includes('/node_modules/'))
    return next(specifier, context);
  const url = new URL(specifier.replace(/\.js$/, '.ts'), parentURL);
  return next(existsSync(url) ? url.href : specifier, context);
}

export function load(url, context, next) {
  if (!url.startsWith('file:') || !url.endsWith('.ts')) return next(url, context);
  const sourcefile = fileURLToPath(url);
  const { code } = transformSync(readFileSync(sourcefile, 'utf8'), { ...OPTIONS, sourcefile });
  return { format: 'module', source: inlineWorker(code, sourcefile), shortCircuit: true };
}
