/** Source: org.apache.kafka.timeline.BaseHashTable. */
import { javaHashCode } from '@skarab/base/java';

/**
 * The iteration order of the hash table behind JVM Kafka's timeline maps: by the highest bits of a Fibonacci hash,
 * newest first within a bucket.
 *
 * This class tracks only the table's capacity, which grows with the map and never shrinks.
 */
export class TimelineTableOrder {
  #capacity = 2;

  /** Call before every put. */
  onPut(sizeBefore: number): void {
    if ((sizeBefore + 1) * 0.75 > this.#capacity) this.#capacity *= 2;
  }

  /** Returns keys, given in insertion order, in iteration order. */
  sort(keys: readonly string[]): string[] {
    if (keys.length < 2) return [...keys];
    const shift = Math.clz32(this.#capacity) + 1;
    const placed = keys.map((key) => ({ key, slot: fibonacciHigh32(javaHashCode(key)) >>> shift }));
    return placed
      .reverse()
      .sort((a, b) => a.slot - b.slot)
      .map(({ key }) => key);
  }
}

/** The upper 32 bits of `hash * 0x9E3779B97F4A7C15` in 64-bit arithmetic. */
function fibonacciHigh32(hash: number): number {
  return Number(BigInt.asUintN(64, BigInt(hash) * FIBONACCI) >> 32n);
}

const FIBONACCI = -7046029254386353131n;
