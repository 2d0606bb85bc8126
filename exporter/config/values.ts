import { distance } from 'fastest-levenshtein';
import { validateDetailed } from 'node-cron';
import { MS_PER_DAY } from '../model/basics.js';

/**
 * Thrown for an invalid option value. The message is printed after the option's name, so it reads like `must be …`. It
 * never repeats a text that may be a secret.
 */
export class InvalidValue extends Error {}

/** Reports a value that is valid but probably a mistake. The text is printed after the option's name. */
export type Warn = (warning: string) => void;

/** The kind of a value. Help shows it in capitals as the placeholder, as in `--store TEXT`. */
export type ValueForm =
  | 'url'
  | 'text'
  /** Not trimmed, because white space may be part of a password. */
  | 'password'
  | 'file'
  | 'folder'
  | 'rule'
  | 'word'
  | 'cron'
  | 'percentage'
  | 'count'
  | 'bytes'
  | 'duration'
  | 'address'
  | 'switch'
  | 'none';

/** A kind of value: how it is described, read from text, and written as text. */
export interface ValueType<T> {
  readonly form: ValueForm;
  /** Unit and range of the value, or the words it may be. */
  readonly range: string;
  /** @throws InvalidValue */
  read(text: string, warn: Warn): T;
  /** Formats the value for a settings file, with secrets masked. */
  write(value: T): string;
  /** The text is never shown in a message. */
  readonly isSecret?: boolean;
}

const UNIT_MS = { h: 3_600_000, m: 60_000, s: 1000, ms: 1 } as const;

/** A duration as it may be written in an option: the largest unit that gives a whole number. */
export function writeDuration(ms: number): string {
  const unit = Object.entries(UNIT_MS).find(([, unitMs]) => ms > 0 && ms % unitMs === 0);
  return unit === undefined ? '0s' : `${ms / unit[1]}${unit[0]}`;
}

/** Accepted spellings of duration units. An upper-case M is left out, because it means a month in some programs. */
const UNIT_WORDS: readonly (readonly [RegExp, number])[] = [
  [/^(ms|msecs?|millis|milliseconds?)$/i, UNIT_MS.ms],
  [/^(s|secs?|seconds?)$/i, UNIT_MS.s],
  [/^m$/, UNIT_MS.m],
  [/^(mins?|minutes?)$/i, UNIT_MS.m],
  [/^(h|hrs?|hours?)$/i, UNIT_MS.h],
  [/^(d|days?)$/i, MS_PER_DAY],
  [/^(w|weeks?)$/i, 7 * MS_PER_DAY],
];

const DURATION_PART = /(\d{1,12}(?:\.\d{1,6})?) ?([a-z]{1,12}) ?/giy;

/**
 * A duration such as `250ms`, `1.5m`, `3m21s`, `10 s` or `2 days`, in whole milliseconds. The unit is required, so that
 * nobody has to guess it.
 */
export function duration(minMs: number, maxMs: number): ValueType<number> {
  const range = `${writeDuration(minMs)} to ${writeDuration(maxMs)}`;
  const read = (text: string) => {
    const parts = [...text.matchAll(DURATION_PART)];
    const unitMs = (unit: string) => UNIT_WORDS.find(([word]) => word.test(unit))?.[1] ?? Number.NaN;
    const ms = parts.reduce((sum, [, digits, unit = '']) => sum + Number(digits) * unitMs(unit), 0);
    if (text === '' || parts.map(([part]) => part).join('') !== text || Number.isNaN(ms))
      throw new InvalidValue('must be a number with a unit ms, s, m, h or d, such as 60s or 3m21s');
    return inRange(Math.round(ms), minMs, maxMs, range);
  };
  return { form: 'duration', range, read, write: writeDuration };
}

/** A share such as `1%`, as a fraction. The percent sign is required, because `1` could mean 100% or 1%. */
export function percentage(min: number, max: number): ValueType<number> {
  const range = `${min}% to ${max}%`;
  const read = (text: string) => {
    if (!/^\d{1,3}(\.\d{1,4})?%$/.test(text))
      throw new InvalidValue('must be a percentage, such as 1% or 0.5%');
    return inRange(Number(text.slice(0, -1)), min, max, range) / 100;
  };
  return { form: 'percentage', range, read, write: (share) => `${Number((share * 100).toFixed(4))}%` };
}

export function count(min: number, max: number): ValueType<number> {
  const range = `${min} to ${max}`;
  const read = (text: string) => {
    if (!/^\d{1,15}$/.test(text)) throw new InvalidValue('must be a whole number in digits, such as 5000');
    return inRange(Number(text), min, max, range);
  };
  return { form: 'count', range, read, write: String };
}

const UNIT_BYTES = { GB: 1e9, MB: 1e6, kB: 1000, B: 1 } as const;
const BYTES_RANGE = '1kB to 1GB a second';

/** A rate such as `1MB`, `500 kB/s`, `2MiB` or `65536`. A megabyte has 1,000,000 bytes. */
export const BYTES_PER_SECOND: ValueType<number> = {
  form: 'bytes',
  range: BYTES_RANGE,
  read: (text) => {
    const match = /^(\d{1,12}(?:\.\d{1,6})?) ?(?:([kmg])(i)?)?b?(?:\/s)?$/i.exec(text);
    if (match === null) throw new InvalidValue('must be a number of bytes, such as 500kB or 2MB');
    const [, digits, unit = ' ', binary] = match;
    const bytes = Number(digits) * (binary ? 1024 : 1000) ** ' kmg'.indexOf(unit.toLowerCase());
    return inRange(Math.round(bytes), UNIT_BYTES.kB, UNIT_BYTES.GB, BYTES_RANGE);
  },
  write: (bytes) => {
    const [unit, size] = Object.entries(UNIT_BYTES).find(([, size]) => bytes % size === 0) ?? ['B', 1];
    return `${bytes / size}${unit}`;
  },
};

function inRange(value: number, min: number, max: number, range: string): number {
  if (value < min || value > max) throw new InvalidValue(`must be from ${range}`);
  return value;
}

/** One of a few words, in upper or lower case. */
export function choice<const C extends string>(...choices: readonly C[]): ValueType<C> {
  // Intl.ListFormat would load its locale data at every start.
  const range = choices.join(', ').replace(/, ([^,]*)$/, ' or $1');
  const read = (text: string) => {
    const chosen = choices.find((word) => word === text.toLowerCase());
    // Suggest the closest word only for a long list, because the message shows all choices anyway.
    const hint = chosen === undefined && choices.length > 5 ? suggest(text, choices) : '';
    if (chosen === undefined)
      throw new InvalidValue(hint ? `is not known${hint}: it must be ${range}` : `must be ${range}`);
    return chosen;
  };
  return { form: 'word', range, read, write: String };
}

/** Accepts only `true` and `false`, not `1`, `yes` or `on`. */
export const SWITCH: ValueType<boolean> = {
  form: 'switch',
  range: 'true or false',
  read: (text, warn) => choice('true', 'false').read(text, warn) === 'true',
  write: String,
};

/** The value of `--reveal-keys` that the ADDRESS shortcut stands for: on, but not for secrets in keys. */
export const MASKED = 'masked';

export const SWITCH_OR_MASKED: ValueType<boolean> = {
  ...SWITCH,
  range: `true, false or ${MASKED}`,
  read: (text, warn) => choice('true', 'false', MASKED).read(text, warn) !== 'false',
};

/** The value of `--watch-connections` that the ADDRESS shortcut stands for: on, but without a page. */
export const TICKET = 'ticket';

export const SWITCH_OR_TICKET: ValueType<boolean | typeof TICKET> = {
  form: 'switch',
  range: `true, false or ${TICKET}`,
  read: (text, warn) => {
    const value = choice('true', 'false', TICKET).read(text, warn);
    return value === TICKET ? TICKET : value === 'true';
  },
  write: String,
};

/** Text with a length in bytes from 1 to `maxBytes`, without a zero byte. */
export function text(maxBytes: number, range: string): ValueType<string> {
  const read = (value: string) => {
    if (value === '') throw new InvalidValue('must not be empty');
    if (value.includes('\0')) throw new InvalidValue('must not hold a zero byte');
    if (Buffer.byteLength(value) > maxBytes) throw new InvalidValue(`must have at most ${maxBytes} bytes`);
    return value;
  };
  return { form: 'text', range, read, write: String };
}

/** A file path. Hidden in messages, because the user may have passed the secret instead of its path. */
export function path(range = 'path'): ValueType<string> {
  return { ...text(4096, range), form: 'file', isSecret: true };
}

export const FOLDER: ValueType<string> = { ...text(4096, 'path; created if it is missing'), form: 'folder' };

export const NO_VALUE: ValueType<string> = { form: 'none', range: 'no value', read: String, write: String };

export const MASK = '***';

/** A string that stays hidden when the object is printed, serialized or inspected. */
export class Secret {
  readonly #value: string;

  constructor(value: string) {
    this.#value = value;
  }

  /** The text itself, to be passed on to a connection and nowhere else. */
  reveal(): string {
    return this.#value;
  }
}

const PLACEHOLDER = '{traceId}';
const TEXT = text(2048, `http or https address with ${PLACEHOLDER}`);

export const TRACE_LINK: ValueType<string> = {
  ...TEXT,
  read: (given, warn) => {
    // Accept percent-encoded braces too. A link copied from Grafana has them, because its id is inside URL-encoded
    // JSON.
    const link = TEXT.read(given, warn).replace(/%7BtraceId%7D|\{traceId\}/gi, PLACEHOLDER);
    if (!link.includes(PLACEHOLDER)) throw new InvalidValue(`must contain ${PLACEHOLDER}`);
    if (!/^https?:\/\/[^\s\p{Cc}]+$/iu.test(link))
      throw new InvalidValue('must begin with https:// or http://, and have no spaces');
    return link;
  },
};

export function traceUrl(link: string, traceId: string): string {
  return link.replaceAll(PLACEHOLDER, encodeURIComponent(traceId));
}

const CRON_TEXT = text(200, 'five fields, or six that begin with the second; in UTC');

export const CRON: ValueType<string> = {
  ...CRON_TEXT,
  form: 'cron',
  read: (expression, warn) => {
    const problem = cronProblem(CRON_TEXT.read(expression, warn));
    if (problem !== undefined) throw new InvalidValue(problem);
    return expression;
  },
};

/** Explains why a cron expression is invalid, for printing after the option's name. Undefined if it is valid. */
export function cronProblem(expression: string): string | undefined {
  const { valid, errors } = validateDetailed(expression);
  if (valid) return undefined;
  const problems = errors.map(({ field, value }) => describeCronField(field, value, expression));
  return `is not a cron expression, such as */15 * * * * *: ${[...new Set(problems)].join('; ')}`;
}

/** Keyed by node-cron's field names. */
const CRON_FIELDS: Readonly<Record<string, string>> = {
  second: 'second (0 to 59)',
  minute: 'minute (0 to 59)',
  hour: 'hour (0 to 23)',
  dayOfMonth: 'day of the month (1 to 31)',
  month: 'month (1 to 12)',
  dayOfWeek: 'day of the week (0 to 7)',
};

function describeCronField(field: string, value: unknown, expression: string): string {
  const known = CRON_FIELDS[field];
  if (known !== undefined) return `${JSON.stringify(value)} is no ${known}`;
  const count = expression.split(/\s+/).filter((part) => part !== '').length;
  return `it has ${count} field${count === 1 ? '' : 's'}, not five, or six that begin with the second`;
}

const MAX_QUOTED = 80;

/** Longest name for which `suggest` looks for a match. Longer names are not typos, and comparing them is slow. */
const MAX_COMPARED = 64;

/**
 * ` (did you mean NAME?)` for the nearest known name, or nothing when none is near. Ignores case.
 * @param prefix common to all names; ignored, because it would make all short names similar
 */
export function suggest(unknown: string, known: readonly string[], prefix = ''): string {
  if (unknown.length > MAX_COMPARED) return '';
  const text = unknown.slice(prefix.length).toLowerCase();
  const distances = known
    .filter((name) => name.startsWith(prefix))
    .map((name) => ({ name, steps: distance(text, name.slice(prefix.length).toLowerCase()) }));
  const [nearest] = distances.sort((a, b) => a.steps - b.steps);
  // Allow only one edit for a short name, because two edits turn most words of three letters into each other.
  const maxSteps = text.length <= 3 ? 1 : Math.max(2, Math.floor(text.length / 3));
  const isNear = nearest !== undefined && nearest.steps <= maxSteps;
  return isNear ? ` (did you mean ${nearest.name}?)` : '';
}

/** The text in quotes on one line, control characters escaped, cut when long. */
export function quote(text: string): string {
  const cut = text.length > MAX_QUOTED ? `${text.slice(0, MAX_QUOTED).toWellFormed()}…` : text;
  return JSON.stringify(cut);
}
