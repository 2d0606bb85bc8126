import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { extname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { askPrometheus } from './ask-prometheus.js';
import { bundlePage } from './bundle-page.js';
import type { StopList } from './stop-list.js';

const HTML = `<!doctype html>
<html lang="en" style="scrollbar-width: none">
  <meta charset="utf-8">
  <link rel="stylesheet" href="main.css">
  <body style="margin: 0"><script type="module" src="main.js"></script></body>
</html>`;

const PACKAGES = fileURLToPath(new URL('../node_modules', import.meta.url));
/** Where Grafana's components look for files, and which packages have them. */
const PACKAGE_FILES = [
  ['/public/build/img/', '@grafana/ui/dist/public/img'],
  ['/public/fonts/inter/', 'inter-ui/web'],
] as const;

/** Queries go through this server, so that the page needs neither another host nor a password. */
const PROMETHEUS = '/prometheus/';

const TYPES: Readonly<Record<string, string>> = {
  '/': 'text/html',
  '.css': 'text/css',
  '.js': 'text/javascript',
  '.svg': 'image/svg+xml',
};

/** Serves the page that draws dashboards on a free port of this machine. Returns its address. */
export async function startPageServer(prometheusUrl: string, stopList: StopList): Promise<string> {
  const bundle = await bundlePage();
  const find = async ({ pathname, search }: URL, form: string) => {
    if (pathname === '/') return HTML;
    if (!pathname.startsWith(PROMETHEUS)) return bundle.get(pathname) ?? readPackageFile(pathname);
    return askPrometheus(prometheusUrl, `${pathname.slice(PROMETHEUS.length)}${search}`, form);
  };
  const server = createServer(async (request, response) => {
    const url = new URL(request.url ?? '/', 'http://localhost');
    try {
      const content = await find(url, await text(request));
      response.setHeader('content-type', TYPES[extname(url.pathname) || url.pathname] ?? 'text/plain');
      response.end(content);
    } catch {
      response.writeHead(404).end();
    }
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  stopList.add(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
}

async function readPackageFile(pathname: string): Promise<Uint8Array> {
  for (const [prefix, folder] of PACKAGE_FILES) {
    if (pathname.startsWith(prefix)) return readFile(join(PACKAGES, folder, pathname.slice(prefix.length)));
  }
  throw new Error(`no such file: ${pathname}`);
}
