/** A consumed record with its rendered JSON, as it is sent to streams, queues and webhooks. */
import type { ConsumerRecord } from '@skarab/client';
import { type DecodedFields, recordToJson } from './record-json.ts';
import type { TopicSchemas } from './topic-schemas.ts';

export interface StreamRecord {
  readonly record: ConsumerRecord;
  readonly json: string;
  /** The key and value as decoded with their schemas, or undefined if the gateway has no schema registry. */
  readonly decoded?: DecodedFields | undefined;
  readonly size: number;
}

/** An estimate of the memory that a record takes besides its bytes. */
const OVERHEAD_BYTES = 300;

export class StreamRecords {
  readonly #schemas: TopicSchemas | undefined;

  constructor(schemas: TopicSchemas | undefined) {
    this.#schemas = schemas;
  }

  /**
   * Decodes and renders a record. It copies the record, so that the result does not keep the whole Fetch response in
   * memory.
   */
  async read(received: ConsumerRecord): Promise<StreamRecord> {
    const record = received.copy();
    const schemas = this.#schemas;
    const decoded = schemas && {
      key: await schemas.decode(record, 'key'),
      value: await schemas.decode(record, 'value'),
    };
    const json = recordToJson(record, decoded);
    const parts = [json, decoded?.key, decoded?.value, record.keyBytes, record.valueBytes];
    return { record, json, decoded, size: parts.reduce((sum, part) => sum + (part?.length ?? 0), OVERHEAD_BYTES) };
  }
}
