import { connect, type Socket } from 'node:net';
import type { Redis } from 'ioredis';
import type { HostPort } from '../../exporter/redis/connection-options.js';
import { waitFor } from './wait-for.js';

const LAST_WORD = 'the last command';

/** The lines of MONITOR on a real server, exactly as it prints them. */
export class LiveMonitor {
  readonly #socket: Socket;
  #text = '';

  private constructor({ host, port }: HostPort) {
    this.#socket = connect(port, host).setEncoding('latin1');
    this.#socket.on('data', (chunk) => {
      this.#text += chunk;
    });
  }

  static async open(server: HostPort): Promise<LiveMonitor> {
    const monitor = new LiveMonitor(server);
    monitor.#socket.write('MONITOR\r\n');
    await waitFor(() => monitor.#text.startsWith('+OK'), { what: 'MONITOR' });
    return monitor;
  }

  /** How often this text has appeared so far, in any case of its letters. */
  count(text: string): number {
    return this.#text.toLowerCase().split(text.toLowerCase()).length - 1;
  }

  /** Returns the lines of all commands so far. @param client marks their end */
  async close(client: Redis): Promise<string[]> {
    await client.echo(LAST_WORD);
    await waitFor(() => this.#text.includes(`"${LAST_WORD}"\r\n`), { what: 'the last line of MONITOR' });
    this.#socket.destroy();
    return this.#text.slice(0, this.#text.indexOf(LAST_WORD)).split('\r\n').slice(1, -1);
  }
}
