import { createSecureContext } from 'node:tls';
import { writeListenAddress } from '../../contract/listen-address.js';
import { parseTokens } from '../../contract/token-file.js';
import { codeOf } from '../model/basics.js';
import type { ReadFile } from '../model/read-file.js';
import { orProblem, readOptionFile, type Sources } from './given.js';
import { isLocalOnly, isSamePort } from './listen-address.js';
import { OPTION_ROWS, type OptionName } from './options.js';
import type { Settings } from './settings.js';
import type { ReadWebConfig } from './web.js';

type FileTexts = Partial<Record<OptionName, string | undefined>>;
type AddProblem = (option: OptionName, text: string) => void;

/**
 * Checks individually valid settings against each other, and checks the files that they name.
 * @param settings values that failed to parse are undefined here, and are not reported again
 */
export function checkSettings(
  settings: Partial<Settings>,
  sources: Sources,
  readFile: ReadFile,
  readWebConfig: ReadWebConfig,
): string[] {
  const problems: string[] = [];
  const addProblem: AddProblem = (option, text) => problems.push(`${sources[option].subject} ${text}`);
  const { webConfigFile } = settings;
  const web =
    webConfigFile &&
    orProblem(problems, sources.webConfigFile.subject, () => readWebConfig(webConfigFile, readFile));
  // Without any login, the local listener needs a token or a local address. The check is skipped if the web
  // configuration is invalid, because that file may define users.
  if (web ? web.users.size === 0 && !web.isByProxy : webConfigFile === undefined)
    checkLocalOnly(settings, addProblem);
  checkPorts(settings, addProblem);
  checkCommandLogin(settings, sources, addProblem);
  checkRedis(settings, addProblem);
  checkTrace(settings, addProblem);
  const files: FileTexts = {};
  for (const [option, { type }] of OPTION_ROWS) {
    const path = settings[option];
    if (type.form === 'file' && typeof path === 'string' && option !== 'webConfigFile')
      files[option] = orProblem(problems, sources[option].subject, () => readOptionFile(path, readFile));
  }
  if (files.tokenFile !== undefined && parseTokens(files.tokenFile).length === 0)
    addProblem('tokenFile', 'has only comments: add a line with a token that does not begin with #');
  checkCertificates(['redisCa', 'redisCert', 'redisKey'], files, sources, addProblem);
  checkCertificates(['caFile', 'clientCertFile', 'clientKeyFile'], files, sources, addProblem);
  return problems;
}

function checkLocalOnly({ localListen, tokenFile }: Partial<Settings>, addProblem: AddProblem) {
  if (localListen === undefined) return;
  if (!isLocalOnly(localListen) && tokenFile === undefined)
    addProblem(
      'localListen',
      `${writeListenAddress(localListen)} can be reached from other machines: ` +
        'give --token-file too, or users in --web.config.file, or listen on 127.0.0.1, [::1] or unix:/path',
    );
}

function checkPorts({ metricsListen, localListen }: Partial<Settings>, addProblem: AddProblem) {
  if (localListen && metricsListen && isSamePort(localListen, metricsListen))
    addProblem('localListen', `and --metrics-listen have the same port ${metricsListen.port}`);
}

function checkCommandLogin(settings: Partial<Settings>, sources: Sources, addProblem: AddProblem) {
  const { clientCertFile, clientKeyFile, webUser, webPassword, webPasswordFile } = settings;
  if (clientCertFile && !clientKeyFile) addProblem('clientCertFile', 'needs --client-key-file too');
  if (clientKeyFile && !clientCertFile) addProblem('clientKeyFile', 'needs --client-cert-file too');
  // A user from REDIS_LOCK_WEB_USER may lack a password. The Helm chart sets that variable from a Secret that may have
  // no password, and the pod must still start.
  if (webUser && !webPassword && !webPasswordFile && !sources.webUser.subject.includes('REDIS_LOCK_WEB_USER'))
    addProblem('webUser', 'needs --web-password-file or REDIS_LOCK_WEB_PASSWORD too');
  if (webPasswordFile && !webUser) addProblem('webPasswordFile', 'needs --web-user too');
}

function checkRedis(settings: Partial<Settings>, addProblem: AddProblem) {
  const { redisUrl, redisCert, redisKey, redisSentinelPasswordFile, sampleFrom } = settings;
  if (redisUrl === undefined) return;
  const { address } = redisUrl;
  if (address.kind === 'unix' || !address.tls) {
    for (const option of ['redisCa', 'redisServerNames', 'redisCert', 'redisKey'] as const)
      if (settings[option]?.length)
        addProblem(option, 'needs a --redis-url with rediss://, else nothing is encrypted');
  } else if (redisCert !== undefined && redisKey === undefined)
    addProblem('redisCert', 'needs --redis-key too, the private key of the certificate');
  else if (redisKey !== undefined && redisCert === undefined)
    addProblem('redisKey', 'needs --redis-cert too, the certificate of the key');
  if (address.kind !== 'sentinel' && redisSentinelPasswordFile !== undefined)
    addProblem('redisSentinelPasswordFile', 'needs a --redis-url with redis+sentinel://');
  if (sampleFrom === 'replica' && address.kind !== 'sentinel' && address.kind !== 'cluster')
    addProblem(
      'sampleFrom',
      'replica needs a --redis-url with redis+sentinel:// or redis+cluster://; ' +
        'name the replica itself to sample it alone',
    );
}

function checkTrace({ trace = 'off', sampleMode = 'watch' }: Partial<Settings>, addProblem: AddProblem) {
  if (trace !== 'off' && sampleMode !== 'watch')
    addProblem(
      'trace',
      `${trace} needs --sample-mode watch, not ${sampleMode}, because the watch finds the leases that end`,
    );
}

const CERTIFICATE_START = '-----BEGIN CERTIFICATE-----';
const CERTIFICATE = /^-----BEGIN (?:X509 |TRUSTED )?CERTIFICATE-----/m;
const PRIVATE_KEY = /^-----BEGIN [A-Z ]*PRIVATE KEY-----/m;
const ENCRYPTED_KEY = /^-----BEGIN ENCRYPTED |^Proc-Type: 4,ENCRYPTED/m;

/**
 * Checks that the CA, certificate and key files are PEM, and that the key fits the certificate. Problems never quote a
 * file's contents.
 */
function checkCertificates(
  [caOption, certOption, keyOption]: readonly [OptionName, OptionName, OptionName],
  files: FileTexts,
  sources: Sources,
  addProblem: AddProblem,
) {
  for (const option of [caOption, certOption])
    if (!CERTIFICATE.test(files[option] ?? CERTIFICATE_START))
      addProblem(option, `holds no certificate in PEM form (${CERTIFICATE_START})`);
  const { [certOption]: cert, [keyOption]: key } = files;
  if (key === undefined) return;
  if (ENCRYPTED_KEY.test(key))
    addProblem(
      keyOption,
      'is encrypted; give a file with the key in the clear, which only the exporter can read',
    );
  else if (!PRIVATE_KEY.test(key))
    addProblem(keyOption, 'holds no private key in PEM form (-----BEGIN PRIVATE KEY-----)');
  else if (cert !== undefined && CERTIFICATE.test(cert)) {
    try {
      createSecureContext({ cert, key });
    } catch (error) {
      if (codeOf(error) === 'ERR_OSSL_X509_KEY_VALUES_MISMATCH')
        addProblem(keyOption, `is not the private key of ${sources[certOption].subject}`);
      else
        addProblem(
          certOption,
          `and ${sources[keyOption].subject} cannot be used: one of the files is damaged`,
        );
    }
  }
}
