import { starterRules } from '../../alerts/source/alert-rules.js';
import { groupsText, ruleGroups } from '../../alerts/source/groups.js';
import { DEFAULT_OPTIONS } from '../../alerts/source/rule.js';
import { THRESHOLDS } from '../../alerts/source/thresholds.js';
import { InvalidValue, type ValueType } from '../config/values.js';
import { type Command, UsageError } from './command.js';
import { anyText, flagsHelp, orEmpty, readCommandLine, switchFlag, valueFlag } from './command-line.js';

/** Text that becomes a part of a query or of a template, and must stay text there. */
function checked(pattern: RegExp, range: string): ValueType<string> {
  const read = (text: string) => {
    if (!pattern.test(text)) throw new InvalidValue(`must be ${range}`);
    return text;
  };
  return { ...anyText(range), read };
}

const JOB = checked(/^[^\p{C}"\\`{}]{1,256}$/u, 'the name of a job, without quotes, braces or backslashes');
const ADDRESS = checked(
  /^https?:\/\/[^\s\p{C}"'`\\{}?#@/][^\s\p{C}"'`\\{}?#]*$/iu,
  'an address that begins with https:// or http://, without spaces, quotes, braces, ? or #',
);
const LINK = orEmpty({
  ...ADDRESS,
  read: (text, warn) => ADDRESS.read(text.trim(), warn).replace(/\/+$/, ''),
});

const FLAGS = {
  all: switchFlag('--all', 'every alert, and the recording rules that the dashboards need'),
  job: valueFlag('--job NAME', JOB, {
    count: 'one',
    default: DEFAULT_OPTIONS.job,
    description: 'the job under which Prometheus scrapes the exporters',
  }),
  exporter: valueFlag('--exporter URL', LINK, { description: 'the web UI, as the people on call reach it' }),
  runbooks: valueFlag('--runbooks URL', LINK, {
    description: 'where the folder alerts/runbooks of this package is published',
  }),
  grafana: valueFlag('--grafana URL', LINK, { description: 'the Grafana that has the dashboards' }),
};

/** Prints the rules for Prometheus. */
export const RULES: Command = {
  name: 'rules',
  usage: '[--all] [--job NAME] [--exporter URL] [--runbooks URL] [--grafana URL]',
  purpose: 'prints the alerts for Prometheus',
  help: `Prints one file for rule_files of Prometheus 2.42 or later. It has the starter alerts: a lost lock,
a lease that is too short or missing, failing calls, and an exporter that sees nothing.
Each address becomes a link in the alerts. A link without an address is left out.

${flagsHelp(FLAGS)}
`,
  run: async (argv, { writeOut }) => {
    const { flags, problems } = readCommandLine(argv, FLAGS);
    if (problems.length > 0) throw new UsageError(problems);
    const { all, job, ...links } = flags;
    const options = { job, links };
    const groups = all ? [...ruleGroups(THRESHOLDS, options).values()] : [starterRules(THRESHOLDS, options)];
    writeOut(
      `# Written by redis-lock-exporter rules. Write it again after an upgrade.\n${groupsText(groups)}`,
    );
  },
};
