import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { EventServer, PendingEvent } from '../../../../client/emitter/emitter.js';
import { EventQueue } from '../../../../client/emitter/event-queue.js';
import { numberedEvent, numberOf, numbersOf, pending, range } from './test-events.js';

function drain(queue: EventQueue): number[] {
  const numbers: number[] = [];
  for (let next = queue.shift(); next; next = queue.shift()) numbers.push(numberOf(next.event.encode()));
  return numbers;
}

describe('EventQueue', () => {
  it('returns events in arrival order, urgent or not', () => {
    const queue = new EventQueue(10);
    for (const [number, urgent] of [
      [1, false],
      [2, true],
      [3, false],
      [4, true],
    ] as const) {
      expect(queue.push(pending(number, urgent))).toBe(true);
    }
    expect(drain(queue)).toEqual([1, 2, 3, 4]);
  });

  it('evicts the oldest non-urgent event when it is full', () => {
    const queue = new EventQueue(3);
    queue.push(pending(1, true));
    queue.push(pending(2));
    queue.push(pending(3));
    expect(queue.push(pending(4))).toBe(false);
    expect(queue.push(pending(5, true))).toBe(false);
    expect(drain(queue)).toEqual([1, 4, 5]);
  });

  it('when full of urgent events, drops a new non-urgent event, and evicts the oldest for a new urgent one', () => {
    const queue = new EventQueue(2);
    queue.push(pending(1, true));
    queue.push(pending(2, true));
    expect(queue.push(pending(3))).toBe(false);
    expect(queue.push(pending(4, true))).toBe(false);
    expect(drain(queue)).toEqual([2, 4]);
  });

  it('keeps the newest events and an old urgent one after 100,000 pushes', () => {
    const queue = new EventQueue(10);
    for (let number = 0; number < 100_000; number += 1) queue.push(pending(number, number === 50));
    expect(drain(queue)).toEqual([50, ...range(9, 99_991)]);
  });

  it('peeks at the leading events of one Redis server without removing them', () => {
    const queue = new EventQueue(5);
    const [first, second] = [{ id: 'run1' }, { id: 'run2' }];
    for (const number of range(4)) queue.push(pending(number, number === 1), first);
    queue.push(pending(5), second);
    queue.push(pending(6), first);
    const peek = (server: EventServer, most: number) =>
      numbersOf(queue.peek(server, most).map((event) => event.encode()));
    expect([peek(first, 2), peek(first, 9), peek(second, 9)]).toEqual([[1, 3], [1, 3, 4], []]);
    expect(drain(queue)).toEqual([1, 3, 4, 5, 6]);
  });

  it('never encodes an event that it drops', () => {
    const queue = new EventQueue(1);
    let encoded = 0;
    const encode = () => {
      encoded += 1;
      return numberedEvent(0);
    };
    const event: PendingEvent = { urgent: false, encode };
    for (let push = 0; push < 5; push += 1) queue.push(event);
    expect(encoded).toBe(0);
  });

  it('matches a simple array model for random sequences of pushes and shifts', async () => {
    const steps = fc.array(fc.constantFrom('push', 'urgent', 'shift'), { maxLength: 200 });
    await fc.assert(
      fc.property(fc.integer({ min: 1, max: 20 }), steps, (limit, sequence) => {
        const queue = new EventQueue(limit);
        const model: { number: number; urgent: boolean }[] = [];
        sequence.forEach((step, number) => {
          if (step === 'shift') {
            const got = queue.shift();
            expect(got && numberOf(got.event.encode())).toBe(model.shift()?.number);
            return;
          }
          const urgent = step === 'urgent';
          expect(queue.push(pending(number, urgent))).toBe(model.length < limit);
          model.push({ number, urgent });
          if (model.length <= limit) return;
          const victim = model.findIndex((entry) => !entry.urgent);
          model.splice(Math.max(0, victim), 1);
        });
        expect([queue.length, queue.hasUrgent]).toEqual([model.length, model.some(({ urgent }) => urgent)]);
        expect(drain(queue)).toEqual(model.map(({ number }) => number));
      }),
    );
  });
});
