import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { judgeImport } from './import-table.js';
import { findCycles, listSources, readAllImports, readImports } from './read-imports.js';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));
const FOLDERS = [
  'contract',
  'lua',
  'client',
  'exporter',
  'lab',
  'dashboards/source',
  'dashboards/preview/command',
  'dashboards/preview/page',
  'alerts/source',
  'docs/generator',
];

describe('imports between the project’s source files', () => {
  const lines = readAllImports(ROOT, listSources(ROOT, FOLDERS));

  it('every import is allowed by import-table.ts', () => {
    expect(lines.length).toBeGreaterThan(500);
    expect(lines.map(judgeImport).filter((fault) => fault !== undefined)).toEqual([]);
  });

  it('nothing imports a private file of ioredis, which any of its updates may move', () => {
    const isPrivate = (file: string) => /['"]ioredis\//.test(readFileSync(join(ROOT, file), 'utf8'));
    expect(listSources(ROOT, FOLDERS).filter(isPrivate)).toEqual([]);
  });

  it('there are no import cycles, including type-only imports', () => {
    expect(findCycles(lines)).toEqual([]);
  });

  it('the client loads no package but ioredis, and so no zod', () => {
    const loaded = new Set(['client/index.ts']);
    for (const file of loaded)
      for (const { from, to, typeOnly } of lines) if (from === file && !typeOnly) loaded.add(to);
    expect([...loaded].filter((name) => !/^node:|\.ts$/.test(name))).toEqual(['ioredis']);
  });
});

describe('the import check', () => {
  const judge = (file: string, text: string) => readImports(file, text).map(judgeImport);

  it.each([
    ['contract/a.ts', "import '../client/hold/lease.js'"],
    ['contract/a.ts', "import { Redis } from 'ioredis'"],
    ['client/hold/lease.ts', "import { Redis } from 'ioredis'"],
    ['client/hold/lease.ts', "export { x } from '../../exporter/main.js'"],
    ['exporter/sources/client/a.ts', "import { performance } from 'node:perf_hooks'"],
    ['exporter/metrics/a.ts', "const x = await import('express')"],
    ['exporter/http/a.ts', "import type { Registry } from 'prom-client'"],
    ['exporter/sources/sweep/a.ts', "import '../../store/store.js'"],
    ['exporter/store/a.ts', "import type { Tracing } from '../inference/trace/events.js'"],
    ['exporter/cli/a.ts', "const x = await import('../inference/plugin.js')"],
    ['elsewhere/a.ts', "import 'node:fs'"],
  ])('in %s, rejects %s', (file, text) => {
    expect(judge(file, text)).toEqual([expect.stringContaining(file)]);
  });

  it.each([
    ['client/hold/lease.ts', "import type { Redis } from 'ioredis'"],
    ['client/redis/connection.ts', "import { Redis } from 'ioredis'"],
    ['exporter/main.ts', "import { Ingest } from './sources/client/ingest.js'"],
  ])('in %s, allows %s', (file, text) => {
    expect(judge(file, text)).toEqual([undefined]);
  });

  it('detects a cycle that includes a type-only import', () => {
    const a = readImports('client/a.ts', "import './b.js'");
    const b = readImports('client/b.ts', "import type { A } from './a.js'");
    expect(findCycles([...a, ...b])).toEqual([['client/a.ts', 'client/b.ts', 'client/a.ts']]);
  });
});
