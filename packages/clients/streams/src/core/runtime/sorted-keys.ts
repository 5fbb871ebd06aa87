/** A sorted set of keys. It is split into pages, so an insertion or deletion shifts at most one page of keys. */
import type { ByteKey } from '../state/byte-store.ts';

const MAX_PAGE_LENGTH = 256;

/** Returns the index of the first of the sorted `keys` that is not less than `key`. */
export function lowerBound(keys: readonly ByteKey[], key: ByteKey): number {
  let low = 0;
  let high = keys.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (keys[middle]! < key) low = middle + 1;
    else high = middle;
  }
  return low;
}

export class SortedKeys {
  /** No page is empty, unless it is the only page. */
  readonly #pages: ByteKey[][] = [[]];
  /**
   * All keys of page `i` are at most `#limits[i]`, and those of later pages are greater. The last page has no limit.
   */
  readonly #limits: ByteKey[] = [];

  add(key: ByteKey): void {
    const at = lowerBound(this.#limits, key);
    const page = this.#pages[at]!;
    const index = lowerBound(page, key);
    if (index === page.length) page.push(key);
    else if (page[index] !== key) page.splice(index, 0, key);
    if (page.length <= MAX_PAGE_LENGTH) return;
    this.#pages.splice(at + 1, 0, page.splice(MAX_PAGE_LENGTH / 2));
    this.#limits.splice(at, 0, page.at(-1)!);
  }

  delete(key: ByteKey): void {
    const at = lowerBound(this.#limits, key);
    const page = this.#pages[at]!;
    const index = lowerBound(page, key);
    if (page[index] !== key) return;
    if (index === 0) page.shift();
    else page.splice(index, 1);
    if (page.length > 0 || this.#pages.length === 1) return;
    this.#pages.splice(at, 1);
    this.#limits.splice(Math.min(at, this.#limits.length - 1), 1);
  }

  /**
   * Returns the first `limit` keys in the range `from <= key < to`. If `reverse` is set, returns the last `limit` keys
   * in descending order.
   */
  range(from: ByteKey, to: ByteKey, reverse: boolean, limit: number): ByteKey[] {
    const keys: ByteKey[] = [];
    const step = reverse ? -1 : 1;
    const start = reverse ? to : from;
    let at = lowerBound(this.#limits, start);
    let page = this.#pages[at];
    let index = lowerBound(page!, start) - (reverse ? 1 : 0);
    while (page !== undefined) {
      for (; index >= 0 && index < page.length; index += step) {
        const key = page[index]!;
        if (keys.length >= limit || (reverse ? key < from : key >= to)) return keys;
        keys.push(key);
      }
      at += step;
      page = at < 0 ? undefined : this.#pages[at];
      index = reverse ? (page?.length ?? 0) - 1 : 0;
    }
    return keys;
  }
}
