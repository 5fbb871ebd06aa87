/**
 * `POST /topics/TOPIC`: writes records, and responds with the partition and offset or the error of each.
 */

import { KafkaError, mapSliced, systemClock } from '@skarab/base';
import type { HttpRequest } from '@skarab/http';
import type { CallerClient } from '../../callers/caller-client.ts';
import { PartitionCheck } from '../../requests/partition-check.ts';
import { WritePermission } from '../../requests/write-permission.ts';
import { countIn, type Fields, fieldsOf, listIn, pathNumber, readBody, textIn } from '../body.ts';
import { type Encode, type Format, hasSchema, type RecordFormats, SCHEMA_TYPES } from '../record-format.ts';
import { RestError } from '../../requests/rest-error.ts';
import { findSchema } from '../schema-choice.ts';
import { requestFormat } from './content-type.ts';
import { bodyFields } from './partition-fields.ts';
import { Refusal } from './v2-route.ts';

const BODY_FIELDS = ['records', 'key_schema', 'key_schema_id', 'value_schema', 'value_schema_id'];
const RECORD_FIELDS = ['key', 'value', 'partition'];
const NOT_AUTHORIZED = 40301;
const CONCERNS_ALL = /^(AUTHENTICATION|UNKNOWN_TOPIC_OR_PARTITION)$/;

interface Written {
  readonly partition: number | null;
  readonly offset: number | null;
  /** 40301 without permission, 50002 for another permanent error, 50003 if the client may retry the record, or null on success. */
  readonly error_code: typeof NOT_AUTHORIZED | 50002 | 50003 | null;
  readonly error: string | null;
}

interface FieldEncoder {
  readonly encode: Encode;
  readonly schemaId: number | null;
}

/** Errors: RestError. Nothing is written if one of the records is invalid. */
export async function produce(client: CallerClient, formats: RecordFormats, request: HttpRequest): Promise<unknown> {
  const format = requestFormat(request);
  const { topic = '', partition } = request.params;
  const fallback = partition === undefined ? undefined : countIn('partition', pathNumber(partition));
  const body = bodyFields(await readBody(request), BODY_FIELDS);
  const records = (listIn('records', body['records']) ?? []).map((record, i) =>
    fieldsOf(`records[${i}]`, record, RECORD_FIELDS),
  );
  if (records.length === 0) throw new RestError(422, 'records may not be empty');
  const permission = new WritePermission(() => client.admin(), topic);
  const encoderOf = (field: 'key' | 'value'): Promise<FieldEncoder> =>
    openEncoder(
      formats,
      permission,
      format,
      topic,
      field,
      body,
      records.some((record) => record[field] != null),
    );
  const [key, value] = [await encoderOf('key'), await encoderOf('value')];
  const encoded = await mapSliced(systemClock, records, (record, i) => ({
    topic,
    key: record['key'] == null ? null : key.encode(record['key']),
    value: record['value'] == null ? null : value.encode(record['value']),
    partition: countIn(`records[${i}].partition`, record['partition']) ?? fallback,
  }));
  await new PartitionCheck(client.admin(), topic).check(encoded);
  const producer = client.producer();
  // The signal drops records that are still queued when their client leaves. Otherwise they could fill the memory.
  const sent = await mapSliced(systemClock, encoded, (record) => {
    const result = producer.send(record, { signal: request.signal }).then(written, failed);
    // Avoid an unhandled rejection: the promise may reject while later records are still being sent.
    result.catch(() => {});
    return result;
  });
  const offsets = await Promise.all(sent);
  const result = { offsets, key_schema_id: key.schemaId, value_schema_id: value.schemaId };
  return offsets.some((one) => one.error_code === NOT_AUTHORIZED) ? new Refusal(403, result) : result;
}

/** Returns the serializer for keys or for values. A schema is required only if a record has that field. */
async function openEncoder(
  formats: RecordFormats,
  permission: WritePermission,
  format: Format,
  topic: string,
  field: 'key' | 'value',
  body: Fields,
  isUsed: boolean,
): Promise<FieldEncoder> {
  const id = countIn(`${field}_schema_id`, body[`${field}_schema_id`]);
  const text = textIn(`${field}_schema`, body[`${field}_schema`]);
  const isGiven = id !== undefined || text !== undefined;
  if (!hasSchema(format) || !(isUsed || isGiven)) return { encode: await formats.encoder(format), schemaId: null };
  if (!isGiven) {
    const code = field === 'key' ? 42201 : 42202;
    throw new RestError(code, `Request includes ${field}s but does not include ${field} schema`);
  }
  const definition = text === undefined ? undefined : { schema: text, schemaType: SCHEMA_TYPES[format] };
  const { schema } = await findSchema(
    formats.schemas,
    { id, definition, subjectOf: () => `${topic}-${field}` },
    permission,
  );
  return { encode: await formats.encoder(format, schema), schemaId: schema.id };
}

function written({ partition, offset }: { readonly partition: number; readonly offset: number }): Written {
  return { partition, offset, error_code: null, error: null };
}

/** Returns the entry for a failed record. Errors: rethrows an error that concerns the caller or the topic, and so all records. */
function failed(error: unknown): Written {
  if (!(error instanceof KafkaError) || CONCERNS_ALL.test(error.code)) throw error;
  const code = error.code.endsWith('AUTHORIZATION_FAILED') ? NOT_AUTHORIZED : error.retriable ? 50003 : 50002;
  return { partition: null, offset: null, error_code: code, error: error.message };
}
