/**
 * Decides which source offsets a task may store, with at-least-once delivery. Source: SubmittedRecords.
 *
 * A source's records go to different Kafka partitions, so they are acknowledged out of order. Storing the offset of the latest acknowledged record could lose an earlier one that is still in flight. So each source partition has a queue in source order, and only the acknowledged prefix of that queue counts. For example:
 *
 * ```text
 * source offset   10    11    12          13
 * acknowledged    yes   yes   in flight   yes      the task may store 11
 * ```
 *
 * If the worker crashes now, the task resumes after 11: it sends 12 again, and duplicates 13. Had it stored 13, record 12 could be lost. When 12 is acknowledged, the offset to store jumps to 13.
 */
import { getOrInsert } from '@skarab/base';
import { type SourceKey, type SourcePosition, stringifyJson } from '@skarab/connector';

/** A record, or an offset without a record, in the queue of its source partition. */
export interface Ticket {
  readonly lane: Lane;
  readonly offset: SourceKey | undefined;
  isDone: boolean;
  next: Ticket | undefined;
}

interface Lane {
  readonly partition: SourceKey;
  /** The head and tail of a linked list that starts at the oldest unacknowledged record. */
  first: Ticket | undefined;
  last: Ticket | undefined;
  /** The latest offset that is safe to store, or undefined if it has already been stored. */
  ready: SourceKey | undefined;
}

export class SourceProgress {
  readonly #lanes = new Map<string, Lane>();
  /** The most recently used queue. Consecutive records usually share a source partition, so this avoids serializing its key. */
  #recent: Lane | undefined;

  /** Registers a record of a source partition, in the order of the source. */
  add(partition: SourceKey, offset: SourceKey | undefined): Ticket {
    const lane = this.#laneOf(partition);
    const ticket: Ticket = { lane, offset, isDone: false, next: undefined };
    if (lane.last === undefined) lane.first = ticket;
    else lane.last.next = ticket;
    lane.last = ticket;
    return ticket;
  }

  /** Call this when Kafka has acknowledged the record, or when it was dropped on purpose. */
  done(ticket: Ticket): void {
    const { lane } = ticket;
    ticket.isDone = true;
    for (; lane.first?.isDone === true; lane.first = lane.first.next) lane.ready = lane.first.offset ?? lane.ready;
    if (lane.first === undefined) lane.last = undefined;
  }

  /** Returns the offsets that are safe to store and have advanced since they were last stored. */
  ready(): SourcePosition[] {
    return [...this.#lanes.values()].flatMap(({ partition, ready }) =>
      ready === undefined ? [] : [{ sourcePartition: partition, sourceOffset: ready }],
    );
  }

  /** Call this with a result of `ready`, once it is stored. */
  onStored(positions: readonly SourcePosition[]): void {
    this.#recent = undefined;
    for (const { sourcePartition, sourceOffset } of positions) {
      const key = stringifyJson(sourcePartition);
      const lane = this.#lanes.get(key)!;
      if (lane.ready !== sourceOffset) continue;
      lane.ready = undefined;
      if (lane.first === undefined) this.#lanes.delete(key);
    }
  }

  #laneOf(partition: SourceKey): Lane {
    const recent = this.#recent;
    if (recent !== undefined && (recent.partition === partition || areEqual(recent.partition, partition)))
      return recent;
    const create = (): Lane => ({ partition, first: undefined, last: undefined, ready: undefined });
    this.#recent = getOrInsert(this.#lanes, stringifyJson(partition), create);
    return this.#recent;
  }
}

function areEqual(a: SourceKey, b: SourceKey): boolean {
  for (const name in a) if (a[name] !== b[name]) return false;
  for (const name in b) if (a[name] !== b[name]) return false;
  return true;
}
