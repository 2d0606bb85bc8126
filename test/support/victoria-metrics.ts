// Debian's VictoriaMetrics with written samples, for the helpers of `history.ts`.
import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { freePort } from './free-port.js';
import { timesOf } from './history.js';
import { httpGet } from './http.js';
import { spawnChild } from './processes.js';
import { requireBinary } from './require-binary.js';
import { makeTempDir } from './temp-dir.js';
import { waitFor } from './wait-for.js';

export interface VictoriaMetrics {
  /** The server itself, as Grafana asks it. */
  readonly url: string;
  /**
   * The server as vmalert uses it. A range query becomes one instant query for each step, because VictoriaMetrics
   * evaluates the two differently. What is written here can be read at once.
   */
  readonly rulerUrl: string;
  stop(): Promise<void>;
}

type Line = { metric: object; values: unknown[] };

/** vmalert's default `-datasource.queryStep`. */
const QUERY_STEP = '5m';

export async function startVictoriaMetrics(): Promise<VictoriaMetrics> {
  const { path, remove } = makeTempDir('victoria-metrics');
  const address = `127.0.0.1:${await freePort()}`;
  const url = `http://${address}`;
  const child = await spawnChild(requireBinary('victoria-metrics', 'victoria-metrics'), {
    args: [
      `-httpListenAddr=${address}`,
      `-storageDataPath=${path}`,
      '-retentionPeriod=100y',
      '-memory.allowedBytes=200MB',
      '-search.disableCache',
      '-search.maxQueryDuration=10m',
    ],
  });
  await waitFor(() => httpGet(`${url}/health`), { what: 'VictoriaMetrics' });
  const ruler = createServer((request, response) =>
    answer(url, request).then(
      (text) => response.end(text),
      (error) => response.writeHead(500).end(String(error)),
    ),
  );
  await once(ruler.listen(0, '127.0.0.1'), 'listening');
  const stop = async () => {
    ruler.close();
    await child.kill('SIGKILL');
    remove();
  };
  return { url, rulerUrl: `http://127.0.0.1:${(ruler.address() as AddressInfo).port}`, stop };
}

async function answer(url: string, request: IncomingMessage): Promise<string> {
  const body = await buffer(request);
  if (request.url === '/api/v1/write') {
    await post(`${url}/api/v1/write`, new Uint8Array(body));
    return post(`${url}/internal/force_flush`, '');
  }
  const asked = new URLSearchParams(body.toString());
  const [start, end, step] = [
    Number(asked.get('start')),
    Number(asked.get('end')),
    Number(asked.get('step')),
  ];
  const lines = new Map<string, Line>();
  for (const atS of timesOf({ start, end, step })) {
    const instant = new URLSearchParams({
      query: asked.get('query') ?? '',
      time: `${atS}`,
      step: QUERY_STEP,
    });
    for (const { metric, value } of JSON.parse(await post(`${url}/api/v1/query`, instant)).data.result)
      lines.getOrInsert(JSON.stringify(metric), { metric, values: [] }).values.push(value);
  }
  return JSON.stringify({ data: { result: [...lines.values()] } });
}

async function post(url: string, body: Uint8Array<ArrayBuffer> | URLSearchParams | string): Promise<string> {
  const response = await fetch(url, { method: 'POST', body });
  const text = await response.text();
  if (!response.ok) throw new Error(text);
  return text;
}
