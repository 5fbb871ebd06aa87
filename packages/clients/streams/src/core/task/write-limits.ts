/** The size of a record without its key, value and headers, in a batch of its own. It is rounded up. */
const RECORD_OVERHEAD = 128;

/**
 * What the changelogs are known to accept. A changelog record cannot be skipped once its store has changed, so a task
 * checks these limits first, and the record that would exceed them goes to the error handler.
 */
export class WriteLimits {
  /** Changelogs reject the timestamps up to `tooOldMs`, and those from `tooNewMs` on. */
  tooOldMs = -1;
  tooNewMs = Number.POSITIVE_INFINITY;
  readonly #maxSize: number;
  readonly #maxSizes = new Map<string, number>();

  /** `maxSize` is the limit of all topics, in bytes. */
  constructor(maxSize: number = Number.POSITIVE_INFINITY) {
    this.#maxSize = maxSize;
  }

  maxSizeOf(topic: string): number {
    return this.#maxSizes.size === 0 ? this.#maxSize : (this.#maxSizes.get(topic) ?? this.#maxSize);
  }

  lowerMaxSize(topic: string, size: number): void {
    this.#maxSizes.set(topic, Math.min(size, this.maxSizeOf(topic)));
  }

  /** @throws RangeError if a record with `size` bytes of key, value and headers is too large for the changelog. */
  checkSize(changelog: string, size: number): void {
    if (size + RECORD_OVERHEAD <= this.maxSizeOf(changelog)) return;
    throw new RangeError(
      `an entry of ${size} bytes is too large for ${changelog}; raise producer.maxRequestSize and max.message.bytes of that topic`,
    );
  }

  acceptsTimestamp(timestamp: number): boolean {
    return timestamp > this.tooOldMs && timestamp < this.tooNewMs;
  }

  /** @throws RangeError if the changelogs would reject this timestamp. */
  checkTimestamp(timestamp: number): void {
    if (this.acceptsTimestamp(timestamp)) return;
    const setting = `message.timestamp.${timestamp >= this.tooNewMs ? 'after' : 'before'}.max.ms`;
    throw new RangeError(`the changelogs reject the timestamp ${timestamp}; correct it, or raise their ${setting}`);
  }
}
