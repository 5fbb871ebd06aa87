/**
 * Tracks which voter set and which `kraft.version` apply at each offset. It is built from the control records in the
 * snapshot and the log.
 *
 * The newest entry applies even before its record is committed. If the log is truncated before that record, the entry
 * is removed. Source: org.apache.kafka.raft.internals (KRaftControlRecordStateMachine, VoterSetHistory,
 * TreeMapLogHistory); KIP-853.
 */
import type { ControlMessage } from './control-message.ts';
import { VoterSet } from './voter-set.ts';

interface Entry<T> {
  readonly offset: number;
  readonly value: T;
}

/** A history of values, each with the offset from which it applies, in ascending order of offset. */
class OffsetHistory<T> {
  #entries: Entry<T>[] = [];

  get last(): Entry<T> | undefined {
    return this.#entries.at(-1);
  }

  add(offset: number, value: T): void {
    this.#entries = [...this.#entries.filter((entry) => entry.offset < offset), { offset, value }];
  }

  at(offset: number): T | undefined {
    return this.#entries.findLast((entry) => entry.offset <= offset)?.value;
  }

  truncateFrom(offset: number): void {
    this.#entries = this.#entries.filter((entry) => entry.offset < offset);
  }

  /** Drops all entries before `offset` except the last one, because that entry still applies at `offset`. */
  truncateBefore(offset: number): void {
    const keep = this.#entries.findLast((entry) => entry.offset <= offset);
    this.#entries = this.#entries.filter((entry) => entry.offset > offset || entry === keep);
  }

  clear(): void {
    this.#entries = [];
  }
}

export class ControlHistory {
  readonly #staticVoters: VoterSet;
  readonly #voters = new OffsetHistory<VoterSet>();
  readonly #versions = new OffsetHistory<number>();

  /** `staticVoters` (`controller.quorum.voters`) apply until the log contains a voter set. */
  constructor(staticVoters: VoterSet = new VoterSet()) {
    this.#staticVoters = staticVoters;
  }

  get voters(): VoterSet {
    return this.#voters.last?.value ?? this.#staticVoters;
  }

  /** The voter set that was in force before the newest voter set. */
  get previousVoters(): VoterSet {
    const { votersOffset } = this;
    return (votersOffset === null ? undefined : this.#voters.at(votersOffset - 1)) ?? this.#staticVoters;
  }

  /**
   * The offset of the newest voters record. It is -1 if the record was written when the storage was formatted, and null
   * if the voters come from the configuration.
   */
  get votersOffset(): number | null {
    return this.#voters.last?.offset ?? null;
  }

  get kraftVersion(): number {
    return this.#versions.last?.value ?? 0;
  }

  votersAt(offset: number): VoterSet | undefined {
    return this.#voters.at(offset);
  }

  kraftVersionAt(offset: number): number {
    return this.#versions.at(offset) ?? 0;
  }

  /**
   * Applies a control record. `offset` is the record's offset in the log or, for a record in a snapshot, the snapshot's
   * last offset.
   */
  replay(offset: number, message: ControlMessage): void {
    if (message.type === 'Voters') this.#voters.add(offset, message.voters);
    else if (message.type === 'KraftVersion') this.#versions.add(offset, message.version);
  }

  /** Removes the entries from `offset` on, after the log has been truncated there. */
  truncateFrom(offset: number): void {
    this.#voters.truncateFrom(offset);
    this.#versions.truncateFrom(offset);
  }

  /** Drops entries that a snapshot up to `offset` makes unnecessary. */
  truncateBefore(offset: number): void {
    this.#voters.truncateBefore(offset);
    this.#versions.truncateBefore(offset);
  }

  /** Forgets everything, before a snapshot is replayed. */
  clear(): void {
    this.#voters.clear();
    this.#versions.clear();
  }
}
