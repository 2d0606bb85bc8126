// Finds random ids in a name by their text alone, so that every process gives a key the same resource.

/** For each letter from a to z, the letters that often follow it in words. About half of all random pairs are missing. */
const FOLLOWERS = [
  'bcdfgiklmnoprstuvwxy aeilorstuy acehiklorstuy adegilorsuy abcdefghilmnopqrstuvwxy aefilortuy aeghilmnorsu',
  'aeiorstuy abcdefglmnoprstvxz aeiou aeinosu abdefiklopstuvy abeimopsu acdefghiklmnoprstuvy abcdefgijklmnoprstuvwxy',
  'adehiloprstu u abcdefgiklmnoprstuvwy acefhiklmopstuwy acehilorstuy abcdefgilmnoprst aeio aehilnors aceipt aeilmnops aehio',
].flatMap((line) => line.split(' '));

/** Points for two neighbouring characters. Their sum is high for a random text, and negative for most names. */
const POINTS = { commonPair: -1.5, rarePair: 3, rareCapitals: 2, newCapital: 1.5, letterAndDigit: 2.5 };
/** Points for a whole text. */
const TRAITS: readonly (readonly [RegExp, number])[] = [
  [/.{16}/, 3],
  // The lengths of a nanoid and a cuid.
  [/^(?=.*[A-Z]).{21}$|^(?=.*\d)[a-z\d]{24,25}$/, 6],
  // More pieces than a name of a nanoid's length usually has words.
  [/^(?=.{21}$)(?:.*?[a-z][A-Z\d]){4}/, 7],
  // Several numbers in a long text.
  [/^(?=.{14}).*\d[A-Za-z]+\d/, 6],
  // Camel case, perhaps with abbreviations.
  [/^[A-Za-z][a-z]+(?:\d*[A-Z][a-z]+)+$/, -12],
  // Chance does not repeat one letter so often. Zero bytes do in base64, as `A`.
  [/([b-z])\1{7}/, -Infinity],
];
const RANDOM_POINTS = 8;
const NANOID_LENGTH = 21;
/** A word of this length may have a rare pair of letters. */
const LONG_WORD = 7;
const MIN_LENGTH = 10;
/** A longer run is not searched, which bounds the work. */
const MAX_LENGTH = 256;
const MIN_ONE_CASE_LENGTH = 16;

const RUN = new RegExp(`[\\w+-]{${MIN_LENGTH},}(?:={1,2}(?![\\w*]))?`, 'g');
const HEX_ID = /[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}|[0-9a-f]{24,}/gi;
/** Rules out plain names quickly, because the lock client asks about the resource of each new key. */
const MAY_HAVE_ID = new RegExp(`[A-Z\\d]|[a-z]{${MIN_ONE_CASE_LENGTH}}`);
const MIXED_CASE = /[a-z]\d*[A-Z]|[A-Z][A-Z\d]+[a-z]|[A-Z][a-z]+\d+[a-z]+\d/;
const WORD_START = /^(?:s?[^aeiouy][hlr]?|qu)?[aeiouy]/i;
const ABBREVIATION = /^(?:id|db|tx|wf|ws|v\d|s3|b2b|csv|msg|pdf|req|sms|txn|usr|http|LOCK)$/;
/** Any word that may stand beside an id whose length shows where it begins. */
const LABEL = '(?:[A-Za-z][a-z\\d]{2,}(?:[A-Z][a-z]+)*|[A-Z]{3,})';
const labelled = (id: string) => new RegExp(`^((?:${LABEL}[_-])*)${id}((?:[_-]${LABEL})*)$`);
const NANOID = labelled(`.{${NANOID_LENGTH}}`);
const NANOID_WITHOUT_WORD = labelled(`.{${NANOID_LENGTH}}(?<![_-][a-z]{4,})`);

/** Replaces each UUID, hash, ULID, cuid, nanoid and similar id with `*`, and keeps the words beside it: `cart_*`. */
export function replaceRandomIds(text: string): string {
  return text.length < MIN_LENGTH ? text : text.replace(HEX_ID, '*').replace(RUN, replaceInRun);
}

export function includesRandomId(text: string): boolean {
  return MAY_HAVE_ID.test(text) && replaceRandomIds(text) !== text;
}

/** `_` and `-` separate words, but are also characters of ids. So only a clear word ends an id. */
function replaceInRun(run: string): string {
  if (run.length > MAX_LENGTH) return run;
  if (!MIXED_CASE.test(run)) return replaceOneCaseIds(run);
  let result = '';
  let from = 0;
  for (const { 0: part, index } of run.matchAll(/[^_-]+/g)) {
    const end = index + part.length;
    if (!isWord(part) || isInNanoid(run.slice(from), index - from, part)) continue;
    const separatorAt = Math.max(from, index - 1);
    result += replaceBetweenWords(run.slice(from, separatorAt)) + run.slice(separatorAt, end + 1);
    from = end + 1;
  }
  return result + replaceBetweenWords(run.slice(from));
}

/** Whether a word is a piece of a nanoid by chance. A first word such as `cart` may be the prefix of a shorter id. */
function isInNanoid(text: string, index: number, word: string): boolean {
  const [before] = labelsOfNanoid(text);
  if (before === undefined || word === 'LOCK') return false;
  const at = index - before.length;
  if (at < 0 || at >= NANOID_LENGTH) return false;
  return /[A-Z]/.test(text.slice(before.length, index)) || !/^[a-z]{4,}$/.test(word);
}

/** The labels before and after a part that is as long as a nanoid. Empty without such a part. */
function labelsOfNanoid(text: string): string[] {
  return (NANOID_WITHOUT_WORD.exec(text) ?? NANOID.exec(text))?.slice(1) ?? [];
}

function replaceBetweenWords(text: string): string {
  const rest = replaceOneCaseIds(text);
  if (rest !== text || text.length < MIN_LENGTH || !MIXED_CASE.test(text)) return rest;
  const [before = '', after = ''] = labelsOfNanoid(text);
  return isRandom(text.slice(before.length, text.length - after.length)) ? `${before}*${after}` : text;
}

/** Ids without capitals, or without small letters, have no separators. */
function replaceOneCaseIds(text: string): string {
  return text.replace(/[^_-]+/g, (part) =>
    part.length >= MIN_ONE_CASE_LENGTH && /^(?:[a-z\d]+|[A-Z\d]+)$/.test(part) && isRandom(part.toLowerCase())
      ? '*'
      : part,
  );
}

/** Whether a part between separators is so much like a word that it is seldom a piece of an id. */
function isWord(part: string): boolean {
  if (ABBREVIATION.test(part)) return true;
  if (!/^(?:[a-z]{3,}|[A-Z]{5,}|(?=.{5})[A-Za-z][a-z]{2,}(?:[A-Z][a-z]{2,}|Id)*)$/.test(part)) return false;
  if (!WORD_START.test(part) && part.length < LONG_WORD) return false;
  const mostPoints = part.length < LONG_WORD ? (part.length - 1) * POINTS.commonPair : -2;
  return pointsOf(part.toLowerCase()) <= mostPoints;
}

function isRandom(text: string): boolean {
  let points = pointsOf(text);
  for (const [trait, more] of TRAITS) if (trait.test(text)) points += more;
  return points >= RANDOM_POINTS;
}

function pointsOf(text: string): number {
  let points = 0;
  for (let at = 1; at < text.length; at += 1) points += pointsOfPair(text.charAt(at - 1), text.charAt(at));
  return points;
}

function pointsOfPair(first: string, second: string): number {
  const from = kindOf(first);
  const to = kindOf(second);
  if (from === 'other' || to === 'other') return 0;
  if (from === 'digit' || to === 'digit') return from === to ? 0 : POINTS.letterAndDigit;
  if (from === 'small' && to === 'capital') return POINTS.newCapital;
  const followers = FOLLOWERS[first.toLowerCase().charCodeAt(0) - 'a'.charCodeAt(0)];
  const isCommon = followers?.includes(second.toLowerCase());
  if (to === 'capital') return isCommon ? 0 : POINTS.rareCapitals;
  return isCommon ? POINTS.commonPair : POINTS.rarePair;
}

function kindOf(character: string): 'small' | 'capital' | 'digit' | 'other' {
  if (character >= 'a' && character <= 'z') return 'small';
  if (character >= 'A' && character <= 'Z') return 'capital';
  return character >= '0' && character <= '9' ? 'digit' : 'other';
}
