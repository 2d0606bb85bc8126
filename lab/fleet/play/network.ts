import { networkInterfaces } from 'node:os';
import { type ChildHandle, spawnChild } from '../../../test/support/processes.js';
import type { Logs } from './logs.js';

/** Address of the bridge, from which the exporter connects. */
export const HUB_HOST = '10.77.0.1';

/** A bridge and its pods, without a route to anywhere else. */
export class Network {
  #pods = 0;

  private constructor(private readonly logs: Logs) {}

  /** @throws Error unless this process is in a new network namespace */
  static async create(logs: Logs): Promise<Network> {
    if (Object.keys(networkInterfaces()).length > 0)
      throw new Error('The play needs a new network namespace. Start it with "npm run fleet".');
    await ip([
      'link set lo up',
      // Without a fixed MAC address, a bridge changes it as pods come and go.
      'link add hub address 02:00:00:00:00:01 type bridge',
      `addr add ${HUB_HOST}/16 dev hub`,
      'link set hub up',
    ]);
    return new Network(logs);
  }

  async addPod(host = `10.77.1.${this.#pods + 1}`): Promise<Pod> {
    this.#pods += 1;
    const link = `pod${this.#pods}`;
    const sandbox = await spawnChild('unshare', { args: ['--net', 'sh', '-c', 'echo ready; exec cat'] });
    await sandbox.stdout.next(/^ready$/, { what: 'a network namespace' });
    await ip([
      `link add ${link} type veth peer name eth0 netns ${sandbox.pid}`,
      `link set ${link} master hub up`,
    ]);
    const pod = new Pod(host, link, sandbox, this.logs);
    await pod.configure('link set lo up', `addr add ${host}/16 dev eth0`, 'link set eth0 up');
    return pod;
  }
}

/** A network namespace. As in Kubernetes, an idle process keeps its address while its programs restart. */
export class Pod {
  constructor(
    readonly host: string,
    private readonly link: string,
    private readonly sandbox: ChildHandle,
    private readonly logs: Logs,
  ) {}

  /** Starts a program whose output is not saved. */
  spawn(command: readonly string[], env: Record<string, string> = {}): Promise<ChildHandle> {
    return spawnChild('nsenter', { args: ['--target', String(this.sandbox.pid), '--net', ...command], env });
  }

  /** Starts a program, and waits for the line that shows that it is ready. */
  async start(
    name: string,
    command: readonly string[],
    { env = {}, ready = /^ready$/ } = {},
  ): Promise<ChildHandle> {
    const child = await this.spawn(command, env);
    this.logs.add(name, child);
    await child.stdout.next(ready, { what: `${name} to be ready` });
    return child;
  }

  /** Runs commands of `ip` in the pod. */
  configure(...commands: string[]): Promise<void> {
    return ip(commands, this);
  }

  /** Drops all packets silently, so that connections stay open. */
  unplug(): Promise<void> {
    return ip([`link set ${this.link} nomaster`]);
  }

  plugIn(): Promise<void> {
    return ip([`link set ${this.link} master hub`]);
  }

  async remove(): Promise<void> {
    await this.sandbox.kill();
  }
}

async function ip(commands: readonly string[], pod?: Pod): Promise<void> {
  const args = ['-batch', '-'];
  const child = await (pod ? pod.spawn(['ip', ...args]) : spawnChild('ip', { args }));
  child.write(`${commands.join('\n')}\n`);
  child.endInput();
  if ((await child.exited).code !== 0) throw new Error(`ip ${commands.join('; ')}: ${child.stderr.text()}`);
}
