/**
 * Writes the records of decisions to the metadata log. Each batch is replayed before it is written, because the log
 * must not contain records that cannot be replayed.
 *
 * A decision with thousands of records is written over several event-loop turns. The controller makes no other decision
 * until that write has finished, so each decision sees all earlier records.
 * Source: org.apache.kafka.controller.QuorumController (appendRecords).
 */
import { type Clock, type Logger, nextTurn, StateError } from '@skarab/base';
import type { ControllerState } from '../core/controller/controller-state.ts';
import { MAX_RECORDS_PER_BATCH } from '../core/controller/decision.ts';
import type { MetadataRecord } from '../core/record/metadata-record.ts';
import { encodeMetadataRecord } from '../core/record/serde.ts';
import type { ControllerRaft } from './controller-raft.ts';

/** Maximum number of records written per event-loop turn, unless they must be one batch. */
const MAX_RECORDS_PER_TURN = 500;

export interface RecordWriterDependencies {
  readonly state: ControllerState;
  readonly raft: ControllerRaft;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Appends the records of the active controller. */
export class RecordWriter {
  readonly #deps: RecordWriterDependencies;
  /**
   * The promise of the running write, if that write takes several event loop iterations. It resolves even if the write
   * fails.
   */
  #longWrite: Promise<void> | null = null;

  constructor(deps: RecordWriterDependencies) {
    this.#deps = deps;
  }

  /**
   * A promise that resolves when the current multi-turn write has finished. Null if no such write is running, so that
   * the next decision may be made.
   */
  get busy(): Promise<void> | null {
    return this.#longWrite;
  }

  /**
   * Writes one batch, and returns the offset of its last record.
   *
   * @throws StateError if the log has failed.
   * @throws StateError if this node is not the leader in `epoch`.
   */
  append(epoch: number, records: readonly MetadataRecord[]): number {
    return this.#append(epoch, records, records.map(encodeMetadataRecord));
  }

  /**
   * Like `append`, but a batch with thousands of records is encoded over several event loop iterations, and the result
   * is then a promise.
   *
   * @throws StateError in the same cases as `append`. If the result is a promise, it rejects with the error.
   */
  appendAtomically(epoch: number, records: readonly MetadataRecord[]): number | Promise<number> {
    if (records.length <= MAX_RECORDS_PER_TURN) return this.append(epoch, records);
    return this.#hold(this.#encodeAndAppend(epoch, records));
  }

  async #encodeAndAppend(epoch: number, records: readonly MetadataRecord[]): Promise<number> {
    const values: Uint8Array[] = [];
    for (const record of records) {
      values.push(encodeMetadataRecord(record));
      if (values.length % MAX_RECORDS_PER_TURN === 0) await nextTurn(this.#deps.clock);
    }
    return this.#append(epoch, records, values);
  }

  /**
   * Code path: metadata-record, step 1 — applies new records to the state of the active controller and appends them as
   * one batch.
   */
  #append(epoch: number, records: readonly MetadataRecord[], values: readonly Uint8Array[]): number {
    const { state, raft, logger } = this.#deps;
    if (records.length > MAX_RECORDS_PER_BATCH) {
      throw new StateError(
        `Attempted to atomically commit ${records.length} records, but the maximum is ${MAX_RECORDS_PER_BATCH}`,
      );
    }
    return raft.append(epoch, values, ({ baseOffset, lastOffset, timestampMs, sizeInBytes }) => {
      try {
        state.apply({ baseOffset, lastOffset, epoch, appendTimestampMs: timestampMs, sizeInBytes, records });
      } catch (error) {
        logger.error({ error }, 'cannot replay new records, resigning as leader');
        raft.resign(epoch);
        throw error;
      }
    }).lastOffset;
  }

  /**
   * Writes records that need not be in one batch, and returns the offset of the last record. If the leadership is lost
   * during the write, only some of the records may be in the log. The next active controller then makes the missing
   * decisions again.
   *
   * @throws StateError in the same cases as `append`. If the result is a promise, it rejects with the error.
   */
  appendAll(epoch: number, records: readonly MetadataRecord[]): number | Promise<number> {
    if (records.length <= MAX_RECORDS_PER_TURN) return this.append(epoch, records);
    return this.#hold(this.#appendInTurns(epoch, records));
  }

  /** Makes the writer busy until `appended` settles. */
  #hold(appended: Promise<number>): Promise<number> {
    const end = (): void => {
      this.#longWrite = null;
    };
    this.#longWrite = appended.then(end, end);
    return appended;
  }

  async #appendInTurns(epoch: number, records: readonly MetadataRecord[]): Promise<number> {
    let lastOffset = -1;
    for (let start = 0; start < records.length; start += MAX_RECORDS_PER_TURN) {
      if (start > 0) await nextTurn(this.#deps.clock);
      lastOffset = this.append(epoch, records.slice(start, start + MAX_RECORDS_PER_TURN));
    }
    return lastOffset;
  }
}
