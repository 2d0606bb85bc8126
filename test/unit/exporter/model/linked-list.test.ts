import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { type Linked, LinkedList } from '../../../../exporter/model/linked-list.js';

class Item implements Linked<Item> {
  list: LinkedList<Item> | undefined = undefined;
  previous: Item | undefined = undefined;
  next: Item | undefined = undefined;
}

const steps = fc.array(
  fc.record({
    item: fc.nat({ max: 9 }),
    list: fc.nat({ max: 1 }),
    does: fc.constantFrom('add', 'add', 'remove'),
  }),
  { maxLength: 100 },
);

it('LinkedList keeps insertion order, and adding an item removes it from its previous list', async () => {
  const property = fc.property(steps, (taken) => {
    const items = Array.from({ length: 10 }, () => new Item());
    const lists = [0, 1].map(() => ({ list: new LinkedList<Item>(), plain: [] as Item[] }));
    for (const { item: index, list: to, does } of taken) {
      const [item, target] = [items[index], lists[to]];
      if (!item || !target) continue;
      for (const one of lists) {
        if (does === 'add' || one === target) one.plain = one.plain.filter((other) => other !== item);
      }
      if (does === 'add') target.plain.push(item);
      target.list[does](item);
      for (const { list, plain } of lists) {
        expect([...list].map((one) => items.indexOf(one))).toEqual(plain.map((one) => items.indexOf(one)));
        expect([list.size, list.first]).toEqual([plain.length, plain[0]]);
      }
    }
  });
  await fc.assert(property, { numRuns: 500 });
});

it('iterating a LinkedList visits every item even if the current item is removed', () => {
  const list = new LinkedList<Item>();
  const items = Array.from({ length: 5 }, () => new Item());
  for (const item of items) list.add(item);
  const visited: Item[] = [];
  for (const item of list) {
    visited.push(item);
    list.remove(item);
    expect([item.list, item.previous, item.next]).toEqual([undefined, undefined, undefined]);
  }
  expect(visited).toEqual(items);
  expect(list.size).toBe(0);
});
