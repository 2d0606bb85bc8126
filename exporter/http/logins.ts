import { createHmac, randomBytes } from 'node:crypto';
import { compare } from 'bcryptjs';
import type { Clock } from '../../contract/clock.js';
import { sleep } from '../model/sleep.js';
import { RequestRefused } from './refusals.js';

/**
 * Maximum number of cached logins. A limit is needed because bcrypt ignores everything after 72 bytes, so one user can
 * have many valid passwords.
 */
const MAX_REMEMBERED = 1000;
export const MAX_PENDING_CHECKS = 8;
/**
 * After a wrong password, checks pause for this many times as long as that check took. Wrong passwords can therefore
 * use only a tenth of the thread's time.
 */
const REST_FACTOR = 9;

/**
 * Checks the passwords of web users. Checks run one at a time, because bcrypt runs on the thread that also handles key
 * changes and client events. Successful logins are cached as HMACs that include the bcrypt hash, so changing a password
 * invalidates them.
 */
export class Logins {
  readonly #users: () => ReadonlyMap<string, string>;
  readonly #clock: Clock;
  readonly #secret = randomBytes(32);
  readonly #remembered = new Set<string>();
  readonly #pending = new Map<string, Promise<boolean>>();
  #last: Promise<unknown> = Promise.resolve();
  #restUntilMs = Number.NEGATIVE_INFINITY;

  /** @param users bcrypt hashes by user name, asked for with each request */
  constructor(users: () => ReadonlyMap<string, string>, clock: Clock) {
    this.#users = users;
    this.#clock = clock;
  }

  hasUsers(): boolean {
    return this.#users().size > 0;
  }

  /** @throws RequestRefused `unauthorized`, or `overloaded` when too many checks are pending */
  async require(authorization: string | undefined): Promise<void> {
    const login = readBasicLogin(authorization);
    if (login && (await this.#isValid(login.user, login.password))) return;
    throw new RequestRefused(
      'unauthorized',
      'A user of --web.config.file and its password are needed (commands: --web-user); a token only posts events',
      { 'www-authenticate': 'Basic realm="redis-lock-exporter", charset="UTF-8"' },
    );
  }

  #isValid(user: string, password: string): boolean | Promise<boolean> {
    const users = this.#users();
    // An unknown name is checked against the hash of some user, always the same, so that it takes as long as a known one.
    const decoy = [...users.values()][this.#digest(user).readUInt32BE() % users.size] ?? '';
    const hash = users.get(user) ?? decoy;
    const id = this.#digest(user, hash, password).toString('base64');
    if (this.#remembered.has(id)) return true;
    const pending = this.#pending.get(id);
    if (pending) return pending;
    if (this.#pending.size >= MAX_PENDING_CHECKS)
      throw new RequestRefused('overloaded', 'Too many passwords are being checked', { 'retry-after': '1' });
    const check = this.#last
      .then(() => this.#check(id, async () => (await compare(password, hash)) && users.has(user)))
      .finally(() => this.#pending.delete(id));
    this.#pending.set(id, check);
    this.#last = check.catch(() => {});
    return check;
  }

  async #check(id: string, matches: () => Promise<boolean>): Promise<boolean> {
    const clock = this.#clock;
    const restMs = this.#restUntilMs - clock.monoMs();
    if (restMs > 0) await sleep(clock, restMs);
    const startMs = clock.monoMs();
    const isValid = await matches();
    if (isValid) this.#remember(id);
    else this.#restUntilMs = clock.monoMs() + (clock.monoMs() - startMs) * REST_FACTOR;
    return isValid;
  }

  #remember(id: string): void {
    const [oldest = ''] = this.#remembered;
    if (this.#remembered.size >= MAX_REMEMBERED) this.#remembered.delete(oldest);
    this.#remembered.add(id);
  }

  #digest(...texts: string[]): Buffer {
    return createHmac('sha256', this.#secret).update(JSON.stringify(texts)).digest();
  }
}

function readBasicLogin(authorization = ''): { user: string; password: string } | undefined {
  const [, encoded = ''] = /^Basic +(\S+) *$/i.exec(authorization) ?? [];
  const [, user, password = ''] = /^([^:]*):(.*)$/s.exec(Buffer.from(encoded, 'base64').toString()) ?? [];
  return user === undefined ? undefined : { user, password };
}
