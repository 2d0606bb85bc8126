import { defineConfig } from 'vitest/config';
import full from '../vitest.config.js';

const { projects: _, ...shared } = full.test ?? {};

const UNIT = ['test/unit/{client,contract,exporter,lua}/**/*.test.ts'];
/** Threads start faster than processes, but cannot set the umask or the time zone. */
const NEED_A_PROCESS = ['test/unit/exporter/**/{local-app,listen,cron-schedule}.test.ts'];

/** `npm run test:quick`: the unit tests of the product, with few random cases. */
export default defineConfig({
  test: {
    ...shared,
    root: new URL('..', import.meta.url).pathname,
    maxWorkers: 3,
    env: { PROPERTY_RUNS_FACTOR: '0.05' },
    projects: [
      { extends: true, test: { name: 'processes', include: NEED_A_PROCESS } },
      { extends: true, test: { name: 'threads', pool: 'threads', include: UNIT, exclude: NEED_A_PROCESS } },
    ],
    // These start servers or the whole compiler, or look for rare cases at random.
    exclude: [
      '**/{first-increment,http-emitter-network,process-exit,public-api}.test.ts',
      '**/*.property.test.ts',
      'test/unit/client/model/**',
    ],
  },
});
