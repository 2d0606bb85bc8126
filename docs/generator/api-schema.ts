import { join } from 'node:path';
import ts from 'typescript';
import type { JsonSchema } from '../../contract/wire/json-schema.js';

/** `docs/reference/schema/api.json`: the responses of the HTTP API, from their types and doc comments. */
export function apiSchema(): JsonSchema {
  const path = join(process.cwd(), 'docs/generator/api-types.ts');
  const program = ts.createProgram([path], { module: ts.ModuleKind.NodeNext, strict: true });
  const checker = program.getTypeChecker();
  const declaration = program.getSourceFile(path)?.statements.find(ts.isInterfaceDeclaration);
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
  readonly #checker: ts.TypeChecker;
  readonly #names: ReadonlyMap<ts.Type, string>;

  constructor(checker: ts.TypeChecker, definitions: readonly ts.Symbol[]) {
    this.#checker = checker;
    this.#names = new Map(definitions.map((symbol) => [checker.getTypeOfSymbol(symbol), symbol.name]));
  }

  definition(symbol: ts.Symbol): JsonSchema {
    return { ...this.#comment(symbol), ...this.#inline(this.#checker.getTypeOfSymbol(symbol)) };
  }

  #comment(symbol: ts.Symbol): JsonSchema {
    const text = ts.displayPartsToString(symbol.getDocumentationComment(this.#checker));
    return text === '' ? {} : { description: text.replaceAll(/\s+/g, ' ') };
  }

  #schema(type: ts.Type): JsonSchema {
    const name = this.#names.get(type);
    return name === undefined ? this.#inline(type) : { $ref: `#/$defs/${name}` };
  }

  #inline(type: ts.Type): JsonSchema {
    const checker = this.#checker;
    if (type.isUnion()) return this.#union(type.types.filter((variant) => !isAbsent(variant)));
    if (type.isLiteral()) return { enum: [type.value] };
    if (type.flags & ts.TypeFlags.BooleanLiteral) return { enum: [type === checker.getTrueType()] };
    if (type.flags & ts.TypeFlags.Null) return { enum: [null] };
    if (type.flags & ts.TypeFlags.StringLike) return { type: 'string' };
    if (type.flags & ts.TypeFlags.NumberLike) return { type: 'number' };
    if (!(type.flags & ts.TypeFlags.StructuredType)) return {};
    const item = type.getNumberIndexType();
    if (item && checker.isArrayLikeType(type)) return { type: 'array', items: this.#schema(item) };
    return this.#object(type);
  }

  /** Merges the literals into one sorted list, because the compiler's order changes with unrelated code. */
  #union(variants: readonly ts.Type[]): JsonSchema {
    const schemas = variants.map((variant) => this.#schema(variant));
    const values = schemas.flatMap((schema) => (schema.enum ?? []) as unknown[]).sort();
    const others = schemas.filter((schema) => !schema.enum).map((schema) => JSON.stringify(schema));
    const anyOf = [...new Set(others)].sort().map((text): JsonSchema => JSON.parse(text));
    if (values.length > 0) anyOf.push({ enum: values });
    return anyOf.length > 1 ? { anyOf } : (anyOf[0] ?? {});
  }

  #object(type: ts.Type): JsonSchema {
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
        .filter(({ type }) => !(type.isUnion() && type.types.some(isAbsent)))
        .map(({ symbol }) => symbol.name),
      ...(values && { additionalProperties: this.#schema(values) }),
    };
  }
}

function isAbsent(type: ts.Type): boolean {
  return (type.flags & (ts.TypeFlags.Undefined | ts.TypeFlags.Never)) !== 0;
}
