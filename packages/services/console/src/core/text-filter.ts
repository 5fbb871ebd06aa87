/**
 * The text filter of a search. It matches a string in the stored form of a field, and in the forms that the page shows.
 * For example, `"name": "Müller"` matches the stored `{"name":"M\u00fcller"}`, and `ff00` matches these two bytes.
 */
import { Buffer } from 'node:buffer';
import type { Field, ShownRecord } from '../api/records.ts';
import { isStructured, MAX_DECODED_SIZE } from './fields.ts';
import { compactTokens, indentedTokens, SHOWN_LENGTH, unescaped } from './json-text.ts';

/** The characters that the layout of JSON may add or move, or that a short escape other than `\/` stands for. */
const LAYOUT = /[\s\p{Cc}{}[\],:"\\]/u;
const BACKSLASH = 0x5c;

export class TextFilter {
  readonly #text: string;
  /** The text without spaces, if it could be a part of a field's hexadecimal digits. */
  readonly #digits: string | undefined;
  /** A stored field without escapes can only match if it has all `#words`, or one of the `#byteRuns` of the digits. */
  readonly #words: readonly Buffer[];
  readonly #byteRuns: readonly Buffer[];

  constructor(text: string) {
    const digits = /^[\da-f ]+$/.test(text) ? text.replaceAll(' ', '') || undefined : undefined;
    const words = text.split(LAYOUT).sort((a, b) => b.length - a.length);
    this.#text = text;
    this.#digits = digits;
    this.#words = words.filter(Boolean).map((word) => Buffer.from(word));
    // The digits may begin in the middle of a byte.
    this.#byteRuns = digits === undefined ? [] : [digits, digits.slice(1)].map((one) => Buffer.from(one, 'hex'));
  }

  /** Returns false only if `guessField(bytes)` cannot match. This is much faster than decoding. */
  mayMatch(bytes: Buffer | null): boolean {
    if (bytes === null) return false;
    if (bytes.length === 4 || bytes.length === 8) return true;
    if (this.#words.every((word) => bytes.includes(word)) || this.#byteRuns.some((run) => bytes.includes(run)))
      return true;
    return bytes.includes(BACKSLASH) && (bytes.includes('\\u') || bytes.includes('\\/'));
  }

  /** Searches a field that is too large to decode, in its stored form only. Masks do not apply. */
  matchesOversized(bytes: Buffer | null): boolean {
    return bytes !== null && bytes.length > MAX_DECODED_SIZE && bytes.includes(this.#text);
  }

  matchesName(name: string): boolean {
    return name.includes(this.#text);
  }

  matches({ key, value, headers }: ShownRecord): boolean {
    return (
      this.#isIn(key) || this.#isIn(value) || headers.some((one) => this.matchesName(one.name) || this.#isIn(one.value))
    );
  }

  #isIn(field: Field): boolean {
    const { format, text } = field;
    const wanted = this.#text;
    if (format === 'bytes') return text.includes(this.#digits ?? wanted) || Buffer.from(text, 'hex').includes(wanted);
    if (text.includes(wanted)) return true;
    if (!isStructured(field)) return false;
    if (unescaped(text).includes(wanted)) return true;
    const shown = text.slice(0, SHOWN_LENGTH);
    const mayDiffer = LAYOUT.test(wanted) || shown.includes('\\u');
    return mayDiffer && [compactTokens, indentedTokens].some((form) => form(shown).join('').includes(wanted));
  }
}
