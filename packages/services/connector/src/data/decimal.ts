/** An exact decimal number. Source: java.math.BigDecimal. */

import { Buffer } from 'node:buffer';
import { bigDecimalToText } from '@skarab/base/java';
import { DataError } from '../contract/errors.ts';

const DECIMAL = /^([+-]?)(?=\.?\d)(\d*)(?:\.(\d*))?(?:[eE]([+-]?\d{1,9}))?$/;
/**
 * The limit on zero padding, so that a huge exponent in a small record cannot exhaust memory. PostgreSQL's numbers have
 * at most 131,072 + 16,383 digits.
 */
const MAX_ZEROS = 200_000;
/**
 * A global symbol that makes `instanceof` work across copies of this package, because a plugin may bundle its own copy.
 */
const BRAND = Symbol.for('skarab.Decimal');

/**
 * The number `unscaled` × 10^-`scale`.
 *
 * @example
 * Decimal.parse('12.50'); // Decimal { unscaled: 1250n, scale: 2 }
 */
export class Decimal {
  /** The unscaled value: all digits, without the decimal point. */
  readonly unscaled: bigint;
  /**
   * How many digits follow the decimal point. A negative scale stands for that many trailing zeros, which `unscaled`
   * omits.
   */
  readonly scale: number;

  /** Creates a decimal from its unscaled value and scale, without normalizing. */
  constructor(unscaled: bigint, scale: number) {
    this.unscaled = unscaled;
    this.scale = scale;
  }

  static {
    Object.defineProperty(Decimal.prototype, BRAND, { value: true });
    Object.defineProperty(Decimal, Symbol.hasInstance, {
      value: (value: unknown) => typeof value === 'object' && value !== null && BRAND in value,
    });
  }

  /**
   * Parses a string such as `-12.50` or `1E+3`, and keeps its scale.
   *
   * @throws DataError
   */
  static parse(text: string): Decimal {
    const match = DECIMAL.exec(text);
    if (match === null) throw new DataError(`${text.slice(0, 100)} is not a decimal number`);
    const [, sign, whole, fraction = '', exponent = '0'] = match;
    return new Decimal(BigInt(`${sign}${whole}${fraction}`), fraction.length - Number(exponent));
  }

  /**
   * Reads the unscaled value from big-endian two's complement.
   *
   * @throws DataError if there are no bytes.
   */
  static fromBytes(bytes: Uint8Array, scale: number): Decimal {
    if (bytes.length === 0) throw new DataError('Zero length BigInteger');
    const hex = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('hex');
    return new Decimal(BigInt.asIntN(8 * bytes.length, BigInt(`0x${hex}`)), scale);
  }

  /** Returns the unscaled value in big-endian two's complement, in as few bytes as possible. */
  toBytes(): Buffer {
    const { unscaled } = this;
    const magnitude = (unscaled < 0n ? ~unscaled : unscaled).toString(16);
    const needsRoomForSign = magnitude.length % 2 === 0 && magnitude[0]! >= '8';
    const size = Math.ceil(magnitude.length / 2) + (needsRoomForSign ? 1 : 0);
    const hex = unscaled < 0n ? BigInt.asUintN(8 * size, unscaled).toString(16) : magnitude;
    return Buffer.from(hex.padStart(2 * size, '0'), 'hex');
  }

  /**
   * Returns the same number with another scale.
   *
   * @throws DataError if that would drop digits other than zeros.
   */
  withScale(scale: number): Decimal {
    if (scale === this.scale) return this;
    const factor = 10n ** BigInt(checkedZeros(Math.abs(scale - this.scale)));
    if (scale > this.scale) return new Decimal(this.unscaled * factor, scale);
    if (this.unscaled % factor !== 0n) throw new DataError(`${this} does not fit the scale ${scale} without rounding`);
    return new Decimal(this.unscaled / factor, scale);
  }

  /**
   * Returns all digits without an exponent, such as `0.00000001`.
   *
   * @throws DataError if that takes more than 200,000 zeros.
   */
  toPlainString(): string {
    const [sign, digits] = this.#parts();
    const zeros = checkedZeros(Math.abs(this.scale));
    if (this.scale <= 0) return digits === '0' ? digits : `${sign}${digits}${'0'.repeat(zeros)}`;
    const padded = digits.padStart(zeros + 1, '0');
    return `${sign}${padded.slice(0, -zeros)}.${padded.slice(-zeros)}`;
  }

  /**
   * Prints the number as Java does, which uses an exponent for a negative scale and for very small numbers, such as
   * `1E-8`.
   */
  toString(): string {
    return bigDecimalToText(this.unscaled, BigInt(this.scale));
  }

  #parts(): [sign: string, digits: string] {
    return this.unscaled < 0n ? ['-', String(-this.unscaled)] : ['', String(this.unscaled)];
  }
}

function checkedZeros(count: number): number {
  if (count > MAX_ZEROS) throw new DataError(`A decimal number would need ${count} zeros; the limit is ${MAX_ZEROS}`);
  return count;
}
