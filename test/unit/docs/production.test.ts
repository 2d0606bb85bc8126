import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { loadConfig } from '../../../exporter/config/load.js';
import { guideBlock } from '../../support/guide-route.js';
import { codeBlocks, readMarkdown } from './examples.js';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));
const blocks = codeBlocks(readMarkdown(ROOT, 'docs/production.md'), 'yaml');

it('the production guide has the same route as the guide to alerts', () => {
  expect(blocks).toContain(guideBlock('alertname=~"RedisLock'));
});

it('the exporter accepts the production guide’s settings without a warning', () => {
  const readFile = (path: string) => (path === 'locks.yml' ? (blocks[0] ?? '') : 'a'.repeat(44));
  expect(loadConfig({ argv: ['--config', 'locks.yml'], env: {}, readFile })).toMatchObject({
    ok: true,
    warnings: [],
    config: { settings: { tokenFile: 'tokens', localListen: { host: '0.0.0.0' } } },
  });
});
