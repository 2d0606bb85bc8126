import { generateKeyPairSync, randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { stringify } from 'yaml';
import { freePort, onFreePort } from '../../support/free-port.js';
import { type ChildHandle, spawnChild } from '../../support/processes.js';
import { requireBinary } from '../../support/require-binary.js';
import { makeTempDir } from '../../support/temp-dir.js';
import { waitFor } from '../../support/wait-for.js';

const OPERATOR = 'github.com/prometheus-operator/prometheus-operator@v0.94.1';

/** etcd and kubectl are installed beside kube-apiserver. */
function locate(name: string): string {
  if (name === 'go') return requireBinary('go', 'golang-go');
  return name === 'helm' ? requireBinary('helm') : join(dirname(requireBinary('kube-apiserver')), name);
}

/** etcd and kube-apiserver on loopback. Without nodes and controllers, objects are admitted but nothing runs. */
export class ApiServer {
  readonly #dir = makeTempDir('kubernetes');
  readonly #servers: ChildHandle[] = [];

  async start(): Promise<void> {
    const etcd = await onFreePort((port) => this.#startEtcd(port));
    await onFreePort((port) => this.#startApi(port, etcd));
  }

  async stop(): Promise<void> {
    await Promise.all(this.#servers.map((server) => server.kill()));
    this.#dir.remove();
  }

  /** Runs a program against this server and returns its output. @throws Error with its messages if it fails */
  async run(program: 'helm' | 'kubectl' | 'go', args: readonly string[], input = ''): Promise<string> {
    const own = { KUBECONFIG: this.#path('config'), HOME: this.#dir.path };
    const env = program === 'go' ? {} : own;
    const child = await spawnChild(locate(program), { args, env, cwd: this.#dir.path });
    child.write(input);
    child.endInput();
    const { code } = await child.exited;
    if (code !== 0) throw new Error(`${child.command}: ${child.stderr.text() || child.stdout.text()}`);
    return child.stdout.text();
  }

  async installOperatorCrds(): Promise<void> {
    const { Dir } = JSON.parse(await this.run('go', ['mod', 'download', '-json', OPERATOR]));
    const files = ['podmonitors', 'prometheusrules'].map(
      (name) => `--filename=${join(Dir, 'jsonnet', 'prometheus-operator', `${name}-crd.json`)}`,
    );
    await this.run('kubectl', ['create', ...files]);
    const list = () => this.run('kubectl', ['get', 'podmonitors,prometheusrules', '--output=json']);
    await waitFor(list, { what: 'the CRDs to be served', everyMs: 250 });
  }

  async #startEtcd(port: number): Promise<string> {
    const url = `http://127.0.0.1:${port}`;
    const peer = `http://127.0.0.1:${await freePort()}`;
    const flags = {
      'data-dir': this.#path(`etcd-${port}`),
      'listen-client-urls': url,
      'advertise-client-urls': url,
      'listen-peer-urls': peer,
      'initial-advertise-peer-urls': peer,
      'initial-cluster': `default=${peer}`,
    };
    await this.#serve('etcd', flags, async () => (await fetch(`${url}/health`)).ok);
    return url;
  }

  async #startApi(port: number, etcd: string): Promise<void> {
    const token = randomUUID();
    const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
    const key = this.#write('accounts.key', privateKey.export({ type: 'pkcs1', format: 'pem' }).toString());
    const cluster = {
      server: `https://127.0.0.1:${port}`,
      'certificate-authority': this.#path('apiserver.crt'),
    };
    const config = {
      clusters: [{ name: 'test', cluster }],
      users: [{ name: 'test', user: { token } }],
      contexts: [{ name: 'test', context: { cluster: 'test', user: 'test' } }],
      'current-context': 'test',
    };
    this.#write('config', stringify(config));
    const flags = {
      'etcd-servers': etcd,
      'bind-address': '127.0.0.1',
      'advertise-address': '127.0.0.1',
      'secure-port': String(port),
      'endpoint-reconciler-type': 'none',
      'cert-dir': this.#dir.path,
      'token-auth-file': this.#write('tokens.csv', `${token},tester,1,system:masters\n`),
      'authorization-mode': 'RBAC',
      'service-cluster-ip-range': '127.77.0.0/24',
      // No controller creates service accounts.
      'disable-admission-plugins': 'ServiceAccount',
      'service-account-key-file': key,
      'service-account-signing-key-file': key,
      'service-account-issuer': 'https://127.0.0.1',
    };
    await this.#serve('kube-apiserver', flags, () => this.run('kubectl', ['get', '--raw=/readyz']));
  }

  async #serve(name: string, flags: Record<string, string>, isReady: () => Promise<unknown>): Promise<void> {
    const args = Object.entries(flags).map(([flag, value]) => `--${flag}=${value}`);
    const server = await spawnChild(locate(name), { args });
    this.#servers.push(server);
    await waitFor(() => !server.running || isReady(), { what: `${name} to be ready`, everyMs: 500 });
    if (server.running) return;
    await server.exited;
    throw new Error(`${name} ended: ${server.stderr.text().slice(-2000)}`);
  }

  #path(name: string): string {
    return join(this.#dir.path, name);
  }

  #write(name: string, text: string): string {
    writeFileSync(this.#path(name), text, { mode: 0o600 });
    return this.#path(name);
  }
}
