import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { requireBinary } from './require-binary.js';

/** Paths of a certificate and its private key, both in PEM form. */
export interface CertificateFiles {
  readonly cert: string;
  readonly key: string;
}

/** An authority of one test. */
export interface Authority {
  /** Path of its own certificate, which servers and clients trust. */
  readonly ca: string;
  /** Makes a certificate in `<name>.pem` and `<name>.key`. @param names default `IP:127.0.0.1`; a host is `DNS:name` */
  issue(name: string, names?: string, keyType?: keyof typeof NEW_KEY): CertificateFiles;
}

const TWO_DAYS = ['-days', '2'];
/** The default is an elliptic-curve key, because it is much faster to generate. */
const NEW_KEY = {
  ec: ['req', '-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes'],
  rsa: ['req', '-newkey', 'rsa:2048', '-nodes'],
};

/** Makes an authority whose files lie in the folder. @param parent makes it an intermediate one */
export function makeAuthority(dir: string, name = 'ca', parent?: Authority): Authority {
  const ca = join(dir, `${name}.pem`);
  const caKey = join(dir, `${name}.key`);
  const signer = parent ? ['-CA', parent.ca, '-CAkey', parent.ca.replace(/pem$/, 'key')] : [];
  openssl([
    ...NEW_KEY.ec,
    '-x509',
    ...signer,
    '-keyout',
    caKey,
    '-out',
    ca,
    ...TWO_DAYS,
    '-subj',
    `/CN=${name}`,
  ]);
  const issue: Authority['issue'] = (subject, names = 'IP:127.0.0.1', keyType = 'ec') => {
    const [cert, key, request] = ['pem', 'key', 'csr'].map((end) => join(dir, `${subject}.${end}`)) as [
      string,
      string,
      string,
    ];
    const about = ['-subj', `/CN=${subject}`, '-addext', `subjectAltName=${names}`];
    openssl([...NEW_KEY[keyType], '-keyout', key, '-out', request, ...about]);
    const by = ['-CA', ca, '-CAkey', caKey, '-CAcreateserial', '-copy_extensions', 'copy'];
    openssl(['x509', '-req', '-in', request, ...by, '-out', cert, ...TWO_DAYS]);
    return { cert, key };
  };
  return { ca, issue };
}

/** Arguments of redis-server or redis-sentinel for a TLS port that wants a certificate of every client. */
export function tlsServerArgs(port: number, ca: string, { cert, key }: CertificateFiles): string[] {
  const files = ['--tls-cert-file', cert, '--tls-key-file', key, '--tls-ca-cert-file', ca];
  return ['--tls-port', String(port), ...files, '--tls-auth-clients', 'yes'];
}

/** Runs openssl, silently. */
export function openssl(args: readonly string[]): void {
  execFileSync(requireBinary('openssl', 'openssl'), args, { stdio: 'pipe' });
}
