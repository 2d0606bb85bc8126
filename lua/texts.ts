import { readFileSync } from 'node:fs';

function read(name: string): string {
  return readFileSync(new URL(`./${name}.lua`, import.meta.url), 'utf8');
}

/**
 * Sources of the scripts, by name. Here they are read from the files. In `dist/` the build inlines them, because a
 * bundled application does not have the files.
 *
 * The sources are sent to Redis with their comments, so even editing a Lua comment changes the script's SHA-1. The
 * exporter recognises the client's batch script in MONITOR output by its SHA-1: see
 * `exporter/inference/trace/rules/joint-calls.ts`. That script includes acquire.lua, own.lua, fence-life.lua and
 * release.lua, so after any edit of those files older exporters no longer recognise it. Explain them in `bindings.ts`
 * instead. Exporters also recognise each other's sampling scripts by their SHA-1.
 */
export const TEXTS = {
  acquire: read('acquire'),
  own: read('own'),
  'fence-life': read('fence-life'),
  renew: read('renew'),
  release: read('release'),
  check: read('check'),
  'exporter/readings': read('exporter/readings'),
  'exporter/step': read('exporter/step'),
  'exporter/query': read('exporter/query'),
  'exporter/free': read('exporter/free'),
  'forms/holders': read('forms/holders'),
  'forms/fence-life': read('forms/fence-life'),
  'forms/queue': read('forms/queue'),
  'forms/operations': read('forms/operations'),
};
