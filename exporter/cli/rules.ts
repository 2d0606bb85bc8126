import { alertSpecs, isStarter } from '../../alerts/source/alert-rules.js';
import { ruleGroups, starterGroups } from '../../alerts/source/groups.js';
import { DEFAULT_OPTIONS } from '../../alerts/source/rule.js';
import { alertTable, groupsText, READING_HELP } from '../../alerts/source/rule-text.js';
import { THRESHOLDS } from '../../alerts/source/thresholds.js';
import { duration, InvalidValue, type ValueType } from '../config/values.js';
import { MS_PER_SECOND } from '../model/basics.js';
import { shellWord } from '../text/plain.js';
import { type Command, UsageError } from './command.js';
import { anyText, flagsHelp, orEmpty, readCommandLine, switchFlag, valueFlag } from './command-line.js';

/**
 * A flag type for text that is inserted into PromQL or an alert template. `pattern` keeps out characters with a meaning
 * there.
 */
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

export const WEB_UI_FLAG = valueFlag('--exporter URL', LINK, {
  description: 'the web UI, as the people on call reach it',
});

/**
 * Labels that `--label` must not set, because the alerts already have them. A fixed value would break routing, or merge
 * two alerts into one.
 */
const OWN_LABELS = [
  ...[
    'alertname',
    'alertstate',
    'severity',
    'page',
    'subject',
    'signal',
    'sign',
    'after_incident',
    'time_slot',
  ],
  ...['job', 'instance', 'store', 'resource', 'lock', 'reason', 'cause', 'label'],
];

const LABEL: ValueType<readonly [name: string, value: string]> = {
  ...anyText('NAME=VALUE'),
  read: (text) => {
    const [, name = '', value = ''] = /^\s*(\S*?)\s*=\s*(.*?)\s*$/s.exec(text) ?? [];
    if (!/^(?!__)[a-z_]\w*$/i.test(name))
      throw new InvalidValue('must be NAME=VALUE, with a name of letters, digits and _');
    if (OWN_LABELS.includes(name)) throw new InvalidValue(`sets ${name}, which the alerts have themselves`);
    if (!/^[^\p{C}{}]{1,256}$/u.test(value))
      throw new InvalidValue('must have a value of 1 to 256 characters, without braces');
    return [name, value];
  },
  write: (label) => label.join('='),
};

const FLAGS = {
  all: switchFlag('--all', 'every alert, not only the starter alerts'),
  job: valueFlag('--job NAME', JOB, {
    count: 'one',
    default: DEFAULT_OPTIONS.job,
    description: 'the job under which Prometheus scrapes the exporters',
  }),
  exporter: WEB_UI_FLAG,
  runbooks: valueFlag('--runbooks URL', LINK, {
    description: 'where the folder alerts/runbooks of this package is published',
  }),
  grafana: valueFlag('--grafana URL', LINK, { description: 'the Grafana that has the dashboards' }),
  label: valueFlag('--label NAME=VALUE', LABEL, {
    count: 'many',
    keepsCommas: true,
    description: 'a label for every alert; it does not replace an alert’s own team, cluster or namespace',
  }),
  interval: valueFlag('--interval TIME', orEmpty(duration(1000, 120_000)), {
    description: `evaluation interval of all alerts, instead of ${THRESHOLDS.durations.evaluation}s and ${THRESHOLDS.durations.slowEvaluation}s; at most 2m`,
  }),
  noKeep: switchFlag('--no-keep-firing-for', 'for a rule evaluator without keep_firing_for'),
};

/** Prints the rules for Prometheus. */
export const RULES: Command = {
  name: 'rules',
  usage: '[--all] [--exporter URL] [--label NAME=VALUE] [options]',
  purpose: 'prints the alerts for Prometheus',
  help: `Prints one file for rule_files of Prometheus 2.42 or later. It has the starter alerts: a lost lock,
a lease that is too short or missing, failing calls, and an exporter that sees nothing.
It begins with a table of them, and also has the recording rules that the dashboards need.
Each URL that you give becomes a link in the alerts.

${flagsHelp(FLAGS)}
`,
  run: async (argv, { writeOut }) => {
    const { flags, problems } = readCommandLine(argv, FLAGS);
    if (problems.length > 0) throw new UsageError(problems);
    const { all, job, label, interval, noKeep, ...links } = flags;
    const twice = label.find(([name], at) => label.findIndex(([other]) => other === name) < at);
    if (twice) throw new UsageError([`--label sets ${twice[0]} twice`]);
    const options = {
      job,
      links,
      labels: Object.fromEntries(label),
      intervalS: interval && interval / MS_PER_SECOND,
      lacksKeepFiringFor: noKeep,
    };
    const groups = all
      ? [...ruleGroups(THRESHOLDS, options).values()].flat()
      : starterGroups(THRESHOLDS, options);
    const table = alertTable(alertSpecs(THRESHOLDS, options).filter((spec) => all || isStarter(spec)));
    // A line break around a value is allowed, and would end the comment.
    const command = [
      'redis-lock-exporter rules',
      ...argv.map((word) => shellWord(word.replaceAll(/\s/g, ' '))),
    ];
    writeOut(
      `# Written by: ${command.join(' ')}\n# Run that again after an upgrade.\n${table}${READING_HELP}${groupsText(groups)}`,
    );
  },
};
