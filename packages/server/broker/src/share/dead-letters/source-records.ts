/**
 * Reads the records that are copied into dead letters, from the local log or from remote storage. It keeps the result
 * of one read, and the records of one batch.
 *
 * Source: org.apache.kafka.server.share.dlq.ShareGroupDLQRecordFetcher.
 */
import { CorruptDataError, toBytes } from '@skarab/base';
import { EMPTY_BYTES, ErrorCode } from '@skarab/protocol';
import { type DecodedRecord, iterateBatches, type RecordBatch } from '@skarab/records';
import { RemoteWait } from '../../fetch/remote-wait.ts';
import type { Partition } from '../../replica/partition.ts';
import { type DeadLetterFailure, failureOf } from './dead-letter-failure.ts';

/** A record, or the reason why an offset has none. */
export type SourceRecord = DecodedRecord | string;

const READ_BYTES = 256 << 10;
const GONE = 'the record is no longer in the log';

export class SourceRecords {
  readonly #replica: Partition;
  /** The offset at which `#batches` were read. */
  #readOffset = 0;
  #batches: RecordBatch[] = [];
  #decoded: { readonly batch: RecordBatch; readonly records: ReadonlyMap<number, DecodedRecord> } | undefined;

  constructor(replica: Partition) {
    this.#replica = replica;
  }

  /** Returns a failure if the log cannot be read now. */
  async at(offset: number): Promise<SourceRecord | DeadLetterFailure> {
    try {
      if (offset < this.#readOffset || offset > (this.#batches.at(-1)?.lastOffset ?? -1)) {
        const errorCode = await this.#read(offset);
        if (errorCode === ErrorCode.OFFSET_OUT_OF_RANGE) return GONE;
        if (errorCode !== ErrorCode.NONE) return failureOf(`read offset ${offset}`, errorCode, 'outage');
      }
      return this.#find(offset);
    } catch (error) {
      if (error instanceof CorruptDataError) return `the record cannot be decoded: ${error.message}`;
      return { kind: 'outage', reason: `cannot read offset ${offset}: ${String(error)}` };
    }
  }

  #find(offset: number): SourceRecord {
    const batch = this.#batches.find(({ lastOffset }) => lastOffset >= offset);
    if (batch === undefined) return GONE;
    if (batch.isControlBatch) return batch.baseOffset === offset ? 'the offset is a transaction marker' : GONE;
    if (this.#decoded?.batch !== batch) {
      batch.ensureValid();
      this.#decoded = { batch, records: new Map(batch.records().map((record) => [record.offset, record])) };
    }
    return this.#decoded.records.get(offset) ?? GONE;
  }

  async #read(fetchOffset: number): Promise<ErrorCode> {
    for (;;) {
      const result = this.#replica.read({
        fetchOffset,
        maxBytes: READ_BYTES,
        minOneMessage: true,
        needsBytes: true,
        // The record was delivered, so it is committed, even if the high watermark of a new leader is still below it.
        upperBound: 'logEnd',
        currentLeaderEpoch: -1,
        lastFetchedEpoch: -1,
        fromLeaderOnly: true,
        follower: undefined,
      });
      if (result.cold !== undefined) {
        await result.cold.load();
        continue;
      }
      if (typeof result.remote !== 'object') {
        this.#batches = [...iterateBatches(toBytes(result.read?.records ?? EMPTY_BYTES))];
        this.#readOffset = fetchOffset;
        return result.errorCode;
      }
      const { promise, resolve } = Promise.withResolvers<void>();
      const wait = RemoteWait.of([result], resolve);
      await promise;
      wait?.cancel();
    }
  }
}
