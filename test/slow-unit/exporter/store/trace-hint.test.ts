import { expect, it } from 'vitest';
import { MESSAGES } from '../../../../exporter/model/log.js';
import { findingFacts } from '../../../../exporter/text/finding.js';
import { SECOND } from '../../../simulation/clock.js';
import { busyShop } from '../../../unit/exporter/inference/busy-shop.js';

it('suggests the trace in the log and in findings only for the locks of other libraries', async () => {
  const { pod, hold, pass, log, exporter, clock } = await busyShop('--trace', 'off');
  const hints = () => log.filter((message) => message === MESSAGES.notTracing);
  const textOf = (resource: string) => {
    const { findings } = exporter.answers().findings();
    const own = findings.filter((finding) => finding.resource === resource);
    expect(own).toMatchObject([{ kind: 'expired' }]);
    return JSON.stringify(own.map((finding) => findingFacts(finding, clock.wallMs())));
  };
  pod('a', 'unheard', exporter, { lossNotes: false })('lock:stock:1', 60 * SECOND);
  await pass(20 * SECOND);
  expect(hints()).toEqual([]);
  expect(textOf('stock')).not.toMatch(/trace/i);

  hold('lock:order:1', 60 * SECOND);
  await pass(20 * SECOND);
  expect(hints()).toHaveLength(1);
  expect(textOf('order')).toContain('--trace auto');
});
