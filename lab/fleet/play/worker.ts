import type { ChildHandle } from '../../../test/support/processes.js';
import type { WorkerLog } from '../day.js';
import { LOCKS, type Resource, type Service } from '../locks.js';
import type { Command, Report, Task } from '../services/protocol.js';
import type { Pod } from './network.js';

/** A scripted hold. `id` ends its key, and is 1 by default; ordinary work uses 1 to 8. */
export type HoldOptions = Omit<Task, 'resource' | 'key'> & { readonly id?: number | '' };

/** One process of a service. */
export class Worker {
  #exitedMs: number | undefined;

  constructor(
    readonly service: Service,
    readonly pod: Pod,
    readonly child: ChildHandle,
  ) {
    void child.exited.then(() => {
      this.#exitedMs = Date.now();
    });
  }

  send(command: Command): void {
    this.child.write(`${JSON.stringify(command)}\n`);
  }

  /** Resolves when the worker has the lock. */
  async hold(resource: Resource, { id = 1, ...task }: HoldOptions): Promise<void> {
    this.send({ action: 'hold', resource, key: LOCKS[resource].prefix + id, ...task });
    await this.#nextReport(task.label, ({ call, result }) => call === 'acquire' && result === 'ok');
  }

  /** Resolves when the worker has done the work, and has tried to release the lock. */
  async complete(resource: Resource, options: HoldOptions): Promise<void> {
    await Promise.all([
      this.hold(resource, options),
      this.#nextReport(options.label, ({ call }) => call === 'release'),
    ]);
  }

  log(): WorkerLog {
    return {
      reports: this.child.stdout.lines.flatMap((line) => parseReport(line) ?? []),
      exitedMs: this.#exitedMs,
    };
  }

  async #nextReport(label: string, matches: (report: Report) => boolean): Promise<void> {
    const { stdout } = this.child;
    const isAwaited = (line: string) => {
      const report = parseReport(line);
      return report?.label === label && matches(report);
    };
    await stdout.next(isAwaited, { what: `the hold "${label}"` }, stdout.lines.length);
  }
}

function parseReport(line: string): Report | undefined {
  return line.startsWith('{') && line.endsWith('}') ? (JSON.parse(line) as Report) : undefined;
}
