// Collects the licences of everything in the executable or in a bundle.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ROOT } from '../setup.mjs';

const PACKAGE_FOLDER = /^.*node_modules\/(@[^/]+\/)?[^/]+/;
const LICENCE_FILE = /^(licen[cs]e|copying|notice)/i;
/** Relative to the folder of the binary, in the archives of nodejs.org and in Linux packages. */
const NODE_LICENCES = ['LICENSE', '../LICENSE', '../share/doc/nodejs/LICENSE', '../share/doc/node/LICENSE'];

/** The licences of this package, of the packages that `sources` belong to, and of `node` if it is given. */
export function licenceText(sources, node) {
  const folders = new Set(sources.flatMap((path) => PACKAGE_FOLDER.exec(path)?.[0] ?? []));
  const packages = ['.', ...[...folders].sort()].map((folder) => packageSection(join(ROOT, folder)));
  return [...new Set(packages), ...(node ? [nodeSection(node)] : [])].join('\n');
}

function packageSection(folder) {
  const { name, version, license } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
  const files = readdirSync(folder).filter((file) => LICENCE_FILE.test(file));
  const texts = files.map((file) => readFileSync(join(folder, file), 'utf8'));
  return section(`${name} ${version}`, texts.join('\n') || `${license}. The package has no licence file.`);
}

function nodeSection({ path, version }) {
  const file = NODE_LICENCES.map((name) => join(dirname(path), name)).find(isNodeLicence);
  const link = `https://github.com/nodejs/node/blob/v${version}/LICENSE`;
  return section(`Node.js ${version}`, file ? readFileSync(file, 'utf8') : link);
}

function isNodeLicence(path) {
  return existsSync(path) && readFileSync(path, 'utf8').startsWith('Node.js is licensed');
}

function section(title, text) {
  return `===== ${title} =====\n\n${text.trim()}\n`;
}
