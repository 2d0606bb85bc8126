import { type ChildHandle, spawnChild } from '../support/processes.js';

const HOOKS = new URL('../../scripts/typescript-hooks.mjs', import.meta.url);

/** Runs a TypeScript file as a process of its own. */
export function spawnSource(file: URL, env: Readonly<Record<string, string>>): Promise<ChildHandle> {
  const script = `(await import('node:module')).registerHooks(await import(${JSON.stringify(HOOKS)}));
    await import(${JSON.stringify(file)});`;
  return spawnChild(process.execPath, { args: ['--input-type=module', '-e', script], env });
}
