/**
 * The parameters and the result of an acquisition.
 */
import type { AcquiredRecords } from './acquired-records.ts';
import type { FetchedBatch } from './fetched-records.ts';
import type { InFlightRecords } from './in-flight-records.ts';

export interface Acquisition {
  readonly memberId: string;
  /**
   * If true, `maxRecords` is a strict limit (KIP-1206). Otherwise the limit may be exceeded, because log batches are
   * not split.
   */
  readonly isRecordLimit: boolean;
  /** The minimum number of records in a new in-flight batch. */
  readonly batchSize: number;
  readonly maxRecords: number;
  /** The offset at which the fetch began. */
  readonly fetchOffset: number;
}

/** The acquired records; `count` is the number of offsets. */
export interface Acquired {
  readonly records: readonly AcquiredRecords[];
  readonly count: number;
}

export const nothingAcquired: Acquired = { records: [], count: 0 };

/** The parameters of an acquisition, together with the share partition's state that it changes. */
export interface AcquisitionRun extends Acquisition {
  readonly inFlightRecords: InFlightRecords;
  readonly batches: readonly FetchedBatch[];
  readonly nowMs: number;
}
