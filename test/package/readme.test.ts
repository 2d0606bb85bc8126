import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it, onTestFinished } from 'vitest';
import { makeTempDir } from '../support/temp-dir.js';
import { makeGitAddress, ROOT, run } from './install.js';

const read = (folder: string, path: string) => readFileSync(join(folder, path), 'utf8');

it('the README’s commands install both packages from a fresh clone, as in the quick start', async () => {
  const [commands = 'false'] = /^npm run pack:all .*\n.*npm install .*$/m.exec(read(ROOT, 'README.md')) ?? [];
  expect(read(ROOT, 'docs/quick-start.md')).toContain(commands);
  const dir = makeTempDir('readme');
  onTestFinished(dir.remove);
  const clone = fileURLToPath((await makeGitAddress(dir.path)).replace('git+', ''));

  await run('sh', ['-ec', commands], clone, { npm_config_prefer_offline: 'true', npm_config_audit: 'false' });

  const { version } = JSON.parse(read(ROOT, 'package.json'));
  for (const name of ['redis-lock-exporter', 'redis-lock-exporter-client'])
    expect(JSON.parse(read(dir.path, `shop/node_modules/${name}/package.json`))).toMatchObject({ version });
});
