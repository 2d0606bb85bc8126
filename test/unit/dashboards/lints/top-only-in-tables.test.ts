import { queryPanels } from '../../../support/panel-queries.js';
import { parsePromql } from '../../../support/promql.js';
import { describeLint, graphOf, type Lint } from '../lint.js';

/**
 * The members of a topk change at each step of a graph: lines come and go without anything having happened. They stay the same
 * where the ranking is as of the end of the time shown.
 */
const lint: Lint = (dashboard) =>
  queryPanels(dashboard)
    .filter(({ targets }) => targets.some(({ instant }) => !instant))
    .flatMap(({ title, targets }) =>
      targets
        .filter(({ expr }) =>
          parsePromql(expr)
            .aggregations()
            .some(({ op, body }) => (op === 'topk' || op === 'bottomk') && !isOfTheEnd(body)),
        )
        .map(({ refId }) => `${dashboard.uid} / ${title} / ${refId}: topk over time`),
    );

/** Each selector in it is followed by `@ end()`. */
function isOfTheEnd(ranking: string): boolean {
  const selectors = parsePromql(`topk(${ranking})`).selectors().length;
  return selectors > 0 && ranking.split('@ end()').length - 1 === selectors;
}

describeLint(
  'topk is used only in instant queries or with @ end(), so that a graph’s lines stay the same',
  lint,
  [
    { what: 'a plain topk in a graph', dashboard: graphOf('topk(5, up)'), fault: 'topk over time' },
    {
      what: '@ end() on only part of a topk',
      dashboard: graphOf('topk(5, up @ end() + up)'),
      fault: 'topk over time',
    },
  ],
);
