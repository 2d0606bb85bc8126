import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { runs } from '../../../support/properties.js';
import { LAYOUTS, namingSite } from '../../../unit/exporter/store/naming-site.js';

const part = fc.oneof(
  fc.constantFrom('lock', 'shop', 'order', 'leader', 'shard1', 'ann@example.com', 'größe', '{eu}', ''),
  fc.constantFrom('01J9ZK3V7Q8XW2M4N6P0R5T1YB', 'org_2NNEqL2nrIRdJ194ndJqAHwEfxC'),
  fc.stringMatching(/^[a-z]{2,8}\d{0,3}$/),
  fc.nat().map(String),
  fc.uuid(),
);
const key = fc
  .tuple(
    fc.constantFrom('lock:', 'shop:', 'x'),
    part,
    fc.array(fc.tuple(fc.constantFrom(':', ':', '-', '_', '/'), part), { maxLength: 3 }),
  )
  .map((parts) => parts.flat(2).join(''));
const settings = fc.record({
  keyPrefix: fc.constantFrom('', '', 'app:'),
  rules: fc.subarray(['shop:*:order=order', 'lock:shop=shop']),
  config: fc.constantFrom(
    '',
    'resources: { shard1: { team: a }, "shop*": { team: b } }',
    'key-pattern: ["shop:*"]',
  ),
});

it('every deployment layout gives a key the same resource name, in its events and in its loss note', async () => {
  await fc.assert(
    fc.property(fc.array(key, { minLength: 20, maxLength: 60 }), settings, (keys, given) => {
      const expected = keys.map(namingSite(LAYOUTS.sidecar, given).nameOf);
      for (const layout of Object.values(LAYOUTS)) {
        const { nameOf, nameOfNote } = namingSite(layout, given);
        expect(keys.toReversed().map(nameOfNote).reverse()).toEqual(expected);
        expect(keys.map(nameOf)).toEqual(expected);
      }
    }),
    { numRuns: runs(60) },
  );
});
