import { join } from 'node:path';
import { type Command, CommandError, UsageError } from './command.js';
import { anyText, flagsHelp, readCommandLine, valueFlag } from './command-line.js';
import { WEB_UI_FLAG } from './rules.js';

const FLAGS = {
  out: valueFlag('--out DIR', anyText('a folder'), {
    count: 'one',
    default: 'lock-dashboards',
    description: 'the folder for the files, which is created if it is missing',
  }),
  exporter: WEB_UI_FLAG,
};

/** Writes the dashboards for Grafana. */
export const DASHBOARDS: Command = {
  name: 'dashboards',
  usage: '[--out DIR] [--exporter URL]',
  purpose: 'writes the dashboards for Grafana',
  help: `Writes four dashboards for Grafana 10 or later, and replaces files of the same names.
They need the recording rules that the command rules prints.
Upload each file under Dashboards > New > Import. Or write them into a folder that Grafana can read,
and name that folder in /etc/grafana/provisioning/dashboards/redis-lock.yaml:

  apiVersion: 1
  providers:
    - { name: redis-lock, type: file, folder: Redis locks, options: { path: DIR } }

${flagsHelp(FLAGS)}
`,
  run: async (argv, { writeFile, writeOut }) => {
    const { flags, problems } = readCommandLine(argv, FLAGS);
    if (flags.out === '') problems.push('--out must name a folder');
    if (problems.length > 0) throw new UsageError(problems);
    // Loaded on demand, so that a running exporter does not keep the panels in memory.
    const { importFiles } = await import('../../dashboards/source/outputs.js');
    for (const [name, text] of importFiles()) {
      const path = join(flags.out, name);
      const dashboard = flags.exporter ? withWebUi(text, flags.exporter) : text;
      try {
        writeFile(path, dashboard);
      } catch (error) {
        const reason = error instanceof Error ? error.message : String(error);
        throw new CommandError(`cannot write ${path} (${reason}). Choose another folder with --out`);
      }
      writeOut(`${path}\n`);
    }
  },
};

/** Presets the text box `web_ui` in the JSON text of a dashboard, if it has that variable. */
export function withWebUi(text: string, address: string): string {
  const dashboard: { templating: { list: { name: string }[] } } = JSON.parse(text);
  const variable = dashboard.templating.list.find(({ name }) => name === 'web_ui');
  if (!variable) return text;
  const current = { selected: true, text: address, value: address };
  Object.assign(variable, { query: address, current, options: [current] });
  return `${JSON.stringify(dashboard, null, 2)}\n`;
}
