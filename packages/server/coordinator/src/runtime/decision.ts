/**
 * The result of a decider, which is a function that handles a request against a shard's state. The result is either a
 * rejection, or records to append and a response to send once they are committed.
 *
 * Source: org.apache.kafka.coordinator.common.runtime.CoordinatorResult.
 */
import type { ErrorCode } from '@skarab/protocol';

/** Records to append, and the response to send once they are committed. `U` is the shard's record type. */
export interface Decision<R, U> {
  readonly kind: 'decision';
  readonly records: readonly U[];
  /** Passed to the caller once the records, and everything written before them, are committed. */
  readonly response: R;
  /**
   * True if the records change the state by being replayed when they are appended.
   * False if the decider has already changed the state, and the record is only a checkpoint of it. Classic groups work
   * this way. If the write of a checkpoint fails, `onWritten` must repair the state.
   */
  readonly replayRecords: boolean;
  /** Whether all records must go into one batch. */
  readonly isAtomic: boolean;
  /**
   * Called once, before the response is sent. It receives NONE when the records are committed, and otherwise the error.
   * After a timeout error, the records may still be committed.
   */
  readonly onWritten: WriteListener | null;
}

/** Called with the outcome of a write. */
export type WriteListener = (error: ErrorCode, nowMs: number) => void;

/** The request failed: nothing is appended and the caller gets the error immediately. */
export interface Rejection {
  readonly kind: 'rejection';
  readonly error: ErrorCode;
  /** The error message. It is sent only if the response has a field for error messages. */
  readonly message: string | null;
}

export type Verdict<R, U> = Decision<R, U> | Rejection;

/** Appends and replays `records`, all in one batch, then responds. */
export function decided<R, U>(records: readonly U[], response: R): Decision<R, U> {
  return { kind: 'decision', records, response, replayRecords: true, isAtomic: true, onWritten: null };
}

/** Like `decided`, but without a response, and the records may be split over several batches. */
export function decidedNonAtomically<U>(records: readonly U[]): Decision<null, U> {
  return { kind: 'decision', records, response: null, replayRecords: true, isAtomic: false, onWritten: null };
}

/** Like `decided`, but also takes a listener that is told the outcome of the write. */
export function decidedWith<R, U>(records: readonly U[], response: R, onWritten: WriteListener): Decision<R, U> {
  return { ...decided(records, response), onWritten };
}

/** Appends `records` as a checkpoint of state that the decider has already changed. */
export function checkpointed<R, U>(
  records: readonly U[],
  response: R,
  onWritten: WriteListener | null,
): Decision<R, U> {
  return { kind: 'decision', records, response, replayRecords: false, isAtomic: true, onWritten };
}

/** Returns a decision without records. Its response is sent once all earlier writes are committed. */
export function answered<R>(response: R): Decision<R, never> {
  return { kind: 'decision', records: [], response, replayRecords: false, isAtomic: true, onWritten: null };
}

/** Responds with an error immediately. */
export function rejected(error: ErrorCode, message: string | null = null): Rejection {
  return { kind: 'rejection', error, message };
}

/** Appends nothing and has no response. */
export const nothing: Decision<null, never> = answered(null);
