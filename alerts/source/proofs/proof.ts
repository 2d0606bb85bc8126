import type { Line } from './lines.js';

/** The test cases of one alert, from which a promtool file is generated. Minutes count from the start of the test. */
export interface Proof {
  /** Name of the alert, without the prefix RedisLock. */
  readonly alert: string;
  /** Distinguishes several proofs of the same alert. It becomes part of the file name. */
  readonly variant?: string;
  /** Explains the choice of numbers. It becomes the comment at the top of the file. */
  readonly why: string;
  /** Input series that fire the alert. They should only just pass its threshold and its minimum number of events. */
  readonly lines: readonly Line[];
  /**
   * A minute in which the alert must not fire yet. Leave a margin: Prometheus 3 excludes a sample at the very start of
   * a window, so some alerts fire a minute earlier there.
   */
  readonly notYet: number;
  /** A minute in which the alert must fire. */
  readonly firesAt: number;
  /**
   * For alerts that resolve by themselves: the alert must still fire in minute `stillAt`, and no longer in `goneAt`.
   */
  readonly stillAt?: number;
  readonly goneAt?: number;
  /** The expected labels of the alert, apart from those that `scope` implies. */
  readonly labels: Readonly<Record<string, string>>;
  /** The scope of the alert. This decides which labels of the input series it is expected to keep. */
  readonly scope: 'resource' | 'store' | 'job' | 'instance';
  /** The expected description after "Lock resource … : ", with `$value` filled in and formatted. */
  readonly says: string;
  /** The alert whose runbook it links to. Default: its own. */
  readonly runbook?: string;
  /** A second alert with the same name but another label `sign`, which is expected to fire throughout the test. */
  readonly beside?: Pick<Proof, 'labels' | 'says'> & { readonly saysFromOnset: string };
  /** A label matcher that limits which alerts are checked, for cases in which others of the same name fire too. */
  readonly only?: string;
  /** Expected values of the annotations that run a template query, such as `reasons`. */
  readonly lookedUp?: Readonly<Record<string, string>>;
  /** Exporters named in `seen_by`. */
  readonly seenBy?: string;
  /** The command in the description, if it names a sidecar or a pod. */
  readonly sidecarCommand?: string;
  /** Near misses by name, each at or just below one threshold or minimum. None may fire the alert at any time. */
  readonly silent: Readonly<Record<string, readonly Line[]>>;
  /** Further inputs by name. Like `lines`, each must fire the alert in minute `firesAt`, with the same labels. */
  readonly alsoFires?: Readonly<Record<string, readonly Line[]>>;
  /** Generated variants that make no sense for this alert, each with the reason. */
  readonly skip?: Partial<Readonly<Record<'gap' | 'restart' | 'traffic' | 'cluster', string>>>;
}
