/** Wraps Markdown, and the comments of source files, at 120 columns. Biome formats only code. */
import { blankLiterals } from '../check/source-text.ts';
import { DANGLING_LABEL, MAX_COLUMNS, wrapProse } from './prose.ts';

const NEEDS_WRAPPING = new RegExp(`^.{${MAX_COLUMNS + 1},}$|${DANGLING_LABEL.source}`, 'm');
/** Generated files, fixtures and third-party files. */
const EXEMPT = /(^|\/)(generated|testdata|recordings|licences)\/|\/crds\/.*\.yaml$/;
const DOCSTRING = /^( *)\/\*\*((?:(?!\*\/)[\s\S])*)\*\/$/gm;
/**
 * Matches consecutive comment lines with the same indentation, except tool directives and shebangs, which must stay as
 * they are.
 */
const lineComments = (marker: string): RegExp =>
  new RegExp(`^([ \\t]*)${marker} (?!biome-|@ts-|#).*(?:\\n\\1${marker} (?!biome-|@ts-|#).*)*`, 'gm');

/** Returns the text of a file with its prose wrapped. */
export function wrapFile(path: string, text: string): string {
  if (EXEMPT.test(path) || !NEEDS_WRAPPING.test(text)) return text;
  if (path.endsWith('.md')) return wrapProse(text.split('\n'), MAX_COLUMNS).join('\n');
  if (/\.(ya?ml|sh|bash|service|py)$/.test(path) || /^#!.*sh\n/.test(text)) return wrapLineComments(text, '#');
  if (/\.(go|proto)$/.test(path)) return wrapLineComments(text, '//');
  if (!/\.(tsx?|[cm]?js|java)$/.test(path)) return text;

  const codeOf = (text: string): string => (path.endsWith('.java') ? '' : blankLiterals({ path, text }, true));
  const wrapped = wrapLineComments(text, '//', codeOf(text));
  const code = codeOf(wrapped);
  return wrapped.replace(DOCSTRING, (comment, indentation: string, body: string, position: number) =>
    NEEDS_WRAPPING.test(comment) && isComment(code, position, comment) ? wrapDocstring(indentation, body) : comment,
  );
}

/** What looks like a comment may be part of a template literal. `code` is the text with its comments blanked. */
const isComment = (code: string, position: number, comment: string): boolean =>
  code.slice(position, position + comment.length).trim() === '';

function wrapLineComments(text: string, marker: string, code = ''): string {
  return text.replace(lineComments(marker), (comment, indentation: string, position: number) => {
    if (!isComment(code, position, comment)) return comment;
    const prefix = `${indentation}${marker} `;
    const lines = comment.split('\n').map((line) => line.slice(prefix.length));
    return prefix + wrapProse(lines, MAX_COLUMNS - prefix.length).join(`\n${prefix}`);
  });
}

function wrapDocstring(indentation: string, body: string): string {
  const prefix = `${indentation} * `;
  const lines = body
    .replaceAll(/\n *\* ?/g, '\n')
    .trim()
    .split('\n');
  const wrapped = wrapProse(lines, MAX_COLUMNS - prefix.length).map((line) => (prefix + line).trimEnd());
  return [`${indentation}/**`, ...wrapped, `${indentation} */`].join('\n');
}
