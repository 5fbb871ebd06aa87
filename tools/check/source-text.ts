/**
 * Lists the imports of a source file, and blanks its comments and literals. Blanked characters become spaces, so that
 * positions and lines don't change and rules can search the code with regular expressions.
 */
import { type ESTree, parseSync, Visitor } from 'rolldown/utils';
import type { SourceFile } from './workspace.ts';

export interface Import {
  readonly specifier: string;
  readonly line: number;
}

interface Outline {
  readonly comments: readonly ESTree.Span[];
  /** The contents of strings, templates and regular expressions. */
  readonly literals: readonly ESTree.Span[];
  readonly imports: readonly Import[];
}

const RESOLVERS = ['require', 'require.resolve', 'import.meta.resolve'];
const outlines = new WeakMap<SourceFile, Outline>();

function parseOutline({ path, text }: SourceFile): Outline {
  const { program, comments } = parseSync(path, text, { astType: 'ts' });
  const literals: ESTree.Span[] = [];
  const imports: Import[] = [];
  const addLiteral = ({ start, end }: ESTree.Span): void => void literals.push({ start: start + 1, end: end - 1 });
  const addImport = ({ source }: { source: ESTree.Argument | null | undefined }): void => {
    if (source?.type === 'Literal') imports.push({ specifier: String(source.value), line: lineOf(text, source.start) });
  };

  new Visitor({
    Literal: (node) => (typeof node.value === 'string' || 'regex' in node) && addLiteral(node),
    TemplateElement: addLiteral,
    ImportDeclaration: addImport,
    ImportExpression: addImport,
    ExportAllDeclaration: addImport,
    ExportNamedDeclaration: addImport,
    TSImportType: addImport,
    CallExpression: ({ callee, arguments: [source] }) =>
      RESOLVERS.includes(text.slice(callee.start, callee.end)) && addImport({ source }),
  }).visit(program);
  return { comments, literals, imports };
}

const outlineOf = (file: SourceFile): Outline => outlines.getOrInsertComputed(file, parseOutline);

/** Blanks comments and, unless `keepStrings` is set, the contents of literals. */
export function blankLiterals(file: SourceFile, keepStrings = false): string {
  const { comments, literals } = outlineOf(file);
  let code = '';
  for (const { start, end } of [...comments, ...(keepStrings ? [] : literals)].sort((a, b) => a.start - b.start))
    code += file.text.slice(code.length, start) + file.text.slice(start, end).replace(/[^\n]/g, ' ');
  return code + file.text.slice(code.length);
}

/** Lists all static imports, dynamic imports and re-exports with a literal specifier. */
export const importsOf = (file: SourceFile): readonly Import[] => outlineOf(file).imports;

/** Returns the 1-based line of a position. */
export function lineOf(source: string, position: number): number {
  let line = 1;
  for (let at = source.indexOf('\n'); at >= 0 && at < position; at = source.indexOf('\n', at + 1)) line++;
  return line;
}
