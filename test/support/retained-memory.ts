import { EXPORTER_BIN, type ExporterProcess, type ExporterProgram } from './exporter-process.js';
import { signalProcess } from './signal-process.js';

const ON_SIGNAL = `process.on('SIGUSR2', () => {
  gc();
  const { heapUsed, external } = process.memoryUsage();
  console.log(JSON.stringify({ retainedBytes: heapUsed + external }));
})`;

/** The exporter, started so that {@link retainedBytes} can measure it. */
export const MEASURED_EXPORTER: ExporterProgram = {
  program: process.execPath,
  args: ['--expose-gc', `--import=data:text/javascript,${encodeURIComponent(ON_SIGNAL)}`, EXPORTER_BIN],
};

/** Memory in use after a full collection. RSS cannot show a leak, because V8 lets the heap grow fourfold between two. */
export async function retainedBytes(exporter: ExporterProcess): Promise<number> {
  const { stdout, pid } = exporter.process;
  const line = stdout.next(/"retainedBytes"/, { what: 'a garbage collection' }, stdout.lines.length);
  signalProcess(pid, 'SIGUSR2');
  return JSON.parse(await line).retainedBytes;
}
