import { repairOf } from '../../../../exporter/findings/repair.js';
import { findingPage } from '../../../../exporter/web/lock-page.js';

export type Finding = Parameters<typeof findingPage>[0];

export const EXTENT = /(?:at least |up to |about )?[\d.]+m?s without the lock(?:, and up to [\d.]+m?s)?/;
/** The sentences about the last commit, with the class of its mark in the picture. */
export const COMMITS = {
  'while it had the lock': 'commit',
  'when the key may already have been gone': 'commit unconfirmed',
  'after its lock had ended': 'commit without-lock',
};
/** The first sentences of Damage, with their value in the JSON. */
const OTHER_HOLDERS = {
  'Another holder had the lock during this work.': 'seen',
  'No other holder was seen.': 'none_seen',
  'It is not known whether anybody else had the lock.': 'unknown',
};

export type Page = ReturnType<typeof readPage>;

/** Extracts the sentences about the damage, and the lost hold's bar, from the page of a finding. */
export function readPage(finding: Finding, nowMs: number) {
  const page = findingPage(finding, nowMs);
  const damage = /<b>Damage:<\/b>(.*)<\/p>/.exec(page)?.[1]?.split('</p>')[0]?.trim() ?? '';
  const bar = page
    .split('<g>')
    .filter((part) => part.includes('class="chosen"'))
    .map((part) => part.split('</g>')[0])
    .join('');
  return {
    finding,
    row: repairOf(finding),
    /** The number of holds in the picture. */
    bars: page.split('<g>').length - 1,
    damage,
    bar,
    otherHolder: /^At least \d+ other holders had the lock/.test(damage)
      ? 'seen'
      : damage.includes('possibly during this work')
        ? 'unknown'
        : Object.entries(OTHER_HOLDERS).find(([words]) => damage.startsWith(words))?.[1],
    commit: Object.entries(COMMITS).find(([words]) => damage.includes(words))?.[1],
    marks: [...bar.matchAll(/<text class="(commit[^"]*)"/g)].map(([, name]) => name),
    least: timeAfter('at least', damage),
    most: timeAfter('up to', damage),
  };
}

/** A shown time in ms, and the error of its rounding. */
function timeAfter(words: string, text: string) {
  const [, count, unit] = new RegExp(`${words} ([\\d.]+)(ms|s)`).exec(text) ?? [];
  const ms = Number(count) * (unit === 's' ? 1000 : 1);
  return count === undefined ? undefined : { ms, errorMs: ms < 10_000 ? 60 : 1000 };
}
