/**
 * Regular expressions with Java's semantics. Users copy such patterns from Kafka's tools and configurations.
 *
 * JavaScript reads many Java patterns differently, without an error: `\Qkeep.me\E` becomes `Qkeep.meE`, and `\p{Alpha}`
 * becomes `p{Alpha}`. So a user's pattern is never passed to `RegExp`. Source: java.util.regex.Pattern, Matcher.
 */
import { Matcher } from './matcher.ts';
import { type ParsedPattern, parsePattern } from './parser.ts';
import { PatternSyntaxError } from './pattern-reader.ts';
import { toRe2 } from './re2-syntax.ts';

interface JavaPatternOptions {
  /** `Pattern.CASE_INSENSITIVE`. Default: false. */
  readonly ignoreCase?: boolean;
}

/**
 * A compiled pattern. These constructs are rejected: the flags `x`, `U` and `c`, `\G`, `\X`, `\N`, Unicode blocks, and
 * a lookbehind with a repeated group or without a maximum length.
 *
 * Every method that matches throws a `PatternLimitError` if an input needs more than about two million steps.
 *
 * @example
 * const pattern = new JavaPattern('(?<name>\\p{Alpha}+)-\\d++');
 * pattern.test('orders-1'); // true
 * pattern.replaceFirst('orders-1', 'old.${name}'); // 'old.orders'
 */
export class JavaPattern {
  /** The pattern as it was given. */
  readonly source: string;
  readonly #parsed: ParsedPattern;
  readonly #matcher: Matcher;

  /** @throws SyntaxError if the pattern is invalid or not supported. */
  constructor(source: string, { ignoreCase = false }: JavaPatternOptions = {}) {
    this.source = source;
    this.#parsed = parsePattern(source, ignoreCase ? 'i' : '');
    this.#matcher = new Matcher(this.#parsed);
  }

  /** The number of capturing groups. */
  get groupCount(): number {
    return this.#parsed.groupCount;
  }

  /** Returns whether the pattern matches the whole text, like Java's `Matcher.matches`. */
  test(text: string): boolean {
    this.#matcher.reset(text);
    return this.#matcher.find(0, true);
  }

  /** Returns whether the pattern matches anywhere in the text, like Java's `Matcher.find`. */
  isFoundIn(text: string): boolean {
    return this.#matchesIn(text).next().done !== true;
  }

  /**
   * Replaces the first match. `$1` and `${name}` stand for groups, and a backslash escapes the next character.
   *
   * @throws SyntaxError if the pattern matches, and the replacement is invalid.
   */
  replaceFirst(text: string, replacement: string): string {
    return this.#replace(text, replacement, 1);
  }

  /** Like `replaceFirst`, for all matches. */
  replaceAll(text: string, replacement: string): string {
    return this.#replace(text, replacement, Number.POSITIVE_INFINITY);
  }

  /** Splits the text at the matches, and drops trailing empty parts, like Java's `String.split`. */
  split(text: string): string[] {
    const parts: string[] = [];
    let position = 0;
    for (const [start, end] of this.#matchesIn(text)) {
      if (end === 0) continue;
      parts.push(text.slice(position, start));
      position = end!;
    }
    if (parts.length === 0) return [text];

    parts.push(text.slice(position));
    return parts.slice(0, parts.findLastIndex((part) => part !== '') + 1);
  }

  /** @throws SyntaxError if a replacement is invalid, or names a group that the pattern lacks. */
  checkReplacement(replacement: string): void {
    this.#expand(replacement, () => '');
  }

  /**
   * Translates the pattern into an RE2 expression that matches the same topic names.
   *
   * @throws SyntaxError if RE2 cannot express the pattern.
   */
  toTopicRe2(): string {
    return toRe2(this.#parsed.root);
  }

  /** Returns the pattern as it was given. */
  toString(): string {
    return this.source;
  }

  /** Yields the start and the end of each group of each match. */
  *#matchesIn(text: string): Generator<readonly number[]> {
    const matcher = this.#matcher;
    matcher.reset(text);
    for (let from = 0; matcher.find(from, false); ) {
      const [start, end] = matcher.bounds as [number, number];
      yield matcher.bounds;
      from = end > start ? end : end + ((text.codePointAt(end) ?? 0) > 0xffff ? 2 : 1);
    }
  }

  #replace(text: string, replacement: string, limit: number): string {
    let result = '';
    let position = 0;
    for (const bounds of this.#matchesIn(text).take(limit)) {
      const textOf = (group: number): string => text.slice(bounds[2 * group], bounds[2 * group + 1]);
      result += text.slice(position, bounds[0]) + this.#expand(replacement, textOf);
      position = bounds[1]!;
    }
    return result + text.slice(position);
  }

  #expand(replacement: string, textOf: (group: number) => string): string {
    const { groupCount, groupNames } = this.#parsed;
    return replacement.replace(
      /\\(.)|\$(\d+)|\$\{(\w*)\}|[\\$]/gs,
      (found, escaped?: string, digits = '', name = '') => {
        if (escaped !== undefined) return escaped;
        // Take as many digits as still name an existing group: with two groups, `$12` is group 1 followed by "2".
        let length = 1;
        while (length < digits.length && Number(digits.slice(0, length + 1)) <= groupCount) length++;
        const group = digits === '' ? groupNames.get(name) : Number(digits.slice(0, length));
        if (group === undefined || group > groupCount)
          throw new PatternSyntaxError(`The regular expression has no group ${found}`);
        return textOf(group) + digits.slice(length);
      },
    );
  }
}
