import { isOverrunsOnly, type ResourcePolicy } from '../config/policy.js';
import { type Teams, teamOf } from '../config/teams.js';
import { MS_PER_SECOND } from '../model/basics.js';
import type { POLICY_FAMILIES } from './catalogue/exporter.js';
import type { FamiliesOf } from './families.js';

/** The policies of the configured resources, and the default policy for all others. */
export interface Policies extends Teams {
  readonly byResource: ReadonlyMap<string, ResourcePolicy>;
  readonly byDefault: ResourcePolicy;
  /**
   * Policies of the resources that `--discover` found. They are treated as configured, and do not use up `resourceCap`.
   */
  readonly found?: ReadonlyMap<string, ResourcePolicy>;
  /** Resources that get their own series even beyond `resourceCap`. */
  readonly spelledOut?: ReadonlySet<string>;
}

/** Publishes the policy gauges of every exported resource, configured or not, so that a PromQL join drops none. */
export class ResourceInfo {
  readonly #families: FamiliesOf<typeof POLICY_FAMILIES>;
  #policies: Policies;
  readonly #shown = new Set<string>();
  /** Removed resources whose events still page, each with the policy that `--discover` had given it. */
  readonly #kept = new Map<string, ResourcePolicy | undefined>();

  constructor(families: FamiliesOf<typeof POLICY_FAMILIES>, policies: Policies) {
    this.#families = families;
    this.#policies = policies;
  }

  /** Number of resources that `--discover` has found. */
  get found(): number {
    return this.#policies.found?.size ?? 0;
  }

  get storeTeam(): string | undefined {
    return this.#policies.team;
  }

  replace(policies: Policies): void {
    const { resource_source_info: _, loss_would_page: _paging, ...ofPolicies } = this.#families;
    for (const family of Object.values(ofPolicies)) family.clear();
    this.#policies = policies;
    for (const resource of this.#shown) this.#publish(resource);
  }

  get kept(): string[] {
    return [...this.#kept.keys()];
  }

  /** Keeps showing the policy of a resource whose other series were removed, until `forget` or its next use. */
  keep(resource: string): void {
    if (!this.#kept.has(resource)) this.#kept.set(resource, this.#policies.found?.get(resource));
    this.#publish(resource);
  }

  forget(resource: string): void {
    this.#shown.delete(resource);
    this.#kept.delete(resource);
  }

  show(resource: string): void {
    if (this.#kept.delete(resource)) this.replace(this.#policies);
    if (this.#shown.has(resource)) return;
    this.#shown.add(resource);
    this.#publish(resource);
  }

  #publish(resource: string): void {
    const { byResource, byDefault, found } = this.#policies;
    const listed = byResource.get(resource) ?? found?.get(resource) ?? this.#kept.get(resource);
    const { kind, page, expiry, events, intervalMs } = listed ?? byDefault;
    const team = teamOf(resource, this.#policies) ?? '';
    this.#families.resource_info.series(resource, kind, String(page), expiry, events, team).set(1);
    if (listed) this.#families.resource_listed.series(resource).set(1);
    if (listed && isOverrunsOnly(listed)) this.#families.resource_overruns_only.series(resource).set(1);
    if (intervalMs === undefined) return;
    this.#families.resource_interval_seconds.series(resource).set(intervalMs / MS_PER_SECOND);
  }
}
