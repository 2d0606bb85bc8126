import { connect, type Socket } from 'node:net';
import type { Redis } from 'ioredis';
import type { RedisServer } from './redis-server.js';
import { waitFor } from './wait-for.js';

const LAST_WORD = 'the last command';

/** The lines of MONITOR on a real server, exactly as it prints them. */
export class LiveMonitor {
  readonly #socket: Socket;
  #text = '';

  private constructor({ host, port }: RedisServer) {
    this.#socket = connect(port, host).setEncoding('latin1');
    this.#socket.on('data', (chunk) => {
      this.#text += chunk;
    });
  }

  static async open(server: RedisServer): Promise<LiveMonitor> {
    const monitor = new LiveMonitor(server);
    monitor.#socket.write('MONITOR\r\n');
    await waitFor(() => monitor.#text.startsWith('+OK'), { what: 'MONITOR' });
    return monitor;
  }

  /** Returns the lines of all commands so far. @param client marks their end */
  async close(client: Redis): Promise<string[]> {
    await client.echo(LAST_WORD);
    await waitFor(() => this.#text.endsWith(`"${LAST_WORD}"\r\n`), { what: 'the last line of MONITOR' });
    this.#socket.destroy();
    return this.#text.split('\r\n').slice(1, -2);
  }
}
