/**
 * Splits the text of a .proto file into words, numbers, strings and punctuation, without comments.
 */
import { Buffer, isUtf8 } from 'node:buffer';
import { SchemaError } from '../schema.ts';

const SPACE = /(?:\s+|\/\/[^\n]*|\/\*[\s\S]*?\*\/)*/y;
const TOKEN =
  /[A-Za-z_]\w*|0[xX][\da-fA-F]+|(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][+-]?\d+)?|"[^"\\\n]*(?:\\.[^"\\\n]*)*"|'[^'\\\n]*(?:\\.[^'\\\n]*)*'|[^\s\w"']/y;

const WORD = /^[A-Za-z_]/;
const INTEGER = /^(?:0[xX][\da-fA-F]+|\d+)$/;
const NUMBER = /^\.?\d/;

export class ProtoTokens {
  readonly #text: string;
  #at = 0;
  #previous = 0;
  /** The next token, or '' at the end. */
  next = '';

  /** @throws SchemaError */
  constructor(text: string) {
    this.#text = text;
    this.take();
  }

  /** The index in the text at which the next token starts. */
  get position(): number {
    return this.#previous;
  }

  get isWord(): boolean {
    return WORD.test(this.next);
  }

  get isNumber(): boolean {
    return NUMBER.test(this.next);
  }

  get isString(): boolean {
    return this.next.startsWith('"') || this.next.startsWith("'");
  }

  take(): string {
    const taken = this.next;
    SPACE.lastIndex = this.#at;
    SPACE.test(this.#text);
    this.#at = SPACE.lastIndex;
    this.#previous = this.#at;
    // Fail at the first unclosed comment. Searching for the end again at every later `/*` would take quadratic time.
    if (this.#text.startsWith('/*', this.#at)) {
      this.next = '';
      this.fail('the end of the comment');
    }
    TOKEN.lastIndex = this.#at;
    this.next = TOKEN.test(this.#text) ? this.#text.slice(this.#at, TOKEN.lastIndex) : '';
    this.#at += this.next.length;
    if (this.next === '' && this.#at < this.#text.length) this.fail('a token');
    return taken;
  }

  /** Consumes the next token if it equals `token`, and returns whether it did. */
  skip(token: string): boolean {
    if (this.next !== token) return false;
    this.take();
    return true;
  }

  expect(token: string): void {
    if (!this.skip(token)) this.fail(`"${token}"`);
  }

  word(): string {
    return this.isWord ? this.take() : this.fail('a name');
  }

  /** Consumes a name with dots, such as `.com.acme.Order`. */
  path(): string {
    let path = this.skip('.') ? '.' : '';
    path += this.word();
    while (this.skip('.')) path += `.${this.word()}`;
    return path;
  }

  integer(): number {
    const sign = this.skip('-') ? -1 : 1;
    const { next } = this;
    const value = INTEGER.test(next) ? sign * Number(next.startsWith('0') ? integerOf(next) : next) : Number.NaN;
    if (value !== (value | 0)) this.fail('an integer of 32 bits');
    this.take();
    return value;
  }

  /** Consumes one or more adjacent string literals, and returns their bytes. */
  string(): Buffer {
    if (!this.isString) this.fail('a string');
    const parts: Buffer[] = [];
    while (this.isString) parts.push(unquote(this.take()));
    return Buffer.concat(parts);
  }

  fail(expected: string): never {
    const lines = this.#text.slice(0, this.#previous).split('\n');
    const found = this.next === '' ? 'the end' : `"${this.next}"`;
    const where = `${lines.length}:${lines.at(-1)!.length + 1}`;
    throw new SchemaError(`Syntax error at line ${where}: expected ${expected}, found ${found}`);
  }
}

/**
 * Parses a decimal, hexadecimal or octal integer.
 *
 * @throws SchemaError
 */
export function integerOf(token: string): bigint {
  if (/^0\d*[89]/.test(token)) throw new SchemaError(`Invalid octal number: ${token}`);
  return BigInt(/^0\d/.test(token) ? `0o${token.slice(1)}` : token);
}

const ESCAPES: Readonly<Record<string, string>> = {
  a: '\x07',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
};

/**
 * Returns the bytes of a string literal.
 *
 * @throws SchemaError
 */
export function unquote(literal: string): Buffer {
  const parts = literal
    .slice(1, -1)
    .matchAll(/\\(?:([0-7]{1,3})|[xX]([\da-fA-F]{1,2})|u([\da-fA-F]{4})|U([\da-fA-F]{8})|(.))|[^\\]+/g);
  return Buffer.concat(
    [...parts].map(([all, octal, hex, short, long, character]) => {
      if (octal !== undefined) return Buffer.from([Number.parseInt(octal, 8)]);
      if (hex !== undefined) return Buffer.from([Number.parseInt(hex, 16)]);
      const point = short ?? long;
      if (point !== undefined) return Buffer.from(characterOf(point));
      return Buffer.from(character === undefined ? all : (ESCAPES[character] ?? character));
    }),
  );
}

function characterOf(hex: string): string {
  const point = Number.parseInt(hex, 16);
  if (point > 0x10ffff) throw new SchemaError(`Invalid character: \\U${hex}`);
  return String.fromCodePoint(point);
}

const QUOTED: Readonly<Record<string, string>> = {
  '\n': '\\n',
  '\r': '\\r',
  '\t': '\\t',
  '"': '\\"',
  "'": "\\'",
  '\\': '\\\\',
};

/** Escapes bytes as protoc does. */
export function escapeBytes(bytes: Uint8Array): string {
  return Buffer.from(bytes)
    .toString('latin1')
    .replaceAll(/[^ !#-&(-[\]-~]/g, (character) => {
      return QUOTED[character] ?? `\\${character.charCodeAt(0).toString(8).padStart(3, '0')}`;
    });
}

/** Formats a value as a string literal. Non-ASCII bytes are escaped only if the value is not valid UTF-8. */
export function quote(value: string | Uint8Array): string {
  const bytes = Buffer.from(value);
  if (!isUtf8(bytes)) return `"${escapeBytes(bytes)}"`;
  return `"${bytes.toString().replaceAll(/\p{ASCII}+/gu, (run) => escapeBytes(Buffer.from(run)))}"`;
}
