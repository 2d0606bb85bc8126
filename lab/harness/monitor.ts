import { isDeepStrictEqual } from 'node:util';
import { type ShownTimeline, timelineText } from '../../exporter/text/timeline.js';
import { EXPORTER_BIN, type ExporterProcess } from '../../test/support/exporter-process.js';
import { httpGet, httpPost } from '../../test/support/http.js';
import { spawnChild } from '../../test/support/processes.js';
import type { AlertRules } from './alert-rules.js';
import { compare, type Expectation, type Finding, metricOf, type Shown } from './expectation.js';
import type { Lab } from './lab.js';
import type { Workers } from './workers.js';

/** The exporter's `--first-increment-hold`: several scrapes, so that a busy machine may miss some. */
export const FIRST_INCREMENT_HOLD_MS = 5000;

interface MonitorParts {
  readonly lab: Lab;
  readonly exporter: ExporterProcess;
  readonly rules: AlertRules;
  readonly workers: Workers;
}

/** Reads what an operator would see: metrics, findings, alerts and timelines. */
export class Monitor {
  readonly #parts: MonitorParts;

  constructor(parts: MonitorParts) {
    this.#parts = parts;
  }

  /**
   * Demands a state, once Prometheus has evaluated everything that has happened so far.
   * @param stage names the checks where a scenario demands several states
   */
  async shows(expectation: Expectation, stage?: string): Promise<void> {
    const { lab, rules, workers } = this.#parts;
    await workers.flush();
    // Silence proves nothing while the exporter still shows new counters as 0.
    await rules.evaluatedAfter(Date.now() + FIRST_INCREMENT_HOLD_MS);
    const matching = async () => {
      const shown = await this.#read();
      return compare(expectation, shown).every(({ seen, wanted }) => isDeepStrictEqual(seen, wanted))
        ? shown
        : undefined;
    };
    // After a time-out the checks name each difference.
    const shown = await lab.until('the expected state', matching).catch(() => this.#read());
    for (const { what, seen, wanted } of compare(expectation, shown)) {
      lab.expect(stage ? `${stage}: ${what}` : what, seen, wanted);
    }
    lab.observations.alerts = shown.alerts;
  }

  /** Waits until the rules have seen the current values. Otherwise an alert on a short-lived value fires only by chance. */
  async evaluated(): Promise<void> {
    await this.#parts.workers.flush();
    await this.#parts.rules.evaluatedAfter(Date.now());
  }

  /** Current sum of a selector such as `keys{resource="stock"}`; NaN without a series. */
  async metric(selector: string): Promise<number> {
    return metricOf(await this.#parts.exporter.metrics(), selector) ?? Number.NaN;
  }

  /** Waits until a metric has at least this value. */
  async reaches(selector: string, least: number): Promise<void> {
    await this.#parts.lab.until(
      `${selector} to reach ${least}`,
      async () => (await this.metric(selector)) >= least,
    );
  }

  /** The wall time at which the exporter's current minute of hot locks ends. */
  async minuteEndsAtMs(): Promise<number> {
    return JSON.parse((await httpGet(`${this.#parts.exporter.localUrl}/api/v1/hot`)).body).nextAtMs;
  }

  /** The output of `report --prometheus`. It waits for the next half minute, because the report reads no newer hot locks. */
  async report(): Promise<string> {
    const { exporter, rules } = this.#parts;
    await this.evaluated();
    await rules.scrapedAfter(30_000 * Math.ceil(Date.now() / 30_000));
    const args = [
      EXPORTER_BIN,
      'report',
      '--prometheus',
      rules.prometheusUrl,
      '--exporter',
      exporter.localUrl,
    ];
    const child = await spawnChild(process.execPath, { args });
    await child.exited;
    return child.stdout.text() + child.stderr.text();
  }

  /** Length of the latest overlap or split brain, as the exporter has measured it. */
  async overlapMs(): Promise<number> {
    const measured = async () => (await this.#findings()).find(({ lengthMs }) => lengthMs !== null);
    return Number((await this.#parts.lab.until('the length of an overlap', measured)).lengthMs);
  }

  /** Records the output of `redis-lock-exporter timeline` for a lock. */
  async recordTimeline(key: string): Promise<void> {
    const { lab, exporter } = this.#parts;
    const { body } = await httpPost(`${exporter.localUrl}/api/v1/timeline`, { key });
    lab.observations.timelines.push({ key, text: timelineText(JSON.parse(body) as ShownTimeline).trimEnd() });
  }

  async #read(): Promise<Shown> {
    const { exporter, rules } = this.#parts;
    return { page: await exporter.metrics(), findings: await this.#findings(), alerts: await rules.active() };
  }

  async #findings(): Promise<Finding[]> {
    const { body } = await httpGet(`${this.#parts.exporter.localUrl}/api/v1/findings`);
    return (JSON.parse(body) as { findings: Finding[] }).findings;
  }
}
