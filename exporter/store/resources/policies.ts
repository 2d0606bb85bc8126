import type { ResourcePolicy } from '../../config/policy.js';
import { discovers, policiesOf, type Settings } from '../../config/settings.js';
import type { StoreMetrics } from '../../metrics/recorder.js';
import type { ExpiredEvent } from '../../model/events.js';
import type { RedisSources } from '../../sources/redis-sources.js';
import type { Discovery, Inference } from '../inference-port.js';
import { type ExpiryMeaning, meaningOfExpiry } from '../usage/expiry-meaning.js';
import { MIN_ENDS } from '../usage/pattern.js';
import type { Uses } from '../usage/uses.js';
import type { Coverage } from './coverage.js';
import type { PolicyFacts } from './paging.js';

interface PolicyState {
  readonly settings: Settings;
  readonly metrics: StoreMetrics;
  readonly coverage: Coverage;
  readonly uses: Uses;
  readonly sampling: RedisSources | undefined;
  readonly inference: Inference | undefined;
}

/** The policy of each resource: from the settings, else from `--discover`, else the default. */
export class Policies {
  readonly #state: PolicyState;

  constructor(state: PolicyState) {
    this.#state = state;
  }

  of(resource: string): ResourcePolicy {
    const { settings, metrics } = this.#state;
    const found = this.#discovery?.policies.get(metrics.names.successorOf(resource));
    return settings.policies.get(resource) ?? found ?? settings.commonPolicy;
  }

  factsOf(resource: string): PolicyFacts {
    const { settings, coverage, uses } = this.#state;
    const isDiscovered = this.#discovery?.policies.has(resource) ?? false;
    return {
      policy: this.of(resource),
      isListed: settings.policies.has(resource) || isDiscovered,
      isFound: isDiscovered && settings.commonPolicy.page,
      isUnconfirmed: this.#discovery?.standingOf(resource).isUnconfirmed ?? false,
      isMarker: coverage.all.has(resource) && uses.ofResource(resource).join() === 'marker',
      isGuessedToExpire: !settings.policies.has(resource) && this.isGuessedToExpire(resource),
    };
  }

  mayBeData(resource: string): boolean {
    return this.#discovery?.standingOf(resource).mayBeData ?? false;
  }

  wasMutex(resource: string): boolean {
    return this.#discovery?.standingOf(resource).wasMutex ?? false;
  }

  /** Whether the keys mostly expire, and nothing says that their holders should release them. */
  isGuessedToExpire(resource: string): boolean {
    const { coverage, uses } = this.#state;
    const { expired = 0, late = 0 } = coverage.all.get(resource)?.habits.whole.counts ?? {};
    if (expired < MIN_ENDS * (1 + late)) return false;
    return (
      this.#discovery?.isKindInQuestion(resource, { isByDefault: false }) ||
      uses.kindOf(resource) === 'unknown'
    );
  }

  meaningOf(expiry: ExpiredEvent): ExpiryMeaning {
    const { settings, uses, sampling } = this.#state;
    const { resource, key } = expiry;
    const isByDefault = sampling?.isNamedByUser(key) === false;
    return meaningOfExpiry(uses.ofEvent(expiry), {
      kind: this.of(resource).kind,
      isKindLearned: discovers(settings) && !settings.policies.has(resource),
      isKindInQuestion: this.#discovery?.isKindInQuestion(resource, { isByDefault }) ?? false,
      wasMutex: this.wasMutex(resource),
      isNormallyReleased: uses.isNormallyReleased(expiry),
    });
  }

  /** Publishes the policies as metrics, which the alert rules read. */
  publish(): void {
    const { settings, metrics } = this.#state;
    metrics.setPolicies({ ...policiesOf(settings), found: this.#discovery?.policies ?? new Map() });
  }

  get #discovery(): Discovery | undefined {
    return this.#state.inference?.discovery;
  }
}
