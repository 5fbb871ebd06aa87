/** The anchors of Java's regular expressions, such as `^`, `$` and `\b`. Source: java.util.regex.Pattern. */

export type Anchor = (text: string, position: number) => boolean;

/** True if a character ends a line. `hasUnixLines` is the flag `(?d)`. */
export function isLineTerminator(code: number, hasUnixLines: boolean): boolean {
  return code === 0x0a || (!hasUnixLines && (code === 0x0d || code === 0x85 || code === 0x2028 || code === 0x2029));
}

export const textStart: Anchor = (_, position) => position === 0;

export const textEnd: Anchor = (text, position) => position === text.length;

/** Word characters are those of `\w`, as in Java 19 and later. Earlier versions count all letters and digits. */
export const wordBoundary: Anchor = (text, position) =>
  /\w/.test(text[position - 1] ?? '') !== /\w/.test(text[position] ?? '');

/** `^` with `(?m)`. It never matches at the end of the text. */
export function lineStart(hasUnixLines: boolean): Anchor {
  return (text, position) =>
    position < text.length &&
    (position === 0 || isLineTerminator(text.charCodeAt(position - 1), hasUnixLines)) &&
    !isWithinLineBreak(text, position, hasUnixLines);
}

/**
 * `$` and `\Z` match at the end of the text, or before a line terminator. Without `(?m)`, that line terminator must be
 * the last thing in the text.
 */
export function lineEnd(hasUnixLines: boolean, isMultiline: boolean): Anchor {
  return (text, position) => {
    if (position === text.length) return true;
    if (!isLineTerminator(text.charCodeAt(position), hasUnixLines) || isWithinLineBreak(text, position, hasUnixLines))
      return false;
    return isMultiline || position + (isWithinLineBreak(text, position + 1, hasUnixLines) ? 2 : 1) === text.length;
  };
}

function isWithinLineBreak(text: string, position: number, hasUnixLines: boolean): boolean {
  return !hasUnixLines && text[position - 1] === '\r' && text[position] === '\n';
}
