/**
 * Sends a request to Prometheus, such as `api/v1/query?query=up`.
 *
 * @param form parameters that are posted
 * @returns the JSON of its answer, or of an error in the same form when there is none
 */
export async function askPrometheus(prometheusUrl: string, path: string, form = ''): Promise<string> {
  const { origin, pathname, username, password } = new URL(prometheusUrl);
  const url = `${origin}${pathname.replace(/\/$/, '')}/${path}`;
  // fetch refuses an address with a password.
  const login = btoa(`${decodeURIComponent(username)}:${decodeURIComponent(password)}`);
  const headers: Record<string, string> = username ? { authorization: `Basic ${login}` } : {};
  try {
    const response = await fetch(url, {
      headers,
      ...(form && { method: 'POST', body: new URLSearchParams(form) }),
    });
    const text = await response.text();
    return text.startsWith('{') ? text : errorJson(`${origin} answers with status ${response.status}`);
  } catch (error) {
    const { cause = error } = error as Error;
    return errorJson(`${origin} does not answer: ${cause instanceof Error ? cause.message : cause}`);
  }
}

function errorJson(error: string): string {
  return JSON.stringify({ status: 'error', error });
}
