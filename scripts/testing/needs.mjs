// Provides what a stage of the tests needs. A need is the name of a Debian program, of a row of TOOLS, of a folder with
// packages of its own, or `browser`.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ensureBrowser, ensureDependencies, ensurePrograms, findProgram, PROGRAMS, ROOT } from '../setup.mjs';
import { installTool, isVersion, TOOLS, versionOf } from '../tools.mjs';

/**
 * @typedef {object} Provided
 * @property {Record<string, string>} [env] variables for the tests
 * @property {string} [version] name and version, for the output
 */

/** Debian's servers, with the versions that the README calls tested. CI insists on them. */
const SERVERS = {
  'redis-server': { title: 'Redis', tested: '7.0' },
  prometheus: { title: 'Prometheus', tested: '2.42' },
  promtool: { title: 'promtool', tested: '2.42' },
  'prometheus-alertmanager': { title: 'Alertmanager', tested: '0.25' },
};

/** Folders with packages of their own, by a file or folder that uses them. */
const PACKAGES_FOR = {
  'test/peers/': 'test/peers',
  'test/e2e/guides/': 'test/peers',
  'test/package/': 'test/package',
  'test/platforms/': 'test/platforms',
  'test/support/dashboard-pictures.ts': 'dashboards/preview',
  'dashboards/preview/': 'dashboards/preview',
};

/**
 * Installs Debian's programs at once, or ends the process with one line. Everything else is installed in the background,
 * in the order given.
 *
 * @param {string[]} needs
 * @returns {Map<string, Promise<Provided>>} a promise rejects with one line if its need cannot be met
 */
export function provide(needs) {
  ensurePrograms(needs.filter((need) => need in PROGRAMS));
  const provided = new Map();
  if (needs.includes('browser'))
    provided.set('browser', Promise.resolve({ env: { BROWSER_BIN: ensureBrowser() } }));
  /** @type {Promise<unknown>} */
  let previous = Promise.resolve();
  for (const need of needs) {
    if (provided.has(need)) continue;
    const promise = need in PROGRAMS ? describeProgram(need) : previous.then(() => install(need));
    provided.set(need, promise);
    // The stage that has this need reports the failure.
    previous = Promise.allSettled([previous, promise]);
  }
  return provided;
}

/** @type {(name: string) => Promise<Provided>} */
async function describeProgram(name) {
  if (name === 'postgres') return { env: { POSTGRES_BIN: findProgram(name) ?? name } };
  if (!(name in SERVERS)) return {};
  const { title, tested } = SERVERS[name];
  const path = findProgram(name) ?? name;
  const version = await versionOf(path);
  if (version === undefined) throw new Error(`${path} does not run`);
  if (process.env.CI && !isVersion(version, tested))
    throw new Error(`CI tests with ${title} ${tested}, but ${path} is version ${version}`);
  return { version: `${title} ${version}` };
}

/** @type {(need: string) => Promise<Provided>} */
async function install(need) {
  if (need in TOOLS) {
    const { path, version } = await installTool(need);
    return { env: { [TOOLS[need].variable]: path }, version: `${TOOLS[need].title} ${version}` };
  }
  // At normal priority, because a download that gets no CPU can time out.
  await ensureDependencies(need);
  return {};
}

/**
 * The needs of the test files that vitest would choose by these arguments. They are read from the files and from all
 * that these import: the programs that they pass to `requireBinary`, and the packages that they use.
 *
 * @param {string[]} args
 * @returns {string[]}
 */
export function needsOfTests(args) {
  const all = testFiles('test');
  const filters = args.map((arg) => arg.replace(ROOT, '').replace(/^\.\/|:\d+$/g, ''));
  const files = new Set(all.filter((file) => filters.some((filter) => file.includes(filter))));
  const needs = new Set();
  // The loop also visits the files that it adds.
  for (const file of files) {
    const text = readFileSync(join(ROOT, file), 'utf8');
    for (const [, name] of text.matchAll(/requireBinary\('([^']+)'/g))
      needs.add(name === 'chromium' ? 'browser' : name);
    for (const [user, folder] of Object.entries(PACKAGES_FOR)) if (file.startsWith(user)) needs.add(folder);
    for (const [, path] of text.matchAll(
      /^(?:import (?!type )[^;]*?|export [^;]*? from )'(\.[^']+)\.js';/gm,
    )) {
      const imported = join(dirname(file), `${path}.ts`);
      if (existsSync(join(ROOT, imported))) files.add(imported);
    }
  }
  const known = ['browser', ...Object.keys({ ...PROGRAMS, ...TOOLS }), ...Object.values(PACKAGES_FOR)];
  return [...new Set(known)].filter((need) => needs.has(need));
}

/**
 * The test files that have the line `// Runs again with other versions of PROGRAM.`
 * @type {(program: string) => string[]}
 */
export function testsMarked(program) {
  const line = `// Runs again with other versions of ${program}.`;
  return testFiles('test').filter((file) =>
    readFileSync(join(ROOT, file), 'utf8').split(/\r?\n/).includes(line),
  );
}

/** @type {(folder: string) => string[]} */
function testFiles(folder) {
  return readdirSync(join(ROOT, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = join(folder, entry.name);
    if (entry.isDirectory()) return entry.name === 'node_modules' ? [] : testFiles(path);
    return path.endsWith('.test.ts') ? [path] : [];
  });
}
