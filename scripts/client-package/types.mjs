import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import ts from 'typescript';
import { ROOT } from '../setup.mjs';

const BUILT = join(ROOT, 'dist', 'commonjs');

/** Copies the declarations that the client's entry point reaches. `import` and `require()` share them. */
export function writeTypes(folder) {
  const program = ts.createProgram([join(BUILT, 'client', 'index.d.ts')], {
    module: ts.ModuleKind.NodeNext,
    strict: true,
    exactOptionalPropertyTypes: true,
  });
  for (const file of program.getSourceFiles()) {
    const path = relative(BUILT, file.fileName);
    if (path.startsWith('..')) continue;
    const target = join(folder, 'types', path);
    mkdirSync(dirname(target), { recursive: true });
    writeFileSync(
      target,
      file.text.includes("from 'zod'") ? withoutZod(file, program.getTypeChecker()) : file.text,
    );
  }
  for (const name of ['index.d.ts', 'index.d.mts'])
    writeFileSync(join(folder, name), "export * from './types/client/index.js';\n");
}

/** Spells out the types that a file infers from its schemas, and drops the schemas, because users do not have zod. */
function withoutZod(file, checker) {
  const flags = ts.TypeFormatFlags.InTypeAlias | ts.TypeFormatFlags.NoTruncation;
  return file.statements
    .filter(ts.isTypeAliasDeclaration)
    .map(({ name }) => {
      const type = checker.typeToString(checker.getTypeAtLocation(name), undefined, flags);
      return `export type ${name.text} = ${type};\n`;
    })
    .join('');
}
