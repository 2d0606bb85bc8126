import { readFileSync } from 'node:fs';

/** Highest resident memory of another process so far, in bytes. Linux only. */
export function peakRssBytesOf(pid: number): number {
  return Number(/^VmHWM:\s*(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]) * 1024;
}
