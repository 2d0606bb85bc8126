import { networkInterfaces } from 'node:os';
import { it } from 'vitest';
import { findBinary } from './require-binary.js';

const FEATURES = {
  Linux: process.platform === 'linux',
  IPv6: hasAddress('::1'),
  promtool: Boolean(process.env.PROMTOOL_BIN || findBinary('promtool')),
};

/**
 * An `it` for a test that not every platform can run. The test's name ends with "(needs …)", by which `npm test` allows
 * the skip outside CI. Every other skip is a failure.
 */
export function itNeeds(feature: keyof typeof FEATURES): (name: string, test: () => unknown) => void {
  return (name, test) => it.runIf(FEATURES[feature])(`${name} (needs ${feature})`, test);
}

function hasAddress(wanted: string): boolean {
  return Object.values(networkInterfaces()).some((all) => all?.some(({ address }) => address === wanted));
}
