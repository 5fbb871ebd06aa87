/**
 * Sorts sets of strings in the order of Java's HashSet, for identical error messages and checksums.
 *
 * Source: java.util.HashMap, which iterates over buckets by spread hash, in insertion order within each.
 */
import { listToText } from './java-text.ts';

/** Prints `[a, b]` like a HashSet. `sizedFor` is the number of elements for which it was created; 0 if it grew as needed. */
export function hashSetToText(names: Iterable<string>, sizedFor = 0): string {
  return listToText(inHashSetOrder(names, sizedFor));
}

/** Returns the distinct names in the order in which a HashSet iterates over them. */
export function inHashSetOrder(names: Iterable<string>, sizedFor = 0): string[] {
  const distinct = [...new Set(names)];
  const smallest = Math.max(Math.trunc(sizedFor / 0.75) + 1, Math.ceil(distinct.length / 0.75), 16);
  const capacity = 2 ** Math.ceil(Math.log2(smallest));
  const bucket = (name: string): number => spreadHash(name) & (capacity - 1);
  return distinct.sort((a, b) => bucket(a) - bucket(b));
}

function spreadHash(text: string): number {
  let hash = 0;
  for (let i = 0; i < text.length; i++) hash = (Math.imul(31, hash) + text.charCodeAt(i)) | 0;
  return hash ^ (hash >>> 16);
}
