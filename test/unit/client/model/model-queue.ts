import { isShared } from '../../../../contract/forms.js';
import type { Held } from '../../../../lua/replies.js';

/** Returns the lock type that a token `<random>.<form>[.<owner>]` names. */
export const formOf = (token: string) => token.split('.')[1] ?? '';
export const suffixOf = (token: string) => token.slice(token.indexOf('.'));
/** Decides whether two tokens may hold a lock together: two readers, or two entries of one owner. */
export const mayShare = (one: string, other: string) =>
  isShared(formOf(one)) && suffixOf(one) === suffixOf(other);

interface Waiter {
  readonly token: string;
  readonly ticket: number;
  readonly deadMs: number;
}

/** The waiters of one lock in `ModelRedis`, as `lua/forms/queue.lua` keeps them. */
export class ModelQueue {
  #waiters: Waiter[] = [];

  get size(): number {
    return this.#waiters.length;
  }

  isNext(token: string): boolean {
    const ticket = this.#ticketOf(token);
    return this.#waiters.every((one) => one.ticket >= ticket);
  }

  /** Adds a waiter, or extends its time. Returns its entry, whose fields are null if the queue is full. */
  wait(token: string, deadMs: number, maxWaiters: number): Pick<Held, 'position' | 'ticket' | 'firstTicket'> {
    const others = this.#waiters.filter((one) => one.token !== token);
    if (others.length >= maxWaiters) return { position: null, ticket: null, firstTicket: null };
    const waiter = { token, ticket: this.#ticketOf(token), deadMs };
    this.#waiters = [...others, waiter].sort((a, b) => a.ticket - b.ticket || (a.token < b.token ? -1 : 1));
    const [first = waiter] = this.#waiters;
    return { position: this.#waiters.indexOf(waiter) + 1, ticket: waiter.ticket, firstTicket: first.ticket };
  }

  leave(token: string): void {
    this.#waiters = this.#waiters.filter((one) => one.token !== token);
  }

  removeDead(nowMs: number): void {
    this.#waiters = this.#waiters.filter(({ deadMs }) => deadMs >= nowMs);
  }

  #ticketOf(token: string): number {
    const own = this.#waiters.find((one) => one.token === token);
    const last = this.#waiters.at(-1);
    return own?.ticket ?? (last ? last.ticket + (mayShare(last.token, token) ? 0 : 1) : 1);
  }
}
