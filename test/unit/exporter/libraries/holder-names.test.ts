import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { LIBRARIES } from '../../../../exporter/libraries/all.js';
import { nameIn } from '../../../../exporter/libraries/holder-names.js';
import { LockRecognizer } from '../../../../exporter/libraries/recognizer.js';
import { runs } from '../../../support/properties.js';
import { SECRET, VALUES } from '../../../support/secret-values.js';

const UUID = '285475da-9152-4c83-822a-67ee2f116a79';

it.each([
  [`web-7:${UUID}`, 'web-7'],
  [`web-7-${UUID}`, 'web-7'],
  [`${UUID}:web-7`, 'web-7'],
  [`ip-172-31-22-105.ec2.internal:4711:${UUID}`, 'ip-172-31-22-105.ec2.internal:4711'],
  [`DESKTOP-7H3K2LM:${UUID}`, 'DESKTOP-7H3K2LM'],
  ['ssn-078-05-1120', undefined],
  [`"web-7:4711:${UUID}"`, 'web-7:4711'],
  ['web-7:4711:1798118144408', 'web-7:4711'],
  ['web-7:Zk3-abc_Qw9x0LmN7pR2tYv8', 'web-7'],
  ['web-7:password:hunter2', 'web-7'],
  [`{"host":"web-7","pid":4711,"token":"${UUID}"}`, 'web-7:4711'],
  ['token_faba8193c53e4b054af228736c006de0', undefined],
  ['{"user":"alice@example.com","card":"4111111111111111"}', undefined],
  ['alice@example.com', undefined],
  ['visa-4111-1111-1111-1111', undefined],
  ['paid by Alice Smith', undefined],
  ['redis://app:hunter2@cache', undefined],
])('the holder name extracted from the lock value %s is %s', (value, name) => {
  expect(nameIn(value)).toBe(name);
});

it('a secret in a lock value never appears in the holder’s name, whichever library is selected', async () => {
  const selected = fc.constantFrom(...LIBRARIES.map(({ id }) => id));
  const keys = fc.constantFrom('order:1', 'lock:order:1', 'lock||shop||order', 'mutex:order');
  const prefixes = fc.constantFrom('', `${UUID}-`, 'Zk3-abc_Qw9x0LmN7pR2tY');
  await fc.assert(
    fc.property(
      selected,
      keys,
      prefixes,
      fc.constantFrom(...VALUES),
      SECRET,
      (library, key, prefix, write, secret) => {
        const reply = Buffer.from(prefix + write(secret));
        const holders =
          new LockRecognizer([library]).recognise(key, { type: 'string', reply })?.holders ?? [];
        for (const { name = '' } of holders) expect(name).not.toContain(secret.slice(-10));
      },
    ),
    { numRuns: runs(500) },
  );
});
