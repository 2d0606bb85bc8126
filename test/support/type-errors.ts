import { API, flattenDiagnosticMessage, type RawCompilerOptions } from 'typescript/sync';

/** The messages of the compiler for a file and all that it imports. */
export function typeErrors(file: string, options: RawCompilerOptions): string[] {
  using api = new API();
  const program = api.createProgram([file], options);
  return [
    ...program.getProgramDiagnostics(),
    ...program.getSyntacticDiagnostics(),
    ...program.getGlobalDiagnostics(),
    ...program.getSemanticDiagnostics(),
  ].map((diagnostic) => flattenDiagnosticMessage(diagnostic, '\n'));
}

/** The compiler options of a tsconfig.json. */
export function optionsOf(configFile: string): RawCompilerOptions {
  using api = new API();
  return api.parseConfigFile(configFile).options;
}
