import { type Html, html } from './html.js';

/** Limits the number of ticks on the axis. A phone shows only every second label, because they would touch. */
const MAX_TICKS = 4.5;
const STEPS_MS = [
  ...[1, 2, 5, 10, 20, 50, 100, 200, 500],
  ...[1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600].map((seconds) => seconds * 1000),
];
const EDGE = 5;
const HOUR_MS = 3_600_000;

/** A period across the width of a picture. Positions are percentages, so that text keeps its size on any screen. */
export class TimeAxis {
  readonly fromMs: number;
  readonly toMs: number;

  constructor(fromMs: number, toMs: number) {
    this.fromMs = fromMs;
    this.toMs = toMs;
  }

  /** Returns the x position of a time, in percent. A time outside the period is clamped to the nearest edge. */
  xOf(ms: number): number {
    const share = (ms - this.fromMs) / (this.toMs - this.fromMs);
    return Math.round(Math.min(1, Math.max(0, share)) * 10_000) / 100;
  }

  /** Vertical lines at round times, with the time of day in UTC below them. */
  ticks(top: number, bottom: number): Html[] {
    const leastMs = (this.toMs - this.fromMs) / MAX_TICKS;
    const stepMs = STEPS_MS.find((ms) => ms >= leastMs) ?? Math.ceil(leastMs / HOUR_MS) * HOUR_MS;
    const digits = stepMs >= 60_000 ? 5 : stepMs >= 1000 ? 8 : stepMs >= 100 ? 10 : 12;
    const ticks: Html[] = [];
    for (let ms = Math.ceil(this.fromMs / stepMs) * stepMs; ms <= this.toMs; ms += stepMs) {
      const x = this.xOf(ms);
      // Skip a tick near the edge, because its label would stick out of the picture.
      if (x < EDGE || x > 100 - EDGE) continue;
      ticks.push(
        html`<line class="axis" x1="${x}%" x2="${x}%" y1="${top}" y2="${bottom + 3}"/><text class="dim${ticks.length % 2 === 1 && ' second'}" x="${x}%" y="${bottom + 16}" text-anchor="middle">${clockText(ms, digits)}</text>`,
      );
    }
    return ticks;
  }
}

/** The time of day in UTC, by default to the second. */
export function clockText(ms: number, digits = 8): string {
  return new Date(ms).toISOString().slice(11, 11 + digits);
}

/** The date and the time of day in UTC, to the second. */
export function dateText(ms: number): string {
  return `${new Date(ms).toISOString().slice(0, 10)} ${clockText(ms)}`;
}
