import { execFileSync } from 'node:child_process';
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type * as today from '../../client/index.js';

const pathOf = (relative: string) => fileURLToPath(new URL(relative, import.meta.url));

/** Unpacks the first released client into `folder`, and loads it. It has only plain locks, and no `holdAtLeastMs`. */
export function loadOldestClient(folder: string): Promise<typeof today> {
  execFileSync('tar', ['-xzf', pathOf('client-0.1.0.tgz'), '-C', folder]);
  symlinkSync(pathOf('../../node_modules'), join(folder, 'node_modules'));
  return import(join(folder, 'client-0.1.0/client/index.js'));
}
