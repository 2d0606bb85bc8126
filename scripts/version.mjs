// Writes the version of package.json into the chart, the manifests and the manual's commands. npm runs this script for
// `npm version 1.2.3 --no-git-tag-version`. With --check it only lists the files that differ, and then fails.
// The client's package, --version and build_info read package.json themselves.
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** What stands before a version: a packed file's or an image's name, a value of the chart, or a field of Chart.yaml. */
const BEFORE_VERSION = /redis-lock-exporter(?:-client)?[-:]|image\.tag=|^ +tag: |^(?:appV|v)ersion: /;
const VERSION = /\d+\.\d+\.\d+(?:-(?:alpha|beta|rc)\.\d+)?/;
const MENTION = new RegExp(`(?<=${BEFORE_VERSION.source})${VERSION.source}`, 'gm');

const read = (path) => readFileSync(path, 'utf8');
const { version } = JSON.parse(read('package.json'));
if (VERSION.exec(version)?.[0] !== version) {
  console.error(`The version must look like 1.2.3 or 1.2.3-rc.1, not ${version}.`);
  process.exit(1);
}

const inFolders = ['deploy', 'docs', 'examples'].flatMap((folder) =>
  readdirSync(folder, { recursive: true, encoding: 'utf8' }).map((name) => join(folder, name)),
);
const stale = ['README.md', 'README.zh.md', ...inFolders]
  .filter((path) => /\.(md|ya?ml|service)$/.test(path))
  .filter((path) =>
    read(path)
      .match(MENTION)
      ?.some((found) => found !== version),
  );

if (!process.argv.includes('--check')) {
  for (const path of stale) writeFileSync(path, read(path).replace(MENTION, version));
} else if (stale.length > 0) {
  console.error(`Not at version ${version}: ${stale.join(', ')}. Run: node scripts/version.mjs`);
  process.exit(1);
}
