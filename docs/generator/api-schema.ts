import { join } from 'node:path';
import { isInterfaceDeclaration } from 'typescript/ast';
import { API, type Checker, type Symbol as Member, ModuleKind, type Type, TypeFlags } from 'typescript/sync';
import type { JsonSchema } from '../../contract/wire/json-schema.js';

/** `docs/reference/schema/api.json`: the responses of the HTTP API, from their types and doc comments. */
export function apiSchema(): JsonSchema {
  const path = join(process.cwd(), 'docs/generator/api-types.ts');
  using api = new API();
  const program = api.createProgram([path], { module: ModuleKind.NodeNext, strict: true });
  const { checker } = program.getProject();
  const declaration = program.getSourceFile(path)?.statements.find(isInterfaceDeclaration);
  if (declaration === undefined) throw new Error(`${path} has no interface`);
  const definitions = checker.getTypeAtLocation(declaration).getProperties();
  const writer = new SchemaWriter(checker, definitions);
  return {
    $schema: 'https://json-schema.org/draft/2020-12/schema',
    description:
      'The response of /api/v1/NAME is $defs/NAME. http-api.md explains the units and the common fields',
    $defs: Object.fromEntries(definitions.map((symbol) => [symbol.name, writer.definition(symbol)])),
  };
}

/** Describes what `JSON.stringify` makes of a type. */
class SchemaWriter {
  readonly #checker: Checker;
  readonly #names: ReadonlyMap<Type, string>;

  constructor(checker: Checker, definitions: readonly Member[]) {
    this.#checker = checker;
    this.#names = new Map(definitions.map((symbol) => [checker.getTypeOfSymbol(symbol), symbol.name]));
  }

  definition(symbol: Member): JsonSchema {
    return { ...this.#comment(symbol), ...this.#inline(this.#checker.getTypeOfSymbol(symbol)) };
  }

  #comment(symbol: Member): JsonSchema {
    const text = symbol.getDocumentationComment(this.#checker);
    return text === '' ? {} : { description: text.replaceAll(/\s+/g, ' ') };
  }

  #schema(type: Type): JsonSchema {
    const name = this.#names.get(type);
    return name === undefined ? this.#inline(type) : { $ref: `#/$defs/${name}` };
  }

  #inline(type: Type): JsonSchema {
    const checker = this.#checker;
    if (type.isUnionType()) return this.#union(type.getTypes().filter((variant) => !isAbsent(variant)));
    if (type.isLiteralType()) return { enum: [type.value] };
    if (type.flags & TypeFlags.Null) return { enum: [null] };
    if (type.flags & TypeFlags.StringLike) return { type: 'string' };
    if (type.flags & TypeFlags.NumberLike) return { type: 'number' };
    if (!(type.flags & TypeFlags.StructuredType)) return {};
    const item = type.getNumberIndexType();
    if (item && checker.isArrayLikeType(type)) return { type: 'array', items: this.#schema(item) };
    return this.#object(type);
  }

  /** Merges the literals into one sorted list, because the compiler's order changes with unrelated code. */
  #union(variants: readonly Type[]): JsonSchema {
    const schemas = variants.map((variant) => this.#schema(variant));
    const values = schemas.flatMap((schema) => (schema.enum ?? []) as unknown[]).sort();
    const others = schemas.filter((schema) => !schema.enum).map((schema) => JSON.stringify(schema));
    const anyOf = [...new Set(others)].sort().map((text): JsonSchema => JSON.parse(text));
    if (values.length > 0) anyOf.push({ enum: values });
    return anyOf.length > 1 ? { anyOf } : (anyOf[0] ?? {});
  }

  #object(type: Type): JsonSchema {
    const fields = type
      .getProperties()
      .map((symbol) => ({ symbol, type: this.#checker.getTypeOfSymbol(symbol) }))
      .filter((field) => !isAbsent(field.type))
      .sort((a, b) => (a.symbol.name < b.symbol.name ? -1 : 1));
    const values = type.getStringIndexType();
    return {
      type: 'object',
      properties: Object.fromEntries(
        fields.map(({ symbol, type }) => [symbol.name, { ...this.#comment(symbol), ...this.#schema(type) }]),
      ),
      required: fields
        .filter(({ type }) => !(type.isUnionType() && type.getTypes().some(isAbsent)))
        .map(({ symbol }) => symbol.name),
      ...(values && { additionalProperties: this.#schema(values) }),
    };
  }
}

function isAbsent(type: Type): boolean {
  return (type.flags & (TypeFlags.Undefined | TypeFlags.Never)) !== 0;
}
