import { parsePromql } from '../../../support/promql.js';
import type { Lint } from './lint.js';

/** Recording rules are named `level:metric:operations`; alerts depend only on those of their own file. */
export const recordingNames: Lint = {
  name: 'recording-names',
  check: ({ alerts, memory, recordings }) => [
    ...recordings
      .filter(({ record }) => !/^[a-z_]+:redis_lock_[a-z_]+:[a-z0-9_]+$/.test(record))
      .map(({ record }) => `${record}: not level:metric:operations`),
    ...alerts.flatMap(({ alert, expr }) =>
      parsePromql(expr)
        .selectors()
        .filter(({ name }) => name.includes(':') && !memory.some(({ record }) => record === name))
        .map(({ name }) => `${alert} depends on ${name}`),
    ),
  ],
  broken: (pack) => ({ ...pack, recordings: [{ comment: '', record: 'lock_failures', expr: 'vector(1)' }] }),
};
