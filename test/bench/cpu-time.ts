import { readdirSync, readFileSync } from 'node:fs';

/**
 * CPU time of another process so far, all its threads together, in ms, to the microsecond. Nearly free of what else
 * the machine does. Linux only. A thread that ends takes its time with it: Node's do not.
 */
export function cpuMsOf(pid: number): number {
  const folder = `/proc/${pid}/task`;
  const times = readdirSync(folder).map((task) => {
    const [onCpuNs = '0'] = readFileSync(`${folder}/${task}/schedstat`, 'utf8').split(' ');
    return Number(onCpuNs) / 1e6;
  });
  return times.reduce((sum, ms) => sum + ms, 0);
}

/** Waits for a load, and returns each process's CPU time in each round of it. The last round lasts until the load ends. */
export async function cpuMsInRounds(
  pids: readonly number[],
  { rounds, roundMs }: { readonly rounds: number; readonly roundMs: number },
  load: Promise<unknown>,
): Promise<number[][]> {
  const readings = [pids.map(cpuMsOf)];
  const timer = setInterval(() => readings.length < rounds && readings.push(pids.map(cpuMsOf)), roundMs);
  await load.finally(() => clearInterval(timer));
  readings.push(pids.map(cpuMsOf));
  return pids.map((_, at) =>
    readings.slice(1).map((reading, round) => Number(reading[at]) - Number(readings[round]?.[at])),
  );
}
