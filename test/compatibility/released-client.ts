import { execFileSync } from 'node:child_process';
import { symlinkSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type * as today from '../../client/index.js';

const pathOf = (relative: string) => fileURLToPath(new URL(relative, import.meta.url));

/** Unpacks the package of the released client into `folder`, and lets Node.js load it unchanged. */
export function loadReleasedClient(folder: string): typeof today {
  execFileSync('tar', ['-xzf', pathOf('client-0.5.0.tgz'), '-C', folder]);
  symlinkSync(pathOf('../../node_modules'), join(folder, 'node_modules'));
  return createRequire(import.meta.url)(join(folder, 'package'));
}
