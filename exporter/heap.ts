import { PerformanceObserver } from 'node:perf_hooks';
import { getHeapSpaceStatistics, setFlagsFromString } from 'node:v8';
import type { Clock } from '../contract/clock.js';

type Goal = 'memory' | 'speed';

const HAS_OWN_SIZE = /semi.space/.test(`${process.execArgv} ${process.env.NODE_OPTIONS}`);

/**
 * The space for young objects doubles until it has more than this, so it ends at 4 or 16 MB. With less than 4 MB, the
 * events of a batch outlive a collection, and cost much more CPU time. V8 alone would go far beyond 16 MB.
 */
const ENOUGH_YOUNG_BYTES: Readonly<Record<Goal, number>> = { memory: 3 * 2 ** 20, speed: 12 * 2 ** 20 };

/** With more events in one window, speed is worth more than memory. The window is long, so that a burst does not count. */
const BUSY = { events: 50_000, windowMs: 5000 };

let mayGrow = true;
let enoughYoungBytes = ENOUGH_YOUNG_BYTES.speed;

/** V8 reads its limit for that space only at the start, so its growth is switched on and off after each collection. */
const collections = new PerformanceObserver(() => {
  const young = getHeapSpaceStatistics().find(({ space_name }) => space_name === 'new_space');
  if (young) setYoungGrowth({ isOn: young.space_used_size + young.space_available_size < enoughYoungBytes });
});

/**
 * Sets how quickly V8's heap grows. With `speed`, a busy exporter needs up to twice the memory. A size
 * that the user has chosen for the space of young objects stays in force.
 */
export function tuneHeap(goal: Goal): void {
  setFlagsFromString(`--heap-growing-percent=${goal === 'memory' ? 30 : 0}`);
  if (HAS_OWN_SIZE) return;
  enoughYoungBytes = ENOUGH_YOUNG_BYTES[goal];
  setYoungGrowth({ isOn: goal === 'speed' });
  collections.observe({ type: 'gc' });
}

/**
 * Tunes the heap for memory, and for speed while very many events arrive, unless the user has chosen a size.
 * @returns a function to call with the number of events in each batch
 */
export function tuneHeapToEvents(clock: Pick<Clock, 'setTimer'>): (events: number) => void {
  let received = 0;
  let goal: Goal | undefined;
  const tune = (next: Goal) => {
    if (next !== goal) tuneHeap(next);
    goal = next;
  };
  const isBusy = () => received > BUSY.events && !HAS_OWN_SIZE;
  const endWindow = () => {
    if (!isBusy()) tune('memory');
    received = 0;
    clock.setTimer(endWindow, BUSY.windowMs);
  };
  endWindow();
  return (events) => {
    received += events;
    if (isBusy()) tune('speed');
  };
}

function setYoungGrowth({ isOn }: { isOn: boolean }): void {
  if (isOn !== mayGrow) setFlagsFromString(`--semi-space-growth-factor=${isOn ? 2 : 1}`);
  mayGrow = isOn;
}
