/**
 * An in-memory metadata log with controllable flushes and simulated crashes.
 */
import { assert, type StorageError } from '@skarab/base';
import { iterateBatches } from '@skarab/records';
import type { OffsetAndEpoch } from '../core/offset-and-epoch.ts';
import type { RaftLog } from '../ports.ts';

interface StoredBatch {
  readonly baseOffset: number;
  readonly endOffset: number;
  readonly epoch: number;
  readonly bytes: Uint8Array;
}

/** The first offset of an epoch. */
export interface EpochStart {
  readonly epoch: number;
  readonly startOffset: number;
}

interface PendingFlush {
  /**
   * The log end offset when `flush` was called. The callback reports this offset even if the log has been truncated
   * since.
   */
  readonly reportedEndOffset: number;
  endOffset: number;
  readonly onFlushed: (error: StorageError | null, endOffset: number) => void;
}

/**
 * Finds the latest of `epochs` that is not greater than `epoch`. Returns that epoch with its end offset, or null if
 * there is no such epoch. `endOffset` is the log end offset.
 */
export function endOffsetOfEpoch(
  epochs: readonly EpochStart[],
  epoch: number,
  endOffset: number,
): OffsetAndEpoch | null {
  if (epoch === epochs.at(-1)?.epoch) return { offset: endOffset, epoch };
  const higher = epochs.find((known) => known.epoch > epoch);
  if (higher === undefined) return null;
  const floor = epochs.findLast((known) => known.epoch <= epoch);
  return { offset: higher.startOffset, epoch: floor?.epoch ?? epoch };
}

/** A log whose flushed batches survive `crash`. */
export class MemoryRaftLog implements RaftLog {
  startOffset = 0;
  highWatermark = 0;
  /** Whether flushes complete by themselves, in a microtask; otherwise they wait for `completeFlush`. */
  flushesAutomatically = true;
  #epochs: EpochStart[] = [];
  #batches: StoredBatch[] = [];
  #durableEndOffset = 0;
  /**
   * The batches that were durable before a truncation. They are kept because the truncation itself is durable only
   * after the next flush. Null if there was no such truncation.
   */
  #durableBeforeTruncation: readonly StoredBatch[] | null = null;
  #flushes: PendingFlush[] = [];

  /** Epochs in ascending order. */
  get epochs(): readonly EpochStart[] {
    return this.#epochs;
  }

  get endOffset(): number {
    return this.#batches.at(-1)?.endOffset ?? this.startOffset;
  }

  get lastEpoch(): number {
    return this.#epochs.at(-1)?.epoch ?? 0;
  }

  get sizeInBytes(): number {
    return this.#batches.reduce((sum, { bytes }) => sum + bytes.length, 0);
  }

  get pendingFlushes(): number {
    return this.#flushes.length;
  }

  append(batch: Uint8Array, epoch: number): void {
    this.appendFetched(batch, epoch);
  }

  appendFetched(batches: Uint8Array, epoch: number): void {
    for (const batch of iterateBatches(batches)) {
      const { baseOffset, nextOffset: endOffset, partitionLeaderEpoch, position, sizeInBytes } = batch;
      assert(baseOffset === this.endOffset, 'the batch must start at the log end offset');
      assert(partitionLeaderEpoch <= epoch && partitionLeaderEpoch >= this.lastEpoch, 'epochs must not decrease');
      if (partitionLeaderEpoch > this.lastEpoch) this.beginEpoch(partitionLeaderEpoch, baseOffset);
      const bytes = batch.bytes.slice(position, position + sizeInBytes);
      this.#batches.push({ baseOffset, endOffset, epoch: partitionLeaderEpoch, bytes });
    }
  }

  flush(onFlushed: (error: StorageError | null, endOffset: number) => void): void {
    const { endOffset } = this;
    this.#flushes.push({ reportedEndOffset: endOffset, endOffset, onFlushed });
    if (this.flushesAutomatically) queueMicrotask(() => this.completeFlush());
  }

  /** Completes the oldest pending flush, or fails it with `error`. */
  completeFlush(error: StorageError | null = null): void {
    const flush = this.#flushes.shift();
    if (flush === undefined) return;
    if (error === null) {
      this.#durableEndOffset = Math.max(this.#durableEndOffset, flush.endOffset);
      this.#durableBeforeTruncation = null;
    }
    flush.onFlushed(error, flush.reportedEndOffset);
  }

  read(offset: number, maxBytes: number): Uint8Array {
    assert(offset >= this.startOffset && offset <= this.endOffset, `offset ${offset} is not in the metadata log`);
    const chunks: Uint8Array[] = [];
    let size = 0;
    for (let i = this.#indexOf(offset); i < this.#batches.length; i++) {
      const { bytes } = this.#batches[i]!;
      if (size > 0 && size + bytes.length > maxBytes) break;
      chunks.push(bytes);
      size += bytes.length;
    }
    return new Uint8Array(Buffer.concat(chunks));
  }

  updateHighWatermark(offset: number): void {
    this.highWatermark = offset;
  }

  beginEpoch(epoch: number, startOffset: number): void {
    if (this.lastEpoch === epoch) return;
    this.#epochs = [...this.#epochs.filter((known) => known.startOffset < startOffset), { epoch, startOffset }];
  }

  endOffsetForEpoch(epoch: number): OffsetAndEpoch | null {
    return endOffsetOfEpoch(this.#epochs, epoch, this.endOffset);
  }

  truncateTo(offset: number): void {
    this.#durableBeforeTruncation ??= this.#durableBatches();
    this.#batches = this.#batches.filter(({ endOffset }) => endOffset <= offset);
    this.#epochs = this.#epochs.filter(({ startOffset }) => startOffset < offset);
    this.#limitFlushes(offset);
  }

  deleteBefore(offset: number): void {
    this.startOffset = Math.max(this.startOffset, offset);
    this.#batches = this.#batches.filter((batch) => batch.endOffset > this.startOffset);
    this.#truncateEpochsFromStart();
  }

  truncateFullyAndStartAt(offset: number): void {
    this.#batches = [];
    this.#epochs = [];
    this.#durableBeforeTruncation = null;
    this.startOffset = offset;
    this.#limitFlushes(offset);
    this.#durableEndOffset = offset;
  }

  async close(): Promise<void> {}

  /** Everything before this offset survives a power loss, unless the log has been truncated since the last flush. */
  get durableEndOffset(): number {
    return this.#durableEndOffset;
  }

  /** Simulates a power loss. Returns a new log that has only the data that would survive it. */
  crash<Log extends MemoryRaftLog = MemoryRaftLog>(survivor: Log = new MemoryRaftLog() as Log): Log {
    survivor.startOffset = this.startOffset;
    for (const { bytes, epoch, endOffset } of this.#durableBeforeTruncation ?? this.#durableBatches()) {
      if (endOffset > this.startOffset) survivor.append(bytes, epoch);
    }
    survivor.#durableEndOffset = survivor.endOffset;
    return survivor;
  }

  #durableBatches(): readonly StoredBatch[] {
    return this.#batches.filter(({ endOffset }) => endOffset <= this.#durableEndOffset);
  }

  #limitFlushes(offset: number): void {
    this.#durableEndOffset = Math.min(this.#durableEndOffset, offset);
    for (const flush of this.#flushes) flush.endOffset = Math.min(flush.endOffset, offset);
  }

  #truncateEpochsFromStart(): void {
    const last = this.#epochs.findLastIndex(({ startOffset }) => startOffset <= this.startOffset);
    if (last < 0) return;
    const { epoch } = this.#epochs[last]!;
    this.#epochs = [{ epoch, startOffset: this.startOffset }, ...this.#epochs.slice(last + 1)];
  }

  /** Returns the index of the batch that contains `offset`. */
  #indexOf(offset: number): number {
    let low = 0;
    let high = this.#batches.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#batches[middle]!.endOffset <= offset) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
