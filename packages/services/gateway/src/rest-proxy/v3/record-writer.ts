/** Produces the records of a v3 request, and reports the result of each. */

import { KafkaError } from '@skarab/base';
import { INTEGER, type Shape, titled } from '@skarab/http/api';
import * as v from 'valibot';
import { reasonOf, toRestError } from '../../requests/kafka-failure.ts';
import { PartitionCheck } from '../../requests/partition-check.ts';
import { type ERROR, RestError } from '../../requests/rest-error.ts';
import { WritePermission } from '../../requests/write-permission.ts';
import type { RecordFormats } from '../record-format.ts';
import type { NewRecord } from './new-record.ts';
import { PARTITION_FIELDS } from './partition-routes.ts';
import { encodeField, WRITTEN_FIELD } from './record-fields.ts';
import type { V3Call } from './v3-route.ts';

export const WRITTEN_FIELDS = {
  cluster_id: v.string(),
  ...PARTITION_FIELDS,
  offset: INTEGER,
  timestamp: v.string(),
  key: v.optional(WRITTEN_FIELD),
  value: v.optional(WRITTEN_FIELD),
};
export const WRITTEN_RECORD = titled('WrittenRecordV3', v.object({ error_code: v.literal(200), ...WRITTEN_FIELDS }));

export type Report = Shape<typeof WRITTEN_RECORD> | Shape<typeof ERROR>;

/** Maps Kafka errors to the `error_code` of a record's result, where that differs from the code of `toRestError`. */
const CODES: Readonly<Record<string, number>> = {
  MESSAGE_TOO_LARGE: 413,
  RECORD_LIST_TOO_LARGE: 413,
  INVALID_TIMESTAMP: 50002,
};

export class RecordWriter {
  readonly #call: V3Call;
  readonly #formats: RecordFormats;
  readonly #partitions: PartitionCheck;
  readonly #permission: WritePermission;
  readonly #signal: AbortSignal | undefined;
  #lastTime = { timestamp: Number.NaN, text: '' };

  /** Records that are still queued in the producer are dropped when `signal` aborts. */
  constructor(call: V3Call, formats: RecordFormats, signal?: AbortSignal) {
    this.#signal = signal;
    this.#call = call;
    this.#formats = formats;
    this.#permission = new WritePermission(() => call.client.admin(), call.param('topic'));
    this.#partitions = new PartitionCheck(call.admin, call.param('topic'));
  }

  /**
   * Starts producing a record, and resolves once the record is queued in the producer. Await this before the next call,
   * so that records keep their order while schemas load. Neither the returned promise nor its `result` ever rejects.
   */
  async start(given: NewRecord): Promise<{ readonly result: Promise<Report> }> {
    const { partition, headers, timestamp } = given;
    const { resources, param } = this.#call;

    try {
      if ((partition ?? 0) < 0) throw new RestError(40402, 'Partition not found.');
      const key = given.key && (await encodeField(this.#formats, given.key, this.#permission));
      const value = given.value && (await encodeField(this.#formats, given.value, this.#permission));
      await this.#partitions.check([given]);

      const record = {
        topic: param('topic'),
        partition,
        headers,
        timestamp,
        key: key?.bytes ?? null,
        value: value?.bytes ?? null,
      };

      const result = this.#call.client
        .producer()
        .send(record, { signal: this.#signal })
        .then(
          ({ topic, partition, offset, timestamp }): Report => ({
            error_code: 200,
            cluster_id: resources.clusterId,
            topic_name: topic,
            partition_id: partition,
            offset,
            timestamp: this.#timeText(timestamp),
            key: key?.view,
            value: value?.view,
          }),
          failureReport,
        );

      return { result };
    } catch (error) {
      return { result: Promise.resolve(failureReport(error)) };
    }
  }

  /**
   * Formats a timestamp. The last result is cached, because consecutive records mostly share their millisecond, and
   * formatting is slow.
   */
  #timeText(timestamp: number): string {
    if (timestamp !== this.#lastTime.timestamp)
      this.#lastTime = { timestamp, text: new Date(timestamp).toISOString().replace('.000Z', 'Z') };
    return this.#lastTime.text;
  }
}

export function failureReport(error: unknown): Report {
  if (error instanceof KafkaError && error.code in CODES)
    return { error_code: CODES[error.code]!, message: reasonOf(error) };
  const known = toRestError(error) ?? new RestError(500, 'Internal Server Error');
  const { status, message } = known;
  const code = known instanceof RestError ? known.errorCode : status;
  return status === 422 && code !== 422
    ? { error_code: status, message: `Error: ${code} : ${message}` }
    : { error_code: code, message };
}
