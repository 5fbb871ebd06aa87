/**
 * A binary heap. Equal items leave it in the same order as they leave `java.util.PriorityQueue`. The assignors of
 * streams groups rely on that order.
 */
export class PriorityQueue<T> {
  readonly #heap: T[] = [];
  readonly #isBefore: (a: T, b: T) => boolean;

  /** Orders the items by `keyOf`, and breaks ties with `tieOf`. */
  constructor(keyOf: (item: T) => number, tieOf: (item: T) => number = () => 0) {
    this.#isBefore = (a, b) => (keyOf(a) === keyOf(b) ? tieOf(a) < tieOf(b) : keyOf(a) < keyOf(b));
  }

  get size(): number {
    return this.#heap.length;
  }

  /** All items, in no particular order. */
  get items(): readonly T[] {
    return this.#heap;
  }

  add(item: T): void {
    const heap = this.#heap;
    let at = heap.length;
    while (at > 0) {
      const parent = (at - 1) >>> 1;
      if (!this.#isBefore(item, heap[parent]!)) break;
      heap[at] = heap[parent]!;
      at = parent;
    }
    heap[at] = item;
  }

  /** Returns the least item; undefined if the queue is empty. */
  peek(): T | undefined {
    return this.#heap[0];
  }

  /** Removes and returns the least item; undefined if the queue is empty. */
  poll(): T | undefined {
    const heap = this.#heap;
    const least = heap[0];
    const last = heap.pop();
    if (heap.length === 0 || last === undefined) return least;
    let at = 0;
    while (at < heap.length >>> 1) {
      let child = 2 * at + 1;
      if (child + 1 < heap.length && this.#isBefore(heap[child + 1]!, heap[child]!)) child++;
      if (!this.#isBefore(heap[child]!, last)) break;
      heap[at] = heap[child]!;
      at = child;
    }
    heap[at] = last;
    return least;
  }

  /** Removes all items for which `isKept` returns false. */
  retain(isKept: (item: T) => boolean): void {
    for (const item of this.#heap.splice(0)) if (isKept(item)) this.add(item);
  }
}
