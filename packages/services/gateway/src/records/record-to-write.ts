import type { ProducerRecord } from '@skarab/client';

/** A record to produce. It has no topic, because the request names the topic for all its records. */
export type RecordToWrite = Omit<ProducerRecord<string | Uint8Array, string | Uint8Array>, 'topic'>;

/** Where a record was written. */
export interface WrittenRecord {
  readonly partition: number;
  readonly offset: number;
  /** Milliseconds since the epoch. */
  readonly timestamp: number;
}
