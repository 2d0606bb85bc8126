import { describe, expect, it } from 'vitest';
import { LAYOUTS, namingSite } from './naming-site.js';

const cross = (heads: string, tails: string, joint = '') =>
  heads.split(' ').flatMap((head) => tails.split(' ').map((tail) => head + joint + tail));
const HEADS =
  'blue green silver north river stone maple sunny iron cloud red oak pine lake star moon hill west gold rain';
const TAILS = 'labs works soft forge team house shop mart foods media tech bank';
const TENANTS = cross(HEADS, TAILS);
const KINDS = cross('order cart stock price mail label', 'sync export import check merge');
const TEAMS = 'resources: { payout: { team: pay }, "checkout*": { team: shop } }';

function flood(site: ReturnType<typeof namingSite>, forms: string[], tenants = TENANTS) {
  const keys = tenants.flatMap((tenant, n) =>
    forms.map((form) =>
      form
        .replace('TENANT', tenant)
        .replace('ID', `${n}`)
        .replace('USER', `${TENANTS.at(-n)}`),
    ),
  );
  const names = new Set(keys.map(site.nameOf));
  site.store.tick();
  site.store.tick();
  return { names: [...names], warnings: site.lines.filter(({ msg }) => /too many resource/.test(`${msg}`)) };
}

describe.each([
  ['one word', TENANTS],
  ['two words', cross(HEADS, TAILS, '-')],
])('a flood of resource names from keys that contain tenant names of %s', (_, tenants) => {
  it.each([
    [['checkout:TENANT:ID'], ['checkout']],
    [['checkout:{TENANT}:ID'], ['checkout']],
    [['checkout/TENANT/ID'], ['checkout']],
    [['checkout_TENANT_ID'], ['checkout']],
    [['checkout-TENANT-ID'], ['checkout']],
    [['TENANT:checkout:ID'], ['checkout']],
    [['TENANT:checkout:USER'], ['checkout']],
    [['app:checkout:TENANT:ID'], ['app:checkout']],
    [
      ['TENANT:cart:ID', 'TENANT:import:ID'],
      ['cart', 'import'],
    ],
    [
      ['lock:TENANT:cart:ID', 'lock:TENANT:import:ID'],
      ['cart', 'import'],
    ],
    [['lock:TENANT:cart'], ['cart']],
    [['lock:cart-TENANT:ID'], ['cart']],
    [['lock:TENANT:ID'], ['tenant']],
  ])(
    'logs one warning for keys %j, and the rules it suggests leave only the names %j, on sidecar and central exporter',
    (forms, expected) => {
      const site = namingSite(LAYOUTS.sidecar, { config: TEAMS });
      const kinds = KINDS.map((kind) => site.nameOf(`shop:${kind}:1`));
      const { names, warnings } = flood(site, forms, tenants);
      expect(new Set(kinds).size).toBe(30);
      expect(names.length).toBeLessThanOrEqual(forms[0]?.startsWith('lock:') ? 171 : 91);
      expect(['payout:17', 'lock:payout:17'].map(site.nameOf)).toEqual(['payout', 'payout']);
      expect(warnings).toHaveLength(1);

      const advice = `${warnings[0]?.advice}`;
      const rules = [...advice.matchAll(/--resource-rule '(.*?)'/g)].map(([, rule]) => `${rule}`);
      const clientRules = advice.includes('resourceRules') ? rules : [];
      for (const layout of [LAYOUTS.sidecar, LAYOUTS.central]) {
        const cured = namingSite(layout, { config: TEAMS, rules, clientRules });
        expect(flood(cured, forms, tenants), advice).toEqual({ names: expected, warnings: [] });
        expect(KINDS.map((kind) => cured.nameOf(`shop:${kind}:1`))).toEqual(kinds);
        expect(cured.nameOf('lock:payout:17')).toBe('payout');
      }
    },
  );
});

it('beyond the limit of resource names, names a key by its first segment, and finally __other__', () => {
  const site = namingSite(LAYOUTS.sidecar);
  expect(flood(site, ['checkout:TENANT:ID']).names.slice(100)).toEqual(['checkout']);
  expect(site.nameOf('payout:17')).toBe('payout');
  expect(flood(site, ['TENANT:import:ID']).names.slice(18)).toEqual(['__other__']);
});

it('logs no warning for 190 resource names, which is below the limit', () => {
  const { names, warnings } = flood(namingSite(LAYOUTS.sidecar), ['lock:TENANT:ID'], TENANTS.slice(0, 190));
  expect([names.length, warnings]).toEqual([190, []]);
});
