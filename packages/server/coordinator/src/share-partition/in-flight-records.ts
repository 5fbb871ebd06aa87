/**
 * The delivery state of a share partition: its start and end offsets, and the states of the offsets in flight.
 *
 * ```
 *   completed │ startOffset … in flight: available, acquired, acknowledged, archived … endOffset │ not fetched yet
 * ```
 * It owns the offsets and everything derived from them. The operations of members have their own files.
 * Source: kafka.server.share.SharePartition.
 */
import { AcquisitionLocks } from './acquisition-locks.ts';
import type { InFlightBatch } from './in-flight-batch.ts';
import { InFlightBatches } from './in-flight-batches.ts';
import type { DeliverySettings, InFlightState } from './in-flight-state.ts';
import { isTerminal } from './record-state.ts';

/** The current configuration of the group. */
export interface SharePartitionSettings extends DeliverySettings {
  /** `share.record.lock.duration.ms` */
  readonly recordLockDurationMs: number;
  /** `share.partition.max.record.locks` */
  readonly maxRecordLocks: number;
  /** `share.renew.acknowledge.enable` */
  readonly renewAcknowledgeEnable: boolean;
}

/**
 * An offset range in which the persisted batches may have gaps between them. Offsets in such a gap can still be
 * acquired, from the window's `startOffset` on. The window is discarded once a record after its `endOffset` has been
 * acquired.
 */
export interface GapWindow {
  readonly endOffset: number;
  startOffset: number;
}

/** A changed state that must be persisted. */
export interface StateChange {
  readonly firstOffset: number;
  readonly lastOffset: number;
  readonly state: InFlightState;
  /** A snapshot of the values to persist, because `state` may change again before they are written. */
  readonly deliveryState: number;
  readonly deliveryCount: number;
  /** Whether a member has rejected the records. */
  readonly isRejected: boolean;
}

/** Captures the current state for persisting. */
export function stateChange(
  firstOffset: number,
  lastOffset: number,
  state: InFlightState,
  isRejected = false,
): StateChange {
  return { firstOffset, lastOffset, state, deliveryState: state.state, deliveryCount: state.deliveryCount, isRejected };
}

export class InFlightRecords {
  readonly batches = new InFlightBatches();
  readonly locks = new AcquisitionLocks();
  readonly #settings: () => SharePartitionSettings;
  startOffset = 0;
  endOffset = 0;
  /** The number of completed records at or after the start offset. */
  deliveryCompleteCount = 0;
  /** Whether any record before the end offset may be available. */
  mayHaveAvailable = false;
  gap: GapWindow | null = null;

  constructor(settings: () => SharePartitionSettings) {
    this.#settings = settings;
  }

  get settings(): SharePartitionSettings {
    return this.#settings();
  }

  get isGapOpen(): boolean {
    return this.gap !== null && this.gap.endOffset === this.endOffset;
  }

  get inFlightRecordCount(): number {
    return this.batches.size === 0 ? 0 : this.endOffset - this.startOffset + 1;
  }

  /**
   * Whether a member could acquire records: either some in-flight records are available, or the limit of record locks
   * is not reached yet.
   */
  get canAcquire(): boolean {
    return this.nextFetchOffset() !== this.endOffset + 1 || this.inFlightRecordCount < this.settings.maxRecordLocks;
  }

  /** Returns how many offsets of the range are at or after the start offset. */
  countFromStart(firstOffset: number, lastOffset: number): number {
    return lastOffset < this.startOffset ? 0 : lastOffset - Math.max(this.startOffset, firstOffset) + 1;
  }

  /** Whether the share partition's start offset lies inside the range, and after the range's first offset. */
  startsInside(firstOffset: number, lastOffset: number): boolean {
    return firstOffset < this.startOffset && lastOffset >= this.startOffset;
  }

  /**
   * Returns the offset to fetch next. That is the first available record or the first gap in the in-flight batches. If
   * there is neither, it is the offset after the end offset.
   */
  nextFetchOffset(): number {
    const { last } = this.batches;
    if (last === undefined || this.startOffset > last.lastOffset) {
      this.mayHaveAvailable = false;
      return this.endOffset;
    }
    if (!this.mayHaveAvailable) return this.endOffset + 1;
    const available = this.#firstAvailable();
    if (available === null) this.mayHaveAvailable = false;
    return available ?? this.endOffset + 1;
  }

  #firstAvailable(): number | null {
    let gapOffset = this.isGapOpen ? this.gap!.startOffset : null;
    for (const batch of this.batches) {
      if (gapOffset !== null) {
        if (batch.firstOffset > gapOffset) return gapOffset;
        gapOffset = Math.max(batch.lastOffset + 1, gapOffset);
      }
      for (const { firstOffset, state } of batch.states()) if (state.isAcquirable) return firstOffset;
    }
    return null;
  }

  /** Shrinks the gap window to start at `offset`, because the records before that offset have been acquired. */
  closeGapTo(offset: number): void {
    if (this.gap === null) return;
    if (this.isGapOpen && offset <= this.gap.endOffset) this.gap.startOffset = offset;
    else this.gap = null;
  }

  /**
   * Moves the start offset past the completed records and drops those records. Returns whether the start offset moved.
   */
  moveStart(): boolean {
    if (!this.#canMoveStart()) return false;
    const { lastOffset, count } = this.#completedPrefix();
    if (lastOffset === -1) return false;

    const end = this.batches.last!.lastOffset;
    if (lastOffset === end) {
      this.startOffset = end + 1;
      this.endOffset = end + 1;
      this.batches.clear();
      this.deliveryCompleteCount = 0;
      return true;
    }

    const at = this.batches.floor(lastOffset)!;
    const isWhole = lastOffset === at.lastOffset;
    const next = isWhole ? this.batches.higher(lastOffset)!.firstOffset : lastOffset + 1;
    this.startOffset = Math.max(next, this.startOffset);
    if (isWhole && this.isGapOpen) this.startOffset = Math.min(this.gap!.startOffset, this.startOffset);
    this.deliveryCompleteCount -= count;

    // Only whole batches are removed. A partly completed batch stays, and the start offset then lies inside it.
    const lastGone = isWhole ? at : this.batches.lower(at.firstOffset);
    if (lastGone !== undefined) this.batches.removeTo(lastGone.firstOffset);
    return true;
  }

  #canMoveStart(): boolean {
    const batch = this.batches.floor(this.startOffset);
    const state = batch?.whole ?? batch?.byOffset?.get(this.startOffset);
    return state !== undefined && !state.isChanging && isTerminal(state.state);
  }

  /**
   * Finds the run of completed records at the beginning of the in-flight batches. Returns the last offset of that run,
   * or -1 if the run is empty. Also returns how many of its records are at or after the start offset.
   */
  #completedPrefix(): { lastOffset: number; count: number } {
    let lastOffset = -1;
    let count = 0;
    for (const batch of this.batches) {
      if (this.isGapOpen && batch.lastOffset >= this.gap!.startOffset) break;
      for (const one of batch.states()) {
        if (one.state.isChanging || !isTerminal(one.state.state)) return { lastOffset, count };
        lastOffset = one.lastOffset;
        count += this.countFromStart(one.firstOffset, one.lastOffset);
      }
    }
    return { lastOffset, count };
  }

  /** Returns the batches that overlap the range; undefined if no batch begins at or before `firstOffset`. */
  batchesFrom(firstOffset: number, lastOffset: number): InFlightBatch[] | undefined {
    const floor = this.batches.floor(firstOffset);
    return floor === undefined ? undefined : this.batches.range(floor.firstOffset, lastOffset);
  }
}
