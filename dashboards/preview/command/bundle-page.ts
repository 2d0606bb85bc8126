import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';

const MAIN = fileURLToPath(new URL('../page/main.tsx', import.meta.url));

/** Bundles the page with Grafana's components. Returns the files by their path on the server. */
export async function bundlePage(): Promise<ReadonlyMap<string, Uint8Array>> {
  const { outputFiles } = await build({
    entryPoints: [MAIN],
    outdir: '/',
    write: false,
    bundle: true,
    // Editors are loaded when somebody opens one, which the preview never does.
    splitting: true,
    external: ['monaco-editor', '@codemirror/*'],
    format: 'esm',
    target: 'es2025',
    jsx: 'automatic',
    define: { 'process.env.NODE_ENV': '"production"', global: 'globalThis' },
    loader: { '.svg': 'dataurl', '.ttf': 'dataurl', '.woff2': 'dataurl' },
    logLevel: 'error',
  });
  return new Map(outputFiles.map(({ path, contents }) => [path, contents]));
}
