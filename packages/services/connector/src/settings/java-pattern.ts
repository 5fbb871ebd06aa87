/** Translates regular expressions and replacements from Java's syntax, because users bring them in their configurations. Source: java.util.regex. */
import { LimitedPattern, mayBacktrack } from './limited-pattern.ts';

/** Java's named classes that JavaScript lacks, as the contents of a character class. */
const NAMED_CLASSES: Readonly<Record<string, string>> = {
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
  javaLowerCase: '\\p{Lowercase}',
  javaUpperCase: '\\p{Uppercase}',
};

/** The classes that a small letter names. Its capital names the opposite. */
const LETTER_CLASSES: Readonly<Record<string, string>> = {
  d: '0-9',
  w: '\\w',
  s: '\\x20\\t-\\r',
  h: '\\t\\u180e\\p{Zs}',
  v: '\\n-\\r\\x85\\u2028\\u2029',
};

const ASSERTIONS: Readonly<Record<string, string>> = {
  '\\A': '(?<![\\s\\S])',
  '\\z': '(?![\\s\\S])',
  '\\Z': '(?=(?:\\r\\n|[\\n\\r])?(?![\\s\\S]))',
  '\\R': `(?:\\r\\n|[${LETTER_CLASSES['v']}])`,
};

const LEADING_FLAGS = /^\(\?([imsu]+)\)/;
const QUOTED = /\\Q(.*?)(?:\\E|$)|\\./gs;
/** An escape, the beginning of a group or flags, a count, or one character. */
const TOKEN =
  /\\(?:[pPx]\{[^}]*\}|[pPc].|x\w\w|u\w{4}|0[0-3]?[0-7]{1,2}|k<\w+>|.)|\(\?[a-zA-Z-]+\)|\{\d+,?\d*\}|&&|./gsu;
const FLAGS_TOKEN = /^\(\?([a-zA-Z-]+)\)$/;

const kindOf = (pattern: string): (new (source: string, flags: string) => RegExp) =>
  mayBacktrack(pattern) ? LimitedPattern : RegExp;
const codePoint = (code: number): string => `\\u{${code.toString(16)}}`;
const literal = (text: string): string =>
  text.replace(/[^a-zA-Z]/gu, (character) => codePoint(character.codePointAt(0)!));

/**
 * Returns a regular expression that matches a text if Java's pattern matches all of it. `flags` are added to those that the pattern begins with, as in `(?i)`.
 * Errors: `SyntaxError` if the pattern is invalid, or uses what JavaScript lacks, such as possessive quantifiers. A match that takes longer than a second throws a
 * `PermanentError`.
 */
export function javaPattern(pattern: string, flags = ''): RegExp {
  // The pattern is compiled alone first, so that it cannot close the group around it.
  const alone = javaSearchPattern(pattern, flags);
  return new (kindOf(pattern))(`${ASSERTIONS['\\A']}(?:${alone.source})${ASSERTIONS['\\z']}`, alone.flags);
}

/** Like `javaPattern`, but the result finds the pattern anywhere in a text. */
export function javaSearchPattern(pattern: string, flags = ''): RegExp {
  const leading = LEADING_FLAGS.exec(pattern);
  const text = pattern
    .slice(leading?.[0].length ?? 0)
    .replace(QUOTED, (escaped, quoted?: string) =>
      quoted === undefined
        ? escaped
        : quoted.replace(/[^a-zA-Z]/gu, (character) => `\\x{${character.codePointAt(0)!.toString(16)}}`),
    );
  const all = new Set(`${flags}${leading?.[1]?.replace('u', '') ?? ''}v`);
  return new (kindOf(pattern))(translate((text.match(TOKEN) ?? []).reverse()), [...all].join(''));
}

/** `tokens` are in reverse order, and are used up. */
function translate(tokens: string[]): string {
  let source = '';
  // Flags such as (?i) last to the end of their group, also across alternatives. JavaScript has them only for a whole group.
  const groups: string[][] = [[]];
  const close = (): string => ')'.repeat(groups.at(-1)?.length ?? 0);
  for (let token = tokens.pop(); token !== undefined; token = tokens.pop()) {
    const flags = FLAGS_TOKEN.exec(token)?.[1];
    if (flags !== undefined) groups.at(-1)?.push(`(?${flags}:`);
    if (flags !== undefined) source += `(?${flags}:`;
    else if (token === '|') source += `${close()}|${groups.at(-1)?.join('') ?? ''}`;
    else if (token === ')') source += `${close()})`;
    else if (token === '[') source += characterClass(tokens);
    else if (token === ']' || token === '}') source += literal(token);
    else source += token.startsWith('\\') ? (ASSERTIONS[token] ?? escapeOf(token)) : token;
    if (token === '(') groups.push([]);
    if (token === ')') groups.pop();
  }
  return source + close();
}

/** Translates what follows a `[`. JavaScript reserves more characters there, and wants brackets around the operands of `&&`. */
function characterClass(tokens: string[]): string {
  const negation = tokens.at(-1) === '^' ? tokens.pop() : '';
  const operands = [''];
  const member = (token: string): string =>
    token === '[' ? characterClass(tokens) : token.startsWith('\\') ? escapeOf(token) : literal(token);
  for (let isFirst = true, token = tokens.pop(); isFirst || token !== ']'; isFirst = false, token = tokens.pop()) {
    if (token === undefined) throw new SyntaxError('Unclosed character class');
    if (token === '&&') {
      operands.push('');
      continue;
    }
    const start = member(token);
    const isRange = !start.startsWith('[') && tokens.at(-1) === '-' && !['[', ']', undefined].includes(tokens.at(-2));
    operands[operands.length - 1] += isRange ? `${start}${tokens.pop()}${member(tokens.pop()!)}` : start;
  }
  return `[${negation}${operands.length === 1 ? operands[0] : operands.map((operand) => `[${operand}]`).join('&&')}]`;
}

function escapeOf(token: string): string {
  const [letter = '', rest] = [[...token][1], token.slice(2).replace(/[{}]/g, '')];
  const members = /p/i.test(letter) ? namedClass(rest) : LETTER_CLASSES[letter.toLowerCase()];
  if (members !== undefined) return `[${letter === letter.toLowerCase() ? '' : '^'}${members}]`;
  if (letter === 'x' || letter === '0') return codePoint(Number.parseInt(rest, letter === 'x' ? 16 : 8));
  if (letter === 'a' || letter === 'e') return codePoint(letter === 'a' ? 0x07 : 0x1b);
  return /^[a-zA-Z0-9]?$/.test(letter) ? token : literal(letter);
}

function namedClass(name: string): string {
  if (Object.hasOwn(NAMED_CLASSES, name)) return NAMED_CLASSES[name]!;
  const property = name.replace(/^Is/, '');
  try {
    return new RegExp(`\\p{Script=${property}}`, 'v').source;
  } catch {
    return `\\p{${property}}`;
  }
}

/** Translates a replacement with `$1`, `${name}` and `\$` for `String.replace`. */
export function javaReplacement(replacement: string): string {
  return replacement.replace(/\\(.)|\$\{(\w+)\}|\$0/gs, (_, escaped?: string, name?: string) => {
    if (escaped !== undefined) return escaped === '$' ? '$$' : escaped;
    return name === undefined ? '$&' : `$<${name}>`;
  });
}
