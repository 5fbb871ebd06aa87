/**
 * The start offset of each leader epoch, with which replicas find the point where their logs diverge.
 *
 * Two replicas can have different records at the same offset, but never at the same offset and leader epoch. Suppose
 * that a log ends at offset 50, and has the entries (epoch 0, offset 0), (3, 20) and (4, 45). Epoch 3 then ends at 45.
 * A follower whose last epoch is 2 learns that this log has nothing of that epoch, and that epoch 0, the latest before
 * it, ends at 20.
 *
 * Entries are sorted by epoch and by start offset. The owner is notified of every change and updates
 * `leader-epoch-checkpoint`.
 * Source: org.apache.kafka.storage.internals.epoch.LeaderEpochFileCache.
 */
import { assert } from '@skarab/base';

export interface EpochEntry {
  readonly epoch: number;
  readonly startOffset: number;
}

export interface EpochEndOffset {
  readonly epoch: number;
  readonly endOffset: number;
}

export class LeaderEpochs {
  #entries: EpochEntry[] = [];
  readonly #onChange: () => void;

  constructor(onChange: () => void, entries: readonly EpochEntry[] = []) {
    this.#onChange = onChange;
    for (const entry of entries) this.#assign(entry);
  }

  get entries(): readonly EpochEntry[] {
    return this.#entries;
  }

  get latestEpoch(): number | null {
    return this.#entries.at(-1)?.epoch ?? null;
  }

  get earliest(): EpochEntry | null {
    return this.#entries[0] ?? null;
  }

  /** Returns the epoch of the record at `offset`; null if it is before the first entry. */
  epochAt(offset: number): number | null {
    return this.#entries.findLast(({ startOffset }) => startOffset <= offset)?.epoch ?? null;
  }

  /** Records the start offset of an epoch, if it is new, and removes entries that contradict it. */
  assign(epoch: number, startOffset: number): void {
    if (this.#assign({ epoch, startOffset })) this.#onChange();
  }

  /**
   * Corrects the epoch entries so that they agree with a batch that recovery has read. The checkpoint can be wrong in
   * two ways:
   * - It lacks the batch's epoch.
   * - It still has a later epoch that was truncated before the crash. A leader with such an entry would make its
   *   followers truncate the same records again and again.
   */
  recover(epoch: number, baseOffset: number, lastOffset: number): void {
    if (this.epochAt(lastOffset) === epoch) return;
    const earlier = this.#entries.filter((entry) => entry.epoch <= epoch && entry.startOffset < baseOffset);
    const own = earlier.at(-1)?.epoch === epoch ? [] : [{ epoch, startOffset: baseOffset }];
    const later = this.#entries.filter((entry) => entry.epoch > epoch && entry.startOffset > lastOffset);
    this.replaceWith([...earlier, ...own, ...later]);
  }

  /**
   * Returns the end offset of the greatest epoch that is at most `requestedEpoch`. An epoch ends where the next epoch
   * starts, and the latest epoch ends at the log end offset. Returns null if the end offset is unknown.
   */
  endOffsetFor(requestedEpoch: number, logEndOffset: number): EpochEndOffset | null {
    if (requestedEpoch < 0) return null;
    if (requestedEpoch === this.latestEpoch) return { epoch: requestedEpoch, endOffset: logEndOffset };
    const higher = this.#entries.find((entry) => entry.epoch > requestedEpoch);
    if (higher === undefined) return null;
    const floor = this.#entries.findLast((entry) => entry.epoch <= requestedEpoch);
    return { epoch: floor?.epoch ?? requestedEpoch, endOffset: higher.startOffset };
  }

  /**
   * Returns the offset up to which two logs have the same records, but at most `endOffset`. The logs are equal up to
   * the last record that has the same offset and the same epoch in both.
   */
  commonEndOffset(other: LeaderEpochs, endOffset: number): number {
    let common = endOffset;
    while (common > 0) {
      const mine = this.#entries.findLast((entry) => entry.startOffset < common);
      const others = other.#entries.findLast((entry) => entry.startOffset < common);
      if (mine?.epoch === others?.epoch) break;
      common = Math.max(mine?.startOffset ?? 0, others?.startOffset ?? 0);
    }
    return common;
  }

  /** Replaces all entries with the entries of another log that has the same records. */
  replaceWith(entries: readonly EpochEntry[]): void {
    if (entries.length === 0 && this.#entries.length === 0) return;
    this.#entries = [...entries];
    this.#onChange();
  }

  /** Removes epochs that start at or after the new log end. */
  truncateFromEnd(endOffset: number): void {
    const kept = this.#entries.filter((entry) => entry.startOffset < endOffset);
    if (kept.length === this.#entries.length) return;
    this.#entries = kept;
    this.#onChange();
  }

  /**
   * Removes epochs that end at or before the new log start offset. The oldest remaining epoch then starts at the new
   * log start offset.
   */
  truncateFromStart(startOffset: number): void {
    const last = this.#entries.findLastIndex((entry) => entry.startOffset <= startOffset);
    if (last < 0 || (last === 0 && this.#entries[0]!.startOffset === startOffset)) return;
    const { epoch } = this.#entries[last]!;
    this.#entries = [{ epoch, startOffset }, ...this.#entries.slice(last + 1)];
    this.#onChange();
  }

  clear(): void {
    this.replaceWith([]);
  }

  #assign(entry: EpochEntry): boolean {
    assert(entry.epoch >= 0 && entry.startOffset >= 0, 'a leader epoch and its start offset are not negative');
    const latest = this.#entries.at(-1);
    if (latest !== undefined && latest.epoch === entry.epoch && latest.startOffset <= entry.startOffset) return false;
    const kept = this.#entries.findLastIndex(
      (other) => other.epoch < entry.epoch && other.startOffset < entry.startOffset,
    );
    this.#entries = [...this.#entries.slice(0, kept + 1), entry];
    return true;
  }
}
