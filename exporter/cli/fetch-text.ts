import type { CommandTools } from './command.js';

/** Queries over many days and exporters are slow. */
const TIMEOUT_MS = 60_000;

/** Returns the body for any status, because Prometheus explains errors in the body. */
export const fetchText: CommandTools['fetchText'] = async (url, headers = {}) => {
  try {
    const response = await fetch(url, { headers, signal: AbortSignal.timeout(TIMEOUT_MS) });
    return await response.text();
  } catch (error) {
    // fetch hides the reason, such as ECONNREFUSED, in the cause.
    throw error instanceof Error && error.cause instanceof Error ? error.cause : error;
  }
};
