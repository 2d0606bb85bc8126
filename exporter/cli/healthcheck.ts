// The image's HEALTHCHECK: exits with 0 if the exporter is ready. It cannot see the exporter's flags, so it reads
// variables and tries both protocols. It imports nothing of the exporter, because it starts every 30 s.
import { get as getPlain } from 'node:http';
import { get as getSecure } from 'node:https';

/** Resolves to the problem, or to undefined if the exporter is ready. */
function check(url: string): Promise<string | undefined> {
  const get = url.startsWith('https:') ? getSecure : getPlain;
  return new Promise((resolve) => {
    let hasShakenHands = false;
    // Skip verification, because the certificate is not issued for loopback. That is safe, as the request has no
    // secret.
    get(url, { rejectUnauthorized: false }, ({ statusCode }) =>
      resolve(statusCode === 200 ? undefined : `status ${statusCode}`),
    )
      .on('socket', (socket) => socket.once('secureConnect', () => (hasShakenHands = true)))
      .on('error', ({ message }) => {
        // An exporter that requires a client certificate is running if it gets as far as refusing us.
        const isRefused = hasShakenHands || message.includes('alert handshake failure');
        resolve(isRefused ? undefined : message);
      });
  });
}

const { REDIS_LOCK_METRICS_LISTEN: listen, REDIS_LOCK_WEB_CONFIG_FILE: webConfig } = process.env;
const address = (listen?.trim() || '0.0.0.0:9722')
  .replace(/^(0\.0\.0\.0)?:/, '127.0.0.1:')
  .replace('[::]', '[::1]');
// The likely protocol comes first, because the exporter counts the wrong one as a refused request.
for (const protocol of webConfig ? ['https', 'http'] : ['http', 'https']) {
  const url = `${protocol}://${address}/-/ready`;
  const problem = await check(url);
  if (problem === undefined) process.exit(0);
  console.error(`${url}: ${problem}`);
}
console.error(
  'If the exporter listens on another address, set it by REDIS_LOCK_METRICS_LISTEN, not by a flag.',
);
process.exit(1);
