/**
 * Decides which source offsets a task may store, with at-least-once delivery. Source: SubmittedRecords.
 *
 * A source's records go to different Kafka partitions, so they are acknowledged out of order. Storing the offset of the
 * latest acknowledged record could lose an earlier one that is still in flight. So each source partition has a queue in
 * source order, and only the acknowledged prefix of that queue counts. For example:
 *
 * ```text
 * source offset   10    11    12          13
 * acknowledged    yes   yes   in flight   yes      the task may store 11
 * ```
 *
 * If the worker crashes now, the task resumes after 11: it sends 12 again, and duplicates 13. Had it stored 13, record
 * 12 could be lost. When 12 is acknowledged, the offset to store jumps to 13.
 */
import { getOrInsert } from '@skarab/base';
import { type SourceKey, type SourcePosition, stringifyJson } from '@skarab/connector';

/** A record, or an offset without a record, in the queue of its source partition. */
export interface SubmittedRecord {
  readonly queue: PartitionQueue;
  readonly offset: SourceKey | undefined;
  isDone: boolean;
  next: SubmittedRecord | undefined;
}

interface PartitionQueue {
  readonly partition: SourceKey;
  /** The head and tail of a linked list that starts at the oldest unacknowledged record. */
  first: SubmittedRecord | undefined;
  last: SubmittedRecord | undefined;
  /** The latest offset that is safe to store, or undefined if it has already been stored. */
  ready: SourceKey | undefined;
}

export class SourceProgress {
  readonly #queues = new Map<string, PartitionQueue>();
  /**
   * The most recently used queue. Consecutive records usually share a source partition, so this avoids serializing its
   * key.
   */
  #recent: PartitionQueue | undefined;

  /**
   * Adds a record to the queue of its source partition. Records must be added in the order in which the source produced
   * them.
   */
  add(partition: SourceKey, offset: SourceKey | undefined): SubmittedRecord {
    const queue = this.#queueOf(partition);
    const submitted: SubmittedRecord = { queue, offset, isDone: false, next: undefined };
    if (queue.last === undefined) queue.first = submitted;
    else queue.last.next = submitted;
    queue.last = submitted;
    return submitted;
  }

  /** Marks a record as acknowledged by Kafka, or as dropped on purpose, and advances its partition's safe offset. */
  done(submitted: SubmittedRecord): void {
    const { queue } = submitted;
    submitted.isDone = true;
    for (; queue.first?.isDone === true; queue.first = queue.first.next)
      queue.ready = queue.first.offset ?? queue.ready;
    if (queue.first === undefined) queue.last = undefined;
  }

  /** Returns the offsets that are safe to store and have advanced since they were last stored. */
  ready(): SourcePosition[] {
    return [...this.#queues.values()].flatMap(({ partition, ready }) =>
      ready === undefined ? [] : [{ sourcePartition: partition, sourceOffset: ready }],
    );
  }

  /**
   * Call this after storing the offsets that `ready` returned. It marks them as stored, and forgets source partitions
   * that have no pending records.
   */
  onStored(positions: readonly SourcePosition[]): void {
    this.#recent = undefined;
    for (const { sourcePartition, sourceOffset } of positions) {
      const key = stringifyJson(sourcePartition);
      const queue = this.#queues.get(key)!;
      if (queue.ready !== sourceOffset) continue;
      queue.ready = undefined;
      if (queue.first === undefined) this.#queues.delete(key);
    }
  }

  #queueOf(partition: SourceKey): PartitionQueue {
    const recent = this.#recent;
    if (recent !== undefined && (recent.partition === partition || areEqual(recent.partition, partition)))
      return recent;
    const create = (): PartitionQueue => ({ partition, first: undefined, last: undefined, ready: undefined });
    this.#recent = getOrInsert(this.#queues, stringifyJson(partition), create);
    return this.#recent;
  }
}

function areEqual(a: SourceKey, b: SourceKey): boolean {
  for (const name in a) if (a[name] !== b[name]) return false;
  for (const name in b) if (a[name] !== b[name]) return false;
  return true;
}
