/**
 * Caches the results of comparisons, so that recursive and shared schemas are compared only once.
 *
 * A comparison that reaches itself again assumes that the recursive part is compatible, so only the other parts decide
 * the result.
 */
import { getOrInsert } from '@skarab/base';
import type { Incompatibility } from './incompatibility.ts';

/**
 * The deepest nesting of comparisons on the call stack. A deeper comparison restarts from an empty stack (see
 * `TooDeep`).
 */
const MAX_DEPTH = 300;
const MAX_COMPARISONS = 50_000;
/** The maximum total number of steps for all searches for matching types and properties. */
const MAX_STEPS = 1_000_000;
const MAX_REPORTED = 100;

/** The schemas have too many combinations to be compared. */
export class TooComplexError extends Error {
  override readonly name = 'TooComplexError';
}

/**
 * Returns whether an error means that the schemas are too complex to compare. That includes a RangeError, which means
 * that the stack overflowed or that a call had too many arguments.
 */
export function isTooComplex(error: unknown): boolean {
  return error instanceof TooComplexError || error instanceof RangeError;
}

interface Comparison {
  readonly key: string;
  readonly compare: () => readonly Incompatibility[];
  /** The result, or undefined while the comparison is running. */
  found: readonly Incompatibility[] | undefined;
  /** True if a recursive comparison has assumed that this comparison finds no incompatibility. */
  isAssumed: boolean;
}

/**
 * Thrown to unwind the stack when a comparison is nested too deeply. The enclosing comparisons run again once its
 * result is known.
 */
class TooDeep {
  readonly comparison: Comparison;

  constructor(comparison: Comparison) {
    this.comparison = comparison;
  }
}

export class Comparisons {
  readonly #ids = new Map<unknown, number>();
  /** All comparisons, in the order in which they began. */
  readonly #comparisons = new Map<string, Comparison>();
  #depth = 0;
  #count = 0;
  #steps = 0;

  /**
   * Returns the result of `compare`, or of an earlier call for the same objects.
   *
   * @throws TooComplexError
   */
  compare(schemas: readonly unknown[], compare: () => readonly Incompatibility[]): readonly Incompatibility[] {
    const key = schemas.map((schema) => this.#idOf(schema)).join();
    const known = this.#comparisons.get(key);
    if (known !== undefined) {
      if (known.found === undefined) known.isAssumed = true;
      return known.found ?? [];
    }
    if (++this.#count > MAX_COMPARISONS) throw new TooComplexError();
    const comparison: Comparison = { key, compare, found: undefined, isAssumed: false };
    this.#comparisons.set(key, comparison);
    if (this.#depth === 0) return this.#runOutermost(comparison);
    if (this.#depth === MAX_DEPTH) throw new TooDeep(comparison);
    try {
      return this.#run(comparison);
    } catch (error) {
      this.#comparisons.delete(key);
      throw error;
    }
  }

  /**
   * Charges `steps` to the work limit `MAX_STEPS`.
   *
   * @throws TooComplexError if the limit is exceeded.
   */
  search(steps: number): void {
    this.#steps += steps;
    if (this.#steps > MAX_STEPS) throw new TooComplexError();
  }

  #runOutermost(outermost: Comparison): readonly Incompatibility[] {
    const pending = [outermost];
    for (let current = pending.at(-1); current !== undefined; current = pending.at(-1)) {
      try {
        this.#run(current);
        pending.pop();
      } catch (error) {
        if (!(error instanceof TooDeep)) throw error;
        pending.push(error.comparison);
      }
    }
    return outermost.found!;
  }

  #run(comparison: Comparison): readonly Incompatibility[] {
    this.#depth++;
    try {
      const found = [...new Set(comparison.compare())].slice(0, MAX_REPORTED);
      comparison.found = found;
      // This comparison found an incompatibility, but a recursive use of it had assumed that there is none. Drop the
      // cached results that may rely on that wrong assumption, so that another branch of a union does not reuse them.
      if (comparison.isAssumed && found.length > 0) this.#forgetAfter(comparison.key);
      return found;
    } finally {
      this.#depth--;
    }
  }

  #forgetAfter(key: string): void {
    let isAfter = false;
    for (const other of this.#comparisons.keys()) {
      if (isAfter) this.#comparisons.delete(other);
      isAfter ||= other === key;
    }
  }

  #idOf(schema: unknown): number {
    return getOrInsert(this.#ids, schema, () => this.#ids.size);
  }
}
