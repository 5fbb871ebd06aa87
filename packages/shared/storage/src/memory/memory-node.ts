/**
 * The directories and file contents of a storage in memory.
 *
 * Views that were handed out never change: an overwrite or a truncation copies the content to a new buffer first.
 */

/** The content of one file. */
export class MemoryNode {
  #buffer: Uint8Array = new Uint8Array(0);
  size = 0;
  modifiedMs: number;

  constructor(nowMs: number) {
    this.modifiedMs = nowMs;
  }

  /** Returns the available bytes of a range as a view that never changes. */
  view(position: number, length: number): Uint8Array {
    const end = Math.min(position + length, this.size);
    return this.#buffer.subarray(Math.min(position, end), end);
  }

  /** Overwrites and extends the content; fills a gap with zeros. */
  write(bytes: Uint8Array, position: number): void {
    const end = position + bytes.length;
    if (position < this.size) this.#move(Math.max(end, this.size));
    else if (end > this.#buffer.length) this.#move(Math.max(end, 2 * this.#buffer.length, 256));
    this.#buffer.set(bytes, position);
    this.size = Math.max(this.size, end);
  }

  /** Truncates the content, or extends it with zeros. */
  truncate(size: number): void {
    this.size = Math.min(size, this.size);
    this.#move(size);
    this.size = size;
  }

  /** Returns a node with the same content. The bytes are shared until one of the nodes changes them. */
  copy(): MemoryNode {
    const copy = new MemoryNode(this.modifiedMs);
    // The copy gets no spare capacity, so that an append to it reallocates instead of writing into the shared buffer.
    copy.#buffer = this.#buffer.subarray(0, this.size);
    copy.size = this.size;
    return copy;
  }

  #move(capacity: number): void {
    const buffer = new Uint8Array(capacity);
    buffer.set(this.#buffer.subarray(0, this.size));
    this.#buffer = buffer;
  }
}

export class MemoryDirectory {
  readonly entries = new Map<string, MemoryDirectory | MemoryNode>();

  /** The size of all files in this directory and below. */
  get size(): number {
    let size = 0;
    for (const entry of this.entries.values()) size += entry.size;
    return size;
  }

  /** Returns a directory with copies of all entries. */
  copy(): MemoryDirectory {
    const copy = new MemoryDirectory();
    for (const [name, entry] of this.entries) copy.entries.set(name, entry.copy());
    return copy;
  }
}
