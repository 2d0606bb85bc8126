// A worker thread loads its module from a JavaScript file. The single executable has no files, and the sources have
// only TypeScript, so there the module is bundled into a data: URL. dist/ needs none of this.
import { createRequire } from 'node:module';
import { basename, dirname, join } from 'node:path';

const WORKER_URL = /(?<=new Worker\()new URL\(['"](\.[^'"]+)['"], import\.meta\.url\)/;

/** Whether the code starts a worker from a module beside it. */
export function startsWorker(code) {
  return WORKER_URL.test(code);
}

/** Returns the code of a file with its worker's module inlined. Other code is returned unchanged. */
export function inlineWorker(code, file) {
  const [, entry] = WORKER_URL.exec(code) ?? [];
  if (entry === undefined) return code;
  // Loaded here, because a fresh clone installs it only after this module has loaded.
  const { buildSync } = createRequire(import.meta.url)('esbuild');
  const { outputFiles } = buildSync({
    entryPoints: [join(dirname(file), entry)],
    bundle: true,
    write: false,
    platform: 'node',
    format: 'esm',
    target: 'node26',
    // Stack traces would otherwise show the whole URL.
    footer: { js: `//# sourceURL=${basename(entry)}` },
  });
  const base64 = Buffer.concat(outputFiles.map(({ contents }) => contents)).toString('base64');
  return code.replace(WORKER_URL, `new URL('data:text/javascript;base64,${base64}')`);
}
