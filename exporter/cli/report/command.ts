import { InvalidValue, type ValueType } from '../../config/values.js';
import { isCatchAll } from '../../libraries/fixed-names.js';
import { plainText } from '../../text/plain.js';
import { csvText } from '../../text/table.js';
import { type Command, CommandError } from '../command.js';
import {
  anyText,
  chosenStore,
  flagsHelp,
  helpEntry,
  readCommandLine,
  readSettings,
  switchFlag,
  valueFlag,
} from '../command-line.js';
import { EXPORTER_ADDRESS, ExporterClient, findExporter } from '../exporter-client.js';
import { readFixedNames, readFromExporter } from './from-exporter.js';
import { readFromPrometheus } from './from-prometheus.js';
import { withKeys } from './hot-keys.js';
import { LOGIN_FLAGS, loginHeaders, Prometheus } from './prometheus.js';
import { type ResourceReport, resourceReports } from './review.js';
import type { ReportNumbers, SCOPE } from './series.js';
import { remarksText, reportText, unknownResourceText } from './text.js';

const DAYS: ValueType<number> = {
  form: 'count',
  range: 'a number of days up to 366',
  read: readDays,
  write: String,
};

/** Flags that need `--prometheus`. */
const PROMETHEUS_FLAGS = {
  ...LOGIN_FLAGS,
  cluster: labelFlag('cluster'),
  namespace: labelFlag('namespace'),
  job: labelFlag('job'),
};

const FLAGS = {
  prometheus: valueFlag('--prometheus URL', anyText('URL'), {
    description: 'counts of all exporters that this Prometheus scrapes; with user:password@ for Basic Auth',
  }),
  ...PROMETHEUS_FLAGS,
  days: valueFlag('--days COUNT', DAYS, { count: 'one', default: '7', description: 'how far back' }),
  exporter: valueFlag('--exporter ADDRESS', EXPORTER_ADDRESS, {
    description:
      'without Prometheus, counts of this exporter since its start; with it, the keys of hot locks. By default the one with the same settings on this host',
  }),
  resource: valueFlag('--resource NAME', anyText('name of a resource'), {
    description: 'only this resource, with all its figures and the questions of a review',
  }),
  json: switchFlag('--json', 'for programs'),
  csv: switchFlag('--csv', 'for spreadsheets'),
};

/** The `report` command: usage, contention and losses of each resource, with advice on its lease. */
export const REPORT: Command = {
  name: 'report',
  usage: '[--prometheus URL [--days 7]] [--resource NAME] [--json | --csv] [options]',
  purpose: 'reviews how locks are used, and which lease would fit',
  help: `Prints the hottest locks, a table of the resources, and advice on their leases.

${flagsHelp(FLAGS)}
${helpEntry('--store NAME', 'only this store')}
`,
  run: async (argv, tools) => {
    const line = readCommandLine(argv, FLAGS);
    const { prometheus, days, resource, json, csv, exporter } = line.flags;
    if (json && csv) line.problems.push('--json and --csv cannot be given together');
    for (const [name, { flag }] of Object.entries(PROMETHEUS_FLAGS))
      if (prometheus === undefined && line.isGiven[name as keyof typeof PROMETHEUS_FLAGS])
        line.problems.push(`${flag} needs --prometheus`);
    const headers = loginHeaders(line.flags, tools.readFile, line.problems);
    const settings = readSettings(line, tools);
    const store = chosenStore(line);
    const ofAll =
      prometheus === undefined
        ? await readFromExporter(new ExporterClient(exporter, settings, tools, store))
        : await readFromPrometheus(new Prometheus(prometheus, headers, tools.fetchAnswer), days, line.flags);
    const chosen = store === undefined ? ofAll : onlyStore(ofAll, store);
    const lacksKeys = prometheus !== undefined && !csv && chosen.hotLocks.length > 0;
    const mayShareNames = !csv && chosen.samples.length > 0;
    const running = () => findExporter(exporter, settings, tools);
    const named = lacksKeys ? await running().ask((client) => withKeys(client, chosen.hotLocks)) : undefined;
    const listed = mayShareNames
      ? await running().ask((client) => readFixedNames(client, { store, resource }).catch(ignoreRefusal))
      : undefined;
    const hasCatchAll = chosen.samples.some(({ labels }) => isCatchAll(labels.resource ?? ''));
    const fixedNames = hasCatchAll || listed?.locks.length ? listed : undefined;
    const numbers = { ...chosen, hotLocks: named ?? chosen.hotLocks, fixedNames };
    const all = resourceReports(numbers);
    const reports = all.filter((one) => resource === undefined || one.resource === resource);
    const { source, periodMs, hotLocks, warnings = [], infos = [] } = numbers;
    if (json) {
      const resources = reports.map(({ summary: _, outcomes: _outcomes, ...fields }) => fields);
      const report = { source, periodMs, warnings, infos, resources, hotLocks, fixedNames };
      tools.writeOut(`${JSON.stringify(report, null, 2)}\n`);
    } else if (csv) {
      tools.writeError(remarksText(numbers));
      tools.writeOut(reportCsv(reports));
    } else if (resource !== undefined && reports.length === 0 && all.length > 0) {
      tools.writeOut(unknownResourceText(resource, all) + remarksText(numbers));
    } else tools.writeOut(reportText(reports, numbers, { width: tools.width, resource }));
  },
};

/**
 * Ignores a failed request for the list of keys. The report is useful without that list, and then says how to get it.
 */
function ignoreRefusal(error: unknown): undefined {
  if (!(error instanceof CommandError)) throw error;
}

function reportCsv(reports: readonly ResourceReport[]): string {
  const rows = reports.map(({ review: _, summary: _summary, outcomes: _outcomes, ...values }) => ({
    ...values,
    sources: values.sources.join(' '),
  }));
  return csvText(
    Object.keys(rows[0] ?? {}),
    rows.map((row) => Object.values(row)),
  );
}

function onlyStore(numbers: ReportNumbers, store: string): ReportNumbers {
  const samples = numbers.samples.filter(({ labels }) => labels.store === store);
  const stores = [...new Set(numbers.samples.flatMap(({ labels }) => labels.store ?? []))];
  if (samples.length === 0 && stores.length > 0)
    throw new CommandError(
      `nothing was counted in store "${store}"; there are counts of ${plainText(stores.join(', '))}\n${remarksText(numbers)}`.trimEnd(),
    );
  return {
    ...numbers,
    samples,
    hotLocks: numbers.hotLocks.filter((lock) => (lock.store ?? store) === store),
  };
}

function labelFlag(label: (typeof SCOPE)[number]) {
  return valueFlag(`--${label} NAME`, anyText('value of the label'), {
    count: 'many',
    description: `only series whose label ${label} has this value`,
  });
}

function readDays(text: string): number {
  const days = Number(text);
  if (!/^[\d.]+$/.test(text) || !(days > 0 && days <= 366)) throw new InvalidValue(`must be ${DAYS.range}`);
  return days;
}
