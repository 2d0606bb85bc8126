// `npm run executable`: writes the program and the running Node.js as one file for this platform, and their licences
// beside it. The file is assembled in .cache/ and moves to dist/ only after it has run.
import { spawnSync } from 'node:child_process';
import { mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { bundleProgram } from './executable/bundle.mjs';
import { licenceText } from './executable/licences.mjs';
import { ensureBuilt, ensureDependencies, fail, ROOT, requireNode, run } from './setup.mjs';

const ADVICE = 'Use a Node.js from nodejs.org.';

const { name, version } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));
const fileName = process.platform === 'win32' ? `${name}.exe` : name;
const licencesName = `${name}.LICENSES.txt`;
const folder = join(ROOT, '.cache', `executable-${process.pid}`);
const file = join(folder, fileName);
const node = { path: process.execPath, version: process.versions.node };

requireNode();
const fault = buildFault(process.config.variables);
if (fault) fail(`Node.js ${node.version} (${node.path}) ${fault}. ${ADVICE}`);
await ensureDependencies();
await ensureBuilt(['--noCheck']);

process.on('exit', () => rmSync(folder, { recursive: true, force: true }));
mkdirSync(folder, { recursive: true });
const sources = await bundleProgram(join(folder, `${name}.cjs`), version);
await assemble();
requireRunning();
writeFileSync(join(ROOT, 'dist', licencesName), licenceText(sources, node));
renameSync(file, join(ROOT, 'dist', fileName));
console.log(`Wrote dist/${fileName}, with Node.js ${node.version} (${node.path}), and dist/${licencesName}.`);

/** A file built with shared libraries would run on this machine, and fail on one that lacks them. */
function buildFault(build) {
  const isOn = (option) => String(build[option]) === 'true';
  if (isOn('node_shared')) return 'is only a launcher for the shared library libnode, so it cannot run alone';
  const libraries = Object.keys(build)
    .filter((option) => option.startsWith('node_shared_') && isOn(option))
    .map((option) => option.replace('node_shared_', ''));
  if (build.icu_gyp_path?.endsWith('icu-system.gyp')) libraries.push('icu');
  if (libraries.length > 0) return `needs shared libraries (${libraries.join(', ')}), so it cannot run alone`;
  return isOn('single_executable_application')
    ? undefined
    : 'was built without support for single executables';
}

async function assemble() {
  const config = { main: `${name}.cjs`, output: fileName, disableExperimentalSEAWarning: true };
  // Node.js searches all arguments before "--" for --env-file.
  writeFileSync(join(folder, 'sea.json'), JSON.stringify({ ...config, execArgv: ['--'] }));
  await run(node.path, ['--build-sea', 'sea.json'], { cwd: folder });
  if (process.platform === 'darwin') await run('codesign', ['--sign', '-', file]);
}

function requireRunning() {
  const { stdout, stderr, error } = spawnSync(file, ['--version'], {
    cwd: folder,
    env: {},
    encoding: 'utf8',
  });
  if (stdout?.includes(version) && stderr === '') return;
  const said = error?.message ?? (stderr || stdout).trim().split('\n')[0];
  fail(`The file built with ${node.path} does not run alone (${said}). ${ADVICE}`);
}
