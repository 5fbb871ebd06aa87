/**
 * The interface for randomness, so that runs can be repeated with the same seed.
 *
 * Pure state machines receive a `Random`; only the code that wires up a process uses the system's.
 */

/** Returns `length` random bytes. */
export type RandomBytes = (length: number) => Uint8Array;

/** The source of randomness. */
export interface Random {
  /** Returns a float in [0, 1). */
  next(): number;
  /** Returns an integer in [0, bound). */
  int(bound: number): number;
  /** Returns `length` random bytes. */
  bytes: RandomBytes;
}

/** Returns a seeded generator (mulberry32): fast and repeatable, but not cryptographically secure. */
export function seededRandom(seed: number): Random {
  let state = seed >>> 0;
  const next = (): number => {
    state = (state + 0x6d2b79f5) >>> 0;
    let t = state;
    t = Math.imul(t ^ (t >>> 15), t | 1);
    t ^= t + Math.imul(t ^ (t >>> 7), t | 61);
    return ((t ^ (t >>> 14)) >>> 0) / 4294967296;
  };
  return {
    next,
    int: (bound) => Math.floor(next() * bound),
    bytes: (length) => {
      const bytes = new Uint8Array(length);
      for (let i = 0; i < length; i++) bytes[i] = Math.floor(next() * 256);
      return bytes;
    },
  };
}
