import type { z } from 'zod';
import { toJsonSchema } from '../../contract/wire/json-schema.js';

/** Whether a value is valid, without fields that the schema does not know. */
export type Check<T> = (value: unknown) => value is T;

/** A part of a JSON Schema, with the keywords that the contract uses. */
interface Schema {
  readonly type?: string;
  readonly const?: unknown;
  readonly enum?: readonly unknown[];
  readonly oneOf?: readonly Schema[];
  readonly anyOf?: readonly Schema[];
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly required?: readonly string[];
  /** With `additionalProperties`, a record: any number of fields of one kind. */
  readonly propertyNames?: Schema;
  readonly additionalProperties?: Schema | boolean;
  readonly items?: Schema;
  readonly prefixItems?: readonly Schema[];
  readonly minimum?: number;
  readonly maximum?: number;
  readonly minLength?: number;
  readonly maxLength?: number;
  readonly pattern?: string;
}

/** Functions and patterns that the text of a check refers to by name. */
type Helpers = Map<string, unknown>;

/**
 * Makes a check from a schema of the contract, as code: zod takes several times as long for a valid event, more than all the
 * rest of ingest. A check does not describe faults: zod decides about each value that fails it.
 * ajv makes equal checks, for 10 MB more memory.
 */
export function compileSchema<T>(schema: z.ZodType<T>): Check<T> {
  const helpers: Helpers = new Map<string, unknown>([
    ['countFields', countFields],
    ['isRecord', isRecord],
  ]);
  return compile(writeCheck(toJsonSchema(schema), 'value', helpers), helpers) as Check<T>;
}

/** Where Node forbids code made from text, every value is left to zod. */
function compile(expression: string, helpers: Helpers): (value: unknown) => boolean {
  try {
    return new Function(...helpers.keys(), `return (value) => ${expression};`)(...helpers.values());
  } catch (error) {
    if (error instanceof EvalError) return () => false;
    throw error;
  }
}

/** Writes an expression that is true for a valid `value`. */
function writeCheck(schema: Schema, value: string, helpers: Helpers): string {
  const options = schema.oneOf ?? schema.anyOf;
  if (options) return anyOf(options.map((option) => writeCheck(option, value, helpers)));
  const words = 'const' in schema ? [schema.const] : schema.enum;
  if (words) return anyOf(words.map((word) => `${value} === ${JSON.stringify(word)}`));
  const { minimum = -Number.MAX_VALUE, maximum = Number.MAX_VALUE } = schema;
  const { minLength = 0, maxLength = Number.MAX_SAFE_INTEGER, pattern = '' } = schema;
  switch (schema.type) {
    case 'object':
      if (schema.propertyNames && typeof schema.additionalProperties === 'object') {
        const [name, field] = [schema.propertyNames, schema.additionalProperties];
        const checks = `(name) => ${writeCheck(name, 'name', helpers)}, (field) => ${writeCheck(field, 'field', helpers)}`;
        return `isRecord(${value}, ${checks})`;
      }
      return `${addHelper(compile(writeObject(schema, helpers), helpers), helpers)}(${value})`;
    case 'array':
      return allOf([`Array.isArray(${value})`, ...writeItems(schema, value, helpers)]);
    case 'string': {
      const isMatch = `${addHelper(new RegExp(pattern), helpers)}.test(${value})`;
      const length = [`${value}.length >= ${minLength}`, `${value}.length <= ${maxLength}`];
      return allOf([`typeof ${value} === 'string'`, ...length, isMatch]);
    }
    case 'integer':
      return allOf([`Number.isInteger(${value})`, `${value} >= ${minimum}`, `${value} <= ${maximum}`]);
    case 'number':
      return allOf([`typeof ${value} === 'number'`, `${value} >= ${minimum}`, `${value} <= ${maximum}`]);
    case 'boolean':
      return `typeof ${value} === 'boolean'`;
    case 'null':
      return `${value} === null`;
    default:
      throw new TypeError(`ingest cannot check this part of the contract: ${JSON.stringify(schema)}`);
  }
}

/** Constants come first, because they differ between the kinds of events. */
function writeObject({ properties = {}, required = [] }: Schema, helpers: Helpers): string {
  const fields = Object.entries(properties).sort(
    ([, a], [, b]) => Number('const' in b) - Number('const' in a),
  );
  const optional = fields.filter(([name]) => !required.includes(name)).map(([name]) => `value.${name}`);
  const checks = fields.map(([name, schema]) => {
    const check = writeCheck(schema, `value.${name}`, helpers);
    return required.includes(name) ? check : anyOf([`value.${name} === undefined`, check]);
  });
  const known = [required.length, ...optional.map((field) => `(${field} !== undefined)`)].join(' + ');
  const isObject = ["typeof value === 'object'", 'value !== null', '!Array.isArray(value)'];
  return allOf([...isObject, ...checks, `countFields(value) === ${known}`]);
}

function writeItems({ items, prefixItems }: Schema, value: string, helpers: Helpers): string[] {
  if (items) return [`${value}.every((value) => ${writeCheck(items, 'value', helpers)})`];
  const columns = prefixItems ?? [];
  const checks = columns.map((column, index) => writeCheck(column, `${value}[${index}]`, helpers));
  return [`${value}.length === ${columns.length}`, ...checks];
}

function addHelper(helper: unknown, helpers: Helpers): string {
  const name = `helper${helpers.size}`;
  helpers.set(name, helper);
  return name;
}

function anyOf(checks: readonly string[]): string {
  return `(${checks.join(' || ')})`;
}

function allOf(checks: readonly string[]): string {
  return `(${checks.join(' && ')})`;
}

function isRecord(
  value: unknown,
  isName: (name: string) => boolean,
  isField: (field: unknown) => boolean,
): boolean {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return false;
  return Object.entries(value).every(([name, field]) => isName(name) && isField(field));
}

function countFields(value: object): number {
  let count = 0;
  for (const _field in value) count += 1;
  return count;
}
