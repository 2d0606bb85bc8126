/** Options of StackExchange.Redis, one of which nearly every connection string has. */
const OPTION =
  '(?:password|user|ssl|sslHost|sslProtocols|abortConnect|allowAdmin|serviceName|defaultDatabase|name|keepAlive|' +
  'connectRetry|(?:connect|sync|async)Timeout)\\s*=';
const ENDPOINT = '(?:[\\w.-]+|\\[[\\da-f:.]+\\])(?::\\d{1,5})?';
const SCHEME = '[a-z+]+://';

const BARE = new RegExp(`^(?:[^/@]*[,;]\\s*)?${OPTION}`, 'i');
/**
 * Matches a connection string that begins with a scheme. Only hosts may come before the option, so that a URL whose
 * password contains text like `,ssl=` does not match.
 */
const AFTER_SCHEME = new RegExp(`^${SCHEME}(?:${ENDPOINT}\\s*[,;]\\s*)+${OPTION}`, 'i');

/** Ports on which Azure expects TLS, so that its strings may leave `ssl=true` out. */
const AZURE_TLS = /\.(?:windows|azure)\.net:(?:6380|10000)$/i;

/** Whether a text has the form of StackExchange.Redis and the Azure portal: `host:6380,password=…,ssl=True`. */
export function isConnectionString(text: string): boolean {
  return BARE.test(text) || AFTER_SCHEME.test(text);
}

/** Explains how to write a connection string as a URL and flags. The caller puts the option's name before this text. */
export function explainConnectionString(text: string): string {
  const parts = text
    .replace(new RegExp(`^${SCHEME}`, 'i'), '')
    .split(/[,;]/)
    .map((part) => part.trim());
  const partOf = (name: string) => parts.findIndex((part) => new RegExp(`^${name}\\s*=`, 'i').test(part));
  const option = (name: string) => /=\s*([\w.-]{1,253})$/.exec(parts[partOf(name)] ?? '')?.[1];
  // Take hosts only from before the password, because a later part may be the rest of a password that contains a comma.
  const secretAt = parts.findIndex((part) => /password\s*=/i.test(part));
  const endpoints = parts
    .slice(0, secretAt < 0 ? undefined : secretAt)
    .filter((part) => new RegExp(`^${ENDPOINT}$`, 'i').test(part));

  const isTlsByDefault = /^rediss/i.test(text) || endpoints.some((endpoint) => AZURE_TLS.test(endpoint));
  const isTls = /^true$/i.test(option('ssl') ?? String(isTlsByDefault));
  const master = option('serviceName');
  // Without a port, StackExchange.Redis uses 6380 for TLS.
  const hosts = endpoints.map((host) => (isTls && !master && !/:\d+$/.test(host) ? `${host}:6380` : host));
  const isCluster = !master && hosts.length > 1;
  const scheme = `${isTls ? 'rediss' : 'redis'}${master ? '+sentinel' : ''}${isCluster ? '+cluster' : ''}`;
  const path = [master, isCluster ? undefined : option('defaultDatabase')].filter(Boolean);
  const url = [`${scheme}://${hosts.join(',') || 'HOST:PORT'}`, ...path].join('/');

  const flags = [
    partOf('user') >= 0 && `--redis-user ${option('user') ?? 'USER'}`,
    partOf('password') >= 0 && 'the password in the file of --redis-password-file',
    partOf('sentinelPassword') >= 0 && 'that of the Sentinels in the file of --redis-sentinel-password-file',
    isTls && option('sslHost') && `--redis-server-name ${option('sslHost')}`,
  ].filter(Boolean);
  return [
    `is a connection string of StackExchange.Redis or Azure: write it as ${url}`,
    flags.length > 0 ? ` and give ${flags.join(', and ')}` : '',
    isCluster ? '; if these hosts are no cluster, name only the master, without +cluster' : '',
  ].join('');
}
