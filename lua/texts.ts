import { readFileSync } from 'node:fs';

function read(name: string): string {
  return readFileSync(new URL(`./${name}.lua`, import.meta.url), 'utf8');
}

/**
 * Sources of the scripts, by name. Here they are read from the files. In `dist/` the build inlines them, because a
 * bundled application does not have the files.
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
