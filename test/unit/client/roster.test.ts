import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { NOT_LISTED, Roster } from '../../../client/roster.js';

test('Roster has the same members as a Set after any sequence of adds and deletes', async () => {
  const members = Array.from({ length: 6 }, (_, name) => ({ name, rosterIndex: NOT_LISTED }));
  const property = fc.property(fc.array(fc.integer({ min: 0, max: 5 }), { maxLength: 60 }), (turns) => {
    const roster = new Roster<(typeof members)[number]>();
    const wanted = new Set<number>();
    for (const turn of turns) {
      const member = members[turn];
      if (member === undefined) continue;
      // Who is there goes, twice; who is not comes.
      if (wanted.delete(turn)) {
        roster.delete(member);
        roster.delete(member);
      } else {
        wanted.add(turn);
        roster.add(member);
      }
      expect(roster.size).toBe(wanted.size);
      expect(new Set(roster.list().map(({ name }) => name))).toEqual(wanted);
    }
    for (const member of roster.list()) roster.delete(member);
    expect(roster.size).toBe(0);
  });
  await fc.assert(property);
});
