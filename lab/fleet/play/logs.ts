import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ChildHandle } from '../../../test/support/processes.js';

/** The output of the day's processes. */
export class Logs {
  readonly #children = new Map<string, ChildHandle>();

  add(name: string, child: ChildHandle): void {
    this.#children.set(`${name}-${child.pid}.log`, child);
  }

  /** Describes each process that has failed by itself. The script ends processes only by signals. */
  async crashes(): Promise<string[]> {
    const crashes: string[] = [];
    for (const [file, child] of this.#children) {
      const code = child.running ? null : (await child.exited).code;
      // A JVM exits with 143 after SIGTERM.
      if (code && code !== 143) crashes.push(`A process exited with status ${code}: see logs/${file}`);
    }
    return crashes;
  }

  save(dayDir: string): void {
    mkdirSync(join(dayDir, 'logs'), { recursive: true });
    for (const [file, { stdout, stderr }] of this.#children) {
      writeFileSync(join(dayDir, 'logs', file), `${stdout.text()}\n${stderr.text()}\n`);
    }
  }
}
