/**
 * Uploads the closed files of one partition in the background. Each plan is stored before its files are uploaded. The
 * next plan is stored only after those uploads have finished.
 */
import { backoffMs, type ConcurrencyLimit, KafkaError, sleep } from '@skarab/base';
import type { Clock, Logger } from '@skarab/connector';
import type { ClosedFiles, PartitionFiles } from './core/partition-files.ts';
import type { Bucket, PlanStore } from './plan-store.ts';

/** The state and callbacks that all uploaders of a task share. */
export interface UploadContext extends Bucket {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly limit: ConcurrencyLimit;
  /** Called after each uploaded object, with its size in bytes. */
  onUploaded(size: number): void;
  /** Called with the error when a request is retried, and without one when the store responds again. */
  onRetry(error: Error | undefined): void;
  /** Called when an uploader has stopped because of a non-retriable error. */
  onFailed(error: unknown): void;
}

const MAX_BACKOFF_MS = 30_000;

export class PartitionUploader {
  readonly files: PartitionFiles;
  /**
   * Resolves when no closed files are left, or the uploader has stopped. It is undefined while the uploader is idle.
   */
  running: Promise<void> | undefined;
  readonly #uploads: UploadContext;
  readonly #plans: PlanStore;
  readonly #stop = new AbortController();

  constructor(files: PartitionFiles, plans: PlanStore, uploads: UploadContext) {
    this.files = files;
    this.#plans = plans;
    this.#uploads = uploads;
  }

  /** The memory used by open files and by closed files that are not uploaded yet, in bytes. */
  get size(): number {
    return this.files.closed.reduce((sum, { size }) => sum + size, this.files.openSize);
  }

  /** Begins to upload, if there are closed files. */
  wake(): void {
    if (this.files.closed.length > 0 && !this.#stop.signal.aborted) this.running ??= this.#run();
  }

  /** Abandons the uploads. The next owner of the partition completes them. */
  stop(): void {
    this.#stop.abort();
  }

  async #run(): Promise<void> {
    const { closed } = this.files;
    try {
      while (closed.length > 0) {
        await this.#uploads.limit.run(() => this.#upload(closed[0]!));
        closed.shift();
      }
    } catch (error) {
      if (!this.#stop.signal.aborted) this.#uploads.onFailed(error);
      this.stop();
    }
    this.running = undefined;
  }

  async #upload({ plan, files }: ClosedFiles): Promise<void> {
    const { signal } = this.#stop;
    if (plan !== undefined) await this.#withRetries(() => this.#plans.replace(plan, signal));
    for (const [key, writer] of files.flatMap((file) => file.objects())) {
      const parts = await writer.finish();
      const { size } = await this.#withRetries(() => this.#uploads.store.put(key, parts, { signal }));
      this.#uploads.onUploaded(size);
    }
  }

  async #withRetries<Result>(call: () => Promise<Result>): Promise<Result> {
    const { clock, logger, settings } = this.#uploads;
    const { signal } = this.#stop;
    for (let failures = 0; ; failures++) {
      signal.throwIfAborted();
      try {
        const result = await call();
        this.#uploads.onRetry(undefined);
        return result;
      } catch (error) {
        if (signal.aborted || !(error instanceof KafkaError && error.retriable)) throw error;
        logger.warn({ error: error.message, failures }, 'an upload has failed, retrying');
        this.#uploads.onRetry(error);
        await sleep(
          clock,
          backoffMs({ initialMs: settings['s3.retry.backoff.ms'], maxMs: MAX_BACKOFF_MS }, failures),
          signal,
        );
      }
    }
  }
}
