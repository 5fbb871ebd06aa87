/** Translates regular expressions and replacements from Java's syntax, because users bring them in their configurations. Source: java.util.regex. */

/** Java's classes of ASCII characters, as the contents of a character class. */
const POSIX: Readonly<Record<string, string>> = {
  Lower: 'a-z',
  Upper: 'A-Z',
  ASCII: '\\x00-\\x7f',
  Alpha: 'a-zA-Z',
  Digit: '0-9',
  Alnum: 'a-zA-Z0-9',
  Punct: '\\x21-\\x2f\\x3a-\\x40\\x5b-\\x60\\x7b-\\x7e',
  Graph: '\\x21-\\x7e',
  Print: '\\x20-\\x7e',
  Blank: '\\x20\\t',
  Cntrl: '\\x00-\\x1f\\x7f',
  XDigit: '0-9a-fA-F',
  Space: '\\x20\\t-\\r',
};

const ESCAPES: Readonly<Record<string, string>> = {
  A: '(?<![\\s\\S])',
  z: '(?![\\s\\S])',
  Z: '(?=\\n?(?![\\s\\S]))',
  a: '\\x07',
  e: '\\x1b',
  s: `[${POSIX['Space']}]`,
  S: `[^${POSIX['Space']}]`,
  h: '[\\x20\\t\\xa0]',
};

const LEADING_FLAGS = /^\(\?([imsu]+)\)/;
/** A quoted part, a named class, a code point, another escape, or one character. */
const TOKEN = /\\Q(.*?)(?:\\E|$)|\\([pP])(?:\{(\w+)\}|(\w))|\\x\{(\w+)\}|\\(.)|./gsu;

const literal = (text: string): string =>
  text.replace(/[^\p{L}\p{N}]/gu, (character) => `\\u{${character.codePointAt(0)!.toString(16)}}`);

/**
 * Returns a regular expression that matches a text if Java's pattern matches all of it. `flags` are added to those that the pattern begins with, as in `(?i)`.
 * Errors: `SyntaxError` if the pattern is invalid, or uses what JavaScript lacks, such as possessive quantifiers.
 */
export function javaPattern(pattern: string, flags = ''): RegExp {
  const [source, all] = translate(pattern, flags);
  // The pattern is compiled alone first, so that it cannot close the group around it.
  return new RegExp(`${ESCAPES['A']}(?:${new RegExp(source, all).source})${ESCAPES['z']}`, all);
}

/** Like `javaPattern`, but the result finds the pattern anywhere in a text. */
export function javaSearchPattern(pattern: string, flags = ''): RegExp {
  return new RegExp(...translate(pattern, flags));
}

function translate(pattern: string, flags: string): [source: string, flags: string] {
  const leading = LEADING_FLAGS.exec(pattern);
  const text = pattern.slice(leading?.[0].length ?? 0);
  let depth = 0;
  const source = text.replace(TOKEN, (token, quoted, p, longName, letter, codePoint, escaped, at: number) => {
    if (quoted !== undefined) return literal(quoted);
    if (p !== undefined) return namedClass(longName ?? letter, p === 'P');
    if (codePoint !== undefined) return `\\u{${codePoint}}`;
    if (escaped !== undefined) return ESCAPES[escaped] ?? (/[a-zA-Z0-9]/.test(escaped) ? token : literal(escaped));
    if (token === '[') depth++;
    else if (token === ']') return depth > 0 && depth-- ? token : literal(token);
    else if (depth > 0) return isOperator(text, at) ? token : literal(token);
    return token === '}' && !/\{\d+,?\d*$/.test(text.slice(0, at)) ? literal(token) : token;
  });
  return [source, [...new Set(`${flags}${leading?.[1]?.replace('u', '') ?? ''}v`)].join('')];
}

/** Within a character class, JavaScript reserves more characters than Java does. */
function isOperator(text: string, at: number): boolean {
  const [before, character, after] = [text.slice(0, at), text[at], text[at + 1]];
  if (character === '^') return /(?<!\\)\[$/.test(before);
  if (character === '&') return after === '&' || before.endsWith('&');
  return character === '-' && after !== ']' && !/(?<!\\)\[\^?$|\\[dws]$|[^[\\]-[^\\]$/i.test(before);
}

function namedClass(name: string, isNegated: boolean): string {
  const members = POSIX[name] ?? `\\p{${name.replace(/^Is/, '')}}`;
  return `[${isNegated ? '^' : ''}${members}]`;
}

/** Translates a replacement with `$1`, `${name}` and `\$` for `String.replace`. */
export function javaReplacement(replacement: string): string {
  return replacement.replace(/\\(.)|\$\{(\w+)\}|\$0/gs, (_, escaped?: string, name?: string) => {
    if (escaped !== undefined) return escaped === '$' ? '$$' : escaped;
    return name === undefined ? '$&' : `$<${name}>`;
  });
}
