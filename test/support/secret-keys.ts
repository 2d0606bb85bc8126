const DIGITS = '0123456789';
const SMALL = 'abcdefghijklmnopqrstuvwxyz';
const BASE62 = DIGITS + SMALL + SMALL.toUpperCase();
const BASE64 = `${BASE62}+/`;
const BASE64URL = `${BASE62}-_`;

/** Generators of the secrets and the ordinary ids that applications put into keys. */
export function keyTexts(random: () => number) {
  const draw = (letters: string, length: number) =>
    Array.from({ length }, () => letters[Math.floor(random() * letters.length)]).join('');
  const hex = (length: number) => draw(`${DIGITS}abcdef`, length);
  const json = (value: object) => Buffer.from(JSON.stringify(value)).toString('base64url');
  const cookie = () => `s:${draw(BASE64URL, 32)}.${draw(BASE64, 43)}`;
  const secrets = {
    hex: () => hex(32),
    'upper-case hex': () => hex(64).toUpperCase(),
    base32: () => draw(`${SMALL.toUpperCase()}234567`, 32),
    base36: () => draw(DIGITS + SMALL, 40),
    base62: () => draw(BASE62, 32),
    base64: () => `${draw(BASE64, 43)}=`,
    base64url: () => draw(BASE64URL, 32),
    'long base64url': () => draw(BASE64URL, 400),
    JWT: () => `${json({ alg: 'HS256' })}.${json({ sub: hex(12), jti: hex(16) })}.${draw(BASE64URL, 43)}`,
    'signed cookie': cookie,
    'URL-encoded cookie': () => encodeURIComponent(cookie()),
    'Stripe key': () => `sk_live_${draw(BASE62, 24)}`,
    'GitHub token': () => `ghp_${draw(BASE62, 36)}`,
    'Slack token': () => `xoxb-${draw(DIGITS, 12)}-${draw(DIGITS, 13)}-${draw(BASE62, 24)}`,
  };
  const ids = {
    UUID: () => [8, 4, 4, 4, 12].map(hex).join('-'),
    ULID: () => `01K${draw(`${DIGITS}ABCDEFGHJKMNPQRSTVWXYZ`, 23)}`,
    ObjectId: () => hex(24),
    number: () => draw(DIGITS, 40),
    cuid: () => `cm${draw(DIGITS + SMALL, 23)}`,
    nanoid: () => draw(BASE64URL, 21),
    KSUID: () => draw(BASE62, 27),
    'Stripe id': () => `pi_${draw(BASE62, 24)}`,
  };
  return { secrets, ids, base62: (length: number) => draw(BASE62, length) };
}
