import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterEach, describe, expect, it } from 'vitest';
import { askPrometheus } from '../../../dashboards/preview/command/ask-prometheus.js';

describe("a query to the user's Prometheus", () => {
  let stop: () => void = () => {};
  afterEach(() => stop());

  async function serve(listener: RequestListener): Promise<string> {
    const server = createServer(listener);
    stop = () => server.close().closeAllConnections();
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    return `127.0.0.1:${(server.address() as AddressInfo).port}`;
  }

  it('keeps the path of the URL, and sends the URL’s credentials as a basic auth header', async () => {
    const host = await serve(({ url, headers }, response) =>
      response.end(JSON.stringify({ url, login: headers.authorization })),
    );
    const answer = await askPrometheus(`http://me:p%40ss@${host}/metrics/`, 'api/v1/query?query=up');
    expect(JSON.parse(answer)).toEqual({
      url: '/metrics/api/v1/query?query=up',
      login: `Basic ${btoa('me:p@ss')}`,
    });
  });

  it('returns a readable error when the server responds with an HTML 403 or is unreachable', async () => {
    const host = await serve((_, response) => response.writeHead(403).end('<html>'));
    const ask = async () => JSON.parse(await askPrometheus(`http://${host}`, 'api/v1/query?query=up'));
    expect(await ask()).toEqual({ status: 'error', error: `http://${host} answers with status 403` });
    stop();
    expect((await ask()).error).toMatch(`http://${host} does not answer: `);
  });
});
