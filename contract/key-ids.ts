// Finds the ids in a key, so that keys which differ only in ids can share one `resource` label. The result depends only
// on the text of the key, so the lock client and the exporter always agree. A score separates random ids from words:
// a text earns points for looking random, and is an id if it reaches `RANDOM_POINTS`.

/** Separators between the segments of a key. */
export const SEGMENT_SEPARATOR = /([:/|#{}])/;
/**
 * Matches the first character of a serialized key: `*` in place of Java's serialization header, or JSON's opening
 * quote.
 */
export const WRAPPING = /^[*"]/;
/**
 * Matches a segment that is replaced as a whole: it has an e-mail address (`@`, or `%40` if URL-encoded), or an
 * unprintable character, which cannot be written in a key pattern, a rule or a comment.
 */
const EMAIL_OR_UNPRINTABLE = /@|%(?:25)?40|[\p{C}\p{Zl}\p{Zp}\ufffd]/u;
const TERM_WITH_DIGITS = /^(?:v\d{1,2}|s3|ec2|oauth2|[a-z]+\d{1,2}[a-z]+)$/i;
/** A short word before an id in mixed case, as in `cus_NffrFeUfNV2Hib`. */
const ID_PREFIX = /^[a-z]+(?=_(?=.*[a-z])(?=.*[A-Z])[A-Za-z\d]{10,}$)/;

/**
 * For each letter from a to z, the letters that often follow it in words. About half of the letter pairs in a random
 * text are not in this table.
 */
const FOLLOWERS = [
  'bcdfgiklmnoprstuvwxy aeilorstuy acehiklorstuy adegilorsuy abcdefghilmnopqrstuvwxy aefilortuy aeghilmnorsu',
  'aeiorstuy abcdefglmnoprstvxz aeiou aeinosu abdefiklopstuvy abeimopsu acdefghiklmnoprstuvy abcdefgijklmnoprstuvwxy',
  'adehiloprstu u abcdefgiklmnoprstuvwy acefhiklmopstuwy acehilorstuy abcdefgilmnoprst aeio aehilnors aceipt aeilmnops aehio',
].flatMap((line) => line.split(' '));

/** Points for two neighbouring characters. Their sum is high for a random text, and negative for most names. */
const POINTS = { commonPair: -1.5, rarePair: 3, rareCapitals: 2, newCapital: 1.5, letterAndDigit: 2.5 };
/** Points that are added to the score when the whole text matches a pattern. */
const TRAITS: readonly (readonly [RegExp, number])[] = [
  [/.{16}/, 3],
  // The lengths of a nanoid and a cuid.
  [/^(?=.*[A-Z]).{21}$|^(?=.*\d)[a-z\d]{24,25}$/, 6],
  // As long as a nanoid, with at least four changes from a small letter to a capital or digit. A camel-case name of
  // this length usually has fewer.
  [/^(?=.{21}$)(?:.*?[a-z][A-Z\d]){4}/, 7],
  // Several numbers in a long text.
  [/^(?=.{14}).*\d[A-Za-z]+\d/, 6],
  // Camel case, perhaps with abbreviations.
  [/^[A-Za-z][a-z]+(?:\d*[A-Z][a-z]+)+$/, -12],
  // A letter repeated eight times is not random. `a` is exempt, because base64 encodes zero bytes as a run of `A`.
  [/([b-z])\1{7}/, -Infinity],
];
const RANDOM_POINTS = 8;
/** Fewer points suffice after a prefix such as `cus_`, which is itself a sign of an id. */
const POINTS_AFTER_PREFIX = 3;
const NANOID_LENGTH = 21;
/** From this length on, a text can count as a word even if it has a rare pair of letters. */
const LONG_WORD = 7;
const MIN_LENGTH = 10;
/** Longest run of id characters that is searched for ids. The limit bounds the CPU time. */
const MAX_LENGTH = 256;
const MIN_ONE_CASE_LENGTH = 16;

const RUN = new RegExp(`[\\w+-]{${MIN_LENGTH},}(?:={1,2}(?![\\w*]))?`, 'g');
const UUID = '[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}';
const HEX_ID = new RegExp(`${UUID}|[0-9a-f]{24,}`, 'gi');
/** Matches what may be an id in Stripe's style, after its prefix: `NffrFeUfNV2Hib` in `cus_NffrFeUfNV2Hib`. */
const AFTER_PREFIX = /(?<=[a-z]{2}_)[A-Za-z\d]{12,}/g;
/**
 * Fast pre-check: a text that does not match has no random id. Speed matters, because the lock client checks each new
 * key.
 */
const MAY_HAVE_ID = new RegExp(`[A-Z\\d]|[a-z]{${MIN_ONE_CASE_LENGTH}}`);
const MIXED_CASE = /[a-z]\d*[A-Z]|[A-Z][A-Z\d]+[a-z]|[A-Z][a-z]+\d+[a-z]+\d/;
const WORD_START = /^(?:s?[^aeiouy][hlr]?|qu)?[aeiouy]/i;
const ABBREVIATION = /^(?:id|db|tx|wf|ws|v\d|s3|b2b|csv|msg|pdf|req|sms|txn|usr|http|LOCK)$/;
/**
 * Matches a word before or after a nanoid, such as `cart` in `cart_<nanoid>`. The pattern can be loose, because the
 * fixed length of a nanoid shows where the id begins.
 */
const LABEL = '(?:[A-Za-z][a-z\\d]{2,}(?:[A-Z][a-z]+)*|[A-Z]{3,})';
const labelled = (id: string) => new RegExp(`^((?:${LABEL}[_-])*)${id}((?:[_-]${LABEL})*)$`);
const NANOID = labelled(`.{${NANOID_LENGTH}}`);
const NANOID_WITHOUT_WORD = labelled(`.{${NANOID_LENGTH}}(?<![_-][a-z]{4,})`);

/** First group of an IPv6 address that is in use. `0000` counts, because `shapeOf` replaces numbers with zeros. */
const IPV6_START = '(?:0000|[23][\\da-f]{3}|f[cd][\\da-f]{2}|fe80)';
const IPV6_COLON = '(?::|%3a)';
const IPV6_GROUP = `(?:${IPV6_COLON}[\\da-f]{1,4})`;
const IPV6_REST = `(?:${IPV6_GROUP}{7}|${IPV6_GROUP}{0,6}${IPV6_COLON}(?:${IPV6_GROUP}{1,7}|${IPV6_COLON}))`;
/** Matches an IPv6 address with its zone, or the `::ffff` that comes before an IPv4 address. */
const IPV6 = new RegExp(
  `(?:(?<![a-z\\d])${IPV6_START}${IPV6_REST}(?:%\\w+)?|${IPV6_COLON}{2}ffff)(?![a-z\\d])`,
  'gi',
);
/** Matches a segment that is all that the colons of a key leave of an IPv6 address. */
const IPV6_SEGMENT = new RegExp(`^\\W*${IPV6_START}$`, 'i');
const EMAIL = /.(?:@|%(?:25)?40)[^@]*(?:\.|%2e)\p{L}/iu;
/** Matches seven or more digits with the punctuation of a phone number, or the four numbers of an IPv4 address. */
const PHONE_OR_IPV4 = /\d(?:[ ()._-]{0,2}\d){6}|(?<!\d)\d{1,3}([._-])\d{1,3}\1\d{1,3}\1\d/;
const MAY_BE_PERSONAL = /[\d@]|^\W*f[cd]/i;

/**
 * Whether a name is a bare number, or contains an e-mail address, a phone number or an IP address. Such a name becomes
 * a resource only if the user chose it, because anybody can read the labels. `shard-1`, `2fa` and `s3` are not personal.
 */
export function isPersonal(name: string): boolean {
  if (!MAY_BE_PERSONAL.test(name)) return false;
  if (EMAIL.test(name) || IPV6_SEGMENT.test(name) || name.search(IPV6) >= 0) return true;
  const unescaped = name.replace(/%[\da-f]{2}/gi, ' ');
  return !/\p{L}/u.test(unescaped) || PHONE_OR_IPV4.test(unescaped);
}

/**
 * Replaces each id in a key with `*`: numbers, e-mail and IP addresses, and random ids. `order:17:lock` gives
 * `order:*:lock`.
 */
export function replaceIds(key: string): string {
  // Secrets come first, because base64 has the separator `/`.
  const segments = replaceLongRandomTexts(key, () => '*')
    .replace(IPV6, '*')
    .split(SEGMENT_SEPARATOR);
  return replaceSessionIds(segments.map(replaceInSegment).join(''), () => '*');
}

/** As {@link replaceIds}, but also replaces short words that only may be ids, such as `abcd` or `a1b`. For grouping keys. */
export function replacePossibleIds(key: string): string {
  return replaceIds(key).replace(/[A-Za-z\d]+\*?/g, (word) =>
    /^[a-f]{4,}$|^[a-f]+\*|\d/i.test(word) ? '*' : word,
  );
}

/** Whether a segment is mostly a random id with capitals, beside a word: `org_2NNEqL2nrIRdJ194ndJqAHwEfxC`. */
export function isPrefixedId(segment: string): boolean {
  if (!/^(?=.*[A-Z])[\w+=-]{16,}$/.test(segment) || !(includesRandomId(segment) || isLikeBase64(segment)))
    return false;
  const rest = replaceInSegment(segment);
  return rest !== '*' && rest.replace(/[*_-]/g, '').length < segment.length / 2;
}

/** Whether the whole text is a long random text, such as a hash or a token, or a UUID. */
export function isHashOrUuid(text: string): boolean {
  return text.length >= MIN_SECRET && replaceLongRandomTexts(text, () => '*').replace(HEX_ID, '*') === '*';
}

/** Whether a key may contain a secret or a hash, as the keys of sessions and tokens do. */
export function mayHaveSecret(key: string): boolean {
  return (
    /[0-9a-f]{16}|[0-9a-f]{4}-[0-9a-f]{12}/i.test(key) || key.split(SEGMENT_SEPARATOR).some(isLikeBase64)
  );
}

function replaceInSegment(segment: string): string {
  const rest = replaceRandomIds(segment);
  if (!EMAIL_OR_UNPRINTABLE.test(segment) && !isLikeBase64(rest.replace(WRAPPING, '')))
    return replaceAfterPrefixes(rest).replace(/[A-Za-z\d]+/g, replaceInWord);
  const [prefix = ''] = ID_PREFIX.exec(segment) ?? [];
  if (isWord(prefix)) return `${prefix}_*`;
  // Keep `_LOCK`, because only this suffix distinguishes the lock key of a PHP session from its data key.
  return segment.endsWith('_LOCK') ? '*_LOCK' : '*';
}

function replaceInWord(word: string): string {
  if (isLikeBase64(word) || /^(?=.*\d)[\da-f]{6,}$/i.test(word)) return '*';
  if (!/\d/.test(word) || TERM_WITH_DIGITS.test(word)) return word;
  return `${/^([A-Za-z]+)\d+$/.exec(word)?.[1] ?? ''}*`;
}

/**
 * Whether a text looks like random base64, which switches between capitals, small letters and digits far more often
 * than camel case does.
 */
function isLikeBase64(text: string): boolean {
  if (text.length < 16 || !/^[\w+=-]+$/.test(text) || !/[A-Z]/.test(text)) return false;
  const runs = text.match(/[A-Z]?[a-z]+|[A-Z]+|\d+/g) ?? [];
  const words = runs.filter((run) => /^(?:[A-Z]?[a-z]{4,}|[A-Z]{5,})$/.test(run));
  return (
    runs.length >= text.length / 4 &&
    words.join('').length < text.length / 2 &&
    !/^[A-Z_\d-]+[_-]\d+$/.test(text)
  );
}

/** Replaces each UUID, hash, ULID, cuid, nanoid and similar id with `*`, and keeps the words beside it: `cart_*`. */
function replaceRandomIds(text: string): string {
  return text.length < MIN_LENGTH ? text : text.replace(HEX_ID, '*').replace(RUN, replaceInRun);
}

export function includesRandomId(text: string): boolean {
  if (text.length < MIN_LENGTH || !MAY_HAVE_ID.test(text)) return false;
  return replaceAfterPrefixes(replaceRandomIds(replaceLongRandomTexts(text, () => '*'))) !== text;
}

/**
 * Replaces the ids that follow a prefix such as `cus_`. They are too short for a reliable score, so a text in mixed
 * case also counts if little of it consists of words.
 */
function replaceAfterPrefixes(text: string): string {
  return text.replace(AFTER_PREFIX, (id) => {
    if (!MIXED_CASE.test(id)) return id;
    const words = (id.match(/[A-Z]?[a-z]+/g) ?? []).filter((word) => isWord(word.toLowerCase()));
    return words.join('').length < id.length * 0.4 || pointsOf(id) > POINTS_AFTER_PREFIX ? '*' : id;
  });
}

/**
 * Replaces the random ids in a run of letters, digits, `_` and `-`. The run cannot simply be split at `_` and `-`,
 * because ids contain them too. So it is split only at parts that are clearly words.
 */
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

/**
 * Whether the word at `index` is really part of a nanoid, and only looks like a word by chance. A leading word such as
 * `cart` does not count, because it may be the prefix of a shorter id.
 */
function isInNanoid(text: string, index: number, word: string): boolean {
  const [before] = labelsOfNanoid(text);
  if (before === undefined || word === 'LOCK') return false;
  const at = index - before.length;
  if (at < 0 || at >= NANOID_LENGTH) return false;
  return /[A-Z]/.test(text.slice(before.length, index)) || !/^[a-z]{4,}$/.test(word);
}

/** Returns the words before and after a part that is as long as a nanoid, or an empty list if there is no such part. */
function labelsOfNanoid(text: string): string[] {
  return (NANOID_WITHOUT_WORD.exec(text) ?? NANOID.exec(text))?.slice(1) ?? [];
}

function replaceBetweenWords(text: string): string {
  const rest = replaceOneCaseIds(text);
  if (rest !== text || text.length < MIN_LENGTH || !MIXED_CASE.test(text)) return rest;
  const [before = '', after = ''] = labelsOfNanoid(text);
  return isRandom(text.slice(before.length, text.length - after.length)) ? `${before}*${after}` : text;
}

/**
 * Replaces random ids that are all lower case or all upper case. These contain no `_` or `-`, so each part is tested
 * alone.
 */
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

/**
 * Matches session keys: by general words such as `session` or `sid`, and by the names that oauth2-proxy, Symfony and
 * ASP.NET use.
 */
export const SESSION =
  /(?<!pos|ob)session|sessid|(?<![a-z])(?:sess|sid)(?![a-z])|oauth2?[_-]proxy|(?<![a-z])sf_s|\}_write_lock/i;
const MIN_SESSION_ID = 16;
const SESSION_RUN = new RegExp(`[\\w+,=%-]{${MIN_SESSION_ID},}`, 'g');
const PLAIN_WORD = /^(?:[_-]|[A-Z]{2,15}|(?:[a-z]{2,15})?(?:[A-Z][a-z]{1,14}){0,6}|oauth2)$/;
const SHORT_NUMBER = /^[a-z]?\d{1,10}$/;
/** Matches a session id that follows `session` or `s` without a separator. */
const JOINED_SESSION_ID = /^(?:session|s).{22}/;

/** Replaces each long id in a key whose name says that it belongs to a session. */
function replaceSessionIds(name: string, replacement: () => string): string {
  if (!SESSION.test(name)) return name;
  return name.replace(SESSION_RUN, (run) => {
    const parts = run.split(/([_-])/);
    if (parts.every((part) => PLAIN_WORD.test(part) || SHORT_NUMBER.test(part))) return run;
    const isOfId = (part: string) => !PLAIN_WORD.test(part);
    const id = parts.slice(parts.findIndex(isOfId), parts.findLastIndex(isOfId) + 1).join('');
    const isOfSession = JOINED_SESSION_ID.test(id) || SESSION.test(name.replace(id, ''));
    return id.length >= MIN_SESSION_ID && isOfSession ? run.replace(id, replacement) : run;
  });
}

/** A random text of this length may be a secret. The ids of rows are shorter, or are UUIDs. */
const MIN_SECRET = 32;
/** A random text scores 1 to 1.5 points for each character, and a name less than 0. */
const SECRET_POINTS_PER_CHARACTER = 0.15;
/** A text with fewer distinct characters is padding, although it scores like a secret. */
const MIN_DISTINCT = 5;
/** Matches a run of the characters of base64, JWTs and signed cookies, also if they are URL-encoded. */
const SECRET_RUN = new RegExp(`[\\w+/=.%-]{${MIN_SECRET},}`, 'g');
const ESCAPE = /%(?:25)?[\da-f]{2}/gi;
/** Matches one part of such a run. An escape such as `%2F` separates parts, and is matched only to skip it. */
const PART = new RegExp(`${ESCAPE.source}|(${UUID}|[a-z\\d]+)`, 'gi');
const FIRST_SEPARATOR = new RegExp(`^(?:${ESCAPE.source}|[\\W_])`, 'i');
const LAST_SEPARATOR = new RegExp(`(?:${ESCAPE.source}|[\\W_])$`, 'i');
/** Matches the parts that hardly ever occur in base64: a number, a long word, and a UUID or other id in one case. */
const NOT_BASE64 = /^(?:\d{4,}|[A-Z]?[a-z]{8,}|[a-z\d-]{16,}|[A-Z\d-]{16,})$/;
/** Matches the words in small letters at both ends of a text, as in `kyc-run-<id>`. */
const SMALL_WORDS_AROUND = /^(?:(?:[a-z]{2,8}|v\d)[_./-]){1,8}|(?:[_./-](?:[a-z]{2,8}|v\d)){1,8}$/g;
/** A random text hardly ever has this many characters in such words, so they do not count as a part of it. */
const MIN_WORDS_AROUND = 6;
/** Length of the longest usual id in mixed case, which is Firebase's. */
const MAX_ORDINARY_ID = 28;
const LONG_ALPHANUMERIC = new RegExp(`[A-Za-z\\d]{${MIN_SECRET},}`, 'g');
const LONG_HEX = new RegExp(`[\\da-f]{${MIN_SECRET},}`, 'gi');
/** Matches the API tokens of Stripe, GitLab and Slack after their prefixes. Their random parts can be as short as ids. */
const SHORT_TOKEN = /(?<=(?<![a-z\d])(?:[rs]k_(?:live|test)_|glpat-|xox[a-z]-))[\w-]{20,}/g;

/** Matches a run of the characters of generated passwords and licence keys. It ends at a `/`, so that paths stay readable. */
const PASSWORD_RUN = new RegExp(`[\\w+=.%~,!@#$^&*()-]{${MIN_SECRET},}`, 'g');
const PASSWORD_PUNCTUATION = /[~,!@#$^&*()]/;
/** Names with abbreviations and numbers score above 0, so a text with separators needs more points than base64. */
const PASSWORD_POINTS_PER_CHARACTER = 0.3;
/** A text with shorter parts on average, separator included, is a list of codes such as `EU-B2B-Q4`. */
const MIN_GROUP_LENGTH = 4.5;
const ULID = '[0-7][\\dA-HJKMNP-TV-Z]{25}';
const CUID = 'c[a-z\\d]{24}';
const POD_SUFFIX = '[\\da-hj-np-tv-z]{8,10}-[\\da-z]{5}';
/** Matches one part of a password's run. The first group has an ordinary id or a number, and the second any other part. */
const ID_OR_PART = new RegExp(
  `${ESCAPE.source}|(${UUID}|${ULID}|${CUID}|(?<=-)${POD_SUFFIX}|[\\da-f]{8,}|\\d{4,})(?![a-z\\d])|([a-z\\d]+)`,
  'gi',
);
/** Matches the groups of a licence key. They are judged together, because one group often looks like a word by chance. */
const LICENCE_KEY = /(?<![A-Za-z\d])[A-Z\d]{4,6}(?:-[A-Z\d]{4,6}){4,}(?![A-Za-z\d])/g;
/** Random letters can score as low as this. Unlike words with such a score, they have few vowels. */
const LETTERS_POINTS_PER_CHARACTER = -0.3;

/** Replaces each text in a key that may be a secret: a long random text, or the id of a session. */
export function replaceSecrets(name: string, replacement: () => string): string {
  return replaceSessionIds(replaceLongRandomTexts(name, replacement), replacement);
}

/**
 * The part of a name before its first long random text, without the separator: `job` for `job_<token>`.
 * An earlier escape such as `%3A` ends it too, because it begins an encoded value.
 */
export function beforeLongRandomText(name: string): string {
  const replaced = replaceLongRandomTexts(name, () => '\0');
  return replaced === name ? name : replaced.slice(0, replaced.search(/[%\0]/)).replace(LAST_SEPARATOR, '');
}

function replaceLongRandomTexts(name: string, replacement: () => string): string {
  return name
    .replace(SHORT_TOKEN, (token) => (/[A-Z\d]/.test(token) ? replacement() : token))
    .replace(LICENCE_KEY, (key) =>
      key.length >= MIN_SECRET && scoresLikeSecret(key.toLowerCase()) ? replacement() : key,
    )
    .replace(PASSWORD_RUN, (run) => replacePasswords(run, replacement))
    .replace(SECRET_RUN, (run) => replaceBase64(run, replacement))
    .replace(LONG_HEX, (hex) => (/\D/.test(hex) && /\d/.test(hex) ? replacement() : hex))
    .replace(LONG_ALPHANUMERIC, (text) =>
      !MIXED_CASE.test(text) && isOneCaseSecret(text.toLowerCase()) ? replacement() : text,
    );
}

/**
 * Replaces the long random texts in mixed case. They contain separators, so a run is split only at the parts that are
 * clearly no piece of them, and each stretch between two such parts is judged as a whole.
 */
function replaceBase64(run: string, replacement: () => string): string {
  const ends = run
    .matchAll(PART)
    .filter(({ 1: part = '' }) => NOT_BASE64.test(part) || (part.length > 3 && isWord(part)));
  return replaceStretches(run, ends, (text) => MIXED_CASE.test(text) && scoresLikeSecret(text), replacement);
}

/** Replaces the long random texts that have punctuation, or that are in one case and have separators. */
function replacePasswords(run: string, replacement: () => string): string {
  const ends = run
    .matchAll(ID_OR_PART)
    .filter(({ 1: id, 2: part = '' }) => id !== undefined || (part.length > 4 && isWord(part)));
  return replaceStretches(run, ends, isLikePassword, replacement);
}

function isLikePassword(text: string): boolean {
  if (pointsOf(text.toLowerCase()) < text.length * PASSWORD_POINTS_PER_CHARACTER) return false;
  if (PASSWORD_PUNCTUATION.test(text)) return true;
  // Base64 and secrets without separators have their own rules, which keep more of the words around them.
  if ((/[a-z]/.test(text) && /[A-Z]/.test(text)) || text.search(LONG_ALPHANUMERIC) >= 0) return false;
  return text.length / text.split(/[\W_]+/).length >= MIN_GROUP_LENGTH;
}

/** Splits a run at `ends`, and replaces each stretch between them that is long enough and passes `isSecret`. */
function replaceStretches(
  run: string,
  ends: Iterable<RegExpExecArray>,
  isSecret: (text: string) => boolean,
  replacement: () => string,
): string {
  const replaceStretch = (from: number, to: number) => {
    const text = run.slice(from, to);
    const rest = from > 0 ? text.replace(FIRST_SEPARATOR, '') : text;
    const whole = to < run.length ? rest.replace(LAST_SEPARATOR, '') : rest;
    const inner = whole.replace(SMALL_WORDS_AROUND, '');
    const hasWords = whole.length - inner.length >= MIN_WORDS_AROUND;
    if (hasWords && inner.length <= MAX_ORDINARY_ID) return text;
    const plain = whole.replace(ESCAPE, '-');
    if (plain.length < MIN_SECRET || !isSecret(plain)) return text;
    return text.replace(withoutShortWords(hasWords ? inner : whole), replacement);
  };
  let result = '';
  let from = 0;
  for (const { 0: part, index } of ends) {
    result += replaceStretch(from, index) + part;
    from = index + part.length;
  }
  return result + replaceStretch(from, run.length);
}

/**
 * Removes the short words around a secret, such as `job_`, `s3/` or Symfony's `sf_`, because they may name its resource.
 * They count towards the secret's length, because random texts sometimes begin or end like this too.
 */
function withoutShortWords(stretch: string): string {
  const keepUnlessWord = (match: string, word: string) => (isWord(word) || word === 'sf' ? '' : match);
  return stretch
    .replace(/^(?:[A-Za-z][a-z]+\d*[./]|[a-z]\d[./])+/, '')
    .replace(/^([a-z\d]+)[_=-]/, keepUnlessWord)
    .replace(/[._/-]([a-z\d]+)$/, keepUnlessWord);
}

function isOneCaseSecret(text: string): boolean {
  if (scoresLikeSecret(text)) return true;
  const hasFewVowels = text.replace(/[^aeiou]/g, '').length < text.length / 3;
  const isVaried = /^[a-z]+$/.test(text) && new Set(text).size > 12;
  return isVaried && hasFewVowels && pointsOf(text) >= text.length * LETTERS_POINTS_PER_CHARACTER;
}

function scoresLikeSecret(text: string): boolean {
  return pointsOf(text) >= text.length * SECRET_POINTS_PER_CHARACTER && new Set(text).size >= MIN_DISTINCT;
}
