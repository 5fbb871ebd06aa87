/**
 * The metadata of a node: the image after all replayed records (`tip`), and the image up to the last committed record
 * (`stable`).
 *
 * The active controller applies its own records before they are committed, so that the next decision sees them. Standby
 * controllers and brokers apply committed records only. Each batch is replayed once, and its delta is kept until it may
 * be published:
 *
 * - Each replayed batch adds a step, which is a delta and the image that results from it. The newest image is `tip`.
 * - `commitTo(offset)` advances `stable` over the committed steps, and returns their deltas.
 * - After a loss of leadership, `revert` drops the uncommitted steps. Images are immutable, so there is nothing else to
 *   undo.
 *
 * A whole metadata transaction (KIP-868) is one delta. An aborted transaction changes only the offset.
 * Source: org.apache.kafka.image.loader.MetadataBatchLoader, org.apache.kafka.controller.OffsetControlManager.
 */
import { assert, CorruptDataError, type Steps } from '@skarab/base';
import { MetadataDelta } from './delta/metadata-delta.ts';
import { EMPTY_IMAGE, type MetadataImage } from './image/metadata-image.ts';
import type { MetadataProvenance } from './image/provenance.ts';
import type { MetadataRecord } from './record/metadata-record.ts';

/** A batch of the metadata log with its decoded records. A control batch has no metadata records. */
export interface MetadataBatch {
  readonly baseOffset: number;
  readonly lastOffset: number;
  readonly epoch: number;
  readonly appendTimestampMs: number;
  readonly sizeInBytes: number;
  readonly records: readonly MetadataRecord[];
}

/** A step from one image to the next. */
export interface MetadataUpdate {
  readonly kind: 'log' | 'snapshot';
  readonly delta: MetadataDelta;
  readonly image: MetadataImage;
  /** Size of the log records in the step; 0 for snapshots. */
  readonly sizeInBytes: number;
}

/** Records of a snapshot to replay before yielding to the event loop. */
const RECORDS_PER_TURN = 500;

export class MetadataStateMachine {
  #stable: MetadataImage = EMPTY_IMAGE;
  #tip: MetadataImage = EMPTY_IMAGE;
  /** Uncommitted steps after `stable`, oldest first. */
  #pending: MetadataUpdate[] = [];
  /** The changes since the last step. They cover more than one batch only while a transaction is open. */
  #delta = new MetadataDelta(EMPTY_IMAGE);
  #deltaBytes = 0;
  #transactionStartOffset = -1;

  /** The image after all replayed records. */
  get tip(): MetadataImage {
    return this.#tip;
  }

  /** The image after the last committed step. */
  get stable(): MetadataImage {
    return this.#stable;
  }

  /** Offset of the BeginTransactionRecord of the open transaction, or -1. */
  get transactionStartOffset(): number {
    return this.#transactionStartOffset;
  }

  /**
   * Replays a batch. Returns the delta from the previous tip to the new tip, or null if a transaction record splits the
   * batch into several deltas.
   *
   * @throws CorruptDataError for records that contradict the current state.
   */
  apply(batch: MetadataBatch): MetadataDelta | null {
    let isOneDelta = this.#transactionStartOffset === -1;
    for (const [index, record] of batch.records.entries()) {
      if (this.#replayTransaction(record, batch, index)) isOneDelta = false;
      else this.#delta.replay(record);
    }
    this.#deltaBytes += batch.sizeInBytes;
    const delta = this.#delta;
    const provenance = provenanceAt(batch, batch.lastOffset, true);
    this.#tip = delta.apply(provenance);
    if (this.#transactionStartOffset === -1) this.#completeStep();
    return isOneDelta ? delta : null;
  }

  /**
   * Replaces all metadata with the contents of a snapshot. The generator yields between records, and the images change
   * only after the last record.
   */
  *loadSnapshot(records: Iterable<MetadataRecord>, provenance: MetadataProvenance): Steps<MetadataUpdate> {
    const delta = new MetadataDelta(this.#stable);
    let count = 0;
    for (const record of records) {
      delta.replay(record);
      if (++count % RECORDS_PER_TURN === 0) yield;
    }
    delta.finishSnapshot();
    const image = delta.apply(provenance);
    this.#stable = image;
    this.revert();
    return { kind: 'snapshot', delta, image, sizeInBytes: 0 };
  }

  /** Advances `stable` to the committed `offset`; returns the steps in between, oldest first. */
  commitTo(offset: number): readonly MetadataUpdate[] {
    const count = this.#pending.findIndex(({ image }) => image.provenance.lastContainedOffset > offset);
    const committed = this.#pending.splice(0, count === -1 ? this.#pending.length : count);
    this.#stable = committed.at(-1)?.image ?? this.#stable;
    return committed;
  }

  /** Drops all uncommitted steps. */
  revert(): void {
    this.#pending = [];
    this.#tip = this.#stable;
    this.#transactionStartOffset = -1;
    this.#startDelta();
  }

  #completeStep(): void {
    const image = this.#tip;
    this.#pending.push({ kind: 'log', delta: this.#delta, image, sizeInBytes: this.#deltaBytes });
    this.#startDelta();
  }

  #startDelta(): void {
    this.#delta = new MetadataDelta(this.#tip);
    this.#deltaBytes = 0;
  }

  /** Tracks the boundaries of metadata transactions. Returns true if `record` begins, ends or aborts a transaction. */
  #replayTransaction(record: MetadataRecord, batch: MetadataBatch, index: number): boolean {
    switch (record.type) {
      case 'BeginTransactionRecord':
        if (this.#transactionStartOffset !== -1)
          throw new CorruptDataError('BeginTransactionRecord inside a metadata transaction');
        this.#transactionStartOffset = batch.baseOffset + index;
        // The earlier records of this batch form a step of their own. That step ends in the middle of a batch, so its
        // image must not be used for a snapshot.
        if (index > 0) {
          this.#tip = this.#delta.apply(provenanceAt(batch, batch.baseOffset + index - 1, false));
          this.#completeStep();
        }
        return true;
      case 'EndTransactionRecord':
        this.#endTransaction(record.type);
        return true;
      case 'AbortTransactionRecord':
        this.#endTransaction(record.type);
        this.#delta = new MetadataDelta(this.#delta.image);
        return true;
      default:
        return false;
    }
  }

  #endTransaction(recordType: string): void {
    if (this.#transactionStartOffset === -1) {
      throw new CorruptDataError(`${recordType} outside a metadata transaction`);
    }
    this.#transactionStartOffset = -1;
  }
}

function provenanceAt(batch: MetadataBatch, offset: number, isOffsetBatchAligned: boolean): MetadataProvenance {
  assert(offset >= batch.baseOffset - 1 && offset <= batch.lastOffset, 'the image must end within its last batch');
  return {
    lastContainedOffset: offset,
    lastContainedEpoch: batch.epoch,
    lastContainedLogTimeMs: batch.appendTimestampMs,
    isOffsetBatchAligned,
  };
}
