import { join } from 'node:path';
import { readDocumentedCalls, readDocumentedOptions } from './documented-options.js';
import { code, table } from './markdown.js';

/** Each interface of options that a user fills in, and its file. */
const CLIENT_OPTIONS = {
  AcquireOptions: 'client/options/options.ts',
  RetryOptions: 'client/acquire/retry.ts',
  LockClientOptions: 'client/options/options.ts',
  SheddingOptions: 'client/acquire/load-shedding.ts',
  QueueOptions: 'client/acquire/queue.ts',
  ReentrantOptions: 'client/forms/reentrant.ts',
  RedlockOptions: 'client/forms/redlock.ts',
  CloseOptions: 'client/options/options.ts',
  HttpEmitterOptions: 'client/emitter/http/http-emitter.ts',
  ShardedEmitterOptions: 'client/emitter/http/http-emitter.ts',
  InProcessEmitterOptions: 'client/emitter/in-process-emitter.ts',
  CommonConnectionOptions: 'client/redis/connection.ts',
  ServerConnectionOptions: 'client/redis/connection.ts',
  SentinelConnectionOptions: 'client/redis/connection.ts',
  ClusterConnectionOptions: 'client/redis/connection.ts',
} as const;

const CLASSES = {
  Locks: 'client/forms/locks.ts',
  LockClient: 'client/lock-client.ts',
  Lease: 'client/hold/lease.ts',
  MultiLease: 'client/forms/multi-lease.ts',
} as const;

/** Options that only tests pass. The type declarations describe them. */
const FOR_TESTS = ['clock', 'random', 'fillRandom', 'scripts'];
/** Interfaces whose comment says which options they inherit. */
const INHERITING = ['ReentrantOptions', 'RedlockOptions', 'ShardedEmitterOptions'];

/** Calls and options of the lock client, from their comments in the sources. */
export function clientOptions(): string {
  return [
    ...Object.entries(CLASSES).flatMap(([name, path]) => callSection(name, path)),
    ...Object.entries(CLIENT_OPTIONS).flatMap(([name, path]) => section(name, path)),
  ].join('\n\n');
}

/** The first two sentences of a comment, without the errors that a call throws. */
function summary(comment: string): string {
  const sentences = comment.split(/(?<=\.) (?=[A-Z`])/).filter((text) => !text.startsWith('Throws '));
  return sentences.slice(0, 2).join(' ');
}

const callsOf = (name: string, path: string) => readDocumentedCalls(join(process.cwd(), path), name);

function callSection(name: string, path: string): string[] {
  const repeated = name === 'MultiLease' ? callsOf('Lease', CLASSES.Lease).map((call) => call.name) : [];
  const rows = callsOf(name, path)
    .filter((call) => !repeated.includes(call.name))
    .map((call) => [code(call.name), summary(call.description)]);
  return [`## ${name}`, table(['call', 'what it does'], rows)];
}

function section(name: string, path: string): string[] {
  const { description, options } = readDocumentedOptions(join(process.cwd(), path), name);
  const rows = options
    .filter((option) => !FOR_TESTS.includes(option.name))
    .map((option) => [code(option.name), option.byDefault ?? '–', summary(option.description)]);
  const introduction = INHERITING.includes(name) ? [description] : [];
  return [`## ${name}`, ...introduction, table(['option', 'default', 'what it does'], rows)];
}
