/** The replication state of one source partition: how far it has been fetched and written, and its metrics. */
import { type Uuid, ZERO_UUID } from '@skarab/base';
import type { SourceKey, SourcePosition, SourceRecord, TopicPartition } from '@skarab/connector';
import { WithheldRuns } from '../core/withheld-runs.ts';

/** The upstream offsets of an item's records, as ranges of consecutive offsets. */
export type Ranges = { readonly offset: number; length: number }[];

/**
 * Attached to each record or batch, so that the task can update its offsets and metrics when the write is acknowledged.
 */
export interface WriteContext {
  readonly partition: MirroredPartition;
  readonly ranges: Ranges;
  readonly sizeInBytes: number;
  readonly timestamp: number;
  /** Whether the partition is being replicated from its start, and this is its first record or batch. */
  readonly isFirst: boolean;
}

export interface MirroredItem extends SourceRecord {
  readonly writeContext: WriteContext;
}

export class MirroredPartition implements TopicPartition {
  readonly topic: string;
  readonly partition: number;
  readonly remoteTopic: string;
  /** The source partition under which Connect stores the offset. Its field order must match the JVM's. */
  readonly key: SourceKey;
  readonly withheldRuns: WithheldRuns;
  /** The ID of the topic that the offsets belong to. Undefined while it is unknown. */
  topicId: Uuid | undefined;
  /**
   * Whether the partition is being replicated from its start, and no record or batch has been passed to the worker yet.
   */
  isAtStart = false;
  /** The end offset of the source partition, as last seen. */
  endOffset = 0;
  /** A lower bound on the end offset of the remote partition. */
  downstreamEndOffset = 0;
  records = 0;
  bytes = 0;
  /** The age of the most recent record at the moment the target acknowledged it. */
  latencyMs = 0;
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

  /** The number of upstream offsets that are not replicated yet. */
  get lag(): number {
    return Math.max(0, this.endOffset - this.copiedOffset);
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
  moveTo(offset: number): SourcePosition {
    const { topicId } = this;
    this.#passedOffset = offset;
    const hasId = topicId !== undefined && topicId !== ZERO_UUID;
    return {
      sourcePartition: this.key,
      sourceOffset: hasId
        ? { offset: offset - 1, topicId, copyOffset: this.withheldRuns.baseOffset }
        : { offset: offset - 1 },
    };
  }

  /**
   * Registers a record or batch as pending, and advances the position past it. Returns the fields that the worker needs
   * to write it, such as the remote topic and the source offset.
   */
  createItem(ranges: Ranges, sizeInBytes: number, timestamp: number) {
    if (this.#pending++ === 0) this.#writtenOffset = ranges[0]!.offset;
    const writeContext: WriteContext = { partition: this, ranges, sizeInBytes, timestamp, isFirst: this.isAtStart };
    this.isAtStart = false;
    const { sourcePartition, sourceOffset } = this.moveTo(endOf(ranges));
    return { topic: this.remoteTopic, partition: this.partition, sourcePartition, sourceOffset, writeContext };
  }

  /**
   * Updates the position and metrics for a finished item. `isStored` is false if a transform or `errors.tolerance`
   * dropped the record.
   */
  onDone({ ranges, sizeInBytes, timestamp }: WriteContext, isStored: boolean, nowMs: number): void {
    this.#pending--;
    this.#writtenOffset = endOf(ranges);
    if (!isStored) return;
    for (const { length } of ranges) this.records += length;
    this.bytes += sizeInBytes;
    if (timestamp >= 0) this.latencyMs = nowMs - timestamp;
  }
}

const endOf = (ranges: Ranges): number => ranges.at(-1)!.offset + ranges.at(-1)!.length;
