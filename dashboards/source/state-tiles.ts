import { LEVELS } from '../../exporter/model/reasons.js';
import { waiters } from './common-queries.js';
import { lost } from './counts.js';
import { BY_RESOURCE, sampledKeys, sumBy } from './expressions.js';
import { SERIES_LINK } from './links.js';
import { family } from './metrics.js';
import type { PanelSource } from './panel-source.js';
import { stat } from './stat-panel.js';
import { ANY } from './steps.js';
import { ofTeam, unlessOtherTeam } from './teams.js';
import { CAUSES, NEXT_STEPS, NO_VERDICT, VERDICTS, verdict } from './verdict.js';

/** More lines do not fit into a tile. The table has all resources. */
const LINES = 3;
const LIST = { lists: true, textPx: 15, link: SERIES_LINK } as const;

function worst(byResource: string) {
  return [
    { legend: '{{resource}}', expr: `sort_desc(topk(${LINES}, ${byResource}))`, due: 'trouble' },
  ] as const;
}

export function verdictTile(): PanelSource {
  return stat({
    title: 'Was a lock lost?',
    description:
      'Good: no loss seen. Work that runs without a lock is not seen. The verdict of the web UI on the last 15 minutes, or a loss earlier in the time shown. Unsafe: a lock was lost. Needs attention: work is blocked, or at risk. Not known: a lock expired, or something was not seen.',
    noData: NO_VERDICT,
    unit: 'none',
    width: 5,
    textPx: 22,
    words: VERDICTS,
    queries: [{ expr: verdict([]), due: 'alive' }],
  });
}

export function troubleTile(): PanelSource {
  return stat({
    ...LIST,
    title: 'Where, and why?',
    description:
      'Good: none. The three most urgent resources with a loss, with trouble, or of which too little is known. Click one for its details and the next step.',
    noData: 'No resource to name',
    unit: 'none',
    width: 9,
    words: CAUSES,
    queries: worst(`${verdict(BY_RESOURCE)} >= ${LEVELS.risk}`),
  });
}

export function nextStepTile(): PanelSource {
  return stat({
    title: 'What to do next',
    description:
      'Good: no loss seen. The next step for the verdict. The web UI names the keys and their holders.',
    noData: 'Let Prometheus scrape the exporter, or change the filters above.',
    unit: 'none',
    width: 9,
    textPx: 14,
    words: NEXT_STEPS,
    queries: [{ expr: verdict([]), due: 'alive' }],
  });
}

/** The resources with lost locks, stuck locks and waiting callers. */
export function countTiles(): PanelSource[] {
  const tile = { ...LIST, unit: 'locale', decimals: 0, noData: 'None seen', width: 3 } as const;
  const hung = family('troubled_keys', 'reason=~"deadlock|stuck|left_over|overdue|dead_waiters"');
  return [
    stat({
      ...tile,
      title: 'Lost',
      description:
        'Good: none. Locks that ended while their work went on, in the time shown. Each counts once, however it was noticed.',
      steps: ANY('bad'),
      queries: worst(`${sumBy(BY_RESOURCE, unlessOtherTeam(lost('shown')))} > 0`),
    }),
    stat({
      ...tile,
      title: 'Stuck now',
      description:
        'Good: none. Locks that are held far too long, left over, in a deadlock, or blocked by dead waiters. The web UI names their keys and holders.',
      steps: ANY('warn'),
      queries: worst(sumBy(BY_RESOURCE, ofTeam(sampledKeys(hung, 'reason')))),
    }),
    stat({
      ...tile,
      title: 'Callers waiting now',
      description:
        'Good: few, and not for long. A lower bound, from the queues of the library and from the trace. The standbys of a leader are left out.',
      width: 4,
      queries: worst(`${waiters()} > 0`),
    }),
  ];
}
