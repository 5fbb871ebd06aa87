/**
 * MurmurHash3 (x64, 128 bits) with the seed that Kafka Streams uses. It computes on pairs of 32-bit integers, because
 * bigint is many times slower.
 */
import { Buffer } from 'node:buffer';
import { writeInt32 } from '@skarab/base';

const SEED = 104729;

/** A mutable 64-bit integer. */
class Word {
  high: number;
  low: number;

  constructor(high: number, low: number) {
    this.high = high | 0;
    this.low = low | 0;
  }

  /** Loads eight little-endian bytes starting at `from`. Bytes past the end of the array count as zeros. */
  load(bytes: Uint8Array, from: number): this {
    this.high = this.low = 0;
    for (let at = Math.min(from + 8, bytes.length) - 1; at >= from; at--) {
      this.high = (this.high << 8) | (this.low >>> 24);
      this.low = (this.low << 8) | bytes[at]!;
    }
    return this;
  }

  add({ high, low }: Word): this {
    const sum = (this.low >>> 0) + (low >>> 0);
    this.high = (this.high + high + (sum > 0xffff_ffff ? 1 : 0)) | 0;
    this.low = sum | 0;
    return this;
  }

  multiply({ high, low }: Word): this {
    const a = this.low >>> 0;
    const carry = Math.floor((a * (low >>> 16) + Math.floor((a * (low & 0xffff)) / 0x1_0000)) / 0x1_0000);
    this.high = (carry + Math.imul(this.high, low) + Math.imul(a, high)) | 0;
    this.low = Math.imul(a, low);
    return this;
  }

  xor({ high, low }: Word): this {
    this.high ^= high;
    this.low ^= low;
    return this;
  }

  /** Rotates left. `bits` must not be 0 or 32. */
  rotate(bits: number): this {
    const high = bits < 32 ? this.high : this.low;
    const low = bits < 32 ? this.low : this.high;
    this.high = (high << bits) | (low >>> -bits);
    this.low = (low << bits) | (high >>> -bits);
    return this;
  }

  /** Computes `x ^= x >>> 33`. */
  fold(): this {
    this.low ^= this.high >>> 1;
    return this;
  }
}

const C1 = new Word(0x87c37b91, 0x114253d5);
const C2 = new Word(0x4cf5ad43, 0x2745937f);
const FIVE = new Word(0, 5);
const N1 = new Word(0, 0x52dce729);
const N2 = new Word(0, 0x38495ab5);
const F1 = new Word(0xff51afd7, 0xed558ccd);
const F2 = new Word(0xc4ceb9fe, 0x1a85ec53);

/** Returns the 128-bit hash as two big-endian 64-bit words. */
export function murmur3(bytes: Uint8Array): Uint8Array {
  const first = new Word(0, SEED);
  const second = new Word(0, SEED);
  const block = new Word(0, 0);
  for (let at = 0; at < bytes.length; at += 16) {
    const isWhole = at + 16 <= bytes.length;
    first.xor(block.load(bytes, at).multiply(C1).rotate(31).multiply(C2));
    if (isWhole) first.rotate(27).add(second).multiply(FIVE).add(N1);
    second.xor(
      block
        .load(bytes, at + 8)
        .multiply(C2)
        .rotate(33)
        .multiply(C1),
    );
    if (isWhole) second.rotate(31).add(first).multiply(FIVE).add(N2);
  }

  const size = new Word(0, bytes.length);
  second.add(first.xor(size).add(second.xor(size)));
  for (const word of [first, second]) word.fold().multiply(F1).fold().multiply(F2).fold();
  second.add(first.add(second));
  const hash = Buffer.allocUnsafe(16);
  for (const [index, half] of [first.high, first.low, second.high, second.low].entries())
    writeInt32(hash, 4 * index, half);
  return hash;
}
