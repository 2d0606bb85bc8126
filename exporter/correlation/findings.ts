import type {
  Finding,
  Loss,
  LossFacts,
  OverlapEnd,
  OverlapOther,
  Party,
  SplitBrain,
  SplitBrainEnd,
} from '../ledger/finding.js';
import { listOthers } from '../ledger/overlap-window.js';

/** Adds facts to an overlap that was found before. */
type OverlapUpdate = OverlapOther | OverlapEnd;
type NewFinding = Exclude<Finding, OverlapUpdate | SplitBrainEnd> | Loss;

/** One finding of `/api/v1/findings`. `docs/reference/http-api.md` describes the fields. */
export interface ShownFinding {
  readonly kind: NewFinding['kind'];
  readonly foundAtMs: number;
  readonly store: string;
  readonly resource: string;
  readonly lock: string;
  readonly holder: Party;
  readonly other: Party | null;
  readonly others: readonly Party[];
  readonly moreOthers: number;
  readonly suspectFromUs: number | null;
  readonly suspectUntilUs: number | null;
  readonly serverId: string | null;
  readonly lengthMs: number | null;
  readonly approximate: boolean;
  readonly certain: boolean | null;
  readonly uncertaintyMs: number | null;
  readonly cause: string | null;
  readonly provenBy: string | null;
  readonly loss: LossFacts | null;
  readonly takenOver: boolean | null;
  readonly timeline: string;
}

/** The recent findings. Beyond `limit` the oldest is removed. */
export class RecentFindings {
  readonly #store: string;
  readonly #limit: number;
  readonly #shown: ShownFinding[] = [];
  #total = 0;

  constructor(store: string, limit = 500) {
    this.#store = store;
    this.#limit = limit;
  }

  /** Findings since the start, including those that were removed. */
  get total(): number {
    return this.#total;
  }

  /** Adds a finding, or changes the one that it belongs to. A hold is listed as lost or as overlapping, never as both. */
  add(finding: Finding | Loss, wallMs: number): void {
    switch (finding.kind) {
      case 'overlap_other':
      case 'overlap_end':
        this.#change('overlap', finding.lock, finding.owner, (shown) => withUpdate(shown, finding));
        return;
      case 'split_brain':
      case 'split_brain_end':
        this.#addSplitBrain(finding, wallMs);
        return;
      case 'overlap':
        this.#push({ ...show(finding, this.#store, wallMs), loss: this.#takeLoss(finding) });
        return;
      case 'lost':
        if (!this.complete(finding)) this.#push(show(finding, this.#store, wallMs));
        return;
      default: {
        const { kind, lock, holder } = finding;
        // A watchdog that runs on is reported with each further renewal.
        const isListed = kind === 'zombie_renewal' && this.#indexOf(kind, lock, holder.owner) >= 0;
        const isTakenOver =
          kind === 'abandoned' &&
          finding.takenOver &&
          this.#change(kind, lock, holder.owner, (shown) => ({ ...shown, takenOver: true, certain: true }));
        if (!isListed && !isTakenOver) this.#push(show(finding, this.#store, wallMs));
      }
    }
  }

  /**
   * Adds the client's measurements to a loss that is listed already, under whatever kind. Returns false when it is not.
   */
  complete({ lock, holder: { owner }, loss }: Loss): boolean {
    const withLoss = (shown: ShownFinding) => ({ ...shown, loss });
    const isOverlap = this.#change('overlap', lock, owner, withLoss);
    const isGhost = this.#change('ghost_holder', lock, owner, withLoss);
    return isOverlap || isGhost || this.#indexOf('lost', lock, owner) >= 0;
  }

  /** The work of a hold that had lost its lock has settled, by the clock of this server. */
  settled(lock: string, owner: string, untilUs: number, serverId: string | undefined): void {
    for (const kind of ['lost', 'ghost_holder'] as const)
      this.#change(kind, lock, owner, (shown) =>
        shown.serverId === (serverId ?? null) ? { ...shown, suspectUntilUs: untilUs } : shown,
      );
  }

  /** The latest first. */
  list(): readonly ShownFinding[] {
    return this.#shown.toReversed();
  }

  /** Updates the listed split brain when its proof or its length arrives later. */
  #addSplitBrain(finding: SplitBrain | SplitBrainEnd, wallMs: number): void {
    const { lock, holder, other } = finding;
    const pair = new Set([holder.owner, other.owner]);
    const at = this.#shown.findLastIndex(
      (one) =>
        one.kind === 'split_brain' &&
        one.lock === lock &&
        pair.has(one.holder.owner) &&
        pair.has(one.other?.owner),
    );
    const known = this.#shown[at];
    const shown = show({ ...finding, kind: 'split_brain' }, this.#store, known?.foundAtMs ?? wallMs);
    if (known) this.#shown[at] = shown;
    else if (finding.kind === 'split_brain') this.#push(shown);
  }

  /** Losses are removed first when they are most of the list: one resource that always overruns must not evict the overlaps. */
  #push(shown: ShownFinding): void {
    this.#total += 1;
    this.#shown.push(shown);
    if (this.#shown.length <= this.#limit) return;
    const losses = this.#shown.filter(({ kind }) => kind === 'lost').length;
    const at = losses > this.#limit / 2 ? this.#shown.findIndex(({ kind }) => kind === 'lost') : 0;
    this.#shown.splice(at, 1);
  }

  #indexOf(kind: ShownFinding['kind'], lock: string, owner: string | undefined): number {
    return this.#shown.findLastIndex(
      (one) => one.kind === kind && one.lock === lock && one.holder.owner === owner,
    );
  }

  #change(
    kind: ShownFinding['kind'],
    lock: string,
    owner: string | undefined,
    change: (shown: ShownFinding) => ShownFinding,
  ): boolean {
    const at = this.#indexOf(kind, lock, owner);
    const shown = this.#shown[at];
    if (shown) this.#shown[at] = change(shown);
    return shown !== undefined;
  }

  /** Facts of the loss of a hold that overlapped. The overlap replaces the loss on the list; a ghost holder stays. */
  #takeLoss({ lock, holder: { owner } }: Finding & { kind: 'overlap' }): LossFacts | null {
    const at = this.#indexOf('lost', lock, owner);
    const [lost] = at < 0 ? [] : this.#shown.splice(at, 1);
    if (lost) this.#total -= 1;
    return lost?.loss ?? this.#shown[this.#indexOf('ghost_holder', lock, owner)]?.loss ?? null;
  }
}

/** Fields that an update leaves out stay, because the ledger may have forgotten the first report. */
function withUpdate(shown: ShownFinding, update: OverlapUpdate): ShownFinding {
  const { others, moreOthers } = listOthers([...shown.others, ...update.others]);
  const sameClock = shown.serverId === (update.serverId ?? null);
  const fromUs = sameClock ? startOf(shown, update) : shown.suspectFromUs;
  const untilUs = (sameClock ? update.untilUs : undefined) ?? shown.suspectUntilUs;
  const isMeasured = update.kind === 'overlap_end' || shown.lengthMs !== null;
  const lengthMs = isMeasured && fromUs !== null && untilUs !== null ? (untilUs - fromUs) / 1000 : null;
  return {
    ...shown,
    other: others[0] ?? shown.other,
    others,
    moreOthers: Math.max(moreOthers, shown.moreOthers, update.moreOthers),
    suspectFromUs: fromUs,
    suspectUntilUs: untilUs,
    lengthMs: lengthMs ?? (update.kind === 'overlap_end' ? update.lengthMs : shown.lengthMs),
    approximate: update.kind === 'overlap_end' ? update.approximate : shown.approximate,
    cause: update.cause,
  };
}

/** Without a server id, only the times of one update are known to come from the same clock. */
function startOf(shown: ShownFinding, { fromUs, untilUs }: OverlapUpdate): number | null {
  if (shown.serverId === null && fromUs !== undefined && untilUs !== undefined) return fromUs;
  return earliest(shown.suspectFromUs, fromUs);
}

function earliest(shownUs: number | null, us: number | undefined): number | null {
  return shownUs === null || us === undefined ? (us ?? shownUs) : Math.min(shownUs, us);
}

function show(finding: NewFinding, store: string, foundAtMs: number): ShownFinding {
  const { kind, resource, lock, holder } = finding;
  const timeline = `/api/v1/timeline?lock=${lock}`;
  const common = { kind, foundAtMs, store, resource, lock, holder, ...UNKNOWN, timeline };
  switch (finding.kind) {
    case 'overlap': {
      const { other, others, moreOthers, fromUs, untilUs, serverId, cause, provenBy } = finding;
      const window = { suspectFromUs: fromUs ?? null, suspectUntilUs: untilUs ?? null, others, moreOthers };
      return { ...common, ...window, other, serverId: serverId ?? null, cause, provenBy };
    }
    case 'split_brain': {
      const { other, fromUs, untilUs, serverId, lengthMs, uncertaintyMs, certain } = finding;
      const span = { suspectFromUs: fromUs, suspectUntilUs: untilUs, serverId, lengthMs, approximate: true };
      return { ...common, ...span, other, others: [other], uncertaintyMs, certain };
    }
    case 'ghost_holder': {
      const { found, seenUs, serverId, cause } = finding;
      const other = found === undefined ? null : { ...NOBODY, owner: found };
      return { ...common, other, suspectFromUs: seenUs, serverId, cause };
    }
    case 'lost':
      return {
        ...common,
        suspectFromUs: finding.goneUs ?? null,
        serverId: holder.serverId ?? null,
        cause: finding.cause,
        loss: finding.loss,
      };
    case 'abandoned': {
      const { takenOver, certain } = finding;
      return { ...common, serverId: holder.serverId ?? null, takenOver, certain };
    }
    case 'fence_regression':
      return { ...common, other: finding.other, serverId: holder.serverId ?? null };
    case 'zombie_renewal':
      return common;
    default:
      return finding satisfies never;
  }
}

const UNKNOWN = {
  other: null,
  others: [],
  moreOthers: 0,
  suspectFromUs: null,
  suspectUntilUs: null,
  serverId: null,
  lengthMs: null,
  approximate: false,
  certain: null,
  uncertaintyMs: null,
  cause: null,
  provenBy: null,
  loss: null,
  takenOver: null,
} as const;

const NOBODY: Party = Object.freeze({
  owner: undefined,
  fence: undefined,
  grantUs: undefined,
  serverId: undefined,
  producer: undefined,
  app: undefined,
  instance: undefined,
});
