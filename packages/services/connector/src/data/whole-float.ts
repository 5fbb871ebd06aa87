/** Floating-point numbers without a schema. */

/**
 * A global symbol that makes `instanceof` work across copies of this package, because a plugin may bundle its own copy.
 */
const BRAND = Symbol.for('skarab.WholeFloat');

/**
 * A floating-point number that has no fraction and no schema, such as the `1.0` in JSON. As a plain number it would
 * become the integer `1`. `Number(value)` and `JSON.stringify` unwrap it.
 *
 * @example
 * WholeFloat.orNumber(1); // WholeFloat { value: 1 }
 * WholeFloat.orNumber(1.5); // 1.5
 */
export class WholeFloat {
  /** The number. */
  readonly value: number;

  private constructor(value: number) {
    this.value = value;
  }

  static {
    Object.defineProperty(WholeFloat.prototype, BRAND, { value: true });
    Object.defineProperty(WholeFloat, Symbol.hasInstance, {
      value: (value: unknown) => typeof value === 'object' && value !== null && BRAND in value,
    });
  }

  /**
   * Returns the schemaless representation of a floating-point number: a `WholeFloat` if it has no fraction, and
   * otherwise the number itself.
   */
  static orNumber(value: number): WholeFloat | number {
    return Number.isSafeInteger(value) ? new WholeFloat(value) : value;
  }

  /** Returns the number, for arithmetic. */
  valueOf(): number {
    return this.value;
  }

  /** Returns the number, for `JSON.stringify`. */
  toJSON(): number {
    return this.value;
  }

  /** Formats the number with a trailing `.0`, such as `1.0`. */
  toString(): string {
    return this.value.toFixed(1);
  }
}
