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

describeLint('topk is only asked as of now or of the end', lint, [
  { what: 'a graph of the top five', dashboard: graphOf('topk(5, up)'), fault: 'topk over time' },
  {
    what: 'a ranking that is only partly of the end',
    dashboard: graphOf('topk(5, up @ end() + up)'),
    fault: 'topk over time',
  },
]);
