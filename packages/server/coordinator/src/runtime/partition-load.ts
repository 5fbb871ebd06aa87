/**
 * Loads one partition. The host calls `replay` for each batch, and then `complete` or `fail`.
 *
 * Only records above the high watermark can still be reverted, so the timeline tracks only their changes. A load is
 * superseded if this broker resigns from the partition or starts to load it again. A superseded load ignores further
 * calls. Source: org.apache.kafka.coordinator.common.runtime.CoordinatorLoaderImpl.
 */
import { CorruptDataError, type Logger } from '@skarab/base';
import { ControlRecordType, parseControlRecordType, type RecordBatch } from '@skarab/records';
import type { CoordinatorRecordSerde, CoordinatorShard } from './coordinator-shard.ts';
import type { Timeline } from './timeline.ts';

export interface PartitionLoadOptions {
  readonly shard: CoordinatorShard<unknown>;
  readonly serde: CoordinatorRecordSerde<unknown>;
  readonly timeline: Timeline;
  readonly logger: Logger;
  readonly onEnded: (isComplete: boolean, nowMs: number) => void;
}

export class PartitionLoad {
  readonly #options: PartitionLoadOptions;
  #isEnded = false;

  constructor(options: PartitionLoadOptions) {
    this.#options = options;
  }

  /** True if the load has ended or was superseded; the host should stop reading. */
  get isCancelled(): boolean {
    return this.#isEnded;
  }

  /**
   * Replays the next batch of the log; `highWatermark` may increase between calls.
   *
   * @throws CorruptDataError for a record that cannot be decoded; the host then calls `fail`.
   */
  replay(batch: RecordBatch, highWatermark: number): void {
    if (this.#isEnded) return;
    const { timeline } = this.#options;
    timeline.commitTo(highWatermark);
    for (const { offset, key, value } of batch.records()) {
      timeline.advanceTo(offset);
      if (key === null) throw new CorruptDataError(`coordinator record at offset ${offset} has no key`);
      if (batch.isControlBatch) this.#replayControl(key, batch.producerId);
      else this.#replayRecord(key, value, offset, batch);
    }
    timeline.advanceTo(batch.nextOffset);
  }

  #replayRecord(key: Uint8Array, value: Uint8Array | null, offset: number, batch: RecordBatch): void {
    const { serde, shard, logger } = this.#options;
    const record = serde.decode(key, value);
    if (typeof record === 'number') logger.warn({ offset, recordType: record }, 'ignoring a record of an unknown type');
    else shard.replay(record, { offset, producerId: batch.producerId });
  }

  #replayControl(key: Uint8Array, producerId: number): void {
    const type = parseControlRecordType(key);
    if (type === ControlRecordType.ABORT || type === ControlRecordType.COMMIT)
      this.#options.shard.replayEndTransactionMarker(producerId, type === ControlRecordType.COMMIT);
  }

  /** Ends the load at the end of the log. The partition is served as soon as everything that was read is committed. */
  complete(highWatermark: number, logEndOffset: number, nowMs: number): void {
    if (this.#isEnded) return;
    this.#isEnded = true;
    const { timeline } = this.#options;
    timeline.advanceTo(logEndOffset);
    timeline.commitTo(Math.min(highWatermark, logEndOffset));
    this.#options.onEnded(true, nowMs);
  }

  /** Reports that the log cannot be read: the partition stays unavailable until the next election. */
  fail(nowMs: number): void {
    if (this.#isEnded) return;
    this.#isEnded = true;
    this.#options.onEnded(false, nowMs);
  }

  /** For the runtime only: marks the load as superseded. */
  cancel(): void {
    this.#isEnded = true;
  }
}
