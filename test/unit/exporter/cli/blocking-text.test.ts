import { expect, it } from 'vitest';
import { blockingText } from '../../../../exporter/text/troubles.js';

it('says that a lock blocked calls, not that it refused them, because the count includes time-outs', () => {
  expect(blockingText({ refused: { calls: 3, address: '10.0.0.7:4000' } })).toBe(
    'It has blocked 3 calls, the last from 10.0.0.7:4000.',
  );
});
