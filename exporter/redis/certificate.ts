import { isIP } from 'node:net';
import type { ConnectionOptions, checkServerIdentity, PeerCertificate } from 'node:tls';

/** TLS settings of a connection to Redis. Plain data, because they are also posted to a worker thread. */
export interface RedisTls extends ConnectionOptions {
  readonly ca?: string;
  /** The certificate must be for one of these names. Default: for the host that is connected to. */
  readonly serverNames?: readonly string[];
}

/**
 * Adds `host` to the settings as the SNI name, unless they already have one. Node sends no SNI name by default, and a
 * TLS proxy that routes by name then drops the connection. SNI allows only a host name, without a final dot.
 */
export function askingFor(host: string | undefined, tls: RedisTls): RedisTls {
  const isHostName = host !== undefined && isIP(host) === 0 && /^[\w.-]+$/.test(host);
  return isHostName ? { servername: host.replace(/\.$/, ''), ...tls } : tls;
}

/**
 * Node's options for a connection that verifies the server, whatever NODE_TLS_REJECT_UNAUTHORIZED says. A certificate
 * that is itself in `ca` is pinned, and needs neither its authority nor the right name. Node makes these checks before
 * it sends any data.
 */
export function verifying(tls: RedisTls, checkName: typeof checkServerIdentity): ConnectionOptions {
  const check = (host: string, certificate: PeerCertificate) => {
    const pem = `-----${certificate.raw.toString('base64')}-----`;
    if (tls.ca?.replace(/\s/g, '').includes(pem)) return undefined;
    const errors = (tls.serverNames ?? [host]).map((name) => checkName(name, certificate));
    const [error] = errors;
    if (error === undefined || errors.includes(undefined)) return undefined;
    // Add the certificate's names to the error, because for an IP host Node lists only the certificate's IP addresses.
    const { subjectaltname: names, subject } = certificate;
    if (names && !error.message.includes(names)) error.message += ` (it is for ${names})`;
    if (!names && !error.message.includes('CN')) error.message += `none; its CN is ${subject?.CN}`;
    return error;
  };
  const allowPartialTrustChain = tls.ca !== undefined;
  return { ...tls, rejectUnauthorized: true, allowPartialTrustChain, checkServerIdentity: check };
}
