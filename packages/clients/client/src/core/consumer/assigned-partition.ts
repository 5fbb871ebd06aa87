/**
 * A partition that this consumer reads: its position, its fetched records, and the records that the application is
 * working on.
 *
 * An offset is done once the application has asked for the records after it. Only done offsets are committed.
 * Source: org.apache.kafka.clients.consumer.internals.SubscriptionState.
 */
import { partitionName, type Uuid } from '@skarab/base';
import type { ConsumerRecord, RecordSource } from './consumer-record.ts';
import { FetchedRecords, type Position } from './fetched-records.ts';
import type { LastRecord } from './last-record.ts';
import { Lifetime } from './lifetime.ts';

export type AnyRecord = ConsumerRecord<unknown, unknown>;

/**
 * How to find the position of a partition: from its committed offset, or by a timestamp in milliseconds. The timestamp
 * -1 means latest, and -2 means earliest.
 */
export interface Start {
  readonly from: 'committed' | number;
}

/** Records that the application is working on. The records before the index `done` are finished. */
export interface Delivery {
  readonly partition: AssignedPartition;
  readonly records: readonly AnyRecord[];
  /**
   * The offset at which reading continues. It lies after `records`, and after any transaction markers and aborted
   * records that follow them.
   */
  readonly nextOffset: number;
  /** The leader epoch of the record or marker before `nextOffset`. */
  readonly nextEpoch: number;
  done: number;
  /** Which records are finished, by index. Used only if the application works on several records at a time. */
  readonly finished: boolean[];
  /**
   * The value of `done` when `ConsumerWatch` last checked this delivery. Setting it to -1 signals progress even though
   * `done` has not changed. `sinceMs` is when `ConsumerWatch` last saw progress.
   */
  checkedDone: number;
  sinceMs: number;
}

/** A range of offsets that contains only transaction markers and aborted records. */
export interface SkippedOffsets {
  readonly topic: string;
  readonly partition: number;
  readonly firstOffset: number;
  readonly lastOffset: number;
  /** The leader epoch at `lastOffset`. */
  readonly leaderEpoch: number;
  readonly topicId: Uuid | undefined;
}

/** A position that is no longer in its log, and why. */
export interface PositionReset {
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
  readonly reason: 'recreated' | 'truncated' | 'out-of-range';
}

/**
 * The successful responses of a fetch session. Its partitions share this object, so that one write updates them all.
 */
export interface SessionResponses {
  count: number;
  lastAtMs: number;
}

export class AssignedPartition {
  /** TOPIC-PARTITION. */
  readonly name: string;
  readonly source: RecordSource;
  /** This consumer's ownership of the partition. It ends when the consumer loses the partition. */
  readonly lifetime: Lifetime = new Lifetime();
  /** Adds the partition to `Assignment.active`. Undefined while the partition is not assigned. */
  activate: (() => void) | undefined;
  /** The records that the application is working on, or undefined if there are none. A seek resets it to undefined. */
  delivery: Delivery | undefined;
  /** The high watermark, or the last stable offset with read_committed. -1 until the first fetch. */
  endOffset = -1;
  highWatermark = -1;
  logStartOffset = -1;
  /**
   * The follower in the consumer's rack to fetch from (KIP-392). After `untilMs`, the consumer fetches from the leader
   * again.
   */
  replica: { readonly nodeId: number; readonly untilMs: number } | undefined;
  /** The ID of the topic that the position belongs to. After a seek, it is undefined until the first response. */
  topicId: Uuid | undefined;
  /** The last record before `fetchPosition`, or undefined if it is unknown. */
  lastRecord: LastRecord | undefined;
  /** Whether the log may have been restored since `lastRecord` was fetched, so that the record is to be checked. */
  isUnverified = false;
  /** How many responses have lacked offsets that compaction had removed. */
  gaps = 0;
  failures = 0;
  retryAtMs = 0;
  /** When the partition became too full of unread records to fetch more. Undefined while it has room. */
  fullSinceMs: number | undefined;
  /** The last offset that this consumer has committed since the last seek, or -1. */
  committedOffset = -1;
  /** The position that the most recent in-flight commit is committing. */
  #committing: Position | undefined;
  readonly #onSkipped: ((skipped: SkippedOffsets) => void) | undefined;
  #start: Start | undefined = { from: 'committed' };
  #isPaused = false;
  #isSuspended = false;
  #hasFailed = false;
  #respondedAtMs = Number.NEGATIVE_INFINITY;
  #session: SessionResponses | undefined;
  /** How many responses `#session` had before this partition joined it. */
  #earlierResponses = 0;
  #seeks = 0;
  #position: Position = { offset: -1, epoch: -1 };
  /**
   * The leader epoch of the last record that is done. Done records in the current `delivery` may have a later epoch.
   */
  #doneEpoch = -1;
  /** The response that contains the records of `delivery`. */
  #delivered: FetchedRecords | undefined;
  /**
   * The offsets of finished records that lie after the first unfinished record. They occur when the application works
   * on several records at a time.
   */
  readonly #finishedAhead = new Set<number>();
  readonly #fetched: FetchedRecords[] = [];

  constructor(source: RecordSource, onSkipped?: (skipped: SkippedOffsets) => void) {
    this.#onSkipped = onSkipped;
    this.name = partitionName(source);
    this.source = { ...source, lifetime: this.lifetime };
  }

  get topic(): string {
    return this.source.topic;
  }

  get partition(): number {
    return this.source.partition;
  }

  get isPaused(): boolean {
    return this.#isPaused;
  }

  set isPaused(value: boolean) {
    if (value !== this.#isPaused) this.activate?.();
    this.#isPaused = value;
  }

  /** Whether records are withheld, because the partition was just assigned or is about to be revoked. */
  get isSuspended(): boolean {
    return this.#isSuspended;
  }

  set isSuspended(value: boolean) {
    if (value !== this.#isSuspended) this.activate?.();
    this.#isSuspended = value;
  }

  /** Whether the partition has an error that the application has yet to receive. It is not fetched until then. */
  get hasFailed(): boolean {
    return this.#hasFailed;
  }

  set hasFailed(value: boolean) {
    if (value !== this.#hasFailed) this.activate?.();
    this.#hasFailed = value;
  }

  /**
   * When a broker last responded to a fetch for this partition. Unless the response had an error, `endOffset` was up to
   * date at that time.
   */
  get respondedAtMs(): number {
    const session = this.#session;
    if (session === undefined || session.count === this.#earlierResponses) return this.#respondedAtMs;
    return Math.max(this.#respondedAtMs, session.lastAtMs);
  }

  set respondedAtMs(atMs: number) {
    this.#respondedAtMs = atMs;
  }

  /** How to find the position. Undefined once the position is known. */
  get start(): Start | undefined {
    return this.#start;
  }

  get isPositioned(): boolean {
    return this.#start === undefined;
  }

  /** The position after all records that were handed out. Undefined while unknown. */
  get position(): Position | undefined {
    return this.#start === undefined ? this.#position : undefined;
  }

  /**
   * The position to commit, which is that of the first record that is not done. Undefined while the position is
   * unknown.
   */
  get done(): Position | undefined {
    if (this.#start !== undefined) return undefined;
    const { delivery } = this;
    const next = delivery?.records[delivery.done];
    if (next === undefined) return this.#position;
    return { offset: next.offset, epoch: delivery?.records[delivery.done - 1]?.leaderEpoch ?? this.#doneEpoch };
  }

  /** Where the next fetch starts. */
  get fetchPosition(): Position {
    return this.#fetched.at(-1)?.end ?? this.#position;
  }

  get bufferedBytes(): number {
    let size = 0;
    for (const { sizeInBytes } of this.#fetched) size += sizeInBytes;
    return size;
  }

  get hasRecords(): boolean {
    return this.#fetched.length > 0;
  }

  /** True if the application has finished all records that were fetched. */
  get isProcessed(): boolean {
    return this.delivery === undefined && !this.hasRecords;
  }

  /** From now on, each response of this session advances `respondedAtMs`. */
  joinSession(session: SessionResponses): void {
    this.#respondedAtMs = this.respondedAtMs;
    this.#session = session;
    this.#earlierResponses = session.count;
  }

  leaveSession(session: SessionResponses): void {
    this.#respondedAtMs = this.respondedAtMs;
    if (this.#session === session) this.#session = undefined;
  }

  /**
   * Continues at an offset. Discards the unread records, and forgets the delivery that the application is working on.
   */
  seek(position: Position): void {
    this.#drop();
    this.#position = position;
    this.#doneEpoch = position.epoch;
    this.#start = undefined;
  }

  /** Continues at a position that was stored earlier. The next fetches check that the log is still the same. */
  resume(position: Position, topicId: Uuid | undefined, lastRecord: LastRecord | undefined): void {
    this.seek(position);
    this.topicId = topicId;
    this.lastRecord = lastRecord;
    this.isUnverified = true;
  }

  /** Discards the position and the fetched records, so that the consumer looks up a new position. */
  restart(from: Start['from']): void {
    this.#drop();
    this.#start = { from };
  }

  /**
   * Call this before committing a position. When the commit has ended, call the returned function and say whether the
   * commit succeeded.
   *
   * If a seek has happened during the commit, the returned function leaves `committedOffset` unchanged. The reason is
   * that offsets after a seek may be smaller than the committed offset.
   */
  committing(position: Position): (isStored: boolean) => void {
    const seeks = this.#seeks;
    this.#committing = position;
    return (isStored) => {
      if (this.#committing === position) this.#committing = undefined;
      if (isStored && this.#seeks === seeks) this.committedOffset = position.offset;
    };
  }

  /**
   * The position for an automatic commit. It is normally `done`. If a commit in flight is further ahead, it is the
   * position of that commit. Undefined if there is nothing new to commit.
   */
  get uncommitted(): Position | undefined {
    const { done } = this;
    if (done === undefined || done.offset <= this.committedOffset) return undefined;
    return this.#committing !== undefined && this.#committing.offset > done.offset ? this.#committing : done;
  }

  /** Appends the records of a response that was requested from `fetchPosition`. */
  add(records: FetchedRecords): void {
    this.#fetched.push(records);
    this.lastRecord = records.lastRecord ?? this.lastRecord;
    this.isUnverified = false;
    if (records.hasGap) this.gaps++;
  }

  /**
   * Hands out up to `max` records. Returns undefined if there are none.
   *
   * @throws CorruptDataError
   */
  take(max: number): Delivery | undefined {
    while (this.#fetched.length > 0) {
      FetchedRecords.joinFirst(this.#fetched);
      const fetched = this.#fetched[0]!;
      const firstOffset = this.#position.offset;
      let records: AnyRecord[] = [];
      fetched.take(max, records);
      this.#position = fetched.next;

      // If the application has modified the fetched bytes, they cannot be decoded again. Drop all responses. The
      // records are then fetched again, starting at the position.
      if (fetched.isChanged) this.#fetched.length = 0;
      else if (fetched.isDone) this.#fetched.shift();

      const { topic, partition } = this;
      const lastOffset = this.#position.offset - 1;
      if (records.length === 0 && lastOffset >= firstOffset)
        this.#onSkipped?.({
          topic,
          partition,
          firstOffset,
          lastOffset,
          leaderEpoch: this.#position.epoch,
          topicId: this.topicId,
        });
      if (this.#finishedAhead.size > 0) records = records.filter(({ offset }) => !this.#finishedAhead.has(offset));
      if (records.length === 0) continue;
      this.#delivered = fetched;
      return this.#deliver(records);
    }

    return undefined;
  }

  /** Like `take`, but marks the records as done at once. It is for callers that track their progress themselves. */
  takeFinished(max: number): readonly AnyRecord[] {
    const delivery = this.take(max);
    if (delivery === undefined) return [];
    delivery.done = delivery.records.length;
    this.finish(delivery);
    return delivery.records;
  }

  /**
   * Removes and returns the oldest response without decoding it, and moves the position past it. This is an alternative
   * to `take` for callers that read whole batches.
   */
  takeResponse(): FetchedRecords | undefined {
    const fetched = this.#fetched.shift();
    if (fetched !== undefined) this.#position = fetched.end;
    return fetched;
  }

  /**
   * Ends a delivery. Its unfinished records will be decoded and handed out again, without any changes that the
   * application made to them.
   */
  finish(delivery: Delivery): void {
    if (this.delivery !== delivery) return;
    const { records, done, finished } = delivery;
    const position = this.done!;
    const fetched = this.#delivered!;
    this.delivery = undefined;
    this.#delivered = undefined;
    this.#doneEpoch = records[done - 1]?.leaderEpoch ?? this.#doneEpoch;
    for (const offset of this.#finishedAhead) if (offset < position.offset) this.#finishedAhead.delete(offset);
    if (done >= records.length) return;
    for (let index = done; index < finished.length; index++)
      if (finished[index] === true) this.#finishedAhead.add(records[index]!.offset);
    fetched.rewind(position);
    this.#position = position;
    // If the application has modified the fetched bytes, they must be fetched again. Drop the later responses too,
    // because they may have been requested from the old position.
    if (fetched.isChanged) this.#fetched.length = 0;
    else if (this.#fetched[0] !== fetched) this.#fetched.unshift(fetched);
  }

  #deliver(records: readonly AnyRecord[]): Delivery {
    this.delivery = {
      partition: this,
      records,
      nextOffset: this.#position.offset,
      nextEpoch: this.#position.epoch,
      done: 0,
      finished: [],
      checkedDone: -1,
      sinceMs: 0,
    };
    return this.delivery;
  }

  #drop(): void {
    this.activate?.();
    this.delivery = undefined;
    this.#delivered = undefined;
    this.#finishedAhead.clear();
    this.#fetched.length = 0;
    this.fullSinceMs = undefined;
    this.topicId = undefined;
    this.lastRecord = undefined;
    this.committedOffset = -1;
    this.#committing = undefined;
    this.#seeks++;
  }
}
