/**
 * Reads a pattern one code point at a time, and decodes the escapes that stand for a single character.
 *
 * Source: java.util.regex.Pattern.
 */

/** A pattern is invalid in Java, or uses a construct that is not supported here. */
export class PatternSyntaxError extends SyntaxError {
  override readonly name = 'PatternSyntaxError';
}

const CONTROL_ESCAPES: Readonly<Record<string, number>> = { t: 9, n: 10, f: 12, r: 13, a: 7, e: 27 };

export class PatternReader {
  readonly #text: string;
  #position = 0;

  constructor(pattern: string) {
    this.#text = withoutQuotes(pattern);
  }

  get isAtEnd(): boolean {
    return this.#position >= this.#text.length;
  }

  /** True if the rest of the pattern begins with one of these strings. */
  isAt(...texts: readonly string[]): boolean {
    return texts.some((text) => this.#text.startsWith(text, this.#position));
  }

  /** Skips `text` if the rest begins with it. */
  skip(text: string): boolean {
    const isThere = this.isAt(text);
    if (isThere) this.#position += text.length;
    return isThere;
  }

  /** Matches a sticky regular expression (flag `y`) at the current position, without advancing. */
  peek(expression: RegExp): RegExpExecArray | null {
    expression.lastIndex = this.#position;
    return expression.exec(this.#text);
  }

  /** Matches a sticky regular expression (flag `y`) at the current position, and advances past the match. */
  take(expression: RegExp): RegExpExecArray | null {
    const match = this.peek(expression);
    this.#position += match?.[0].length ?? 0;
    return match;
  }

  /** Consumes a literal character or an escape for one, and returns its code point. */
  character(): number {
    if (!this.skip('\\')) return this.#codePoint();

    const octal = this.take(/0([0-3][0-7]{2}|[0-7]{1,2})/y);
    if (octal !== null) return Number.parseInt(octal[1]!, 8);
    const pair = this.take(/u([dD][89abAB]\p{AHex}{2})\\u([dD][c-fC-F]\p{AHex}{2})/uy);
    if (pair !== null)
      return String.fromCharCode(...pair.slice(1).map((unit) => Number.parseInt(unit, 16))).codePointAt(0)!;
    const hex = this.take(/x(\p{AHex}{2})|x\{(\p{AHex}+)\}|u(\p{AHex}{4})/uy);
    if (hex !== null) {
      const codePoint = Number.parseInt(hex[1] ?? hex[2] ?? hex[3]!, 16);
      return codePoint <= 0x10ffff ? codePoint : this.fail('Hexadecimal codepoint is too big');
    }
    if (this.skip('c')) return this.#codePoint() ^ 64;

    const [letter] = this.take(/[a-zA-Z0-9]/y) ?? [];
    if (letter === undefined) return this.#codePoint();
    return CONTROL_ESCAPES[letter] ?? this.fail(`Illegal or unsupported escape sequence \\${letter}`);
  }

  /** @throws PatternSyntaxError */
  fail(reason: string): never {
    throw new PatternSyntaxError(reason);
  }

  #codePoint(): number {
    const codePoint = this.#text.codePointAt(this.#position) ?? this.fail('Unexpected end of the pattern');
    this.#position += codePoint > 0xffff ? 2 : 1;
    return codePoint;
  }
}

/**
 * Replaces `\Q…\E` by escaped characters before parsing, as Java does. A leading digit is written in hexadecimal, so
 * that it cannot continue an earlier escape.
 */
function withoutQuotes(pattern: string): string {
  return pattern.replace(/\\Q(.*?)(?:\\E|$)|\\./gs, (sequence, quoted?: string) =>
    quoted === undefined ? sequence : quoted.replace(/[^a-zA-Z0-9\u0080-\uffff]/g, '\\$&').replace(/^\d/, '\\x3$&'),
  );
}
