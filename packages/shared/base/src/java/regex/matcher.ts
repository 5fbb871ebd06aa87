/**
 * Translates the tree of a pattern into functions that match it by backtracking, in the same order as Java.
 *
 * JavaScript's own regex engine cannot be used instead. It forgets groups between iterations, lacks possessive
 * quantifiers and scoped flags in Node 22, and can only be stopped by a timer. This matcher limits the number of steps
 * of each match, so that a pattern such as `(a|a){1,99}b` fails in the same way on every machine, however busy the
 * machine is.
 */
import { fold } from './character-sets.ts';
import type { ParsedPattern, PatternNode, Repetition } from './parser.ts';

/** Thrown when matching an input needs more steps than the limit allows. */
export class PatternLimitError extends Error {
  override readonly name = 'PatternLimitError';
}

/** Returns whether the rest of the pattern matches from this position on. */
type Step = (position: number) => boolean;

/**
 * The step limit, which takes some tens of milliseconds to reach. Matching a topic name usually needs a few hundred
 * steps.
 */
const MAX_STEPS = 2_000_000;
const MORE_STEPS_PER_CHARACTER = 100;
const UNSET = -1;

export class Matcher {
  /** The start and the end of each group of the last match; -1 if the group has not matched. Group 0 is the match. */
  bounds: number[] = [];
  readonly #parsed: ParsedPattern;
  readonly #first: Step;
  /** For each repetition in the pattern, the input positions at which another iteration has already failed to match. */
  readonly #deadEnds: Set<number>[] = [];
  #text = '';
  #isWhole = false;
  #stepsLeft = 0;

  constructor(parsed: ParsedPattern) {
    this.#parsed = parsed;
    const accept: Step = (position) => {
      this.bounds[1] = position;
      return !this.#isWhole || position === this.#text.length;
    };
    this.#first = this.#translate(parsed.root, accept, !parsed.hasReferences);
  }

  /** Starts matching a new input. All matches in it share one step limit. */
  reset(text: string): void {
    this.#text = text;
    this.#stepsLeft = MAX_STEPS + MORE_STEPS_PER_CHARACTER * text.length;
  }

  /**
   * Looks for the first match at or after the position `from`. With `isWhole`, the pattern must match the whole input.
   *
   * @throws PatternLimitError
   */
  find(from: number, isWhole: boolean): boolean {
    this.#isWhole = isWhole;
    for (const positions of this.#deadEnds) positions.clear();
    try {
      for (let start = from; start <= (isWhole ? 0 : this.#text.length); start = this.#after(start)) {
        this.bounds = new Array<number>(2 * this.#parsed.groupCount + 2).fill(UNSET);
        this.bounds[0] = start;
        if (this.#first(start)) return true;
      }
      return false;
    } catch (error) {
      // A RangeError is a stack overflow: each iteration of a group takes room on the stack, as in Java.
      throw error instanceof RangeError ? tooComplex() : error;
    }
  }

  /** `isMemoryless` is true if the outcome of `next` depends only on the input position. */
  #translate(node: PatternNode, next: Step, isMemoryless: boolean): Step {
    switch (node.kind) {
      case 'character':
        return (position) => this.#has(node.set, position) && next(this.#after(position));
      case 'anchor':
        return (position) => node.anchor(this.#text, position) && next(position);
      case 'sequence':
        return node.parts.reduceRight((rest, part) => this.#translate(part, rest, isMemoryless), next);
      case 'alternatives': {
        const parts = node.parts.map((part) => this.#translate(part, next, isMemoryless));
        return (position) => parts.some((part) => this.#spend() && part(position));
      }
      case 'capture':
        return this.#capture(node.group, (close) => this.#translate(node.body, close, isMemoryless), next);
      case 'reference':
        return (position) => {
          const end = this.#afterCopy(node, position);
          return end !== UNSET && next(end);
        };
      case 'repetition':
        return node.body.kind === 'character'
          ? this.#run(node, node.body.set, next)
          : this.#loop(node, next, isMemoryless);
      default:
        return this.#lookaround(node, next);
    }
  }

  #capture(group: number, bodyBefore: (close: Step) => Step, next: Step): Step {
    let start = UNSET;
    const body = bodyBefore((position) => {
      const oldStart = this.bounds[2 * group]!;
      const oldEnd = this.bounds[2 * group + 1]!;
      this.bounds.splice(2 * group, 2, start, position);
      if (next(position)) return true;
      this.bounds.splice(2 * group, 2, oldStart, oldEnd);
      return false;
    });

    return (position) => {
      const outerStart = start;
      start = position;
      const isMatch = body(position);
      start = outerStart;
      return isMatch;
    };
  }

  /** Translates the repetition of a single character, which needs no recursion. */
  #run({ min, max, isGreedy }: Repetition, set: (codePoint: number) => boolean, next: Step): Step {
    return (start) => {
      let position = start;
      let count = 0;
      for (; ; count++) {
        if (!isGreedy && count >= min && next(position)) return true;
        if (count === max || !this.#has(set, position)) break;
        position = this.#after(position);
      }
      for (; isGreedy && count >= min; count--) {
        if (this.#spend() && next(position)) return true;
        position = this.#before(position);
      }
      return false;
    };
  }

  /**
   * Translates a general repetition. Like Java, it remembers failed positions where it can, so `(a+)+b` takes
   * polynomial instead of exponential time.
   */
  #loop({ body: node, min, max, isGreedy }: Repetition, next: Step, isMemoryless: boolean): Step {
    const deadEnds = isMemoryless && !Number.isFinite(max) ? new Set<number>() : undefined;
    if (deadEnds !== undefined) this.#deadEnds.push(deadEnds);
    /** The iteration that is being matched. */
    let current = { count: 0, start: UNSET };

    const iterate = (count: number, position: number): boolean => {
      if (count === max || (count >= min && deadEnds?.has(position) === true)) return false;
      const outer = current;
      current = { count: count + 1, start: position };
      const isMatch = this.#spend() && body(position);
      current = outer;
      if (!isMatch && count >= min) deadEnds?.add(position);
      return isMatch;
    };

    const choose = (count: number, position: number): boolean => {
      if (count < min) return iterate(count, position);
      return isGreedy ? iterate(count, position) || next(position) : next(position) || iterate(count, position);
    };

    // An empty iteration ends the loop.
    const body = this.#translate(
      node,
      (position) => (position > current.start ? choose(current.count, position) : next(position)),
      false,
    );
    return (position) => choose(0, position);
  }

  /**
   * Translates a lookaround or an atomic group. Its body matches only once: a failure later in the pattern never
   * backtracks into it.
   */
  #lookaround(node: Extract<PatternNode, { kind: 'atomic' | 'lookahead' | 'lookbehind' }>, next: Step): Step {
    let end = UNSET;
    const body = this.#translate(
      node.body,
      (position) => {
        if (node.kind === 'atomic') end = position;
        return node.kind !== 'lookbehind' || position === end;
      },
      false,
    );

    const matchesBehind = (position: number, maxLength: number): boolean => {
      end = position;
      for (
        let [start, length] = [position, 0];
        start >= 0 && length <= maxLength;
        length++, start = this.#before(start)
      )
        if (this.#spend() && body(start)) return true;
      return false;
    };

    return (position) => {
      const before = [...this.bounds];
      const isFound = node.kind === 'lookbehind' ? matchesBehind(position, node.maxLength) : body(position);
      if (node.kind === 'atomic' ? isFound && next(end) : isFound !== node.isNegated && next(position)) return true;
      this.bounds = before;
      return false;
    };
  }

  /**
   * Matches a backreference. Returns the position after the repeated text of the group, or -1 if the input does not
   * repeat that text here.
   */
  #afterCopy({ group, folding }: Extract<PatternNode, { kind: 'reference' }>, start: number): number {
    const [from = UNSET, to = UNSET] = this.bounds.slice(2 * group, 2 * group + 2);
    let position = from === UNSET ? UNSET : start;
    for (let at = from; at < to && position !== UNSET; at = this.#after(at)) {
      const wanted = fold(this.#text.codePointAt(at)!, folding);
      position = this.#has((found) => fold(found, folding) === wanted, position) ? this.#after(position) : UNSET;
    }
    return position;
  }

  #has(set: (codePoint: number) => boolean, position: number): boolean {
    return this.#spend() && position < this.#text.length && set(this.#text.codePointAt(position)!);
  }

  #after(position: number): number {
    return position + ((this.#text.codePointAt(position) ?? 0) > 0xffff ? 2 : 1);
  }

  #before(position: number): number {
    return position - ((this.#text.codePointAt(position - 2) ?? 0) > 0xffff ? 2 : 1);
  }

  #spend(): true {
    if (--this.#stepsLeft < 0) throw tooComplex();
    return true;
  }
}

function tooComplex(): PatternLimitError {
  return new PatternLimitError(
    'A regular expression takes too long. Remove repetitions within repetitions, such as (a+)+.',
  );
}
