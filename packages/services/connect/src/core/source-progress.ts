/** Finds the offsets that a source task may store: in each source partition, the last one before which all records are done. Source: SubmittedRecords. */
import { getOrInsert } from '@skarab/base';
import { type SourceKey, type SourcePosition, stringifyJson } from '@skarab/connector';

/** The place of a record or a position among those of its source partition. */
export interface Ticket {
  readonly lane: Lane;
  readonly offset: SourceKey | undefined;
  isDone: boolean;
  next: Ticket | undefined;
}

interface Lane {
  readonly partition: SourceKey;
  /** The oldest and the newest ticket, from the first one on that is not done. */
  first: Ticket | undefined;
  last: Ticket | undefined;
  /** The offset that may be stored, unless it has been. */
  ready: SourceKey | undefined;
}

export class SourceProgress {
  readonly #lanes = new Map<string, Lane>();
  /** Consecutive records mostly have the same partition, so that its key need not be computed. */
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

  /** Returns the offsets that have moved since they were last stored. */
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
