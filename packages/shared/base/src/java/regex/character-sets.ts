/**
 * The character sets in Java's patterns: literals, ranges, classes in brackets, and named classes such as `\p{Alpha}`.
 *
 * In Java, the POSIX classes and `\s` cover only ASCII. Without `(?u)`, case-insensitive matching also applies only to
 * ASCII. JavaScript differs in both respects.
 * Source: java.util.regex.Pattern, CharPredicates.
 */
import type { PatternReader } from './pattern-reader.ts';

export type CharacterSet = (codePoint: number) => boolean;

/** Which letters match regardless of their case. */
export type CaseFolding = 'none' | 'ascii' | 'unicode';

/** Maps the letter of each shorthand class, such as `\d`, to its characters in JavaScript's syntax. */
const SHORTHANDS: Readonly<Record<string, string>> = {
  d: '0-9',
  w: 'a-zA-Z0-9_',
  s: ' \\t-\\r',
  h: '\\t\\u180e\\p{Zs}',
  v: '\\n-\\r\\x85\\u2028\\u2029',
};

const CASED_LETTER = '\\p{Lu}\\p{Ll}\\p{Lt}';
const CASED = '\\p{Lowercase}\\p{Uppercase}\\p{Lt}';

/**
 * Maps each named character class to its characters. An optional second entry replaces the first in case-insensitive
 * mode.
 */
const PROPERTIES: ReadonlyMap<string, readonly [string, string?]> = new Map([
  ['Lower', ['a-z', 'a-zA-Z']],
  ['Upper', ['A-Z', 'a-zA-Z']],
  ['ASCII', ['\\x00-\\x7f']],
  ['Alpha', ['a-zA-Z']],
  ['Digit', ['0-9']],
  ['Alnum', ['a-zA-Z0-9']],
  ['Punct', ['!-/:-@\\[-`{-~']],
  ['Graph', ['!-~']],
  ['Print', [' -~']],
  ['Blank', [' \\t']],
  ['Cntrl', ['\\x00-\\x1f\\x7f']],
  ['XDigit', ['0-9a-fA-F']],
  ['Space', [' \\t-\\r']],
  ['javaLowerCase', ['\\p{Lowercase}', CASED]],
  ['javaUpperCase', ['\\p{Uppercase}', CASED]],
  ['javaDigit', ['\\p{Nd}']],
  ['javaLetter', ['\\p{L}']],
  ['javaLetterOrDigit', ['\\p{L}\\p{Nd}']],
  ['IsAlphabetic', ['\\p{Alphabetic}']],
  ['IsLetter', ['\\p{L}']],
  ['IsDigit', ['\\p{Nd}']],
  ['IsLowercase', ['\\p{Lowercase}', CASED]],
  ['IsUppercase', ['\\p{Uppercase}', CASED]],
  ['IsPunctuation', ['\\p{P}']],
  ['IsWhite_Space', ['\\p{White_Space}']],
]);

/** Returns a character set that matches only this character, subject to case folding. */
export function single(codePoint: number, folding: CaseFolding): CharacterSet {
  const folded = fold(codePoint, folding);
  return (other) => other === codePoint || fold(other, folding) === folded;
}

/** Returns the same code point for all cases of a letter. */
export function fold(codePoint: number, folding: CaseFolding): number {
  return folding === 'none' ? codePoint : lower(upper(codePoint, folding), folding);
}

/** Reads `\d`, `\p{…}` and the like. Returns undefined if something else follows. */
export function readNamedSet(reader: PatternReader, folding: CaseFolding): CharacterSet | undefined {
  const [, shorthand, p, braced, letter] = reader.take(/\\(?:([dwshvDWSHV])|([pP])(?:\{([^}]*)\}|(.)))/sy) ?? [];
  const kind = shorthand ?? p;
  if (kind === undefined) return undefined;

  const name = braced ?? letter ?? '';
  const members = shorthand === undefined ? propertyMembers(name, folding) : SHORTHANDS[shorthand.toLowerCase()];
  try {
    const expression = new RegExp(`[${kind === kind.toUpperCase() ? '^' : ''}${members ?? '\\p{}'}]`, 'u');
    return (codePoint) => expression.test(String.fromCodePoint(codePoint));
  } catch {
    return reader.fail(`Unknown or unsupported character property {${name}}`);
  }
}

/** Reads what follows a `[`, up to its `]`. A negation applies last, after the intersections. */
export function readClass(reader: PatternReader, folding: CaseFolding): CharacterSet {
  const isNegated = reader.skip('^');
  const operands: CharacterSet[][] = [[]];
  let beginsWithClass = false;

  // A `]` directly after the opening bracket is a member of the class, and does not close it.
  for (let isFirst = true; isFirst || !reader.skip(']'); isFirst = false) {
    if (reader.isAtEnd) reader.fail('Unclosed character class');
    if (reader.skip('&&')) {
      // Reject this form, in which Java would intersect only a part of the middle operand.
      if (beginsWithClass && operands.at(-1)!.length > 1) reader.fail('Put brackets around an operand between two &&');
      beginsWithClass = reader.isAt('[');
      operands.push([]);
    } else operands.at(-1)!.push(readMember(reader, folding, operands.length > 1));
  }
  if (operands.some(({ length }) => length === 0)) reader.fail('An operand of && is missing');
  return (codePoint) => operands.every((members) => members.some((member) => member(codePoint))) !== isNegated;
}

function readMember(reader: PatternReader, folding: CaseFolding, followsIntersection: boolean): CharacterSet {
  // Reject these forms, which different Java versions interpret differently.
  if (followsIntersection && reader.isAt('&', '^')) reader.fail('Escape a & or ^ that follows &&');
  if (reader.skip('[')) return readClass(reader, folding);
  const named = reader.isAt('\\v-') ? reader.fail('Write \\x0B for a range from \\v') : readNamedSet(reader, folding);
  if (named !== undefined) return named;

  const first = reader.character();
  if (reader.isAt('-[', '-]') || !reader.skip('-')) return single(first, folding);
  const last = reader.character();
  if (last < first) reader.fail('Illegal character range');

  const isInside = (codePoint: number): boolean => codePoint >= first && codePoint <= last;
  if (folding === 'none') return isInside;
  return (codePoint) =>
    isInside(codePoint) || isInside(upper(codePoint, folding)) || isInside(fold(codePoint, folding));
}

function propertyMembers(name: string, folding: CaseFolding): string | undefined {
  const known = PROPERTIES.get(name);
  if (known !== undefined) return folding === 'none' ? known[0] : (known[1] ?? known[0]);

  const [, category] = /^(?:Is|gc=|general_category=)?([LMNPSZC][a-z]?)$/.exec(name) ?? [];
  if (category !== undefined)
    return folding !== 'none' && /^L[ult]$/.test(category) ? CASED_LETTER : `\\p{${category}}`;
  const [, script] = /^(?:Is|sc=|script=)(\w+)$/.exec(name) ?? [];
  return script && `\\p{Script=${script}}`;
}

function upper(codePoint: number, folding: CaseFolding): number {
  if (codePoint >= 0x61 && codePoint <= 0x7a) return codePoint - 0x20;
  return folding === 'unicode' ? onlyCodePoint(String.fromCodePoint(codePoint).toUpperCase(), codePoint) : codePoint;
}

function lower(codePoint: number, folding: CaseFolding): number {
  if (codePoint >= 0x41 && codePoint <= 0x5a) return codePoint + 0x20;
  return folding === 'unicode' ? onlyCodePoint(String.fromCodePoint(codePoint).toLowerCase(), codePoint) : codePoint;
}

/**
 * Returns the only code point of a case-mapped string, or `fallback` if it has several. Java maps one character to one:
 * ß stays as it is, where JavaScript returns SS.
 */
function onlyCodePoint(text: string, fallback: number): number {
  return [...text].length === 1 ? text.codePointAt(0)! : fallback;
}
