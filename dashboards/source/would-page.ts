// The tiles of Exporter health that say whether a lost lock would page now.

import { RECORDED } from '../../exporter/model/across-exporters.js';
import { exporterTargets, isCentralMissing } from './common-queries.js';
import { anyOf, maxBy } from './expressions.js';
import { SERIES_LINK } from './links.js';
import type { Meaning, Words } from './meaning.js';
import { family, recorded } from './metrics.js';
import type { PanelSource } from './panel-source.js';
import { stat } from './stat-panel.js';

interface Answer {
  /** A query that has a result if this answer applies. */
  readonly when: string;
  readonly text: string;
  readonly next: string;
  readonly meaning: Meaning;
}

const PAGING = recorded(RECORDED.paging);

/** The first that applies is shown. */
const OF_EXPORTERS: readonly Answer[] = [
  {
    when: `max(${exporterTargets()}) == 0`,
    text: 'No: every exporter is down',
    next: 'Read the error of each target in Prometheus, and the end of each exporter’s log.',
    meaning: 'bad',
  },
  {
    when: `${isCentralMissing()} == 1`,
    text: 'Not always: a central exporter is missing',
    next: 'Start the central exporter again. Until then, the loss of a pod that dies does not page.',
    meaning: 'warn',
  },
  {
    when: `(${exporterTargets()}) == 0`,
    text: 'Not always: an exporter is down',
    next: 'Unless its pod is starting or ending, read the log of the exporter that is listed below.',
    meaning: 'warn',
  },
  {
    when: `min(${family('up', 'reason!="starting"')}) == 0`,
    text: 'Not always: an exporter cannot read Redis',
    next: 'Check Redis, the network and the login. “Sample errors” below has the reason.',
    meaning: 'warn',
  },
  {
    when: family('notes_up', 'databases="clients"'),
    text: 'Not sure: a client uses another database',
    next: 'Read the log of the client’s exporter, which names both databases and what to change.',
    meaning: 'warn',
  },
];

/** The words for each rank of the recording rule. With working exporters, the lowest of all resources is shown. */
const OF_RESOURCES: readonly Omit<Answer, 'when'>[] = [
  {
    text: 'Not in every resource',
    next: 'Open the web UI, which says what each of the resources below needs.',
    meaning: 'warn',
  },
  {
    text: 'Not if its pod dies: notes cannot be read',
    next: 'Give the central exporter the permissions for loss notes. Its log names them.',
    meaning: 'warn',
  },
  {
    text: 'Not if its pod dies: nobody reads notes',
    next: 'Run a central exporter of this version for each Redis. Name no database in its address, or list each under stores.',
    meaning: 'warn',
  },
  {
    text: 'Usually',
    next: 'Nothing. Losses of other libraries are inferred from Redis, so some are missed.',
    meaning: 'plain',
  },
  { text: 'Yes', next: 'Nothing.', meaning: 'plain' },
  {
    text: 'No: turned off in the settings',
    next: 'Nothing, if that is intended. The web UI says which setting makes a resource page.',
    meaning: 'unknown',
  },
];

const ANSWER = anyOf(
  ...OF_EXPORTERS.map(({ when }, at) => `${at + 1} * group(${when})`),
  `${OF_EXPORTERS.length + 1} + min(${recorded(RECORDED.pagingAnswer)})`,
);
const wordsOf = (part: 'text' | 'next'): Words =>
  Object.fromEntries([...OF_EXPORTERS, ...OF_RESOURCES].map((one, at) => [at + 1, [one[part], one.meaning]]));

export function wouldPageTiles(): PanelSource[] {
  const tile = { unit: 'none', height: 3, queries: [{ expr: ANSWER }] } as const;
  return [
    stat({
      ...tile,
      title: 'Would a loss page now?',
      description:
        'Good: yes, or usually. It covers the way from a lock to Prometheus, in the resources that are meant to page. It assumes that clients write loss notes, that the central exporter does not ignore their keys, and that all exporters of a store have the same address. It cannot see Alertmanager, its silences or your pager.',
      noData: 'Not known',
      width: 9,
      textPx: 17,
      words: wordsOf('text'),
    }),
    stat({
      ...tile,
      title: 'What to do about it',
      description:
        'Good: nothing. The next step for the answer on the left. Each alert about an exporter also has a runbook.',
      noData: 'Let Prometheus scrape the exporter and load the rules. Then take a lock.',
      width: 15,
      textPx: 14,
      words: wordsOf('next'),
    }),
  ];
}

/** Lists of the exporters and resources behind a bad answer. */
export function culpritTiles(): PanelSource[] {
  const list = { unit: 'none', width: 9, lists: true, textPx: 15, noData: '–' } as const;
  return [
    stat({
      ...list,
      title: 'Exporters that are down',
      description:
        'Good: a dash. Up to three exporters that Prometheus cannot scrape. Nothing is known of their locks meanwhile.',
      words: { '0': ['Down', 'bad'] },
      queries: [
        {
          legend: '{{pod}} {{instance}}',
          expr: `topk(3, ${maxBy(['pod', 'instance'], exporterTargets())} == 0)`,
          due: 'trouble',
        },
      ],
    }),
    stat({
      ...list,
      title: 'Resources in which a loss would not page',
      description:
        'Good: a dash. Up to three resources that are meant to page, but whose losses no exporter would see. The overview lists all.',
      words: { '0': ['No page', 'warn'] },
      link: SERIES_LINK,
      queries: [
        {
          legend: '{{resource}}',
          expr: `topk(3, ${maxBy(['store', 'resource'], `${PAGING} == 0`)})`,
          due: 'trouble',
        },
      ],
    }),
  ];
}
