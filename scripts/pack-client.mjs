// `npm run pack:client [-- --pack-destination FOLDER]`: packs the lock client alone, from the same build as the exporter.
// Like `npm pack`, it prints the name of the file.
import { copyFileSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createPackDestination } from './pack-destination.mjs';
import { ensureBuilt, ensureDependencies, ROOT, requireNode, run } from './setup.mjs';

requireNode();
const destination = createPackDestination('pack:client');
await ensureDependencies();
await ensureBuilt(['--noCheck']);
// Imported only now, because a fresh clone lacks the packages that they use.
const { writeCode } = await import('./client-package/code.mjs');
const { writeTypes } = await import('./client-package/types.mjs');

const folder = join(ROOT, '.cache', `client-${process.pid}`);
process.on('exit', () => rmSync(folder, { recursive: true, force: true }));
await writeCode(folder);
writeTypes(folder);
writeFileSync(join(folder, 'package.json'), `${JSON.stringify(manifest(), null, 2)}\n`);
copyFileSync(join(ROOT, 'scripts', 'client-package', 'README.md'), join(folder, 'README.md'));
copyFileSync(join(ROOT, 'LICENSE'), join(folder, 'LICENSE'));
await run('npm', ['pack', '--loglevel=error', '--pack-destination', destination, folder]);

function manifest() {
  const { name, version, license, repository, engines } = JSON.parse(
    readFileSync(join(ROOT, 'package.json'), 'utf8'),
  );
  return {
    name: `${name}-client`,
    version,
    description: `A Redis lock client that reports lost locks to ${name}.`,
    license,
    repository,
    engines,
    type: 'commonjs',
    main: './index.cjs',
    types: './index.d.ts',
    exports: {
      '.': {
        import: { types: './index.d.mts', default: './index.mjs' },
        types: './index.d.ts',
        default: './index.cjs',
      },
      './package.json': './package.json',
    },
    // With auto-pipelining, older versions resend a command before their SELECT, which grants a lock in database 0.
    peerDependencies: { ioredis: '^5.3.1 || ^6.0.0' },
  };
}
