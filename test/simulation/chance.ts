import type { Random } from '../../contract/clock.js';
import { seededRandom } from '../support/clocks.js';

/** FNV-1a. */
export function hashOf(text: string): number {
  let hash = 0x811c9dc5;
  for (let at = 0; at < text.length; at += 1) hash = Math.imul(hash ^ text.charCodeAt(at), 0x01000193);
  return hash >>> 0;
}

/** Random choices that depend only on a name. Each actor has its own, so that a change of one leaves the others alone. */
export class Chance {
  readonly random: Random;
  readonly #name: string;

  constructor(name: string) {
    this.#name = name;
    this.random = seededRandom(hashOf(name));
  }

  of(part: string | number): Chance {
    return new Chance(`${this.#name}/${part}`);
  }

  /** A whole number, with both limits included. */
  between(least: number, most: number): number {
    return least + Math.floor(this.random() * (most - least + 1));
  }

  /** As {@link between}, but each order of magnitude is as likely as any other. */
  spread(least: number, most: number): number {
    return Math.round(least * (most / least) ** this.random());
  }

  /** The time to the next of many independent arrivals. */
  gap(mean: number): number {
    return Math.ceil(-mean * Math.log(1 - this.random()));
  }

  pick<T>(items: readonly T[]): T {
    const item = items[this.between(0, items.length - 1)];
    if (item === undefined) throw new Error('there is nothing to pick from');
    return item;
  }

  hex(digits: number): string {
    return Array.from({ length: digits }, () => this.between(0, 15).toString(16)).join('');
  }

  uuid(version = 4): string {
    return `${this.hex(8)}-${this.hex(4)}-${version}${this.hex(3)}-a${this.hex(3)}-${this.hex(12)}`;
  }
}
