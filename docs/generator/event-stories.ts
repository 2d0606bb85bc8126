/** Typical lock histories, and the events that the client sends for each. */
export const EVENT_STORIES = [
  ['granted and released', '`acquire acquired`, `release released`'],
  ['waited until `waitMs` was over', '`acquire timeout` (`wait_limit`); all attempts are one event'],
  ['the lease ended during the work', '`acquire acquired`, `lost` by `deadline`, `release expired`'],
  [
    'another was granted the lock, found by the release',
    '`acquire acquired`, `lost` by `release`, `release stolen` with the later fence: a proven overlap',
  ],
  ['the same, found by a check or a renewal', '`… check stolen`, `lost` by `check`, `release stolen`'],
  [
    'an outage outlived the lease of a renewed lock',
    '`acquire acquired`, `renew error` (`connection`: it could not be sent) or `renew unknown` (sent, but not answered), `lost` by `deadline`',
  ],
  ['renewed up to `maxHoldMs`', '`acquire acquired`, `renew renewed` …, `lost` by `max_hold`, `release …`'],
  ['given up while waiting', '`acquire aborted` (`signal`, `closed`, or `shed`)'],
  [
    'the answer was lost',
    '`acquire unknown`; if a later attempt finds it granted: `acquire acquired`, one event',
  ],
  [
    'the process was killed',
    '`acquire acquired`, and nothing more: the exporter finds it by the missing heartbeat',
  ],
] as const;
