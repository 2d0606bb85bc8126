import { expect, it } from 'vitest';
import { withoutSecrets } from '../../../../contract/hide-secrets.js';
import { loadConfig } from '../../../../exporter/config/load.js';
import { printConfig } from '../../../../exporter/config/print-config.js';
import {
  isAddress,
  namesDatabase,
  readRedisUrl,
  writeRedisTarget,
} from '../../../../exporter/config/redis-url.js';

it.each([
  ['redis://cache:6379', false],
  ['redis://cache:6379/', false],
  ['cache:6379', false],
  ['redis+sentinel://a:26379/7', false],
  ['unix:/run/redis/0', false],
  ['redis://cache?family=6', false],
  ['redis://cache/0', true],
  ['"rediss://user:pw@cache:6380/1/"', true],
  ['cache:6379/0', true],
  ['rediss://cache/2#insecure', true],
  ['redis+sentinel://a:26379/main/0', true],
  ['unix:/run/redis.sock?db=0', true],
])(
  'detects whether a Redis URL has an explicit database number: namesDatabase(%j) returns %s',
  (url, isNamed) => {
    expect(namesDatabase(url)).toBe(isNamed);
  },
);

function read(text: string) {
  const warnings: string[] = [];
  const url = writeRedisTarget(readRedisUrl(text, (warning) => warnings.push(warning)));
  return { url, warning: warnings.join() };
}

function load(argv: readonly string[], file = '') {
  return loadConfig({ argv, env: {}, readFile: () => file });
}

function problemOf(...argv: string[]): string {
  const reading = load(argv);
  return reading.ok ? '' : reading.problems.join('\n');
}

it.each([
  '?ssl_cert_reqs=none',
  '?ssl_cert_reqs=CERT_NONE',
  '?ssl_cert_reqs=optional',
  '?ssl_check_hostname=False',
  '?skip_verify=true',
  '?verifyPeer=NONE',
  '?rejectUnauthorized=false',
  '?tls[rejectUnauthorized]=false',
  '?ssl_params%5Bverify_mode%5D=0',
  '?ssl[verify_peer_name]=0',
  '?ssl[allow_self_signed]=1',
  '#insecure',
  '/#insecure',
  '?protocol=resp3#insecure',
])(
  '%s in a Redis URL does not disable TLS verification, and the warning suggests --redis-ca and --redis-server-name',
  (end) => {
    expect(read(`rediss://h:1${end}`)).toEqual({
      url: 'rediss://h:1/0',
      warning: expect.stringMatching(/always verified.*--redis-ca.*--redis-server-name/),
    });
  },
);

it.each([
  ['ssl_cert_reqs=required', /ignored: ssl_cert_reqs$/],
  ['ssl_ca_certs=/SECRET', /ssl_ca_certs. Give the authority with --redis-ca$/],
  ['ssl_certfile=SECRET&ssl_keyfile=SECRET', /ssl_keyfile. Give a client certificate with [^.]*$/],
  ['ssl[peer_name]=SECRET', /ssl\[peer_name\]. Give the name .* --redis-server-name$/],
  ['password=SECRET&SECRET', /password, …. Give the login with .*--redis-password-file$/],
])(
  'the warning for the ignored Redis URL parameter %s names any flag that replaces it, and not its value',
  (query, expected) => {
    const { warning } = read(`rediss://h?${query}`);
    expect(warning).toMatch(expected);
    expect(warning).not.toContain('SECRET');
  },
);

it.each(['redis://h:1?ssl=true', 'h:1?tls=True', 'tls://h:1'])('the Redis URL %s enables TLS', (text) => {
  expect(read(text)).toEqual({ url: 'rediss://h:1/0', warning: '' });
});

it('ssl=false does not turn the encryption of rediss:// off', () => {
  expect(read('rediss://h:1?ssl=false').url).toBe('rediss://h:1/0');
});

it('a password in a Redis URL’s query string is masked when the URL is printed', () => {
  expect(withoutSecrets('redis://h?db=1&password=SECRET&a=b')).toBe('redis://h?db=1&password=***&a=b');
});

it.each([
  [
    'shop.redis.cache.windows.net:6380,password=SECRET/+=,ssl=True,abortConnect=False',
    'rediss://shop.redis.cache.windows.net:6380 and give the password in the file of --redis-password-file',
  ],
  [
    'shop.westeurope.redis.azure.net:10000,password=SECRET',
    'rediss://shop.westeurope.redis.azure.net:10000 ',
  ],
  ['"cache, ssl=true, defaultDatabase=3, password=SECRET"', 'rediss://cache:6380/3 '],
  ['cache:6379;Password=SECRET', 'redis://cache:6379 '],
  ['rediss://cache:6380,password=SE@SECRET', 'rediss://cache:6380 '],
  ['redis+cluster://a:1,password=SECRET', 'redis://a:1 '],
  ['a,b,serviceName=main,password=SECRET,ssl=true', 'rediss+sentinel://a,b/main '],
  ['a:1,[::1]:2,user=app,password=SECRET', 'redis+cluster://a:1,[::1]:2 and give --redis-user app'],
  ['10.0.0.1:1,ssl=true,sslHost=cache', 'rediss://10.0.0.1:1 and give --redis-server-name cache'],
  ['cache:1,password=SECRET,SECRET:2', 'redis://cache:1 '],
  ['password=SECRET,cache:1', 'redis://HOST:PORT '],
])(
  'the error for the StackExchange.Redis connection string %s suggests a URL, and hides the password',
  (text, form) => {
    for (const problem of [problemOf(text), problemOf('--redis-url', text)]) {
      expect(problem).toContain(
        `is a connection string of StackExchange.Redis or Azure: write it as ${form}`,
      );
      expect(problem).not.toContain('SECRET');
    }
  },
);

it('a password in a Redis URL that contains ",ssl=true" is not mistaken for a connection string', () => {
  expect(readRedisUrl('redis://:a,ssl=true@h', expect.fail).password?.reveal()).toBe('a,ssl=true');
  expect(isAddress('locks')).toBe(false);
});

it('an option such as pwd=… in a cluster URL’s host list is rejected, and its value is not printed', () => {
  expect(problemOf('redis+cluster://a:1,pwd=SECRET')).toMatch(/^the address has no host(?!.*SECRET)/);
});

it('--redis-server-name is rejected without TLS, or when its value is a URL', () => {
  expect(problemOf('redis://h', '--redis-server-name', 'a')).toContain('needs a --redis-url with rediss://');
  expect(problemOf('rediss://h', '--redis-server-name', 'rediss://:SECRET@a')).toBe(
    '--redis-server-name must be a host name or an IP address, without a scheme or a port',
  );
});

it('redis-server-name in the settings file applies only to stores with TLS, and survives --print-config', () => {
  const namesIn = (file: string) => {
    const reading = load(['--config', 'file.yml'], file);
    if (!reading.ok) throw new Error(reading.problems.join('\n'));
    const names = reading.config.settings.stores.map(({ redisServerNames }) => redisServerNames);
    return { names, printed: printConfig(reading.config) };
  };
  const { names, printed } = namesIn(`
redis-server-name: DNS:*.example
stores:
  - { store: a, redis-url: "rediss://a" }
  - { store: b, redis-url: "redis://b" }
  - { store: c, redis-url: "rediss+cluster://c", redis-server-name: [c1, "::1"] }
`);
  expect(names).toEqual([['*.example'], [], ['c1', '::1']]);
  expect(namesIn(printed).names).toEqual(names);
});
