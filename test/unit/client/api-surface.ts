import * as ts from 'typescript/ast';
import { API, type Symbol as Declared, EmitOnly, type Program, SymbolFlags } from 'typescript/sync';

/**
 * The public surface of each entry as text: every exported name with its declaration, as users of the package see it,
 * without comments and private members, in the order of the alphabet. One compilation for all entries.
 */
export function apiSurfaces(entries: readonly string[], configPath: string): string[] {
  using api = new API();
  const program = api.createProgram(entries, {
    ...api.parseConfigFile(configPath).options,
    noEmit: false,
    declaration: true,
    removeComments: true,
  });
  const declarations = new Map(
    [...program.emitToString(EmitOnly.OnlyDts).outputFiles].map(([path, { text, sourceFileName }]) => [
      sourceFileName,
      api.createSourceFile(path, text).sourceFile,
    ]),
  );
  return entries.map((entry) => surfaceOf(program, entry, declarations));
}

/** The declarations that the build would write, by the path of their source. */
type Declarations = ReadonlyMap<string | undefined, ts.SourceFile>;

function surfaceOf(program: Program, entry: string, declarations: Declarations): string {
  const { checker } = program.getProject();
  const moduleSymbol = checker.getSymbolOfSourceFile(entry);
  if (moduleSymbol === undefined) throw new Error(`${entry} exports nothing`);
  const parts = checker.getExportsOfModule(moduleSymbol).map((symbol) => {
    const origin = symbol.flags & SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol;
    return { name: symbol.name, text: declarationOf(origin, declarations) };
  });
  parts.sort((a, b) => (a.name < b.name ? -1 : 1));
  return parts.map(({ name, text }) => `// ${name}\n${text}\n`).join('\n');
}

/** All statements that declare a name: one, or each overload of a function. */
function declarationOf(symbol: Declared, files: Declarations): string {
  const source = symbol.declarations[0]?.resolve()?.getSourceFile().fileName;
  const file = files.get(source);
  if (file === undefined) throw new Error(`no declarations were emitted for ${symbol.name} of ${source}`);
  const statements = file.statements.filter((statement) => namesOf(statement).includes(symbol.name));
  if (statements.length === 0) throw new Error(`${symbol.name} is not declared in ${file.fileName}`);
  return statements.map((statement) => statement.getText().replaceAll(PRIVATE_MEMBER, '')).join('\n');
}

/** Matches private members, which are no part of the public surface. */
const PRIVATE_MEMBER = /^ *(#private;|private .*)\n/gm;

function namesOf(statement: ts.Statement): string[] {
  if (ts.isVariableStatement(statement)) {
    return statement.declarationList.declarations.map(({ name }) => name.getText());
  }
  const isNamed =
    ts.isClassDeclaration(statement) ||
    ts.isFunctionDeclaration(statement) ||
    ts.isInterfaceDeclaration(statement) ||
    ts.isTypeAliasDeclaration(statement);
  return isNamed && statement.name ? [statement.name.text] : [];
}
