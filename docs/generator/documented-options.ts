import * as ts from 'typescript/ast';
import { API } from 'typescript/sync';

/** One option of an interface, as its doc comment describes it. */
export interface DocumentedOption {
  readonly name: string;
  /** The text after "Default" in the comment; `required`; or undefined when it has none. */
  readonly byDefault: string | undefined;
  /** The comment without its default. */
  readonly description: string;
}

/** A method or property of a class, as its doc comment describes it. */
export interface DocumentedCall {
  readonly name: string;
  readonly description: string;
}

/** An interface of options: its own options only, in their order. */
export interface DocumentedOptions {
  readonly description: string;
  readonly options: readonly DocumentedOption[];
}

/** Every call can throw this error, so the reference says that once instead of in each row. */
const INVALID_OPTION_TAG = / @throws RedisLockError `invalid_option`(, before anything is sent)?(?= @|$)/;

/** Reads the doc comments of an interface from a source file. */
export function readDocumentedOptions(path: string, interfaceName: string): DocumentedOptions {
  const source = parse(path);
  const found = source.statements.find(
    (statement): statement is ts.InterfaceDeclaration =>
      ts.isInterfaceDeclaration(statement) && statement.name.text === interfaceName,
  );
  if (found === undefined) throw new Error(`${path} has no interface ${interfaceName}`);
  return {
    description: commentOf(found),
    options: found.members.filter(ts.isPropertySignatureDeclaration).map((member) => {
      const comment = commentOf(member);
      return {
        name: member.name.getText(source),
        byDefault: defaultOf(comment, member.postfixToken === undefined),
        description: comment
          .replace(/(?<=^|[.:] )(Default:? (`[^`]+`|\d\.\d|[^.:;`])+|Required)\.( |$)/, '')
          .trim(),
      };
    }),
  };
}

/** Public methods and properties of a class that have a comment, in their order. */
export function readDocumentedCalls(path: string, className: string): readonly DocumentedCall[] {
  const source = parse(path);
  const found = source.statements.find(
    (statement): statement is ts.ClassDeclaration =>
      ts.isClassDeclaration(statement) && statement.name?.text === className,
  );
  if (found === undefined) throw new Error(`${path} has no class ${className}`);
  return found.members.flatMap((member) => {
    const isCall = ts.isMethodDeclaration(member);
    if (!(isCall || ts.isGetAccessorDeclaration(member)) || !ts.isIdentifier(member.name)) return [];
    const parameters = member.parameters.map(
      ({ name, questionToken, initializer }) =>
        `${name.getText(source)}${questionToken || initializer ? '?' : ''}`,
    );
    const description = commentOf(member)
      .replace(INVALID_OPTION_TAG, '')
      .replaceAll(/(?<![.:]) (?=@(param|throws))/g, '. ')
      .replaceAll(/@param (\w+)/g, '`$1`:')
      .replaceAll('@throws', 'Throws');
    return [{ name: `${member.name.text}${isCall ? `(${parameters.join(', ')})` : ''}`, description }];
  });
}

function parse(path: string): ts.SourceFile {
  using api = new API();
  return api.createSourceFileFromFile(path).sourceFile;
}

function commentOf(node: ts.Node): string {
  const parts = ts.getJSDocCommentsAndTags(node).map((part) => part.getText());
  return parts
    .join(' ')
    .replaceAll(/^\s*\/?\*+\/?|\*\/$/gm, ' ')
    .replaceAll(/\s+/g, ' ')
    .trim();
}

function defaultOf(comment: string, isRequired: boolean): string | undefined {
  if (isRequired || /(^|[.\s])Required\b/.test(comment)) return 'required';
  return /\bDefault:? (.+?)(?=[.;:,]?\s*$|[.;:,] )/.exec(comment)?.[1];
}
