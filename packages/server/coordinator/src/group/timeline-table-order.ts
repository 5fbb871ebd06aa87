/** Source: org.apache.kafka.timeline.BaseHashTable. */
import { javaHashCode } from '@skarab/base/java';

/**
 * Reproduces the iteration order of JVM Kafka's timeline hash maps. Keys are ordered by the highest bits of their
 * Fibonacci hash. Within a bucket, the newest key comes first.
 *
 * This class tracks only the table's capacity, which grows with the map and never shrinks.
 */
export class TimelineTableOrder {
  #capacity = 2;

  /** Grows the capacity as the JVM table would. Call this before every put. */
  onPut(sizeBefore: number): void {
    if ((sizeBefore + 1) * 0.75 > this.#capacity) this.#capacity *= 2;
  }

  /** Returns the keys in the JVM table's iteration order. `keys` must be in insertion order. */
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
