import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { isTypeAliasDeclaration } from 'typescript/ast';
import { API, ModuleKind, TypeFormatFlags } from 'typescript/sync';
import { ROOT } from '../setup.mjs';

const BUILT = join(ROOT, 'dist', 'commonjs');

/** Copies the declarations that the client's entry point reaches. `import` and `require()` share them. */
export function writeTypes(folder) {
  using api = new API();
  const program = api.createProgram([join(BUILT, 'client', 'index.d.ts')], {
    module: ModuleKind.NodeNext,
    strict: true,
    exactOptionalPropertyTypes: true,
  });
  for (const name of program.getSourceFileNames()) {
    const path = relative(BUILT, name);
    if (path.startsWith('..')) continue;
    const file = program.getSourceFile(name);
    const target = join(folder, 'types', path);
    mkdirSync(dirname(target), { recursive: true });
    writeFileSync(
      target,
      file.text.includes("from 'zod'") ? withoutZod(file, program.getProject().checker) : file.text,
    );
  }
  for (const name of ['index.d.ts', 'index.d.mts'])
    writeFileSync(join(folder, name), "export * from './types/client/index.js';\n");
}

/** Spells out the types that a file infers from its schemas, and drops the schemas, because users do not have zod. */
function withoutZod(file, checker) {
  const flags = TypeFormatFlags.InTypeAlias | TypeFormatFlags.NoTruncation;
  return file.statements
    .filter(isTypeAliasDeclaration)
    .map(({ name }) => {
      const type = checker.typeToString(checker.getTypeAtLocation(name), undefined, flags);
      return `export type ${name.text} = ${type};\n`;
    })
    .join('');
}
