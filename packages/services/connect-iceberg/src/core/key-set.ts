/** The keys that a batch changes, each with a value. It tells which files can contain one of them. */
import { type ContentFile, metricOf } from './manifest.ts';
import { compareScalars, decodeScalar, tupleKey } from './scalars.ts';
import type { Column, Scalar } from './types.ts';

/** The estimated memory for each part of a key, in bytes. */
const PART_SIZE = 80;

/** Returns a value that a `Map` can compare. */
export const identityOf = (key: readonly unknown[]): unknown =>
  key.length === 1 && typeof key[0] !== 'object' ? key[0] : tupleKey(key);

export class KeySet {
  /** The address of each key's latest row, by `identityOf`. It is null if the key is deleted. */
  readonly addresses = new Map<unknown, number | null>();
  /** The estimated memory, in bytes. */
  size = 0;
  readonly #columns: readonly Column[];
  readonly #values: Scalar[][];
  #isSorted = true;

  constructor(columns: readonly Column[]) {
    this.#columns = columns;
    this.#values = columns.map(() => []);
  }

  set(given: readonly Scalar[], address: number | null): void {
    // A string may be a slice that keeps the text of its whole record in memory.
    const key = given.map((part) => (typeof part === 'string' ? structuredClone(part) : part));
    const { size } = this.addresses;
    if (this.addresses.set(identityOf(key), address).size === size) return;
    for (const [index, part] of key.entries()) {
      this.#values[index]!.push(part);
      this.size += PART_SIZE + 2 * ((part as string).length ?? 0);
    }
    this.#isSorted = false;
  }

  /** A missing bound excludes nothing. Writers disagree about the order of UUIDs, so their bounds are ignored. */
  mayBeIn({ lower_bounds, upper_bounds }: ContentFile): boolean {
    return this.#columns.every(({ id, type }, index) => {
      const min = metricOf(lower_bounds, id);
      const max = metricOf(upper_bounds, id);
      if (min === undefined || max === undefined || type === 'uuid') return true;
      return this.hasBetween(index, decodeScalar(type as string, min), decodeScalar(type as string, max));
    });
  }

  /** Whether a key has a value from `min` to `max` in its column `index`. */
  hasBetween(index: number, min: Scalar, max: Scalar): boolean {
    if (!this.#isSorted) for (const values of this.#values) values.sort(compareScalars);
    this.#isSorted = true;

    const values = this.#values[index]!;
    let low = 0;
    let high = values.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (compareScalars(values[middle]!, min) < 0) low = middle + 1;
      else high = middle;
    }
    return low < values.length && compareScalars(values[low]!, max) <= 0;
  }
}
