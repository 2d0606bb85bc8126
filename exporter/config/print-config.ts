import { OPTION_ROWS, STORES_KEY } from './options.js';
import { ALL_RESOURCES, DEFAULT_POLICY, POLICIES_KEY, writeResources } from './policy.js';
import { withoutDatabase } from './redis-url.js';
import type { Config, Origins } from './resolve.js';
import { changedOptions, isUnsetLimit, type Settings } from './settings.js';
import { MASKED } from './values.js';

/**
 * Formats the effective settings as YAML, with their origins as comments. Secrets are masked, also inside URLs. Unset
 * options and options without a YAML key are commented out.
 */
export function printConfig({ settings, origins, storeOrigins }: Config): string {
  const lines = [...OPTION_ROWS.map((row) => optionLine(row, settings, origins)), ...policyLines(settings)];
  if (settings.stores.length > 0) lines.push(`${STORES_KEY}:`);
  for (const [at, store] of settings.stores.entries()) {
    const ownOrigins = storeOrigins[at] ?? origins;
    const changed = changedOptions(settings, store);
    const rows = OPTION_ROWS.filter(
      ([option]) =>
        option !== 'store' &&
        (option === 'redisUrl' || store[option] !== settings[option] || changed.includes(option)),
    );
    const own = [...rows.map((row) => optionLine(row, store, ownOrigins)), ...policyLines(store)];
    lines.push(
      `  - store: ${JSON.stringify(store.store)} # ${ownOrigins.store}`,
      ...own.map((line) => `    ${line}`),
    );
  }
  return `${lines.join('\n')}\n`;
}

function optionLine(
  [option, { flag, env, type, count }]: (typeof OPTION_ROWS)[number],
  settings: Settings,
  origins: Origins,
): string {
  const name = flag?.slice(2) ?? env[0];
  const value = settings[option];
  if (value === undefined) return `# ${name} is not set`;
  const values = count === 'many' ? (value as unknown[]) : [value];
  const texts = values.map((one) => {
    const written = type.write(one);
    if (option === 'revealKeys' && one && !settings.showsSecrets) return MASKED;
    // A switch must stay unquoted. JSON strings are valid YAML.
    if (type.form === 'switch') return written;
    return JSON.stringify(
      option === 'redisUrl' && !settings.isDatabaseNamed ? withoutDatabase(written) : written,
    );
  });
  const text = count === 'many' ? `[${texts.join(', ')}]` : texts[0];
  // A limit that has only its default is commented out. If this output were used as a settings file, the limit would
  // otherwise count as set by the user, and restrict `--trace auto`.
  const isComment = flag === null || isUnsetLimit(settings, option);
  return `${isComment ? '# ' : ''}${name}: ${text} # ${origins[option]}`;
}

function policyLines({ policies, commonPolicy, teams }: Settings): string[] {
  const common = commonPolicy === DEFAULT_POLICY ? [] : [[ALL_RESOURCES, commonPolicy] as const];
  const all = writeResources(new Map([...common, ...policies]), teams);
  if (all.length === 0) return [];
  return [`${POLICIES_KEY}:`, ...all.map(([name, text]) => `  ${JSON.stringify(name)}: ${text}`)];
}
