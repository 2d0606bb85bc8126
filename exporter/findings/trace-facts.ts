/**
 * The trace's account of a holder whose lock has ended without a release. A holder that certainly comes back turns
 * the expiry into a finding of the kind `lost`; a command that may be another's, into `likely_lost`.
 *
 * Cannot see: when the work ended, only when the release arrived, so it proves no overlap; why the holder was late; a
 * holder that sends nothing after its lease.
 */
export interface TraceFacts {
  /** `not_seen`: it sent nothing within the time limit. `unfollowed`: the stream ended before that limit. */
  readonly holder: 'awaited' | 'came_back' | 'not_seen' | 'unfollowed';
  /** Its first command after the end of the lock. */
  readonly by?: 'release' | 'renew' | 'check';
  /** Redis's clock at that command. */
  readonly backUs?: number;
  /** Redis's clock at its release, which found the lock gone. */
  readonly releasedUs?: number;
  /** That release deleted the key without comparing its value. */
  readonly isPlainDelete?: true;
  /** Redis's clock until which it was waited for in vain. */
  readonly untilUs?: number;
}
