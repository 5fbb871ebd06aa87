/** Parses the date patterns of java.text.SimpleDateFormat. */
import { StateError } from '../../errors.ts';

const LETTERS = 'GyYMLwWDdFEuaHkKhmsSzZX';
/** Two quotes, text in quotes, a run of one letter, or a character that stands for itself. */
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
