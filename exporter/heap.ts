import { setFlagsFromString } from 'node:v8';

const HAS_OWN_SIZE = /semi.space/.test(`${process.execArgv} ${process.env.NODE_OPTIONS}`);

/**
 * Sets how quickly V8's heap grows. `speed` is V8's default, with which a busy exporter needs twice the memory. A size
 * that the user has chosen for the space of young objects stays in force.
 */
export function tuneHeap(goal: 'memory' | 'speed'): void {
  setFlagsFromString(`--heap-growing-percent=${goal === 'memory' ? 30 : 0}`);
  if (!HAS_OWN_SIZE) setFlagsFromString(`--semi-space-growth-factor=${goal === 'memory' ? 1 : 2}`);
}
