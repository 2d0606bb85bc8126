import { createPrivateKey, X509Certificate } from 'node:crypto';
import { createSecureContext, getCiphers, type SecureVersion } from 'node:tls';
import { codeOf } from '../model/basics.js';
import type { ReadFile } from '../model/read-file.js';
import { InvalidValue, quote } from './values.js';
import { choiceOf, collect, type Fields, listOf, textOf } from './web-fields.js';

/** TLS settings of the exporter's HTTP listeners. Certificates and key are PEM texts. */
export interface ServerTls {
  readonly cert: string;
  readonly key: string;
  readonly ca: string | undefined;
  readonly minVersion: SecureVersion;
  readonly maxVersion: SecureVersion;
  /** Cipher list in OpenSSL's notation. If omitted, Node.js uses its defaults. */
  readonly ciphers?: string;
  readonly ecdhCurve?: string;
  /** A client's certificate must have one of these names. Undefined: any. */
  readonly allowedNames?: readonly string[] | undefined;
  readonly clientCert: {
    readonly isAsked: boolean;
    readonly isRequired: boolean;
    readonly isVerified: boolean;
  };
}

const CLIENT_AUTH_TYPES = {
  NoClientCert: { isAsked: false, isRequired: false, isVerified: false },
  RequestClientCert: { isAsked: true, isRequired: false, isVerified: false },
  RequireAnyClientCert: { isAsked: true, isRequired: true, isVerified: false },
  RequireClientCert: { isAsked: true, isRequired: true, isVerified: false },
  VerifyClientCertIfGiven: { isAsked: true, isRequired: false, isVerified: true },
  RequireAndVerifyClientCert: { isAsked: true, isRequired: true, isVerified: true },
};
const VERSIONS = { TLS12: 'TLSv1.2', TLS13: 'TLSv1.3' } as const;
/** Values of `min_version`. TLS 1.0 and 1.1 are accepted in the file, but raised to TLS 1.2. */
const MIN_VERSIONS = { TLS10: VERSIONS.TLS12, TLS11: VERSIONS.TLS12, ...VERSIONS };
/** The TLS 1.3 suites are always enabled, as in Go, whose exporters use the same file format. */
const TLS_13_SUITES = ['TLS_AES_256_GCM_SHA384', 'TLS_CHACHA20_POLY1305_SHA256', 'TLS_AES_128_GCM_SHA256'];
const CURVES: Readonly<Record<string, string>> = {
  CurveP256: 'P-256',
  CurveP384: 'P-384',
  CurveP521: 'P-521',
  X25519: 'X25519',
  X25519MLKEM768: 'X25519MLKEM768',
};
export const TLS_FIELDS = [
  ...['cert', 'key', 'client_ca'].flatMap((name) => [`${name}_file`, name]),
  ...['client_auth_type', 'client_allowed_sans', 'min_version', 'max_version'],
  ...['cipher_suites', 'curve_preferences', 'prefer_server_cipher_suites'],
];
const CERTIFICATES = /-----BEGIN CERTIFICATE-----[^-]*(-----END CERTIFICATE-----)?/g;
/**
 * OpenSSL trust settings, in DER. Appended to a certificate, they make it a trust anchor for clients even if it is not
 * a root.
 */
const TRUSTED_FOR_CLIENTS = Buffer.from('300c300a06082b06010505070302', 'hex');

/** Reads `tls_server_config`. Undefined if it has problems, which are added to the list. */
export function readTls(fields: Fields, readFile: ReadFile, problems: string[]): ServerTls | undefined {
  const pair = collect(problems, () => readPair(fields, readFile));
  const clients = collect(problems, () => readClients(fields, readFile));
  const protocol = collect(problems, () => readProtocol(fields));
  const curves = collect(problems, () => readCurves(fields));
  return pair && clients && protocol && curves && { ...pair, ...clients, ...protocol, ...curves };
}

function readPair(fields: Fields, readFile: ReadFile): Pick<ServerTls, 'cert' | 'key'> {
  const [cert, key] = ['cert', 'key'].map((name) => readPem(fields, name, readFile));
  if (cert === undefined || key === undefined)
    throw new InvalidValue('needs both cert_file and key_file in tls_server_config');
  checkPair(cert, key);
  return { cert, key };
}

function readClients(
  fields: Fields,
  readFile: ReadFile,
): Pick<ServerTls, 'ca' | 'clientCert' | 'allowedNames'> {
  const text = readPem(fields, 'client_ca', readFile);
  const ca =
    text === undefined ? undefined : readCertificates(text, 'client_ca_file').map(asTrusted).join('');
  const allowedNames = listOf(fields, 'client_allowed_sans');
  const clientCert =
    choiceOf(fields, 'client_auth_type', CLIENT_AUTH_TYPES) ?? CLIENT_AUTH_TYPES.NoClientCert;
  // Require a CA file, because a client certificate from any public authority would otherwise be accepted.
  if (clientCert.isVerified && (clientCert.isRequired || allowedNames) && ca === undefined)
    throw new InvalidValue('needs client_ca_file for its client_auth_type');
  const unused =
    (!clientCert.isAsked && ca && 'client_ca_file') ||
    (!clientCert.isVerified && allowedNames && 'client_allowed_sans');
  if (unused)
    throw new InvalidValue(
      `has ${unused}, which needs client_auth_type RequireAndVerifyClientCert or VerifyClientCertIfGiven`,
    );
  return {
    ca,
    clientCert,
    allowedNames,
  };
}

/**
 * Marks a certificate of `client_ca_file` as a trust anchor. As in Go, an intermediate CA then works without its root,
 * and admits only the clients that it has signed.
 */
function asTrusted({ raw }: X509Certificate): string {
  const lines = Buffer.concat([raw, TRUSTED_FOR_CLIENTS])
    .toString('base64')
    .replace(/.{1,64}/g, '$&\n');
  return `-----BEGIN TRUSTED CERTIFICATE-----\n${lines}-----END TRUSTED CERTIFICATE-----\n`;
}

function readProtocol(fields: Fields): Pick<ServerTls, 'minVersion' | 'maxVersion' | 'ciphers'> {
  const suites = listOf(fields, 'cipher_suites') ?? [];
  const older = suites.filter((suite) => !TLS_13_SUITES.includes(suite));
  const unknown = older.filter((suite) => !getCiphers().includes(openSslName(suite).toLowerCase()));
  if (unknown.length > 0)
    throw new InvalidValue(`has unknown cipher_suites: ${unknown.map(quote).join(', ')}`);
  const asked = choiceOf(fields, 'min_version', MIN_VERSIONS) ?? VERSIONS.TLS12;
  const minVersion = suites.length > 0 && older.length === 0 ? VERSIONS.TLS13 : asked;
  const maxVersion = choiceOf(fields, 'max_version', VERSIONS) ?? VERSIONS.TLS13;
  if (minVersion > maxVersion)
    throw new InvalidValue('has a min_version, or only cipher_suites, above its max_version');
  const ciphers = [...TLS_13_SUITES, ...older.map(openSslName)].join(':');
  return { minVersion, maxVersion, ...(older.length > 0 && { ciphers }) };
}

/** Converts a cipher suite to OpenSSL's name: `TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA` becomes `ECDHE-RSA-AES128-SHA`. */
function openSslName(suite: string): string {
  const [, exchange = '', cipher = 'unknown'] = /^TLS_(?:RSA_|(ECDHE_\w+_))WITH_(\w+)$/.exec(suite) ?? [];
  const name = cipher.replace('AES_', 'AES').replace('_CBC', '').replace('POLY1305_SHA256', 'POLY1305');
  return (exchange + name).replaceAll('_', '-');
}

/**
 * Reads `curve_preferences`. Curves that this OpenSSL lacks are skipped, as long as at least one usable curve remains.
 */
function readCurves(fields: Fields): Pick<ServerTls, 'ecdhCurve'> {
  const asked = listOf(fields, 'curve_preferences') ?? [];
  const usable = asked
    .flatMap((name) => (Object.hasOwn(CURVES, name) ? (CURVES[name] ?? []) : []))
    .filter(hasCurve);
  if (asked.some((name) => !Object.hasOwn(CURVES, name)) || (asked.length > 0 && usable.length === 0))
    throw new InvalidValue(
      `has unknown curve_preferences; supported: ${Object.keys(CURVES)
        .filter((name) => hasCurve(CURVES[name] ?? ''))
        .join(', ')}`,
    );
  return usable.length > 0 ? { ecdhCurve: usable.join(':') } : {};
}

function hasCurve(ecdhCurve: string): boolean {
  try {
    return Boolean(createSecureContext({ ecdhCurve }));
  } catch {
    return false;
  }
}

/** The text of the field, or of the file that `<name>_file` names. */
function readPem(fields: Fields, name: string, readFile: ReadFile): string | undefined {
  const [inline, path] = [textOf(fields, name), textOf(fields, `${name}_file`)];
  if (path === undefined) return inline;
  if (inline !== undefined) throw new InvalidValue(`has both ${name} and ${name}_file; keep one`);
  if (path.includes('-----')) throw new InvalidValue(`has PEM text in ${name}_file; it belongs in ${name}`);
  try {
    return readFile(path).replace(/\r\n?/g, '\n');
  } catch (error) {
    throw new InvalidValue(`has ${name}_file ${quote(path)}, which cannot be read (${codeOf(error)})`);
  }
}

/**
 * Parses every certificate in a PEM text to detect damage, because OpenSSL silently skips the damaged rest of a CA
 * list.
 */
function readCertificates(text: string, field: string): [X509Certificate, ...X509Certificate[]] {
  const problem = `has a ${field} that holds no complete certificate in PEM form`;
  const [first, ...more] = (text.match(CERTIFICATES) ?? []).map((pem) =>
    orInvalid(problem, () => new X509Certificate(pem)),
  );
  if (first === undefined) throw new InvalidValue(problem);
  return [first, ...more];
}

function checkPair(cert: string, key: string): void {
  const [certificate] = readCertificates(cert, 'cert_file');
  const privateKey = orInvalid(
    'has a key_file that holds no complete, unencrypted private key in PEM form',
    () => createPrivateKey({ key, passphrase: '' }),
  );
  if (!certificate.checkPrivateKey(privateKey))
    throw new InvalidValue('has a key_file that does not belong to the first certificate of cert_file');
  orInvalid('has a certificate that OpenSSL refuses, for example for a short key', () =>
    createSecureContext({ cert, key }),
  );
}

function orInvalid<T>(problem: string, read: () => T): T {
  try {
    return read();
  } catch {
    throw new InvalidValue(problem);
  }
}
