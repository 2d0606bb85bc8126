// Describes the latest losses of each resource for the text of their page. The description is read from the findings at
// each scrape, so that it appears together with the loss, and follows every correction of the cause.

import { causeRow, isDropCause } from '../findings/causes.js';
import type { KeptFinding } from '../findings/list.js';
import type { Publication, ShownFinding } from '../findings/shown-finding.js';
import { MS_PER_SECOND } from '../model/basics.js';
import { JOINED_PAGE_OPEN_MS } from '../model/paging.js';
import type { EventKind } from '../model/paging-events.js';
import type { GaugeRow } from './families.js';
import { serviceLabel } from './recent-services.js';

/** Exporters learn of one loss some seconds apart, so each known fact outweighs this much time. */
const FACT_WEIGHT_S = 30;

interface RecentLossesOptions {
  /** The kinds of events that still page, by the label of their resource. */
  paging(): ReadonlyMap<string, readonly EventKind[]>;
  nameOf(resource: string): string;
  wallMs(): number;
}

export interface LossSources {
  findings(): readonly KeptFinding[];
  /** The `app` of the lock client that reports this hold. */
  appOf(owner: string): string | undefined;
}

/** Builds the series of `redis_lock_recent_loss_rank`: one for each resource and kind of event that still pages. */
export class RecentLosses {
  readonly #options: RecentLossesOptions;
  readonly #apps = new WeakMap<KeptFinding, string>();
  #rows = new Map<string, GaugeRow>();

  constructor(options: RecentLossesOptions) {
    this.#options = options;
  }

  rows({ findings, appOf }: LossSources): GaugeRow[] {
    const { paging, nameOf, wallMs } = this.#options;
    const kindsByName = paging();
    const sinceMs = wallMs() - JOINED_PAGE_OPEN_MS;
    const latest = new Map<string, { name: string; kind: EventKind; atMs: number; kept: KeptFinding }>();
    for (const kept of kindsByName.size > 0 ? findings() : [])
      for (const { resource, kinds, atMs } of eventsOf(kept.recorded)) {
        if (atMs < sinceMs) continue;
        const name = nameOf(resource);
        for (const kind of kinds.filter((one) => kindsByName.get(name)?.includes(one))) {
          const id = `${kind} ${name}`;
          if (atMs >= (latest.get(id)?.atMs ?? 0)) latest.set(id, { name, kind, atMs, kept });
        }
      }
    this.#rows = new Map(
      [...latest].map(([id, { name, kind, atMs, kept }]) => [
        id,
        outranking(
          describe(name, kind, atMs, kept.shown.cause, this.#appOf(kept, appOf)),
          this.#rows.get(id),
        ),
      ]),
    );
    return [...this.#rows.values()];
  }

  /** A loss that was seen in Redis has no `app` until its client notices it, which may take a whole lease. */
  #appOf(kept: KeptFinding, ofOwner: LossSources['appOf']): string {
    const { app, owner = '' } = kept.recorded.holder;
    const name = app ?? ofOwner(owner) ?? this.#apps.get(kept) ?? '';
    this.#apps.set(kept, name);
    return name;
  }
}

/** The events for which a finding may page. */
function eventsOf(finding: ShownFinding): readonly Publication[] {
  const { kind, resource, foundAtMs: atMs, holderSeenAlive, publishedAs = [] } = finding;
  if (kind === 'overlap') return [...publishedAs, { resource, atMs, kinds: [kind] }];
  return holderSeenAlive ? [...publishedAs, { resource, atMs, kinds: ['overrun'] }] : publishedAs;
}

function describe(name: string, kind: EventKind, atMs: number, cause: string | null, app: string): GaugeRow {
  const service = serviceLabel(app);
  const text = causeRow(cause)?.summary ?? '';
  // A sidecar cannot see these causes, and describes the same loss more vaguely.
  const isSeenInRedis = isDropCause(cause) || cause === 'stall' || cause === 'overwritten';
  const facts = [service, text, isSeenInRedis].filter(Boolean).length;
  return {
    values: [name, kind, service, (text && cause) || '', text],
    value: Math.floor(atMs / MS_PER_SECOND) + facts * FACT_WEIGHT_S,
  };
}

/** Prometheus still has the series that this one replaces, so the new one needs the greater value. */
function outranking(row: GaugeRow, before: GaugeRow | undefined): GaugeRow {
  if (before === undefined) return row;
  const isChanged = row.values.some((value, at) => value !== before.values[at]);
  return { ...row, value: Math.max(row.value, before.value + Number(isChanged)) };
}
