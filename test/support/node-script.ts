import { execFileSync } from 'node:child_process';

/** Only ends a script that hangs, because vitest cannot interrupt a synchronous call. */
const LIMIT_MS = 300_000;
const ROOT = new URL('../../', import.meta.url);

/**
 * Runs a script in a Node of its own, where the engine is as at a start, and returns what it wrote.
 *
 * @param imports names to import, by the module of this project that they are of, as `exporter/main.ts`
 * @param flags of Node
 */
export function runNodeScript(
  script: string,
  imports: Readonly<Record<string, string>>,
  flags: readonly string[] = [],
): string {
  const args = [...flags, ...nodeScriptArgs(script, imports)];
  return execFileSync(process.execPath, args, { cwd: ROOT, encoding: 'utf8', timeout: LIMIT_MS });
}

/** The arguments with which Node runs such a script. */
export function nodeScriptArgs(script: string, imports: Readonly<Record<string, string>>): string[] {
  const urlOf = (path: string) => JSON.stringify(new URL(path, ROOT));
  const hooks = `import { registerHooks } from 'node:module'; registerHooks(await import(${urlOf('scripts/typescript-hooks.mjs')}));`;
  const lines = Object.entries(imports).map(
    ([path, names]) => `const { ${names} } = await import(${urlOf(path)});`,
  );
  return ['--input-type=module', '-e', [hooks, ...lines, script].join('\n')];
}
