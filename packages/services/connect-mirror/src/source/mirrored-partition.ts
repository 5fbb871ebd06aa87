/** The replication state of one source partition: how far it has been fetched and written, and its metrics. */
import { type Uuid, ZERO_UUID } from '@skarab/base';
import type { LastRecord } from '@skarab/client/batches';
import type { SourceKey, SourcePosition, SourceRecord, TopicPartition } from '@skarab/connector';
import type { TopicIds, Truncation } from '../core/formats.ts';
import { WithheldRuns } from '../core/withheld-runs.ts';

/** The upstream offsets of an item's records, as ranges of consecutive offsets. */
export type Ranges = { readonly offset: number; length: number }[];

/**
 * Attached to each record or batch, so that the task can update its offsets and metrics when the write is acknowledged.
 */
export interface WriteContext {
  readonly partition: MirroredPartition;
  readonly sourceId: Uuid;
  readonly ranges: Ranges;
  readonly sizeInBytes: number;
  readonly timestamp: number;
  /** Whether the partition is being replicated from its start, and this is its first record or batch. */
  readonly isFirst: boolean;
  /** The offsets that the source has lost, if this is the first record or batch after that. */
  readonly truncated: Truncation | undefined;
}

export interface MirroredItem extends SourceRecord {
  readonly writeContext: WriteContext;
}

/** Why a partition is not being fetched. */
export interface Blockage {
  /** The label of the stall's metric. */
  readonly cause: 'start' | 'cycle' | 'unreadable' | 'unwritable' | 'rejected';
  readonly reason: string;
}

export class MirroredPartition implements TopicPartition {
  readonly topic: string;
  readonly partition: number;
  readonly remoteTopic: string;
  /** The source partition under which Connect stores the offset. Its field order must match the JVM's. */
  readonly key: SourceKey;
  withheldRuns: WithheldRuns;
  /** The topic IDs that `withheldRuns` refer to. */
  runIds: TopicIds | undefined;
  /** The ID of the topic that the offsets belong to. Undefined while it is unknown. */
  topicId: Uuid | undefined;
  /** The ID of the remote topic, or undefined if there is none. It never changes while the task runs. */
  targetTopicId: Uuid | undefined;
  /** The leader epoch of the record before the position, or -1. */
  leaderEpoch = -1;
  lastRecord: LastRecord | undefined;
  /** See `StoredPosition.isExact`. Runs then need not be withheld. */
  isExact = false;
  /**
   * Whether the partition is being replicated from its start, and no record or batch has been passed to the worker yet.
   */
  isAtStart = false;
  truncated: Truncation | undefined;
  hasStarted = false;
  blockage: Blockage | undefined;
  /** The high watermark of the source partition, as last seen. Undefined while it is unknown. */
  endOffset: number | undefined;
  /** A lower bound on the end offset of the remote partition. */
  downstreamEndOffset = 0;
  records = 0;
  bytes = 0;
  /** The age of the most recent record at the moment the target acknowledged it. */
  latencyMs = 0;
  /** The time up to which the source's records are known to be replicated, or undefined. */
  copiedUntilMs: number | undefined;
  /**
   * The upstream offset after the last item passed to the worker. `#writtenOffset` is the upstream offset after the
   * last acknowledged item.
   */
  #passedOffset = 0;
  #writtenOffset = 0;
  #pending = 0;

  constructor(cluster: string, { topic, partition }: TopicPartition, remoteTopic: string, maxRuns: number) {
    this.topic = topic;
    this.partition = partition;
    this.remoteTopic = remoteTopic;
    this.key = { cluster, partition, topic };
    this.withheldRuns = new WithheldRuns(maxRuns);
  }

  get remote(): TopicPartition {
    return { topic: this.remoteTopic, partition: this.partition };
  }

  /** The number of upstream offsets that are not replicated yet, or NaN while that is unknown. */
  get lag(): number {
    return this.endOffset === undefined || !this.hasStarted
      ? Number.NaN
      : Math.max(0, this.endOffset - this.copiedOffset);
  }

  /** The upstream offset below which all records are replicated. */
  get copiedOffset(): number {
    return this.#pending === 0 ? this.#passedOffset : this.#writtenOffset;
  }

  get passedOffset(): number {
    return this.#passedOffset;
  }

  /**
   * Moves the position to `offset`, and returns the source offset for the worker to store. As on the JVM, the stored
   * value is `offset - 1`: the last replicated offset.
   */
  moveTo(offset: number, leaderEpoch = -1): SourcePosition {
    const { topicId, targetTopicId } = this;
    this.#passedOffset = offset;
    this.leaderEpoch = leaderEpoch;

    const sourceOffset: Record<string, number | string | boolean> = { offset: offset - 1 };
    if (topicId !== undefined && topicId !== ZERO_UUID) sourceOffset['topicId'] = topicId;
    if (leaderEpoch >= 0) sourceOffset['leaderEpoch'] = leaderEpoch;
    if (this.lastRecord !== undefined) {
      sourceOffset['lastOffset'] = this.lastRecord.offset;
      sourceOffset['lastTimestamp'] = this.lastRecord.timestamp;
    }
    if (targetTopicId !== undefined) {
      sourceOffset['targetTopicId'] = targetTopicId;
      sourceOffset['copyOffset'] = this.withheldRuns.baseOffset;
    }
    if (this.truncated !== undefined) sourceOffset['truncatedEnd'] = this.truncated[1];
    if (this.isExact) sourceOffset['exact'] = true;
    return { sourcePartition: this.key, sourceOffset };
  }

  /**
   * Registers a record or batch as pending, and advances the position past it. Returns the fields that the worker needs
   * to write it, such as the remote topic and the source offset.
   */
  createItem(ranges: Ranges, sizeInBytes: number, timestamp: number, leaderEpoch: number) {
    if (this.#pending++ === 0) this.#writtenOffset = ranges[0]!.offset;
    const { isAtStart: isFirst, topicId: sourceId = ZERO_UUID, truncated } = this;
    const writeContext: WriteContext = {
      partition: this,
      sourceId,
      ranges,
      sizeInBytes,
      timestamp,
      isFirst,
      truncated,
    };
    this.isAtStart = false;
    this.truncated = undefined;
    this.lastRecord = { offset: endOf(ranges) - 1, timestamp };
    const { sourcePartition, sourceOffset } = this.moveTo(endOf(ranges), leaderEpoch);
    return { topic: this.remoteTopic, partition: this.partition, sourcePartition, sourceOffset, writeContext };
  }

  /**
   * Updates the position and metrics for a finished item. `isStored` is false if a transform or `errors.tolerance`
   * dropped the record.
   */
  onDone({ ranges, sizeInBytes, timestamp }: WriteContext, isStored: boolean, nowMs: number): void {
    this.#pending--;
    this.#writtenOffset = endOf(ranges);
    if (timestamp > (this.copiedUntilMs ?? 0)) this.copiedUntilMs = Math.min(timestamp, nowMs);
    if (!isStored) return;

    for (const { length } of ranges) this.records += length;
    this.bytes += sizeInBytes;
    if (timestamp >= 0) this.latencyMs = nowMs - timestamp;
  }
}

const endOf = (ranges: Ranges): number => ranges.at(-1)!.offset + ranges.at(-1)!.length;
