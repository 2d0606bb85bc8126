import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { apiSurfaces } from '../../unit/client/api-surface.js';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));

const ENTRIES = ['client', 'contract'];

/**
 * Whoever changes what the package exports sees it here, and decides whether users must change something. A wanted
 * change is taken over with `npm run generate`.
 */
describe('the public API', () => {
  it('of each entry point matches its snapshot in docs/reference', async () => {
    const paths = ENTRIES.map((entry) => join(ROOT, entry, 'index.ts'));
    const surfaces = apiSurfaces(paths, join(ROOT, 'tsconfig.json'));
    for (const [at, surface] of surfaces.entries()) {
      await expect(surface).toMatchFileSnapshot(join(ROOT, 'docs', 'reference', `api-${ENTRIES[at]}.txt`));
    }
  });
});
