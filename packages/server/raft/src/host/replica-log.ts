/**
 * Holds a replica's log, snapshots and voter history, and keeps the three consistent with each other.
 *
 * Source: org.apache.kafka.raft.internals.KafkaRaftLog, KRaftControlRecordStateMachine.
 */
import { CorruptDataError } from '@skarab/base';
import { iterateBatches, type RecordBatch } from '@skarab/records';
import type { ControlHistory } from '../core/control-history.ts';
import type { LocatedControlMessage } from '../core/control-message.ts';
import type { LogView } from '../core/log-view.ts';
import type { OffsetAndEpoch } from '../core/offset-and-epoch.ts';
import type { RaftLog } from '../ports.ts';
import { messagesOf, type SnapshotFiles } from './snapshot-files.ts';

/** Bytes read from the log at a time. */
const CHUNK_SIZE = 1024 * 1024;

export class ReplicaLog implements LogView {
  readonly #log: RaftLog;
  readonly #snapshots: SnapshotFiles;
  readonly #history: ControlHistory;

  constructor(log: RaftLog, snapshots: SnapshotFiles, history: ControlHistory) {
    this.#log = log;
    this.#snapshots = snapshots;
    this.#history = history;
  }

  get startOffset(): number {
    return this.#log.startOffset;
  }

  get endOffset(): number {
    return this.#log.endOffset;
  }

  get lastEpoch(): number {
    const { latest } = this.#snapshots;
    const snapshotEpoch = latest !== null && latest.offset === this.#log.endOffset ? latest.epoch : 0;
    return Math.max(this.#log.lastEpoch, snapshotEpoch);
  }

  get earliestSnapshot(): OffsetAndEpoch | null {
    return this.#snapshots.earliest;
  }

  get latestSnapshot(): OffsetAndEpoch | null {
    return this.#snapshots.latest;
  }

  endOffsetForEpoch(epoch: number): OffsetAndEpoch | null {
    return this.#log.endOffsetForEpoch(epoch);
  }

  snapshotSizeInBytes(id: OffsetAndEpoch): number | null {
    return this.#snapshots.has(id) ? this.#snapshots.sizeOf(id) : null;
  }

  /**
   * Loads voters and `kraft.version` from the newest snapshot and the control batches after it.
   *
   * @throws CorruptDataError if the snapshot or the log is damaged.
   */
  async load(nextTurn: () => Promise<void>): Promise<void> {
    const log = this.#log;
    this.#truncateToSnapshot();
    const { latest } = this.#snapshots;
    if (latest !== null) this.#replaySnapshot(latest);
    let offset = latest?.offset ?? log.startOffset;
    while (offset < log.endOffset) {
      for (const batch of iterateBatches(log.read(offset, CHUNK_SIZE))) {
        this.#replay([...messagesOf(batch)]);
        offset = batch.nextOffset;
      }
      await nextTurn();
    }
  }

  /** Appends a control batch written by this node. */
  appendControl(bytes: Uint8Array, epoch: number, messages: readonly LocatedControlMessage[]): void {
    this.#log.append(bytes, epoch);
    this.#replay(messages);
  }

  /**
   * Appends whole batches from the leader of `epoch`, and stops before the first batch of a later epoch. Returns
   * whether any batch was appended.
   *
   * @throws CorruptDataError if a batch has a wrong checksum or does not continue the log. Nothing is appended in that
   * case.
   */
  appendFetched(records: Uint8Array, epoch: number): boolean {
    let size = 0;
    let endOffset = this.#log.endOffset;
    const messages: LocatedControlMessage[] = [];
    for (const batch of iterateBatches(records)) {
      if (batch.partitionLeaderEpoch > epoch) break;
      checkContinues(batch, endOffset);
      messages.push(...messagesOf(batch));
      size += batch.sizeInBytes;
      endOffset = batch.nextOffset;
    }
    if (size === 0) return false;
    this.#log.appendFetched(records.subarray(0, size), epoch);
    this.#replay(messages);
    return true;
  }

  /** Removes all records from `offset` on. */
  truncateTo(offset: number): void {
    this.#log.truncateTo(offset);
    this.#history.truncateFrom(offset);
  }

  /**
   * Replaces the log and all snapshots with a snapshot from the leader.
   *
   * @throws CorruptDataError if the snapshot is damaged. Nothing is changed in that case.
   */
  replaceBySnapshot(id: OffsetAndEpoch): void {
    this.#snapshots.check(id);
    this.#log.truncateFullyAndStartAt(id.offset);
    this.#snapshots.keepOnly(id);
    this.#history.clear();
    this.#replaySnapshot(id);
  }

  /** If the log ends before the newest snapshot does, empties the log and restarts it at the snapshot's end offset. */
  #truncateToSnapshot(): void {
    const { latest } = this.#snapshots;
    const { lastEpoch, endOffset } = this.#log;
    if (latest === null || (latest.epoch <= lastEpoch && latest.offset <= endOffset)) return;
    if (latest.offset === 0) return;
    this.#snapshots.check(latest);
    this.#log.truncateFullyAndStartAt(latest.offset);
    this.#snapshots.keepOnly(latest);
  }

  #replaySnapshot(id: OffsetAndEpoch): void {
    for (const { message } of this.#snapshots.controlMessages(id)) this.#history.replay(id.offset - 1, message);
  }

  #replay(messages: readonly LocatedControlMessage[]): void {
    for (const { offset, message } of messages) this.#history.replay(offset, message);
  }
}

function checkContinues(batch: RecordBatch, endOffset: number): void {
  batch.ensureValid();
  if (batch.baseOffset === endOffset) return;
  throw new CorruptDataError(`Fetched a batch at offset ${batch.baseOffset}, but the log ends at ${endOffset}`, {});
}
