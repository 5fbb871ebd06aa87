/**
 * Parses a pattern in Java's syntax into a tree. It rejects any construct whose meaning in Java it cannot reproduce
 * with certainty.
 *
 * Source: java.util.regex.Pattern.
 */
import { type Anchor, isLineTerminator, lineEnd, lineStart, textEnd, textStart, wordBoundary } from './anchors.ts';
import { type CaseFolding, type CharacterSet, readClass, readNamedSet, single } from './character-sets.ts';
import { PatternReader } from './pattern-reader.ts';

export interface Repetition {
  readonly kind: 'repetition';
  readonly body: PatternNode;
  readonly min: number;
  readonly max: number;
  readonly isGreedy: boolean;
}

export type PatternNode =
  | { readonly kind: 'character'; readonly set: CharacterSet }
  | { readonly kind: 'anchor'; readonly anchor: Anchor; readonly re2: string }
  | { readonly kind: 'sequence' | 'alternatives'; readonly parts: readonly PatternNode[] }
  | { readonly kind: 'capture'; readonly group: number; readonly body: PatternNode }
  | { readonly kind: 'reference'; readonly group: number; readonly folding: CaseFolding }
  | { readonly kind: 'atomic'; readonly body: PatternNode }
  | { readonly kind: 'lookahead'; readonly isNegated: boolean; readonly body: PatternNode }
  | { readonly kind: 'lookbehind'; readonly isNegated: boolean; readonly body: PatternNode; readonly maxLength: number }
  | Repetition;

export interface ParsedPattern {
  readonly root: PatternNode;
  readonly groupCount: number;
  readonly groupNames: ReadonlyMap<string, number>;
  readonly hasReferences: boolean;
}

const MAX_DEPTH = 100;
const MAX_COUNT = 0x7fffffff;
const EMPTY: PatternNode = { kind: 'sequence', parts: [] };

/**
 * `flags` are the letters of inline flags that apply from the start, such as `i`.
 *
 * @throws PatternSyntaxError
 */
export function parsePattern(pattern: string, flags: string): ParsedPattern {
  return new Parser(pattern, flags).parse();
}

class Parser {
  readonly #reader: PatternReader;
  readonly #groupNames = new Map<string, number>();
  #flags: string;
  #groupCount = 0;
  #hasReferences = false;
  #depth = 0;

  constructor(pattern: string, flags: string) {
    this.#reader = new PatternReader(pattern);
    this.#flags = flags;
  }

  parse(): ParsedPattern {
    const root = this.#alternatives();
    if (!this.#reader.isAtEnd) this.#reader.fail("Unmatched closing ')'");
    return { root, groupCount: this.#groupCount, groupNames: this.#groupNames, hasReferences: this.#hasReferences };
  }

  get #folding(): CaseFolding {
    if (!this.#flags.includes('i')) return 'none';
    return this.#flags.includes('u') ? 'unicode' : 'ascii';
  }

  #alternatives(): PatternNode {
    const parts = [this.#sequence()];
    while (this.#reader.skip('|')) parts.push(this.#sequence());
    return parts.length === 1 ? parts[0]! : { kind: 'alternatives', parts };
  }

  #sequence(): PatternNode {
    const reader = this.#reader;
    const parts: PatternNode[] = [];
    while (!reader.isAtEnd && !reader.isAt('|', ')')) {
      // An inline flag applies until the end of the enclosing group, including the group's later alternatives.
      const flags = reader.take(/\(\?([a-zA-Z]*(?:-[a-zA-Z]*)?)\)/y);
      if (flags === null) parts.push(this.#quantified(this.#atom()));
      else this.#setFlags(flags[1]!);
    }
    return parts.length === 1 ? parts[0]! : { kind: 'sequence', parts };
  }

  #atom(): PatternNode {
    const reader = this.#reader;
    const [hasUnixLines, isMultiline, isDotAll] = ['d', 'm', 's'].map((flag) => this.#flags.includes(flag));
    if (reader.isAt('*', '+', '?')) reader.fail('Dangling meta character');
    // In Java, a quantifier such as `{2}` with nothing before it repeats the empty string.
    if (reader.isAt('{')) return EMPTY;
    if (reader.skip('(')) return this.#group();
    if (reader.skip('[')) return character(readClass(reader, this.#folding));
    if (reader.skip('.')) return character((code) => isDotAll! || !isLineTerminator(code, hasUnixLines!));

    if (reader.skip('^')) return anchor(isMultiline ? lineStart(hasUnixLines!) : textStart, '^');
    if (reader.skip('$')) return anchor(lineEnd(hasUnixLines!, isMultiline!), '$');
    if (reader.skip('\\A')) return anchor(textStart, '^');
    if (reader.skip('\\z')) return anchor(textEnd, '$');
    if (reader.skip('\\Z')) return anchor(lineEnd(hasUnixLines!, false), '$');
    if (reader.skip('\\b')) return anchor(wordBoundary, '\\b');
    if (reader.skip('\\B')) return anchor((text, position) => !wordBoundary(text, position), '\\B');
    if (reader.skip('\\R')) return parsePattern('\\r\\n|\\v', '').root;

    return (
      this.#reference() ?? character(readNamedSet(reader, this.#folding) ?? single(reader.character(), this.#folding))
    );
  }

  #reference(): PatternNode | undefined {
    const reader = this.#reader;
    const [, digit, name] = reader.take(/\\(?:([1-9])|k<([a-zA-Z][a-zA-Z0-9]*)>)/y) ?? [];
    if (digit === undefined && name === undefined) return undefined;

    let group = digit === undefined ? this.#groupNames.get(name!) : Number(digit);
    if (group === undefined) reader.fail(`Named capturing group <${name}> does not exist`);
    // A backreference takes further digits as long as they name an existing group.
    while (digit !== undefined && Number(`${group}${reader.peek(/\d/y)?.[0]}`) <= this.#groupCount)
      group = Number(`${group}${reader.take(/\d/y)![0]}`);
    this.#hasReferences = true;
    return { kind: 'reference', group: group!, folding: this.#folding };
  }

  #group(): PatternNode {
    const reader = this.#reader;
    const outerFlags = this.#flags;
    if (++this.#depth > MAX_DEPTH) reader.fail('Groups are nested too deeply');
    const wrap = this.#groupKind();
    const body = this.#alternatives();
    if (!reader.skip(')')) reader.fail('Unclosed group');

    this.#depth--;
    this.#flags = outerFlags;
    return wrap(body);
  }

  /** Reads what follows a `(`, and returns a function that makes the node of the group. */
  #groupKind(): (body: PatternNode) => PatternNode {
    const reader = this.#reader;
    if (reader.skip('?>')) return (body) => ({ kind: 'atomic', body });

    const [look, behind, sign] = reader.take(/\?(<?)([=!])/y) ?? [];
    const isNegated = sign === '!';
    if (behind === '<') return (body) => ({ kind: 'lookbehind', isNegated, body, maxLength: this.#maxLength(body) });
    if (look !== undefined) return (body) => ({ kind: 'lookahead', isNegated, body });

    const [, flags] = reader.take(/\?([a-zA-Z]*(?:-[a-zA-Z]*)?):/y) ?? [];
    if (flags !== undefined) {
      this.#setFlags(flags);
      return (body) => body;
    }

    const [, name] = reader.take(/\?<([a-zA-Z][a-zA-Z0-9]*)>/y) ?? [];
    if (name === undefined && reader.isAt('?')) reader.fail('Unknown group type');
    if (name !== undefined && this.#groupNames.has(name))
      reader.fail(`Named capturing group <${name}> is already defined`);
    const group = ++this.#groupCount;
    if (name !== undefined) this.#groupNames.set(name, group);
    return (body) => ({ kind: 'capture', group, body });
  }

  #setFlags(letters: string): void {
    const [unknown] = /[^idmsu-]/.exec(letters) ?? [];
    if (unknown !== undefined) this.#reader.fail(`Unknown or unsupported inline flag ${unknown}`);
    const [on = '', off = ''] = letters.split('-');
    this.#flags = [...new Set(this.#flags + on)].filter((flag) => !off.includes(flag)).join('');
  }

  #quantified(body: PatternNode): PatternNode {
    const reader = this.#reader;
    const [quantifier, symbol, least, comma, most, mode] = reader.take(/(?:([*+?])|\{(\d+)(,(\d*))?\})([?+]?)/y) ?? [];
    if (quantifier === undefined) return reader.isAt('{') ? reader.fail('Illegal repetition') : body;

    const min = symbol === undefined ? Number(least) : Number(symbol === '+');
    const isUnbounded = symbol === undefined ? most === '' : symbol !== '?';
    const bound = symbol === undefined ? Number(comma === undefined ? least : most) : 1;
    if (Math.max(min, bound) > MAX_COUNT || (!isUnbounded && bound < min)) reader.fail('Illegal repetition range');

    const max = isUnbounded ? Number.POSITIVE_INFINITY : bound;
    if (mode !== '+') return { kind: 'repetition', body, min, max, isGreedy: mode !== '?' };
    // A possessive quantifier never backtracks, neither by a whole iteration nor within an iteration.
    const once: PatternNode = body.kind === 'character' ? body : { kind: 'atomic', body };
    return { kind: 'atomic', body: { kind: 'repetition', body: once, min, max, isGreedy: true } };
  }

  /** Returns the largest number of characters that the body of a lookbehind can match. */
  #maxLength(node: PatternNode): number {
    switch (node.kind) {
      case 'character':
        return 1;
      case 'sequence':
        return node.parts.reduce((sum, part) => sum + this.#maxLength(part), 0);
      case 'alternatives':
        return Math.max(...node.parts.map((part) => this.#maxLength(part)));
      case 'capture':
      case 'atomic':
        return this.#maxLength(node.body);
      case 'anchor':
      case 'lookahead':
      case 'lookbehind':
        return 0;
      case 'repetition':
        if ((node.min === 0 && node.max === 1) || (node.body.kind === 'character' && Number.isFinite(node.max)))
          return node.max * this.#maxLength(node.body);
    }

    return this.#reader.fail('Look-behind group does not have an obvious maximum length');
  }
}

const character = (set: CharacterSet): PatternNode => ({ kind: 'character', set });
/** Creates an anchor node. `re2` is the RE2 equivalent for input without line terminators. */
const anchor = (test: Anchor, re2: string): PatternNode => ({ kind: 'anchor', anchor: test, re2 });
