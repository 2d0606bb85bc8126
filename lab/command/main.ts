import { readFileSync, writeFileSync } from 'node:fs';
import { tableLines } from '../../exporter/text/table.js';
import type { Need } from '../harness/scenario.js';
import { loadScenarios } from './catalogue.js';
import { experimentsPage } from './experiments-page.js';
import { type Options, readOptions, USAGE } from './options.js';
import { resultText } from './result-text.js';
import { runAll } from './run-all.js';

/** Runs `npm run lab` and returns its exit status. `install` is called before any scenario starts. */
export async function main(
  args: string[],
  install: (needs: ReadonlySet<Need>) => Promise<void>,
): Promise<number> {
  const all = await loadScenarios();
  let options: Options;
  try {
    options = readOptions(args, all);
  } catch (error) {
    console.error(`${(error as Error).message}\nSee: npm run lab -- --help`);
    return 2;
  }
  if (options.help || options.list) {
    console.log(options.help ? USAGE : listText(options));
    return 0;
  }
  await install(new Set(options.scenarios.flatMap(({ needs = [] }) => needs)));
  const result = await runAll(options.scenarios, options.jobs);
  const json = JSON.stringify(result, null, 2);
  console.log(options.json ? json : `\n${resultText(result)}`);
  if (options.writeDocs) {
    writeFileSync(new URL('../results.json', import.meta.url), `${json}\n`);
    const page = new URL('../experiments.md', import.meta.url);
    writeFileSync(page, experimentsPage(readFileSync(page, 'utf8'), result));
  }
  return result.scenarios.every(({ passed }) => passed) ? 0 : 1;
}

function listText({ scenarios, json }: Options): string {
  if (json) return JSON.stringify(scenarios, ['name', 'title'], 2);
  return tableLines(scenarios, [
    { title: 'SCENARIO', text: ({ name }) => name },
    { title: 'SHOWS', text: ({ title }) => title },
  ]).join('\n');
}
