import { fileURLToPath } from 'node:url';
import ts from 'typescript';
import { assert, expect, it } from 'vitest';
import { documentedFields, type Heading } from './http-fields.js';

it('each table in the HTTP API reference lists exactly the fields of its TypeScript type', () => {
  const path = fileURLToPath(new URL('http-fields.ts', import.meta.url));
  const program = ts.createProgram([path], { module: ts.ModuleKind.NodeNext, strict: true });
  const checker = program.getTypeChecker();
  const declaration = program.getSourceFile(path)?.statements.find(ts.isInterfaceDeclaration);
  assert(declaration);
  const tables = checker.getTypeAtLocation(declaration).getProperties();
  expect(tables.length).toBeGreaterThan(20);
  for (const table of tables) {
    const type = checker.getTypeOfSymbol(table);
    const fields = (type.isUnion() ? type.types : [type]).flatMap((variant) => variant.getProperties());
    const documented = Object.keys(documentedFields(table.name as Heading));
    expect.soft(new Set(documented), table.name).toEqual(new Set(fields.map(({ name }) => name)));
  }
});
