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

it('both guides have the same lines for Slack and PagerDuty, which leave a receiver’s text alone and are at most twelve with the route', () => {
  const pasted = ['alertname=~"RedisLock', 'fallback:', 'description: '].map(guideBlock);
  expect(blocks).toEqual(expect.arrayContaining(pasted));
  const lines = pasted.flatMap((block) => block.trim().split('\n'));
  expect(lines.length).toBeLessThanOrEqual(12);
  expect(lines.filter((line) => line.startsWith('text:'))).toEqual([]);
});

it('the exporter accepts the production guide’s settings without a warning', () => {
  const readFile = (path: string) => (path === 'locks.yml' ? (blocks[0] ?? '') : 'a'.repeat(44));
  expect(loadConfig({ argv: ['--config', 'locks.yml'], env: {}, readFile })).toMatchObject({
    ok: true,
    warnings: [],
    config: { settings: { tokenFile: 'tokens', localListen: { host: '0.0.0.0' } } },
  });
});
