import type { RequestListener } from 'node:http';
import type { Clock } from '../../contract/clock.js';
import type { WebConfig } from '../config/web.js';

interface WebRulesOptions {
  readonly clock: Pick<Clock, 'monoMs'>;
  /** Whether `rate_limit` applies. A limit that is meant for scrapes would drop the events of lock clients. */
  readonly isLimited: boolean;
}

/**
 * Adds the `headers` of the web configuration to each response, and applies its `rate_limit`. The app's own headers
 * win.
 */
export function withWebRules(
  app: RequestListener,
  web: () => WebConfig,
  { clock, isLimited }: WebRulesOptions,
): RequestListener {
  /** State of the rate limit: the time at which its token bucket is full again. */
  let fullAtMs = Number.NEGATIVE_INFINITY;
  return (request, response) => {
    const { headers, rateLimit } = web();
    for (const [name, value] of headers) response.setHeader(name, value);
    if (isLimited && rateLimit) {
      const nextMs = Math.max(fullAtMs, clock.monoMs()) + rateLimit.intervalMs;
      if (nextMs - clock.monoMs() > rateLimit.burst * rateLimit.intervalMs)
        return void response
          .writeHead(429, { 'content-type': 'text/plain' })
          .end('Too many requests: see rate_limit\n');
      fullAtMs = nextMs;
    }
    app(request, response);
  };
}
