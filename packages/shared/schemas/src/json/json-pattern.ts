/**
 * Compiles the regular expressions of JSON Schemas. Registries hold patterns in both JavaScript's and Java's dialect.
 *
 * Source: java.util.regex.Pattern.
 */
import { SchemaError } from '../schema.ts';

/** Java's names for classes of ASCII characters. In JavaScript, these names are unknown or cover all of Unicode. */
const ASCII_CLASSES: ReadonlyMap<string, string> = new Map([
  ['Lower', 'a-z'],
  ['Upper', 'A-Z'],
  ['Alpha', 'a-zA-Z'],
  ['Digit', '0-9'],
  ['Alnum', 'a-zA-Z0-9'],
  ['XDigit', '0-9a-fA-F'],
  ['Punct', '!-\\/:-@\\[-`\\{-~'],
  ['Graph', '!-~'],
  ['Print', ' -~'],
  ['Blank', ' \\t'],
  ['Cntrl', '\\x00-\\x1f\\x7f'],
  ['Space', ' \\t-\\r'],
]);

const ESCAPES: ReadonlyMap<string, string> = new Map([
  ['\\A', '(?<![^])'],
  ['\\z', '(?![^])'],
  ['\\Z', '(?=\\n?(?![^]))'],
  ['\\R', '(?:\\r\\n|[\\n-\\r\\x85\\u2028\\u2029])'],
  ['\\a', '\\x07'],
  ['\\e', '\\x1b'],
]);

/** A quotation, an escape, a repetition, the start of a group, or any one character. */
const TOKEN = /\\Q.*?(?:\\E|$)|\\[pPxu]\{[\w=]{1,50}\}|\\[pP][A-Z]|\\.|\{\d+(?:,\d*)?\}|\(\?(?:P<|>|[imsu]+\))|./gsu;
const CLASS_ESCAPE = /^\\[dDwWsSpPh]/;
const QUANTIFIER = /^([*+?]|\{\d.*)$/;

/**
 * Compiles a pattern in JavaScript's or Java's dialect into a Unicode-aware RegExp.
 * Errors: SchemaError if the pattern is invalid in both dialects, or uses a feature of Java that is not translated.
 */
export function compilePattern(pattern: string): RegExp {
  const [flagGroup = '', letters = ''] = /^\^?\(\?([imsu]+)\)/.exec(pattern) ?? [];
  const rest = (flagGroup.startsWith('^') ? '^' : '') + pattern.slice(flagGroup.length);
  try {
    return new RegExp(translate(rest), [...new Set(`${letters}u`)].join(''));
  } catch (error) {
    throw new SchemaError(`The pattern ${pattern.slice(0, 200)} is invalid or not supported`, { cause: error });
  }
}

function translate(pattern: string): string {
  const tokens = pattern.match(TOKEN) ?? [];
  let source = '';
  /** The nesting depth of character classes. In Java, a nested class adds its characters to the outer class. */
  let classDepth = 0;
  /** For each open group, the number of extra groups opened for inline flags such as `(?i)`. The flags last until the enclosing group ends. */
  const flagGroups = [0];
  for (const [index, token] of tokens.entries()) {
    const [previous = '', next = ''] = [tokens[index - 1], tokens[index + 1]];
    if (token.startsWith('\\')) source += escapeOf(token, classDepth > 0);
    else if (classDepth > 0) {
      if (token === '&' && next === '&' && tokens[index + 2] === '[') throw new SyntaxError('intersection of classes');
      const opens = token === '[' && isNestedClass(tokens, index);
      classDepth += opens ? 1 : token === ']' ? -1 : 0;
      if (token === '-' && (CLASS_ESCAPE.test(previous) || CLASS_ESCAPE.test(next))) source += '\\-';
      else if (!opens && (token !== ']' || classDepth === 0)) source += token;
    } else if (/^\(\?[imsu]+\)$/.test(token)) {
      flagGroups.push(flagGroups.pop()! + 1);
      source += `(?${token.slice(2, -1).replace('u', '')}:`;
    } else if (token.startsWith('(')) {
      flagGroups.push(0);
      source += token.replace('?P<', '?<').replace('?>', '?:');
    } else if (token === ')') source += ')'.repeat(1 + (flagGroups.pop() ?? 0));
    // A possessive quantifier becomes a greedy one, which accepts at least the same texts.
    else if (token === '+' && QUANTIFIER.test(previous)) continue;
    else {
      if (token === '[') classDepth = 1;
      source += /^[\]{}]$/.test(token) ? `\\${token}` : token;
    }
  }
  return source + ')'.repeat(flagGroups[0] ?? 0);
}

/** In JavaScript, `[` within a class is a literal. It counts as the start of one of Java's nested classes only if enough `]` follow to close both classes. */
function isNestedClass(tokens: readonly string[], start: number): boolean {
  let depth = 2;
  for (const token of tokens.slice(start + 1, start + 200)) {
    depth += token === '[' ? 1 : token === ']' ? -1 : 0;
    if (depth === 0) return tokens[start + 1] !== '^' && tokens[start + 1] !== ']';
  }
  return false;
}

function escapeOf(token: string, isInClass: boolean): string {
  const asClass = (members: string): string => (isInClass ? members : `[${members}]`);
  if (token.startsWith('\\Q')) return [...token.slice(2).replace(/\\E$/, '')].map(literal).join('');
  if (token.startsWith('\\x{')) return `\\u${token.slice(2)}`;
  if (token === '\\h') return asClass('\\t\\p{Zs}');
  if (/^\\[pP]./.test(token)) {
    const name = token.slice(2).replace(/^\{(.*)\}$/, '$1');
    const members = ASCII_CLASSES.get(name);
    if (members !== undefined && token[1] === 'p') return asClass(members);
    if (members !== undefined && !isInClass) return `[^${members}]`;
    return `${token.slice(0, 2)}{${propertyOf(name.replace(/^Is/, ''))}}`;
  }
  // Java allows a backslash before any character that is not a letter or digit.
  return ESCAPES.get(token) ?? (/^\\[a-zA-Z\d]/.test(token) ? token : literal(token.slice(1)));
}

/** Java accepts the bare name of a script, where JavaScript needs `Script=NAME`. */
function propertyOf(name: string): string {
  try {
    new RegExp(`\\p{${name}}`, 'u').test('');
    return name;
  } catch {
    return `Script=${name}`;
  }
}

function literal(character: string): string {
  return `\\u{${character.codePointAt(0)!.toString(16)}}`;
}
