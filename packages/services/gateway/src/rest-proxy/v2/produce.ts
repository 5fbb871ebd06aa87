/**
 * `POST /topics/TOPIC`: writes records, and responds with the partition and offset or the error of each.
 */

import { type Clock, KafkaError, mapSliced } from '@skarab/base';
import { type HttpRequest, json } from '@skarab/http';
import { asIs, COUNT, check, INTEGER, longList, maybe, noted, object, type Shape, titled } from '@skarab/http/api';
import type { CallerClient } from '@skarab/service/callers';
import * as v from 'valibot';
import { PartitionCheck } from '../../requests/partition-check.ts';
import { RestError } from '../../requests/rest-error.ts';
import { WritePermission } from '../../requests/write-permission.ts';
import { NATURAL, pathNumber, TEXT } from '../lenient-fields.ts';
import { refuseField } from '../proxy-style.ts';
import { type Encode, type Format, hasSchema, type RecordFormats, SCHEMA_TYPES } from '../record-format.ts';
import { findSchema } from '../schema-choice.ts';
import { RECORD_TYPES, requestFormat } from './content-type.ts';

const NOT_AUTHORIZED = 40301;
const REQUEST_WIDE_ERRORS = /^(AUTHENTICATION|UNKNOWN_TOPIC_OR_PARTITION)$/;

const RECORD = object({ key: v.optional(v.unknown()), value: v.optional(v.unknown()), partition: maybe(NATURAL) });
const RECORDS = object({
  records: maybe(longList(RECORD)),
  key_schema: maybe(TEXT),
  key_schema_id: maybe(NATURAL),
  value_schema: maybe(TEXT),
  value_schema_id: maybe(NATURAL),
});
const WRITTEN = v.object({
  partition: v.nullable(COUNT),
  offset: v.nullable(INTEGER),
  error_code: noted(
    '40301 without permission, 50002 for another final error, 50003 if the client may send the record again',
    v.nullable(INTEGER),
  ),
  error: v.nullable(v.string()),
});
const RESULT = v.object({
  offsets: v.array(WRITTEN),
  key_schema_id: v.nullable(COUNT),
  value_schema_id: v.nullable(COUNT),
});

export const PRODUCE = {
  body: titled('RecordsV2', RECORDS),
  bodyTypes: RECORD_TYPES,
  returns: titled('WrittenRecordsV2', RESULT),
  statuses: [200, 403],
};

type Records = Shape<typeof RECORDS>;
type Written = Shape<typeof WRITTEN>;

/** A request with the Kafka clients of its caller. */
export interface ClientCall {
  readonly client: CallerClient;
  readonly request: HttpRequest;
}

interface FieldEncoder {
  readonly encode: Encode;
  readonly schemaId: number | null;
}

/**
 * Produces the records of a v2 request. Nothing is written if any record is invalid.
 *
 * @throws RestError
 */
export async function produce(
  { client, request }: ClientCall,
  readBody: () => Promise<Records>,
  formats: RecordFormats,
  clock: Clock,
) {
  const format = requestFormat(request);
  const { topic = '', partition } = request.params;
  const fallback =
    partition === undefined ? undefined : check(NATURAL, pathNumber(partition), refuseField, ['partition']);
  const body = await readBody();
  const { records = [] } = body;
  if (records.length === 0) throw new RestError(422, 'records may not be empty');

  const permission = new WritePermission(() => client.admin(), topic);
  const encoderOf = (field: 'key' | 'value'): Promise<FieldEncoder> =>
    openEncoder(formats, permission, format, topic, field, body);
  const key = await encoderOf('key');
  const value = await encoderOf('value');

  const encoded = await mapSliced(clock, records, (record) => ({
    topic,
    key: record.key == null ? null : key.encode(record.key),
    value: record.value == null ? null : value.encode(record.value),
    partition: record.partition ?? fallback,
  }));
  await new PartitionCheck(client.admin(), topic).check(encoded);
  const producer = client.producer();

  // The signal drops records that are still queued when their client disconnects. Otherwise they could fill the memory.
  const sent = await mapSliced(clock, encoded, (record) => {
    const result = producer.send(record, { signal: request.signal }).then(written, failed);
    // Avoid an unhandled rejection: the promise may reject while later records are still being sent.
    result.catch(() => {});
    return result;
  });
  const offsets = await Promise.all(sent);
  const result = { offsets, key_schema_id: key.schemaId, value_schema_id: value.schemaId };
  return offsets.some((one) => one.error_code === NOT_AUTHORIZED) ? asIs(json(403, result)) : result;
}

/** Returns the serializer for keys or for values. A schema is required only if a record has that field. */
async function openEncoder(
  formats: RecordFormats,
  permission: WritePermission,
  format: Format,
  topic: string,
  field: 'key' | 'value',
  body: Records,
): Promise<FieldEncoder> {
  const id = body[`${field}_schema_id`];
  const text = body[`${field}_schema`];
  const isUsed = body.records?.some((record) => record[field] != null) === true;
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

/**
 * Returns the response entry for a failed record.
 *
 * @throws `error` if it affects all records, because it concerns the caller or the topic.
 */
function failed(error: unknown): Written {
  if (!(error instanceof KafkaError) || REQUEST_WIDE_ERRORS.test(error.code)) throw error;
  const code = error.code.endsWith('AUTHORIZATION_FAILED') ? NOT_AUTHORIZED : error.retriable ? 50003 : 50002;
  return { partition: null, offset: null, error_code: code, error: error.message };
}
