// The examples that report a loss, as pasted, against the built exporter.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, it, onTestFinished } from 'vitest';
import { startExporterProcess } from '../../support/exporter-process.js';
import { httpGet } from '../../support/http.js';
import { spawnChild } from '../../support/processes.js';
import { startRedis } from '../../support/redis-server.js';
import { requireBinary } from '../../support/require-binary.js';
import { makeTempDir } from '../../support/temp-dir.js';
import { waitFor } from '../../support/wait-for.js';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));

/** Starts an exporter that knows only what is reported. Returns the example's code with its address. */
async function paste(file: string) {
  const exporter = await startExporterProcess(['--sample-mode=off', '--reveal-keys', '--shutdown-grace=0s']);
  onTestFinished(async () => void (await exporter.process.stop()));
  const { path, remove } = makeTempDir('guide');
  onTestFinished(remove);
  const block = readFileSync(join(ROOT, 'examples/other-libraries/report', file), 'utf8');
  const lostKeys = async (): Promise<string[]> => {
    const { findings } = JSON.parse((await httpGet(`${exporter.localUrl}/api/v1/findings`)).body);
    return findings.map(({ key }: { key: string }) => key);
  };
  return { path, lostKeys, lines: block.replace('http://127.0.0.1:9723', exporter.localUrl) };
}

/** Runs a program that stays alive, until the exporter has the loss of its last key. Returns all lost keys. */
async function runUntil(last: string, command: string[], lostKeys: () => Promise<string[]>) {
  const [program = '', ...args] = command;
  const child = await spawnChild(program, { args });
  onTestFinished(async () => void (await child.kill('SIGKILL')));
  const isOver = async () => !child.running || (await lostKeys()).includes(last);
  await waitFor(isOver, { what: `the loss of ${last}`, everyMs: 100 });
  expect(child.running, child.stderr.text()).toBe(true);
  return (await lostKeys()).sort();
}

/** The methods of Redisson's lock that the lines use. Without Redisson, no library of its own can be used by mistake. */
const R_LOCK = `package org.redisson.api;
public record RLock(String getName, boolean isFree, boolean isLost) {
  public boolean tryLock(long wait, long lease, java.util.concurrent.TimeUnit unit) { return isFree; }
  public void unlock() { if (isLost) throw new IllegalMonitorStateException(); }
}`;
const JAVA_MAIN = String.raw`import org.redisson.api.RLock;
public class Main {
  public static void main(String[] args) throws Exception {
    java.util.Locale.setDefault(java.util.Locale.GERMANY);
    Locks.withLock(new RLock("lock:healthy:1", true, false), 0, 1000, () -> {});
    Locks.withLock(new RLock("lock:refused:1", false, true), 0, 1000, () -> {});
    try { Locks.withLock(new RLock("lock:order:\"锁😀", true, true), 0, 1000, () -> {}); }
    catch (IllegalMonitorStateException lost) { System.in.read(); }
  }
}`;

it('the Java example for reporting losses needs only the JDK, and reports only the lost lock', async () => {
  const { path, lines, lostKeys } = await paste('Locks.java');
  const files = Object.entries({ Locks: lines, RLock: R_LOCK, Main: JAVA_MAIN }).map(([name, text]) => {
    writeFileSync(join(path, `${name}.java`), text);
    return join(path, `${name}.java`);
  });
  const args = ['-encoding', 'UTF-8', '-d', path, ...files];
  const compiler = await spawnChild(requireBinary('javac', 'default-jdk-headless'), { args });
  expect((await compiler.exited).code, compiler.stderr.text()).toBe(0);
  const command = [requireBinary('java', 'default-jdk-headless'), '-cp', path, 'Main'];
  expect(await runUntil('lock:order:"锁😀', command, lostKeys)).toEqual(['lock:order:"锁😀']);
});

/** Each job has its own queue and worker, and ends before the next begins. */
const BULLMQ_JOBS = `
import { createRequire } from 'node:module';
const { Queue, Worker } = createRequire(process.argv[2])('bullmq');
const connection = { host: '127.0.0.1', port: Number(process.argv[3]) };
const [SHORT_MS, LONG_MS] = [1000, 3_600_000];
const block = () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, SHORT_MS + 100);
const next = (worker, event) => new Promise((resolve) => worker.once(event, resolve));
const delay = (job) => job.moveToDelayed(Date.now() + LONG_MS, job.token);

async function run(name, lockDuration, end, work) {
  const options = { connection, prefix: 'app', lockDuration, lockRenewTime: 100, skipStalledCheck: true };
  const worker = new Worker(name, (job) => work(job, worker), options).on('error', () => {});
  reportLosses(worker);
  await Promise.all([next(worker, end), new Queue(name, options).add(name, {}, { jobId: 'a.b' })]);
}

await run('done', LONG_MS, 'completed', (_, worker) => next(worker, 'locksRenewed'));
await run('throws', LONG_MS, 'failed', () => Promise.reject(new Error('failed')));
await run('moves', LONG_MS, 'error', delay);
await run('moves-and-stays', LONG_MS, 'error', (job, worker) => delay(job).then(() => next(worker, 'error')));
await run('renews-late', SHORT_MS, 'error', (_, worker) => (block(), next(worker, 'error')));
await run('ends-late', SHORT_MS, 'error', async () => block());
`;

it('the BullMQ example reports expired locks as lost, but not jobs that failed or delayed themselves', async () => {
  const redis = await startRedis();
  onTestFinished(() => redis.stop());
  const { path, lines, lostKeys } = await paste('bullmq.mjs');
  const file = join(path, 'worker.mjs');
  writeFileSync(file, lines + BULLMQ_JOBS);
  const command = [process.execPath, file, join(ROOT, 'test/peers/package.json'), String(redis.port)];
  const lost = ['app:ends-late:a.b:lock', 'app:renews-late:a.b:lock'];
  expect(await runUntil('app:ends-late:a.b:lock', command, lostKeys)).toEqual(lost);
});
