/**
 * The S3 sink task. It keeps the buffered files of all its partitions within `s3.buffer.max.bytes`, and rotates files
 * when they are due.
 */
import { ConcurrencyLimit, KafkaError, partitionName, type Timer, withDeadline } from '@skarab/base';
import {
  DataError,
  type PartitionOffset,
  RetriableError,
  type SinkRecord,
  type SinkTask,
  type SinkTaskContext,
  type TopicPartition,
} from '@skarab/connector';
import { type ObjectStore, ObjectStoreError } from '@skarab/object-store';
import { type FileLayout, PartitionFiles } from './core/partition-files.ts';
import { PartitionUploader, type UploadContext } from './partition-uploader.ts';
import { PlanStore } from './plan-store.ts';
import type { s3Settings } from './s3-settings.ts';

const CONCURRENT_UPLOADS = 8;
/**
 * The maximum time that `put` waits for free memory, and that `flush` waits for uploads. It is short, because the
 * worker must keep polling its consumer.
 */
const UPLOAD_WAIT_MS = 3000;

export class S3SinkTask implements SinkTask {
  readonly #context: SinkTaskContext<typeof s3Settings>;
  readonly #layout: FileLayout;
  readonly #uploads: UploadContext;
  /** The uploader of each partition. It is created when the partition's first record arrives. */
  readonly #partitions = new Map<string, PartitionUploader>();
  readonly #release: () => void;
  #timer: { readonly atMs: number; readonly timer: Timer } | undefined;
  #failure: unknown;
  /**
   * Whether another task has replaced one of this task's plans. This task must then rewind to the committed offsets.
   */
  #isSuperseded = false;

  /** `release` frees the resources of the formats, such as the Parquet thread. */
  constructor(
    context: SinkTaskContext<typeof s3Settings>,
    store: ObjectStore,
    layout: FileLayout,
    release: () => void,
  ) {
    const { settings, name, clock, logger, metrics } = context;
    let fileCount = 0;
    let byteCount = 0;
    this.#context = context;
    this.#layout = layout;
    this.#release = release;

    this.#uploads = {
      store,
      settings,
      name,
      clock,
      logger,
      limit: new ConcurrencyLimit(CONCURRENT_UPLOADS),
      onUploaded: (size) => {
        fileCount++;
        byteCount += size;
      },
      onRetry: (error) => context.reportStall('upload', error && `An upload is being retried: ${error.message}`),
      onFailed: (error) => {
        if (error instanceof ObjectStoreError && error.code === 'CONFLICT') this.#isSuperseded = true;
        else this.#failure ??= error;
        context.requestCommit();
      },
    };

    metrics.counter('s3_sink_uploaded_files_total', 'Files that were uploaded.', () => fileCount);
    metrics.counter('s3_sink_uploaded_bytes_total', 'Bytes of the files that were uploaded.', () => byteCount);
    metrics.gauge('s3_sink_buffered_bytes', 'Memory of the files that are not uploaded yet.', () => this.#size());
  }

  /**
   * Adds records to their files. If it throws `RetriableError`, it has added none of them, so the worker can retry the
   * same list.
   */
  async put(records: readonly SinkRecord[]): Promise<void> {
    await this.#recoverPartitions(records);
    await this.#makeRoom();
    const nowMs = this.#context.clock.nowMs();
    for (const record of records) {
      try {
        this.#partitions.get(partitionName(record.origin))!.files.add(record, nowMs);
      } catch (error) {
        if (!(error instanceof DataError)) throw error;
        this.#context.reject(record, error);
      }
    }
    void this.#wake();
  }

  /**
   * Waits briefly for uploads, and returns the offsets that are safe to commit.
   *
   * Open files are not closed, even before a revocation, because every rebalance would then create small files. The
   * next owner reads their records again.
   */
  async flush(offsets: readonly PartitionOffset[], isLast: boolean): Promise<PartitionOffset[]> {
    const nowMs = this.#context.clock.nowMs();
    for (const position of offsets)
      this.#partitions.get(partitionName(position))?.files.advance(position.offset, nowMs);
    await this.#awaitUploads(Promise.all(this.#wake()));
    if (this.#isSuperseded && !isLast) {
      this.#isSuperseded = false;
      throw new RetriableError('Another task has written files of a partition that this task owns');
    }
    return offsets.map((position) => {
      const files = this.#partitions.get(partitionName(position))?.files;
      if (files !== undefined) this.#reportSkipped(position, files);
      return { ...position, offset: files?.pendingOffset ?? position.offset };
    });
  }

  onRevoked(partitions: readonly TopicPartition[]): void {
    for (const partition of partitions) {
      this.#partitions.get(partitionName(partition))?.stop();
      this.#partitions.delete(partitionName(partition));
    }
    this.#uploads.onRetry(undefined);
  }

  close(): void {
    this.#timer?.timer.cancel();
    for (const uploader of this.#partitions.values()) uploader.stop();
    this.#uploads.store.close();
    this.#release();
  }

  /** Reads the plans of the partitions that have no uploader yet. */
  async #recoverPartitions(records: readonly SinkRecord[]): Promise<void> {
    const wanted = new Map<string, TopicPartition>();
    for (const { origin } of records)
      if (!this.#partitions.has(partitionName(origin))) wanted.set(partitionName(origin), origin);
    for (const [name, partition] of wanted) {
      const plans = new PlanStore(this.#uploads, partition);
      const found = await plans.find(this.#context.signal).catch((error: unknown) => {
        throw error instanceof KafkaError && error.retriable ? new RetriableError(error.message) : error;
      });
      this.#partitions.set(name, new PartitionUploader(new PartitionFiles(this.#layout, found), plans, this.#uploads));
    }
  }

  /**
   * Frees memory in two steps:
   *
   * 1. Closes the largest files, until open files use at most half of the memory limit.
   * 2. Waits for uploads while the limit is exceeded.
   *
   * If nothing is uploading, it does not wait. The memory then belongs to files that are being rebuilt from a previous
   * owner's plan, and these files need more records to finish.
   */
  async #makeRoom(): Promise<void> {
    const maxSize = this.#layout.settings['s3.buffer.max.bytes'];
    const open = [...this.#partitions.values()].map(({ files }) => ({
      files,
      size: files.canClose ? files.openSize : 0,
    }));
    let excess = open.reduce((sum, { size }) => sum + size, -maxSize / 2);
    for (const { files, size } of excess > 0 ? open.sort((a, b) => b.size - a.size) : []) {
      files.close();
      excess -= size;
      if (excess <= 0) break;
    }
    if (this.#failure !== undefined) throw this.#failure;
    for (let running = this.#wake(); this.#size() > maxSize && running.length > 0; running = this.#wake())
      if (!(await this.#awaitUploads(Promise.race(running))))
        throw new RetriableError(
          'The memory for files is full (s3.buffer.max.bytes), because uploads are slow or fail',
        );
  }

  /**
   * Waits up to `UPLOAD_WAIT_MS`, and returns false on a timeout.
   *
   * @throws the error that stopped an uploader.
   */
  async #awaitUploads(uploads: Promise<unknown>): Promise<boolean> {
    const hasEnded = await withDeadline(
      this.#context.clock,
      UPLOAD_WAIT_MS,
      uploads.then(() => true),
      () => false,
    );
    if (this.#failure !== undefined) throw this.#failure;
    return hasEnded;
  }

  /** Starts uploading closed files, and sets the timer for the next rotation. Returns the running uploads. */
  #wake(): Promise<void>[] {
    const running: Promise<void>[] = [];
    let atMs = Number.POSITIVE_INFINITY;
    for (const uploader of this.#partitions.values()) {
      uploader.wake();
      if (uploader.running !== undefined) running.push(uploader.running);
      atMs = Math.min(atMs, uploader.files.dueMs);
    }
    if (atMs < (this.#timer?.atMs ?? Number.POSITIVE_INFINITY)) {
      const { clock } = this.#context;
      this.#timer?.timer.cancel();
      const timer = clock.after(Math.max(0, atMs - clock.nowMs()), () => {
        this.#timer = undefined;
        this.#context.requestCommit();
      });
      this.#timer = { atMs, timer };
    }
    return running;
  }

  #size(): number {
    return this.#partitions.values().reduce((sum, { size }) => sum + size, 0);
  }

  #reportSkipped({ topic, partition }: TopicPartition, files: PartitionFiles): void {
    if (files.skippedCount === 0) return;
    this.#context.logger.info(
      { topic, partition, count: files.skippedCount },
      'skipped records that are already in the bucket; to write them again, reset the offsets through the REST API',
    );
    files.skippedCount = 0;
  }
}
