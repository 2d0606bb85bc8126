// Detects a random part in a lock token that also has words, such as `lock_k3j4h5g6f7d`. Parts of host names can look
// random too. So a short part counts only at the end of the token, or if the token also has a timestamp, which makes it
// differ for each acquisition.

const TIME_IN_MS = /(?<!\d)1\d{12}(?!\d)/;
const PART = /[A-Za-z\d]{7,}/g;
/**
 * Matches the last 20 characters of base64 or of a Nano ID. `PART` can miss those, because punctuation splits them up.
 */
const MIXED_CASE_END = /(?=(?:[^a-z]*[a-z][^A-Z]*[A-Z]){2})[\w+/-]{20}(?==*$)/;
/**
 * Matches an oddity, which is common in random text but rare in names: a change between letters and digits, a rare
 * letter, three consonants in a row, or a capital that begins no word.
 */
const ODDITY =
  /\d(?=[A-Za-z])|[A-Za-z](?=\d)|[jqxzJQXZ]|[^\W\d_aeiouyAEIOUY](?=[^\W\d_aeiouyAEIOUY]{2})|[A-Z](?=[A-Z]|[a-z][A-Z])|[a-z](?=[A-Z]{2})/g;
const CAPITALISED_WORD = /[A-Z][a-z]{3,}|Job/g;
/** Matches the template hash in the name of a Kubernetes pod, alone or directly followed by the pod's suffix. */
const POD_HASH = /^[4-9bcdf]{5,}.{0,5}$/;
/**
 * Matches parts that are names and not random: a word with a number, a container id, a date, a Windows host name, or a
 * host name with a zero-padded number.
 */
const NAME =
  /^(?:(?:[a-z]+|[A-Z]+|[A-Za-z]{1,15})\d*|[\da-f]+|[\dTZ]+|[A-Z\d]{1,15}|(?=.*(?:000|0\d$)).{1,15})$/;
const LENGTH = { anywhere: 16, atEnd: 10 } as const;
/** A part counts as random above this number of oddities per character. `besideTime` is for tokens with a timestamp. */
const ODD_SHARE = { alone: 1 / 3, besideTime: 1 / 5 } as const;

export function hasRandomPart(token: string): boolean {
  const text = token.replace(TIME_IN_MS, ' ');
  const hasTime = text !== token;
  const mixedEnd = MIXED_CASE_END.exec(text.slice(-22))?.[0];
  if (mixedEnd !== undefined && oddShareOf(mixedEnd) > ODD_SHARE.alone) return true;
  return (text.match(PART) ?? []).some((part) => {
    if (POD_HASH.test(part)) return false;
    if (hasTime && /\d/.test(part)) return oddShareOf(part) > ODD_SHARE.besideTime;
    if (hasTime) return /[a-z]/.test(part) && oddShareOf(part) > ODD_SHARE.alone;
    const isAtEnd = text.endsWith(part) && !text.endsWith(`@${part}`);
    const isLong = part.length >= (isAtEnd ? LENGTH.atEnd : LENGTH.anywhere);
    return isLong && !NAME.test(part) && oddShareOf(part) > ODD_SHARE.alone;
  });
}

function oddShareOf(part: string): number {
  return (part.replace(CAPITALISED_WORD, ' ').match(ODDITY)?.length ?? 0) / part.length;
}
