// One hold of our lock client, and its late end as the trace shows it.

import { lockId, ownerDigest } from '../../../../contract/lock-id.js';
import { REPORTING_MARK } from '../../../../contract/token-mark.js';
import { START_MS } from './make-store.js';

export const KEY = 'stock:1';
export const TOKEN = `${REPORTING_MARK}abcdefghijklmnopqrstuvwx`;
export const HOLD = { lock: lockId('orders', KEY), owner: ownerDigest(TOKEN), resource: 'stock' };
export const at = (ms: number) => (START_MS + ms) * 1000;
export const LATE = {
  hold: {
    ...HOLD,
    db: 0,
    key: KEY,
    library: 'redis-lock-exporter',
    ownerInfo: undefined,
    client: '10.0.0.7:5100',
    grantedUs: at(0),
    leaseMs: 1000,
    renewals: 0,
    peakUse: 1.5,
    isMarked: true,
  },
  lapse: { by: 'expired', atUs: at(1000) },
  proof: 'token',
  next: undefined,
  isTaken: false,
  atUs: at(1500),
} as const;
