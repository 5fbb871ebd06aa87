/**
 * This broker's local copy of the state in one partition of `__remote_log_metadata`. The state is saved to a snapshot
 * file.
 */
import { type Clock, KafkaError, type Logger, StorageError, TimeSlice, type Uuid } from '@skarab/base';
import { iterateBatches } from '@skarab/records';
import type { Storage } from '@skarab/storage';
import { MetadataState } from '../core/metadata-state.ts';
import type { TopicIdPartition } from '../core/remote-segment.ts';

export interface MetadataPartitionOptions {
  readonly storage: Storage;
  /** The log directory in which the snapshots are kept. JVM Kafka ignores unknown files in a log directory. */
  readonly logDir: string;
  /**
   * Called when the remote segments of partition `at` have changed. `at` is omitted if any partition may have changed,
   * or if the state is no longer ready.
   */
  readonly onChanged: (at?: TopicIdPartition) => void;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** A snapshot is written after this many records, which bounds what a restarted broker must replay. */
const RECORDS_PER_SNAPSHOT = 2000;
const ADVICE = 'run skarab verify-storage to see whether segments are missing from it';

export class MetadataPartition {
  readonly index: number;
  /** The ID of the metadata topic. */
  readonly topicId: Uuid;
  readonly #options: MetadataPartitionOptions;
  readonly #path: string;
  readonly #waiting = new Set<{ readonly offset: number; readonly resolve: () => void }>();
  #state: MetadataState;
  /**
   * The high watermark of the metadata partition at the time when this broker began to read it; undefined until it is
   * known.
   */
  #readyOffset: number | undefined;
  #snapshotOffset: number;
  #saving = Promise.resolve();

  constructor(index: number, topicId: Uuid, options: MetadataPartitionOptions) {
    this.index = index;
    this.topicId = topicId;
    this.#options = options;
    this.#path = `${options.logDir}/remote-log-metadata.${index}.snapshot`;
    this.#state = this.#load() ?? new MetadataState();
    this.#snapshotOffset = this.#state.nextOffset;
  }

  get state(): MetadataState {
    return this.#state;
  }

  /** True once the state includes every record that this broker may have relied on before its restart. */
  get isReady(): boolean {
    return this.#state.nextOffset >= (this.#readyOffset ?? Number.POSITIVE_INFINITY);
  }

  /**
   * True if the partition's start offset and high watermark must be passed to `onBounds` before more records are
   * fetched.
   */
  get needsBounds(): boolean {
    return this.#readyOffset === undefined;
  }

  onOutOfRange(): void {
    this.#readyOffset = undefined;
  }

  /**
   * Called if the metadata partition has diverged: it no longer has the last record that this broker applied, though it
   * may have a different record at that offset.
   */
  onDiverged(): void {
    const fields = { partition: this.index, offset: this.#state.nextOffset };
    this.#options.logger.error(fields, `the metadata of remote segments has lost records; ${ADVICE}`);
    this.#startOver();
  }

  /** Called with the metadata partition's log start offset and high watermark, as its leader reported them. */
  onBounds(startOffset: number, endOffset: number): void {
    const fields = { partition: this.index, offset: this.#state.nextOffset, startOffset, endOffset };
    const { logger, onChanged } = this.#options;
    if (this.#state.nextOffset > endOffset) this.onDiverged();
    if (this.#state.nextOffset < startOffset) {
      logger.warn(fields, `metadata of remote segments was deleted before this broker had read it; ${ADVICE}`);
      // Metadata records were deleted before this broker read them. The missed records may have announced the deletion
      // of any segment, so the whole state is discarded.
      this.#startOver();
    }
    this.#state.nextOffset = Math.max(this.#state.nextOffset, startOffset);
    this.#readyOffset = endOffset;
    if (this.isReady) onChanged();
  }

  /**
   * Applies fetched batches, and yields to the event loop in between.
   *
   * @throws CorruptDataError if a batch is damaged.
   */
  async apply(bytes: Uint8Array): Promise<void> {
    const { onChanged, clock } = this.#options;
    const state = this.#state;
    const wasReady = this.isReady;
    const slice = new TimeSlice(clock);
    const changed = new Set<TopicIdPartition | undefined>();

    for (const batch of iterateBatches(bytes)) {
      batch.ensureValid();
      for (const { offset, value } of batch.isControlBatch ? [] : batch.records()) {
        // Skip records that were already applied from an earlier fetch, for example from another leader.
        if (offset < state.nextOffset) continue;
        changed.add(this.#applyRecord(offset, value ?? new Uint8Array()));
        state.nextOffset = offset + 1;
      }
      if (batch.nextOffset >= state.nextOffset) state.lastEpoch = batch.partitionLeaderEpoch;
      state.nextOffset = Math.max(state.nextOffset, batch.nextOffset);
      if (slice.isOver) await slice.renew();
    }

    if (!this.isReady) return;
    for (const at of wasReady ? changed : [undefined]) onChanged(at);
    for (const { offset, resolve } of this.#waiting) if (offset < state.nextOffset) resolve();
    if (Math.abs(state.nextOffset - this.#snapshotOffset) >= RECORDS_PER_SNAPSHOT) void this.save();
  }

  /** Resolves once the record at `offset` has been applied. If `signal` is aborted first, rejects with its reason. */
  async whenApplied(offset: number, signal: AbortSignal): Promise<void> {
    if (this.isReady && offset < this.#state.nextOffset) return;
    signal.throwIfAborted();
    const { promise, resolve } = Promise.withResolvers<void>();
    const waiter = { offset, resolve };
    const wake = () => resolve();
    this.#waiting.add(waiter);
    signal.addEventListener('abort', wake);
    await promise;
    this.#waiting.delete(waiter);
    signal.removeEventListener('abort', wake);
    signal.throwIfAborted();
  }

  /** Writes a snapshot, unless the last snapshot is still current. A failed write only makes the next start slower. */
  save(): Promise<void> {
    const { storage, logger } = this.#options;
    if (this.#state.nextOffset === this.#snapshotOffset) return this.#saving;
    this.#snapshotOffset = this.#state.nextOffset;
    this.#saving = this.#saving
      .then(() => storage.replaceFileDurably(this.#path, this.#state.toSnapshot(this.topicId)))
      .catch((error: Error) => logger.warn({ file: this.#path, error: error.message }, 'cannot write a snapshot'));
    return this.#saving;
  }

  #startOver(): void {
    this.#state = new MetadataState();
    this.#snapshotOffset = -1;
    this.#readyOffset = undefined;
    this.#options.onChanged();
  }

  /**
   * Applies one record, or skips it if it cannot be decoded. Any client with write permission can produce to the
   * metadata topic, and such a record must not stop tiering permanently.
   */
  #applyRecord(offset: number, value: Uint8Array): TopicIdPartition | undefined {
    try {
      return this.#state.apply(value);
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error;
      const fields = { partition: this.index, offset, error: error.message };
      this.#options.logger.error(fields, 'skipping a record that is not valid remote segment metadata');
      return undefined;
    }
  }

  #load(): MetadataState | undefined {
    try {
      const bytes = this.#options.storage.readFile(this.#path);
      return bytes === null ? undefined : MetadataState.fromSnapshot(bytes, this.topicId);
    } catch (error) {
      if (error instanceof StorageError) return undefined;
      throw error;
    }
  }
}
