/** Parses the date patterns of java.text.SimpleDateFormat. */
import { StateError } from '../../errors.ts';

const LETTERS = 'GyYMLwWDdFEuaHkKhmsSzZX';
/**
 * Matches one part of a pattern: two consecutive quotes, quoted text, a run of the same letter, or a literal character.
 */
const PART = /''|'((?:[^']|'')*)'|([A-Za-z])\2*|./gs;

/** A field of a date pattern, written as one repeated letter, such as `yyyy`. */
export interface DateField {
  readonly letter: string;
  readonly width: number;
}

/**
 * Splits a pattern into fields and literal strings.
 *
 * @throws StateError
 */
export function parseDatePattern(pattern: string): (DateField | string)[] {
  return [...pattern.matchAll(PART)].map(([text, quoted, letter]) => {
    if (text === "'") throw new StateError('Unterminated quote');
    if (letter === undefined) return (quoted ?? text).replaceAll("''", "'");
    if (!LETTERS.includes(letter)) throw new StateError(`Illegal pattern character '${letter}'; use only ${LETTERS}`);
    if (letter === 'X' && text.length > 3) throw new StateError(`invalid ISO 8601 format: length=${text.length}`);
    return { letter, width: text.length };
  });
}
