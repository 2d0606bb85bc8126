import { relative } from 'node:path';
import { afterAll, expect, inject } from 'vitest';
import { FileGuard } from './file-guard.js';
import { seedIds } from './ids.js';
import { configureProperties, propertySeed } from './properties.js';

// Runs in the test process before each test file. Hooks made first run last, so the guard sees what is left
// after all the file's own cleaning up. They don't run for a file all of whose tests are skipped; what such a file
// leaves is found at the end of the run.
const run = inject('rlxRun') as { mark: string; dir: string } | undefined;
if (run !== undefined) process.env.RLX_TEST_DIR = run.dir;
// Node.js opens this pipe when a package imports `node:process`, and the guard would blame the test file.
void process.stdin;
const guard = new FileGuard(run?.mark ?? process.env.RLX_TEST_RUN);

configureProperties();
seedIds(`${propertySeed()} ${relative('.', expect.getState().testPath ?? '')}`);

afterAll(() => guard.finish());
