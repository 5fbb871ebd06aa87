/**
 * Warns about long files and functions. Comments and blank lines do not count.
 *
 * A function starts at a header line that ends in `{` and ends at the next closing brace with the same indentation.
 * Functions of tests and tools may have any length.
 */
import { blankLiterals } from './source-text.ts';
import { type Finding, isTest, typeScriptFiles, type Workspace } from './workspace.ts';

const MAX_FILE_LINES = 400;
const MAX_FUNCTION_LINES = 60;

const HEADER =
  /^\s*(?:export )?(?:default )?(?:static |override |private |async |get |set )*(?:function\s*\*?\s*)?[\w$#]*.*(?:\)(?:: [^=]+)? \{|=> \{)$/;
const NOT_A_FUNCTION = /^\s*(?:\} )?(?:if|else|for|while|switch|catch|do|try|with)\b/;

/** Reports long files and functions, except generated ones. */
export function checkSizes(workspace: Workspace): Finding[] {
  return typeScriptFiles(workspace).flatMap(({ path, text }) => {
    const lines = blankLiterals(text).split('\n');
    const findings: Finding[] = [];
    const fileLength = countCodeLines(lines);
    if (fileLength > MAX_FILE_LINES) findings.push({ level: 'warning', where: path, what: `has ${fileLength} lines` });
    for (const { line, length } of isTest(path) ? [] : longFunctions(lines)) {
      findings.push({ level: 'warning', where: `${path}:${line}`, what: `function of ${length} lines` });
    }
    return findings;
  });
}

const countCodeLines = (lines: readonly string[]): number => lines.filter((line) => line.trim() !== '').length;

function longFunctions(lines: readonly string[]): { line: number; length: number }[] {
  return lines.flatMap((header, index) => {
    if (!HEADER.test(header) || NOT_A_FUNCTION.test(header)) return [];
    const indent = /^\s*/.exec(header)?.[0] ?? '';
    const end = lines.findIndex((line, at) => at > index && line.startsWith(`${indent}}`));
    const length = countCodeLines(lines.slice(index, end + 1));
    return length > MAX_FUNCTION_LINES ? [{ line: index + 1, length }] : [];
  });
}
