import { readFileSync } from 'node:fs';
import { parse, stringify } from 'yaml';
import { codeBlocks } from '../unit/docs/examples.js';

/** A route of Alertmanager. */
export interface Route {
  receiver: string;
  matchers?: string[];
  group_by?: string[];
  group_wait?: string;
  routes?: Route[];
}

export const ALERTS_GUIDE = readFileSync(new URL('../../docs/alerts.md', import.meta.url), 'utf8');

/** The guide's first YAML block with this text. */
export const guideBlock = (text: string) =>
  codeBlocks(ALERTS_GUIDE, 'yaml').find((block) => block.includes(text)) ?? '';

/**
 * The configuration of a user who routes and mutes by severity, as kube-prometheus does. It has the guide's route, with
 * the guide's line for the team `shop`. Each receiver posts to its name, such as `/YOUR-PAGER`.
 */
export function foreignConfig(position: 'first' | 'last' = 'first'): string {
  const [ours]: [Route] = parse(guideBlock('alertname=~"RedisLock'));
  ours.routes?.push(...parse(guideBlock('team="shop"')));
  const theirs = [{ matchers: ['severity="critical"'], receiver: 'critical' }];
  const config = {
    route: {
      receiver: 'default',
      group_by: ['namespace'],
      routes: position === 'first' ? [ours, ...theirs] : [...theirs, ours],
    },
    inhibit_rules: [
      {
        source_matchers: ['severity="critical"'],
        target_matchers: ['severity=~"warning|info"'],
        equal: ['namespace', 'alertname'],
      },
    ],
    receivers: ['default', 'critical', 'YOUR-PAGER', 'YOUR-TICKETS', 'SHOP-PAGER'].map((name) => ({
      name,
      webhook_configs: [{ url: `http://127.0.0.1:9095/${name}`, send_resolved: false }],
    })),
  };
  return stringify(config);
}
