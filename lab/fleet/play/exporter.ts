import { join } from 'node:path';
import { sumOf } from '../../../test/support/exporter-process.js';
import { type ChildHandle, spawnChild } from '../../../test/support/processes.js';
import type { Finding, Verdict } from '../day.js';
import type { Logs } from './logs.js';
import { SENTINELS } from './servers.js';
import { EXPORTER_PATH, type Settings } from './settings.js';

// The default ports, which are free in the day's network namespace.
export const METRICS_ADDRESS = '127.0.0.1:9722';
export const LOCAL_URL = 'http://127.0.0.1:9723';

/** The exporter, started with the README's command, and everything that it has shown. */
export class Exporter {
  readonly verdicts: Verdict[] = [];
  /** The last state of each finding, by id. */
  readonly findings = new Map<string, Finding>();
  readonly #listedAs = new Map<string, string>();
  #child: ChildHandle | undefined;
  #earlierCpuSeconds = 0;

  constructor(
    private readonly settings: Settings,
    private readonly logs: Logs,
  ) {}

  async start(): Promise<void> {
    const { checkout, variant, dayDir } = this.settings;
    const flags = ['--trace', variant.trace, '--state-dir', join(dayDir, 'state')];
    const args = [join(checkout, EXPORTER_PATH), `redis+sentinel://${SENTINELS}/fleet`, ...flags];
    this.#child = await spawnChild(process.execPath, { args });
    this.logs.add('exporter', this.#child);
    await this.#child.stdout.next(/"msg":"listening"/, { what: 'the exporter to listen' });
  }

  async restart(): Promise<void> {
    this.#earlierCpuSeconds = await this.cpuSeconds();
    await this.#child?.stop();
    await this.start();
  }

  /** CPU time since the first start. */
  async cpuSeconds(): Promise<number> {
    const seconds = sumOf(await get(`http://${METRICS_ADDRESS}/metrics`), 'process_cpu_seconds_total');
    if (seconds === undefined) throw new Error('The exporter has no metric process_cpu_seconds_total.');
    return this.#earlierCpuSeconds + seconds;
  }

  /** Records the verdict, and the findings that have changed. */
  async sample(): Promise<void> {
    const verdict = await api<Verdict>('verdict');
    const resources = verdict.resources.map(({ resource, answer }) => ({ resource, answer }));
    this.verdicts.push({ atMs: Date.now(), sinceAtMs: verdict.sinceAtMs, resources });
    for (const listed of (await api<{ findings: Finding[] }>('findings')).findings) {
      const text = JSON.stringify(listed);
      if (this.#listedAs.get(listed.id) === text) continue;
      const { paging } = await api<Required<Finding>>(`findings/${listed.id}`);
      this.findings.set(listed.id, { ...listed, paging });
      this.#listedAs.set(listed.id, text);
    }
  }
}

async function api<Answer>(path: string): Promise<Answer> {
  return JSON.parse(await get(`${LOCAL_URL}/api/v1/${path}`)) as Answer;
}

async function get(url: string): Promise<string> {
  const response = await fetch(url, { signal: AbortSignal.timeout(20_000) });
  if (!response.ok) throw new Error(`${url} answered with status ${response.status}.`);
  return response.text();
}
