/**
 * Schedules downloads, and limits how many run at once and how much memory they use. Downloads that a reader waits for
 * have priority over prefetches.
 */

export interface QueuedDownload {
  /** The memory that the download needs, in bytes. */
  readonly size: number;
  /** Performs the download. Never rejects. */
  run(): Promise<void>;
}

/**
 * Prefetches may use only this fraction of the limits on the number and memory of downloads. The rest is reserved for
 * readers that are waiting.
 */
const AHEAD_SHARE = 3 / 4;
const MAX_AHEAD_LENGTH = 256;

export class DownloadQueue {
  readonly #maxCount: number;
  readonly #maxSize: number;
  readonly #demanded = new Set<QueuedDownload>();
  readonly #ahead = new Set<QueuedDownload>();
  readonly #running = new Set<Promise<void>>();
  #runningSize = 0;

  /** A download that is larger than `maxSize` still runs, but only when no other download is running. */
  constructor(maxCount: number, maxSize: number) {
    this.#maxCount = maxCount;
    this.#maxSize = maxSize;
  }

  get acceptsAhead(): boolean {
    return this.#ahead.size < MAX_AHEAD_LENGTH;
  }

  get isIdle(): boolean {
    return this.#running.size === 0;
  }

  add(download: QueuedDownload, isDemanded: boolean): void {
    (isDemanded ? this.#demanded : this.#ahead).add(download);
    this.#start();
  }

  /** Promotes a queued prefetch to high priority, because a reader now waits for it. */
  demand(download: QueuedDownload): void {
    if (this.#ahead.delete(download)) this.add(download, true);
  }

  async whenIdle(): Promise<void> {
    while (!this.isIdle) await Promise.all(this.#running);
  }

  #start(): void {
    for (;;) {
      const [queue, share] = this.#demanded.size > 0 ? [this.#demanded, 1] : [this.#ahead, AHEAD_SHARE];
      const [next] = queue;
      if (next === undefined) return;
      const fits = this.#running.size < share * this.#maxCount && this.#runningSize + next.size <= this.#maxSize;
      if (!fits && !this.isIdle) return;
      queue.delete(next);
      this.#runningSize += next.size;
      const running = next.run().then(() => {
        this.#running.delete(running);
        this.#runningSize -= next.size;
        this.#start();
      });
      this.#running.add(running);
    }
  }
}
