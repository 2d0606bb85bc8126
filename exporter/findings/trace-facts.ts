/**
 * What MONITOR showed of a holder after its lock ended without a release. If a later command for the lock certainly
 * came from that holder, the expiry is reported as `lost`. If the command may be another client's, it is reported as
 * `likely_lost`.
 *
 * MONITOR shows when the release arrived but not when the work ended, so it cannot prove that two holders overlapped.
 * It also does not show why the holder was late, and it misses a holder that sends nothing after its lease.
 */
export interface TraceFacts {
  /**
   * State of the wait for a command from the holder. `not_seen`: none came within the time limit. `unfollowed`: MONITOR
   * stopped before that limit.
   */
  readonly holder: 'awaited' | 'came_back' | 'not_seen' | 'unfollowed';
  /** The holder's first command after its lock was gone. */
  readonly by?: 'release' | 'renew' | 'check';
  /** Redis's clock at the command in `by`. */
  readonly backUs?: number;
  /** Redis's clock when the holder tried to release the lock that it no longer had. */
  readonly releasedUs?: number;
  /** The holder's release deleted the key without checking the token. */
  readonly isPlainDelete?: true;
  /** Redis's clock when the exporter stopped waiting, without having seen a command from the holder. */
  readonly untilUs?: number;
}
