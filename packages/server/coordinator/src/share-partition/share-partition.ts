/**
 * One topic partition as seen by one share group: which member has acquired which records, until when, and how much of
 * that state is persisted.
 *
 * A share partition starts empty. `initialize` makes it initializing, and `onRead` makes it active, or failed if the
 * persisted state cannot be read. `fence` makes an active partition fenced.
 *
 * A state change is visible immediately, but the record is not delivered again until the change is persisted. If
 * persisting fails, the change is reverted. The broker creates an instance per leader epoch; a new leader starts from
 * the persisted state. This class does no I/O itself. It returns effects for its host to execute.
 *
 * With a dead letter queue, a failed record is persisted as ARCHIVING, then handed to the host, and only then archived.
 * So if the leader fails at any point, the next one finds the record and hands it over again.
 * Source: kafka.server.share.SharePartition (KIP-932, KIP-1191).
 */
import { assert } from '@skarab/base';
import type { StateBatch } from '../share/state/state-batch.ts';
import { type AcknowledgementBatch, acknowledgeBatch } from './acknowledge.ts';
import { acquire } from './acquire.ts';
import { type Acquired, type Acquisition, nothingAcquired } from './acquisition.ts';
import { moveToLogStart } from './archive.ts';
import type { FetchedRecords } from './fetched-records.ts';
import { InFlightRecords, type SharePartitionSettings, type StateChange, stateChange } from './in-flight-records.ts';
import type { InFlightState } from './in-flight-state.ts';
import { type PersistedState, restoreInFlightRecords } from './persisted-state.ts';
import { persisterProblem } from './persister-problem.ts';
import { isTerminal, RecordState } from './record-state.ts';
import { planRelease, releaseExpired } from './release.ts';
import type { ShareProblem } from './share-problem.ts';

/** Tells the host to read the persisted state with this instance's leader epoch, and then to call `onRead`. */
export interface ReadStateEffect {
  readonly type: 'read';
}

/**
 * Tells the host to persist these changes with this instance's leader epoch, and then to call `onWritten`. The host
 * must execute the writes in the order of their effects.
 */
export interface WriteStateEffect {
  readonly type: 'write';
  readonly writeId: number;
  readonly stateEpoch: number;
  /**
   * The start offset before these changes.
   *
   * The changes move the start offset only once they are persisted, so the new value first appears in the next write.
   * As a result, the persisted start offset can lag behind, depending on how acknowledgements were batched. The group's
   * lag is still correct, because `deliveryCompleteCount` makes up the difference.
   */
  readonly startOffset: number;
  readonly deliveryCompleteCount: number;
  readonly stateBatches: readonly StateBatch[];
}

/** Tells the host to complete the partition's delayed fetches, because they may find records now. */
export interface WakeEffect {
  readonly type: 'wake';
}

/** Tells the host to append a range of offsets to the dead letter queue, and then to call `onDeadLettered`. */
export interface DeadLetterEffect {
  readonly type: 'deadLetter';
  readonly firstOffset: number;
  readonly lastOffset: number;
  readonly deliveryCount: number;
  /** True if a member has rejected the records, and false if they have used up their deliveries. */
  readonly isRejected: boolean;
}

export type SharePartitionEffect = ReadStateEffect | WriteStateEffect | WakeEffect | DeadLetterEffect;

export type SharePartitionStatus = 'empty' | 'initializing' | 'active' | 'failed' | 'fenced';

/** Called with null once a change is persisted, or with the problem if it failed. */
export type ChangeCompletion = (problem: ShareProblem | null) => void;

interface PendingWrite {
  readonly changes: readonly StateChange[];
  /**
   * Called when the write has finished. Null if expired locks or dead letters caused the write, because such changes
   * are never reverted.
   */
  readonly complete: ChangeCompletion | null;
}

export interface SharePartitionOptions {
  readonly settings: () => SharePartitionSettings;
  /**
   * Returns the start offset that `share.auto.offset.reset` selects for a group without state. Returns an error if that
   * offset cannot be determined.
   */
  readonly resetOffset: () => number | ShareProblem;
}

export class SharePartition {
  readonly #inFlightRecords: InFlightRecords;
  readonly #options: SharePartitionOptions;
  readonly #writes = new Map<number, PendingWrite>();
  readonly #archiving = new Map<DeadLetterEffect, InFlightState>();
  #effects: SharePartitionEffect[] = [];
  #lastWriteId = 0;
  #status: SharePartitionStatus = 'empty';
  #stateEpoch = 0;

  constructor(options: SharePartitionOptions) {
    this.#options = options;
    this.#inFlightRecords = new InFlightRecords(options.settings);
  }

  get status(): SharePartitionStatus {
    return this.#status;
  }

  /** The first offset that is not completed. */
  get startOffset(): number {
    return this.#inFlightRecords.startOffset;
  }

  /** The last offset in flight. If no offset is in flight, the next offset to fetch. */
  get endOffset(): number {
    return this.#inFlightRecords.endOffset;
  }

  get deliveryCompleteCount(): number {
    return this.#inFlightRecords.deliveryCompleteCount;
  }

  /**
   * Whether a fetch is allowed to acquire records now. This does not say whether the log has any records to acquire.
   */
  get canAcquire(): boolean {
    return this.#status === 'active' && this.#inFlightRecords.canAcquire;
  }

  /** Returns the offset to fetch from. */
  nextFetchOffset(): number {
    return this.#inFlightRecords.nextFetchOffset();
  }

  /** Returns the states of the offsets in flight, in order. */
  *inFlight(): Generator<StateBatch & { readonly memberId: string }> {
    for (const batch of this.#inFlightRecords.batches)
      for (const { firstOffset, lastOffset, state } of batch.states())
        yield {
          firstOffset: BigInt(firstOffset),
          lastOffset: BigInt(lastOffset),
          deliveryState: state.state,
          deliveryCount: state.deliveryCount,
          memberId: state.memberId,
        };
  }

  /** Requests the persisted state. Does nothing when called again. */
  initialize(): void {
    if (this.#status !== 'empty') return;
    this.#status = 'initializing';
    this.#effects.push({ type: 'read' });
  }

  /**
   * Called with the persisted state, or with the problem that occurred while reading it. Returns null if the partition
   * is now active. Otherwise returns why it failed.
   */
  onRead(result: PersistedState | ShareProblem): ShareProblem | null {
    if (this.#status !== 'initializing') return null;
    const problem = 'error' in result ? persisterProblem(result) : this.#fill(result);
    this.#status = problem === null ? 'active' : 'failed';
    this.#effects.push({ type: 'wake' });
    if (problem === null) this.#resumeArchiving();
    return problem;
  }

  /** The cause of a failure is not persisted, so it is inferred from the delivery count. */
  #resumeArchiving(): void {
    const { batches, settings } = this.#inFlightRecords;
    for (const batch of batches)
      for (const { firstOffset, lastOffset, state } of batch.states())
        this.#deadLetter(
          stateChange(firstOffset, lastOffset, state, state.deliveryCount < settings.deliveryCountLimit),
        );
  }

  /** Hands the records to the host if they are in state ARCHIVING. */
  #deadLetter({ firstOffset, lastOffset, state, deliveryCount, isRejected }: StateChange): void {
    if (state.state !== RecordState.ARCHIVING) return;
    const effect = { type: 'deadLetter', firstOffset, lastOffset, deliveryCount, isRejected } as const;
    this.#archiving.set(effect, state);
    this.#effects.push(effect);
  }

  /** Archives the records of 'deadLetter' effects that the host has finished. */
  onDeadLettered(effects: readonly DeadLetterEffect[]): void {
    const changes = effects.map((effect) => {
      const { firstOffset, lastOffset } = effect;
      const state = this.#archiving.get(effect);
      assert(state !== undefined, 'records are already archived');
      this.#archiving.delete(effect);
      state.archive();
      this.#inFlightRecords.deliveryCompleteCount += this.#inFlightRecords.countFromStart(firstOffset, lastOffset);
      return stateChange(firstOffset, lastOffset, state);
    });
    if (changes.length > 0) this.#write(changes, null);
  }

  #fill(state: PersistedState): ShareProblem | null {
    const start = state.startOffset === -1 ? this.#options.resetOffset() : state.startOffset;
    if (typeof start !== 'number') return start;
    this.#stateEpoch = state.stateEpoch;
    return restoreInFlightRecords(this.#inFlightRecords, start, state.stateBatches);
  }

  /** Acquires fetched records for a member. */
  acquire(acquisition: Acquisition, fetched: FetchedRecords, nowMs: number): Acquired {
    if (this.#status !== 'active') return nothingAcquired;
    return acquire(this.#inFlightRecords, acquisition, fetched, nowMs);
  }

  /**
   * Applies a member's acknowledgements, which complete, release or renew its records. If any acknowledgement fails, no
   * record changes.
   */
  acknowledge(
    memberId: string,
    batches: readonly AcknowledgementBatch[],
    complete: ChangeCompletion,
    nowMs: number,
  ): void {
    const changes: StateChange[] = [];
    for (const batch of batches) {
      const problem = acknowledgeBatch(this.#inFlightRecords, memberId, batch, changes, nowMs);
      if (problem === null) continue;
      this.#revert(changes);
      complete(problem);
      return;
    }
    this.#persist(changes, complete);
  }

  /** Releases all records of a member that has left. */
  release(memberId: string, complete: ChangeCompletion): void {
    this.#persist(planRelease(this.#inFlightRecords, memberId), complete);
  }

  /** Called when the start of the partition's log moves. */
  onLogStart(logStartOffset: number): void {
    moveToLogStart(this.#inFlightRecords, logStartOffset);
  }

  /** Releases the records of expired locks. */
  onTimer(nowMs: number): void {
    for (
      let lock = this.#inFlightRecords.locks.takeExpired(nowMs);
      lock !== null;
      lock = this.#inFlightRecords.locks.takeExpired(nowMs)
    ) {
      const changes = releaseExpired(this.#inFlightRecords, lock);
      if (changes.length === 0) continue;
      this.#write(changes, null);
      this.#effects.push({ type: 'wake' });
    }
  }

  nextDeadlineMs(): number | null {
    return this.#status === 'fenced' ? null : this.#inFlightRecords.locks.nextDeadlineMs();
  }

  /**
   * Fences this instance, so that it serves no more requests. Call this when the partition has a new leader or the
   * group was deleted.
   */
  fence(): void {
    this.#status = 'fenced';
    this.#inFlightRecords.locks.clear();
    this.#effects.push({ type: 'wake' });
  }

  #persist(changes: readonly StateChange[], complete: ChangeCompletion): void {
    if (changes.length === 0) complete(null);
    else this.#write(changes, complete);
  }

  #write(changes: readonly StateChange[], complete: ChangeCompletion | null): void {
    const writeId = ++this.#lastWriteId;
    this.#writes.set(writeId, { changes, complete });
    this.#effects.push({
      type: 'write',
      writeId,
      stateEpoch: this.#stateEpoch,
      startOffset: this.#inFlightRecords.startOffset,
      deliveryCompleteCount: this.#inFlightRecords.deliveryCompleteCount,
      stateBatches: changes.map(({ firstOffset, lastOffset, deliveryState, deliveryCount }) => ({
        firstOffset: BigInt(firstOffset),
        lastOffset: BigInt(lastOffset),
        deliveryState,
        deliveryCount,
      })),
    });
  }

  /** Called when the write of a 'write' effect has ended. `failure` is null if the changes were persisted. */
  onWritten(writeId: number, failure: ShareProblem | null): void {
    const write = this.#writes.get(writeId);
    assert(write !== undefined, 'write has already completed');
    this.#writes.delete(writeId);

    const { changes, complete } = write;
    const problem = failure === null ? null : persisterProblem(failure);
    if (complete === null) {
      // These changes stay, whether or not they were persisted.
      if (this.#inFlightRecords.moveStart()) this.#effects.push({ type: 'wake' });
      // A released record may have been acquired and rejected since. That change has its own write.
      for (const change of changes) if (change.deliveryState === RecordState.ARCHIVING) this.#deadLetter(change);
      return;
    }

    let hasAvailable = false;
    if (problem === null) {
      for (const change of changes) {
        const { state } = change;
        state.endChange(true);
        this.#deadLetter(change);
        hasAvailable ||= state.state === RecordState.AVAILABLE;
      }
      if (hasAvailable) this.#inFlightRecords.mayHaveAvailable = true;
      const hasMoved = this.#inFlightRecords.moveStart();
      if (hasMoved || hasAvailable) this.#effects.push({ type: 'wake' });
    } else this.#revert(changes);

    complete(problem);
  }

  #revert(changes: readonly StateChange[]): void {
    for (const change of changes) {
      const { state, firstOffset, lastOffset, deliveryState } = change;
      state.endChange(false);
      this.#deadLetter(change);
      if (state.state === RecordState.AVAILABLE) this.#inFlightRecords.mayHaveAvailable = true;
      if (isTerminal(deliveryState as RecordState) && !isTerminal(state.state))
        this.#inFlightRecords.deliveryCompleteCount -= this.#inFlightRecords.countFromStart(firstOffset, lastOffset);
    }
  }

  /** Returns and clears the effects for the host to execute, in order. */
  takeEffects(): SharePartitionEffect[] {
    const effects = this.#effects;
    this.#effects = [];
    return effects;
  }
}
