import { CONTROL_CHARACTERS, parseJson } from '../../../contract/text.js';
import { isAnswer, isRefusal } from '../../../contract/wire/answer-checks.js';
import type { Answer } from '../../../contract/wire/batch.js';

/** `stale_socket`: a keep-alive connection was already closed, so the batch or its response was lost. */
type RetryCause = 'transient' | 'configuration' | 'stale_socket';

/** Result of one attempt to post a batch. */
export type Verdict =
  | { readonly kind: 'done'; readonly answer: Answer }
  /** The batch was refused and is not retried, because a resend would be refused again. */
  | { readonly kind: 'refused'; readonly text: string }
  | {
      readonly kind: 'retry';
      /** Describes the failure, for warnings. Never contains a token. */
      readonly text: string;
      readonly cause: RetryCause;
      readonly retryAfterMs: number;
    };

/** Configuration errors. The same batch can succeed once the token is rotated or an exporter listens at the address. */
const CONFIGURATION_STATUSES = new Set([401, 403, 404]);
const TRANSIENT_4XX = new Set([408, 429]);
/** Longest text quoted from a server. */
const MAX_QUOTE_LENGTH = 200;

/** Classifies a server's response. */
export function judgeAnswer(status: number, body: string, retryAfter?: string): Verdict {
  if (status === 200) {
    const answer = parseJson(body);
    if (isAnswer(answer)) return { kind: 'done', answer };
    return retry('answered 200 with a body that is not an exporter’s', 'transient');
  }
  const text = `answered ${status}${quoteRefusal(body)}`;
  if (CONFIGURATION_STATUSES.has(status)) return retry(text, 'configuration');
  if (status >= 400 && status < 500 && !TRANSIENT_4XX.has(status)) return { kind: 'refused', text };
  return retry(text, 'transient', parseRetryAfter(retryAfter));
}

/** The verdict for a batch that may succeed later. */
export function retry(text: string, cause: RetryCause, retryAfterMs = 0): Verdict {
  return { kind: 'retry', text, cause, retryAfterMs };
}

/** Makes untrusted text safe for one log line. */
export function quote(text: string): string {
  return text.replace(new RegExp(`[${CONTROL_CHARACTERS}]+`, 'g'), ' ').slice(0, MAX_QUOTE_LENGTH);
}

function quoteRefusal(text: string): string {
  const refusal = parseJson(text);
  return isRefusal(refusal) ? ` (${quote(`${refusal.error.id}: ${refusal.error.message}`)})` : '';
}

/**
 * Converts Retry-After from seconds to ms. A date is ignored, because it would need the two machines' clocks to agree.
 */
function parseRetryAfter(header: string | undefined): number {
  return header !== undefined && /^\d{1,6}$/.test(header) ? Number(header) * 1000 : 0;
}
