/**
 * A JSON tokenizer for documents that `JSON.parse` would change. `JSON.parse` rounds numbers, does not tell `1.0` from
 * `1`, and moves members with numeric names to the front.
 */

export type JsonKind = 'OBJECT' | 'ARRAY' | 'STRING' | 'NUMBER' | 'BOOLEAN' | 'NULL';

/** What a reader accepts besides standard JSON, and how it reports an error. */
export interface JsonSyntax {
  readonly allowsComments?: boolean;
  readonly allowsLeadingZeros?: boolean;
  /** Returns the error to throw. `expected` is a phrase such as "a colon", and `position` is an index into `text`. */
  readonly error: (expected: string, position: number, text: string) => Error;
}

const SPACE = 0x20;
const QUOTE = 0x22;
const SLASH = 0x2f;
const BACKSLASH = 0x5c;
const COMMENT = /\/\/[^\n]*|\/\*[\s\S]*?\*\//y;
const NUMBER = /-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?(?![\w.+-])/y;
const PADDED_NUMBER = /-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?(?![\w.+-])/y;
const WORD = /(?:null|true|false)(?!\w)/y;
/**
 * These limits are the same as Jackson's. The length of numbers is limited because the time to parse a bigint grows
 * faster than its length.
 */
const MAX_DEPTH = 1000;
const MAX_NUMBER_LENGTH = 1000;

const KINDS: (JsonKind | undefined)[] = Array.from({ length: 128 });
for (const [kind, firsts] of Object.entries({
  OBJECT: '{',
  ARRAY: '[',
  STRING: '"',
  NUMBER: '-0123456789',
  BOOLEAN: 'tf',
  NULL: 'n',
}))
  for (const first of firsts) KINDS[first.charCodeAt(0)] = kind as JsonKind;

/**
 * Reads JSON values in sequence. Call `peek` to get the kind of the next value, and then the method that reads that
 * kind.
 */
export class JsonTokenizer {
  readonly #text: string;
  readonly #syntax: JsonSyntax;
  #position = 0;
  #depth = 0;

  constructor(text: string, syntax: JsonSyntax) {
    this.#text = text;
    this.#syntax = syntax;
  }

  /** The length of the whole text. */
  get textLength(): number {
    return this.#text.length;
  }

  /** Returns the kind of the next value. */
  peek(): JsonKind {
    return KINDS[this.#skipSpace()] ?? this.#fail('a value');
  }

  string(): string {
    const text = this.#text;
    const start = this.#position;
    let isEscaped = false;
    let end = start + 1;
    for (let code = text.charCodeAt(end); code !== QUOTE; code = text.charCodeAt(++end)) {
      if (!(code >= SPACE)) this.#fail('the end of the string');
      if (code !== BACKSLASH) continue;
      isEscaped = true;
      end++;
    }
    this.#position = end + 1;
    if (!isEscaped) return text.slice(start + 1, end);
    try {
      return JSON.parse(text.slice(start, end + 1));
    } catch {
      return this.#fail('valid escapes in the string that ends');
    }
  }

  /** Returns the text of a number. */
  number(): string {
    const text = this.#match(this.#syntax.allowsLeadingZeros ? PADDED_NUMBER : NUMBER, 'a number');
    return text.length <= MAX_NUMBER_LENGTH ? text : this.#fail(`at most ${MAX_NUMBER_LENGTH} digits`);
  }

  /** Reads null, true or false. */
  word(): boolean | null {
    const word = this.#match(WORD, 'a value');
    return word === 'null' ? null : word === 'true';
  }

  /** Enters an array or an object, which ends with `end`. Returns whether it has at least one item or member. */
  enter(end: ']' | '}'): boolean {
    if (++this.#depth > MAX_DEPTH) this.#fail(`at most ${MAX_DEPTH} levels of nesting`);
    this.#position++;
    return !this.#leaves(end);
  }

  /** Returns whether another item or member follows in the current array or object. */
  hasMore(end: ']' | '}'): boolean {
    if (this.takes(',')) return true;
    return this.#leaves(end) ? false : this.#fail(`a comma or ${end}`);
  }

  /** Reads the name of a property, and its colon. */
  name(): string {
    if (this.#skipSpace() !== QUOTE) this.#fail('a name in quotes');
    const name = this.string();
    return this.takes(':') ? name : this.#fail('a colon');
  }

  /** Consumes `text` if it comes next in the input, and returns whether it did. */
  takes(text: string): boolean {
    this.#skipSpace();
    if (!this.#text.startsWith(text, this.#position)) return false;
    this.#position += text.length;
    return true;
  }

  /** Moves past a value, and returns its text. */
  skip(): string {
    const kind = this.peek();
    const start = this.#position;
    if (kind === 'STRING') this.string();
    else if (kind === 'NUMBER') this.number();
    else if (kind === 'ARRAY') for (let more = this.enter(']'); more; more = this.hasMore(']')) this.skip();
    else if (kind !== 'OBJECT') this.word();
    else
      for (let more = this.enter('}'); more; more = this.hasMore('}')) {
        this.name();
        this.skip();
      }
    return this.#text.slice(start, this.#position);
  }

  /** Checks that only white space is left. */
  end(): void {
    this.#skipSpace();
    if (this.#position < this.#text.length) this.#fail('the end of the text');
  }

  #leaves(end: string): boolean {
    if (!this.takes(end)) return false;
    this.#depth--;
    return true;
  }

  #match(pattern: RegExp, expected: string): string {
    const start = this.#position;
    pattern.lastIndex = start;
    if (!pattern.test(this.#text)) this.#fail(expected);
    this.#position = pattern.lastIndex;
    return this.#text.slice(start, this.#position);
  }

  /** Returns the code of the next character, or 0 at the end. */
  #skipSpace(): number {
    for (; this.#position < this.#text.length; this.#position++) {
      const code = this.#text.charCodeAt(this.#position);
      if (code === SPACE || code === 0x0a || code === 0x0d || code === 0x09) continue;
      if (code !== SLASH || !this.#syntax.allowsComments) return code;
      this.#match(COMMENT, 'a comment');
      this.#position--;
    }
    return 0;
  }

  #fail(expected: string): never {
    throw this.#syntax.error(expected, this.#position, this.#text);
  }
}
