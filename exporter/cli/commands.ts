import type { Command } from './command.js';
import { DASHBOARDS } from './dashboards.js';
import { DISCOVER } from './discover.js';
import { FINDINGS } from './findings.js';
import { HOT } from './hot.js';
import { LOCKS } from './locks/list.js';
import { RELEASE } from './locks/release.js';
import { WHO } from './locks/who.js';
import { REPORT } from './report/command.js';
import { RULES } from './rules.js';
import { TIMELINE } from './timeline.js';
import { TRACE } from './trace/command.js';

/** All commands, in the order in which `--help` shows them. */
export const COMMANDS: readonly Command[] = [
  LOCKS,
  WHO,
  RELEASE,
  FINDINGS,
  TIMELINE,
  HOT,
  REPORT,
  RULES,
  DASHBOARDS,
  DISCOVER,
  TRACE,
];
