import type { z } from 'zod';
import type { RejectReason } from '../../contract/wire/refusals.js';

/** A validation error. Names the expected value and never the sent one, which may be a secret. */
export interface Fault {
  readonly reason: RejectReason;
  /** Dotted path of the field, empty for the whole. */
  readonly path: string;
  readonly message: string;
}

type Issue = z.core.$ZodIssue;

/** Bounds a path, because the sender chooses the names in `dropped`. */
const MAX_PATH_LENGTH = 100;
const TYPE_WORDS: Readonly<Record<string, string>> = {
  string: 'text',
  number: 'a number',
  int: 'a whole number',
  boolean: 'true or false',
  array: 'a list',
  object: 'an object',
  record: 'an object',
};

/** Describes an issue of zod in plain words. @param input the value that was checked */
export function describeIssue(issue: Issue | undefined, input: unknown): Fault {
  if (!issue) return { reason: 'bad_format', path: '', message: 'cannot be read' };
  const path = issue.path.map(String).join('.').slice(0, MAX_PATH_LENGTH);
  return { path, ...describeValue(issue, readPath(input, issue.path)) };
}

function describeValue(issue: Issue, value: unknown): Omit<Fault, 'path'> {
  if (value === undefined) return { reason: 'missing_field', message: 'is missing' };
  // The contract's own message, where it has one: zod's begin with these words.
  const ownMessage = /^(Invalid|Too|Unrecognized)/.test(issue.message) ? undefined : issue.message;
  switch (issue.code) {
    case 'invalid_type': {
      const sent = value === null ? ', not null' : typeof value === 'string' ? ', not text' : '';
      const message = `must be ${TYPE_WORDS[issue.expected] ?? issue.expected}${sent}`;
      return { reason: 'wrong_type', message };
    }
    case 'invalid_value':
      return describeWord(issue.values, value);
    case 'invalid_union':
      return describeWord(('options' in issue && issue.options) || ['another word'], value);
    case 'too_small': {
      const { origin, minimum } = issue;
      const least = origin === 'string' ? `hold at least ${minimum} character(s)` : `be at least ${minimum}`;
      return { reason: 'out_of_range', message: ownMessage ?? `must ${least}` };
    }
    case 'too_big': {
      const { origin, maximum } = issue;
      const most = origin === 'string' ? `hold at most ${maximum} characters` : `be at most ${maximum}`;
      return { reason: 'out_of_range', message: ownMessage ?? `must ${most}` };
    }
    case 'invalid_key':
      return { reason: 'bad_format', message: 'must have names of 1 to 32 of a-z _' };
    default:
      return { reason: 'bad_format', message: ownMessage ?? 'cannot be read' };
  }
}

function describeWord(words: readonly unknown[], value: unknown): Omit<Fault, 'path'> {
  const message = `must be ${words.length === 1 ? words[0] : `one of ${words.join(', ')}`}`;
  return { reason: typeof value === 'string' ? 'unknown_word' : 'wrong_type', message };
}

function readPath(input: unknown, path: readonly PropertyKey[]): unknown {
  let value = input;
  for (const key of path) {
    if (typeof value !== 'object' || value === null || !Object.hasOwn(value, key)) return undefined;
    value = Reflect.get(value, key);
  }
  return value;
}
