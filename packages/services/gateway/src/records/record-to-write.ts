import type { ProducerRecord } from '@skarab/client';
import { COUNT, INTEGER, noted, type Shape, titled } from '@skarab/http/api';
import * as v from 'valibot';

/** A record to produce. It has no topic, because the request names the topic for all its records. */
export type RecordToWrite = Omit<ProducerRecord<string | Uint8Array, string | Uint8Array>, 'topic'>;

export const TIMESTAMP = noted('Milliseconds since the epoch', INTEGER);
export const WRITTEN_RECORD = titled(
  'WrittenRecord',
  v.object({ partition: COUNT, offset: COUNT, timestamp: TIMESTAMP }),
);

/** Where a record was written. */
export type WrittenRecord = Shape<typeof WRITTEN_RECORD>;
