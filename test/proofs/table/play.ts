import { isDeepStrictEqual } from 'node:util';
import type { Rule } from '../../../alerts/source/rule.js';
import type { Verdict } from '../../../exporter/store/queries/verdict.js';
import type { Chance } from '../../simulation/chance.js';
import { MINUTE, SECOND, START_MS } from '../../simulation/clock.js';
import { AlertmanagerModel, type Labels, type Message } from '../../support/alertmanager-model.js';
import { startHistory, writeHistory } from '../../support/history.js';
import type { WrittenSeries } from '../../support/remote-write.js';
import { makeTempDir } from '../../support/temp-dir.js';
import { statesOf } from '../company/notifications.js';
import { type Alert, intervalOf, namesIn, replayRules, rulesFor } from '../company/rules.js';
import { INTERVAL_S, stepsUntil } from '../night/nights.js';
import { TREES, type Tree } from '../night/trees.js';
import { type Cell, setupOf, titleOf } from './cells.js';
import { INCIDENTS, type Incident } from './incidents.js';
import { fillIn, metricsInTexts, type PastAlert, type Texts } from './texts.js';
import { World } from './world.js';

/** Our whole configuration, and the guide's route in somebody else's. */
const ROUTES: readonly Tree[] = ['shipped', 'kubernetes with our route'];
/** The status is first read a second after the incident, and then at an interval. */
const STATUS = { firstMs: SECOND, everyMs: 15 * SECOND };

/** The status of the service's resource in the central exporter and in the service's sidecar. */
export interface Status {
  /** Counted from the incident. */
  readonly afterMs: number;
  readonly central: Verdict | undefined;
  readonly sidecar: Verdict | undefined;
}

interface Story {
  readonly namespace: string;
  /** The moment from which the incident's deadline counts, and that deadline. */
  readonly fromMs: number;
  readonly endMs: number;
  readonly statuses: readonly Status[];
  /** The key that the incident is about, as Redis stores it. */
  readonly key: string;
  /** The service's pod at the end. */
  readonly pod: string;
}

export interface PlayedCell extends Story {
  /** Everything that people receive until the deadline, by the routes that sent it. */
  readonly messages: ReadonlyMap<Tree, readonly Message[]>;
  /** The texts of an alert in the message of this minute. */
  textsOf(alert: Labels, minute: number): Texts | undefined;
}

/** Plays the cells, evaluates the default rules at their shipped intervals, and applies the routes. */
export async function playCells(cells: readonly Cell[], seed: Chance): Promise<Map<Cell, PlayedCell>> {
  const rules = rulesFor([]);
  const metrics = [...rules.flatMap(({ expr }) => namesIn(expr)), ...metricsInTexts(rules)];
  const { url, stop } = await startHistory();
  const stateDirs = makeTempDir('table');
  try {
    const stories = new Map<Cell, Story>();
    for (const [at, cell] of cells.entries()) {
      const [namespace, chance] = [`cell-${at}`, seed.of(titleOf(cell))];
      const stateDir = `${stateDirs.path}/${namespace}`;
      const world = new World({ setup: setupOf(cell), namespace, chance, metrics, stateDir });
      const story = await play(world, cell).catch((cause) => {
        throw new Error(`cannot play "${titleOf(cell)}"`, { cause });
      });
      stories.set(cell, { ...story, namespace });
      for (const target of world.targets) await writeHistory(url, withOwnStore(target.series(), namespace));
    }
    const lastMs = Math.max(0, ...stories.values().map(({ endMs }) => endMs));
    const stepsOf = (rule: Rule) => stepsUntil(lastMs, intervalOf(rule) ?? INTERVAL_S.default);
    const alerts = await replayRules(url, rules, stepsOf);
    const played = new Map(
      [...stories].map(([cell, story]) => {
        // An alert without a namespace counts for every cell.
        const own = alerts.filter(
          ({ labels: { namespace = story.namespace } }) => namespace === story.namespace,
        );
        const states = statesOf(own, stepsUntil(story.endMs, INTERVAL_S.shortest));
        const messagesOf = (tree: Tree) => new AlertmanagerModel(TREES.get(tree) ?? '').play(states);
        return [cell, { ...story, messages: new Map(ROUTES.map((tree) => [tree, messagesOf(tree)])) }];
      }),
    );
    const messages = [...played.values()].flatMap((one) => [...one.messages.values()].flat());
    const textsOf = await textsIn(messages, alerts, (past) => fillIn(url, rules, past));
    return new Map([...played].map(([cell, one]) => [cell, { ...one, textsOf }]));
  } finally {
    stateDirs.remove();
    await stop();
  }
}

/** Prometheus sends an alert when it begins, and again each minute, so a message may have texts of a minute ago. */
async function textsIn(
  messages: readonly Message[],
  alerts: readonly Alert[],
  fill: (past: PastAlert[]) => Promise<Texts[]>,
): Promise<PlayedCell['textsOf']> {
  const pastOf = (labels: Labels, minute: number): PastAlert => {
    const sentS = Math.round((START_MS + minute * MINUTE) / SECOND);
    const firing = alerts.find((alert) => isDeepStrictEqual(alert.labels, labels))?.firing ?? [];
    return { labels, atS: sentS - ((sentS - Math.min(sentS, ...firing)) % 60) };
  };
  const all = messages.flatMap(({ alerts, minute }) => alerts.map((labels) => pastOf(labels, minute)));
  const ids = [...new Set(all.map((past) => JSON.stringify(past)))];
  const texts = await fill(ids.map((id) => JSON.parse(id)));
  return (labels, minute) => texts[ids.indexOf(JSON.stringify(pastOf(labels, minute)))];
}

/** Gives the cell's Redis a name of its own, because rules may join the exporters of one store across namespaces. */
function withOwnStore(series: readonly WrittenSeries[], store: string): WrittenSeries[] {
  return series.map((one) => (one.labels.store ? { ...one, labels: { ...one.labels, store } } : one));
}

async function play(world: World, cell: Cell): Promise<Omit<Story, 'namespace'>> {
  const incident: Incident = INCIDENTS[cell.incident];
  await world.start();
  await incident.begin(world);
  const fromMs = world.nowMs;
  const endMs = fromMs + incident.lengthMs(setupOf(cell));
  const statuses: Status[] = [];
  for (let stepMs = STATUS.firstMs; world.nowMs < endMs; stepMs = STATUS.everyMs) {
    await world.wait(Math.min(stepMs, endMs - world.nowMs));
    const [central, sidecar] = [world.statusAt('central'), world.statusAt('sidecar')];
    statuses.push({ afterMs: world.nowMs - fromMs, central, sidecar });
  }
  return { fromMs, endMs, statuses, key: world.keyInRedis(1), pod: world.podName };
}
