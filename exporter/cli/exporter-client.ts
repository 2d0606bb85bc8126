import { withoutSecrets } from '../../contract/hide-secrets.js';
import type { Settings } from '../config/settings.js';
import { readOptionFile } from '../config/sources/option-file.js';
import { InvalidValue } from '../config/values/value-type.js';
import type { ReadFile } from '../process/read-regular-file.js';
import type { AskExporter } from './ask-exporter.js';
import { CommandFault, type CommandTools } from './command.js';

export interface ExporterClientTools extends Pick<CommandTools, 'fetchText'> {
  readonly ask: AskExporter;
  readonly readFile: ReadFile;
}

/** Client of one exporter's JSON API. */
export class ExporterClient {
  /** `host:port` or `unix:/path`. */
  readonly address: string;
  readonly #tools: ExporterClientTools;
  readonly #token: { readonly token?: string };

  /** @throws CommandFault when the file of the token cannot be read */
  constructor(address: string, tokenFile: string | undefined, tools: ExporterClientTools) {
    this.address = address;
    this.#tools = tools;
    this.#token = tokenFile === undefined ? {} : { token: readToken(tokenFile, tools.readFile) };
  }

  /** The answer to a GET, or to a POST of `body`. @throws CommandFault */
  async ask(path: string, body?: object): Promise<unknown> {
    const request = { address: this.address, path, ...(body && { body }), ...this.#token };
    const answer = await this.#tools.ask(request).catch((error: unknown) => {
      const reason = error instanceof Error ? error.message : 'no answer';
      throw new CommandFault(withoutSecrets(`${this.address} cannot be asked: ${reason}`));
    });
    if (answer.status === 200) return JSON.parse(answer.text);
    throw new CommandFault(messageOf(answer.text) ?? `the exporter answered with status ${answer.status}`);
  }

  /** Fetches a page from the metrics listener. @throws CommandFault */
  readPage(url: string): Promise<string> {
    return this.#tools.fetchText(url).catch((error: unknown) => {
      const reason = error instanceof Error ? error.message : 'no answer';
      throw new CommandFault(withoutSecrets(`${url} cannot be read: ${reason}`));
    });
  }
}

/** An exporter that may not be running. */
export interface OptionalExporter {
  /** Resolves with undefined where no exporter was named and none answers. @throws CommandFault */
  ask<T>(question: (client: ExporterClient) => Promise<T>): Promise<T | undefined>;
}

/** Client of the exporter named by `--exporter`, or else of the one with the same settings on this host. */
export function connectExporter(
  named: string | undefined,
  settings: Pick<Settings, 'localListen' | 'tokenFile'>,
  tools: ExporterClientTools,
): ExporterClient {
  return new ExporterClient(named ?? localAddress(settings), settings.tokenFile, tools);
}

/** Like {@link connectExporter}, but failed requests are ignored unless the user named the exporter. */
export function findExporter(
  named: string | undefined,
  settings: Pick<Settings, 'localListen' | 'tokenFile'>,
  tools: ExporterClientTools,
): OptionalExporter {
  const client = connectExporter(named, settings, tools);
  return {
    ask: (question) =>
      question(client).catch((error: unknown) => {
        if (named === undefined && error instanceof CommandFault) return undefined;
        throw error;
      }),
  };
}

/** Where the exporter with these settings listens, for a command on the same host. */
function localAddress({ localListen }: Pick<Settings, 'localListen'>): string {
  if (localListen.kind === 'unix') return `unix:${localListen.path}`;
  const { host, port } = localListen;
  const isAny = host === '0.0.0.0' || host === '::';
  return `${isAny ? 'localhost' : host.includes(':') ? `[${host}]` : host}:${port}`;
}

function readToken(path: string, readFile: ReadFile): string {
  try {
    return readOptionFile(path, readFile).split('\n')[0]?.trim() ?? '';
  } catch (error) {
    if (error instanceof InvalidValue) throw new CommandFault(`--token-file ${error.message}`);
    throw error;
  }
}

function messageOf(text: string): string | undefined {
  try {
    return (JSON.parse(text) as { error?: { message?: string } }).error?.message;
  } catch {
    return undefined;
  }
}
