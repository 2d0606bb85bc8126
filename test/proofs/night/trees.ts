// The configurations of Alertmanager through which each night runs, and what their default templates show.
import { readFileSync } from 'node:fs';
import { parse, stringify } from 'yaml';
import type { Labels, Message } from '../../support/alertmanager-model.js';
import { readAlertsFile } from '../../unit/alerts/shipped.js';

/** Other people's trees. Each has the receivers `pager` and `tickets`. */
export const FOREIGN = ['kubernetes', 'teams', 'chat'] as const;
type Foreign = (typeof FOREIGN)[number];
export type Tree = 'shipped' | 'release-0.5.0' | Foreign | `${Foreign} with our route`;

const read = (path: string) => readFileSync(new URL(path, import.meta.url), 'utf8');

/** Pastes the guide's route as the first one. */
function withOurRoute(tree: string): string {
  const blocks = read('../../../docs/alerts.md').match(/(?<=```yaml\n)[^`]+/g);
  const ours = blocks?.find((block) => block.includes('alertname=~"RedisLock'));
  if (!ours) throw new Error('docs/alerts.md has no route to paste');
  const config = parse(tree);
  config.route.routes.unshift(
    ...parse(ours.replaceAll('YOUR-PAGER', 'pager').replaceAll('YOUR-TICKETS', 'tickets')),
  );
  return stringify(config);
}

export const TREES = new Map<Tree, string>([
  ['shipped', readAlertsFile('alertmanager.yml')],
  ['release-0.5.0', read('trees/release-0.5.0.yml')],
  ...FOREIGN.flatMap((name): [Tree, string][] => {
    const tree = read(`trees/${name}.yml`);
    return [
      [name, tree],
      [`${name} with our route`, withOurRoute(tree)],
    ];
  }),
]);

/** The firing alerts whose name and resource a reader is sure to see with the integration's default template. */
export function shownBy({ integration, alerts, resolved }: Message): readonly Labels[] {
  const listed = [...alerts, ...resolved];
  const isCommon = (label: string) => listed.every((alert) => alert[label] === listed[0]?.[label]);
  // Slack shows only the labels that all alerts of the message share.
  if (integration === 'slack') return isCommon('alertname') && isCommon('resource') ? alerts : [];
  // Telegram takes 4,096 characters. Two alerts with their annotations and their rule's link can be longer, and
  // Alertmanager then cuts the message or sends an error in its place.
  if (integration === 'telegram') return listed.length === 1 ? alerts : [];
  return alerts;
}
