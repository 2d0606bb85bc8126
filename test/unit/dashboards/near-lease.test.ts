import { afterEach, expect, it, vi } from 'vitest';
import { queryPanels } from '../../support/panel-queries.js';

const VERDICT = '../../../exporter/model/verdict.js';

/** The JSON of all dashboards, generated with this value of `TROUBLE_LIMITS.nearLease`. */
async function dashboardsWith(nearLease: number): Promise<string[]> {
  vi.resetModules();
  vi.doMock(VERDICT, async (original) => {
    const real = await original<typeof import('../../../exporter/model/verdict.js')>();
    return { ...real, TROUBLE_LIMITS: { ...real.TROUBLE_LIMITS, nearLease } };
  });
  const { dashboardFiles } = await import('../../../dashboards/source/outputs.js');
  return [...dashboardFiles().values()];
}

afterEach(() => {
  vi.doUnmock(VERDICT);
  // The next file in this worker would otherwise get the modules that have read the changed limit.
  vi.resetModules();
});

it('every colour, description and query about leases follows TROUBLE_LIMITS.nearLease', async () => {
  const panels = (await dashboardsWith(0.6)).flatMap((text) => queryPanels(JSON.parse(text)));
  const aboutLeases = panels.filter(({ title, description }) =>
    /lease used|leases? (to|should)/i.test(title + description),
  );
  const titlesWith = (pattern: RegExp) =>
    aboutLeases.filter((panel) => pattern.test(JSON.stringify(panel))).map(({ title }) => title);
  expect(aboutLeases.length).toBeGreaterThan(5);
  expect(titlesWith(/"value":0\.6\b/)).toEqual(aboutLeases.map(({ title }) => title));
  // The overview's table also has a busy share, which is red from 0.8.
  expect(titlesWith(/80 %|>= 0\.8\b|0\.8\||"#b87d00","value":0\.8\b/)).toEqual([]);
  expect(titlesWith(/>= 0\.6\b/)).toEqual(['Which lease should change?']);
});

it('the generator rejects a limit that is not a bucket bound, and lists the bounds', async () => {
  await expect(dashboardsWith(0.77)).rejects.toThrow(/0\.77 is not a bucket bound .* 0\.7, 0\.8/);
});
