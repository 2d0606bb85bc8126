import type { Config } from './load-config.js';
import { OPTION_ROWS } from './options/options.js';
import { ALL_RESOURCES, DEFAULT_POLICY, POLICIES_KEY, writePolicy } from './values/resource-policy.js';

/**
 * Formats the effective settings as YAML, with their origins as comments. Secrets are masked, also inside URLs. Unset
 * options and options without a YAML key are commented out.
 */
export function printConfig({ settings, origins }: Config): string {
  const lines = OPTION_ROWS.map(([option, { flag, env, type, count }]) => {
    const name = flag?.slice(2) ?? env[0];
    const value = settings[option];
    if (value === undefined) return `# ${name} is not set`;
    const values = count === 'many' ? (value as unknown[]) : [value];
    // A switch must stay unquoted. JSON strings are valid YAML.
    const texts = values.map((one) =>
      type.form === 'switch' ? type.write(one) : JSON.stringify(type.write(one)),
    );
    const text = count === 'many' ? `[${texts.join(', ')}]` : texts[0];
    return `${flag === null ? '# ' : ''}${name}: ${text} # ${origins[option]}`;
  });
  const { policies, commonPolicy } = settings;
  const all = [
    ...(commonPolicy === DEFAULT_POLICY ? [] : [[ALL_RESOURCES, commonPolicy] as const]),
    ...policies,
  ];
  if (all.length > 0) lines.push(`${POLICIES_KEY}:`);
  lines.push(...all.map(([name, policy]) => `  ${JSON.stringify(name)}: ${writePolicy(policy)}`));
  return `${lines.join('\n')}\n`;
}
