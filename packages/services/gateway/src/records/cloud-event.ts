/**
 * Converts CloudEvents 1.0 between HTTP messages and Kafka records, in binary and structured mode.
 *
 * | | binary mode | structured mode |
 * | --- | --- | --- |
 * | HTTP | headers `ce-id`, `ce-type` …; the body is the data | `application/cloudevents+json` |
 * | Kafka | headers `ce_id`, `ce_type` …; the value is the data | header `content-type: application/cloudevents+json` |
 *
 * Source: CloudEvents 1.0.2, HTTP Protocol Binding, Kafka Protocol Binding, JSON Event Format.
 */

import { Buffer, isUtf8 } from 'node:buffer';
import type { IncomingHttpHeaders } from 'node:http';
import { type Clock, mapSliced } from '@skarab/base';
import type { ConsumerRecord } from '@skarab/client';
import { HttpError } from '@skarab/http';
import { ANY_OBJECT, check, maybe } from '@skarab/http/api';
import * as v from 'valibot';
import { jsonIn, recordJsonIn } from '../requests/json-body.ts';
import { refuseV1 } from '../requests/kafka-route.ts';
import { scalarText } from '../requests/scalar-text.ts';
import { type DecodedFields, isJson, keyTextOf, onOneLine } from './record-json.ts';
import type { RecordToWrite } from './record-to-write.ts';

const EVENT_TYPE = 'application/cloudevents+json';
const BATCH_TYPE = 'application/cloudevents-batch+json';
const REQUIRED = ['specversion', 'id', 'source', 'type'];
const JSON_TYPE = /^[^;]*[/+]json\s*(;|$)/i;
const LIST = v.pipe(v.array(v.unknown()), v.nonEmpty('must be a list of CloudEvents'));
/** The schema of the `partitionkey` attribute. In the JSON format, an attribute that is null counts as absent. */
const KEY = maybe(v.string());
const HTTP_PREFIX = 'ce-';
const KAFKA_PREFIX = 'ce_';

/**
 * Returns the records for the CloudEvents in a request, or undefined if the request is not a CloudEvent.
 *
 * @throws HttpError 400, 413, 422.
 */
export async function cloudEventsIn(
  headers: IncomingHttpHeaders,
  body: Uint8Array,
  clock: Clock,
): Promise<RecordToWrite[] | undefined> {
  const type = headers['content-type'] ?? '';
  if (type.startsWith(BATCH_TYPE)) {
    const events = check(LIST, await jsonIn(body, clock), refuseV1);
    return mapSliced(clock, events, (event) => structured(event, JSON.stringify(event)));
  }
  if (type.startsWith(EVENT_TYPE)) return [structured(recordJsonIn(body), body)];
  return headers['ce-specversion'] === undefined ? undefined : [binary(headers, body)];
}

function structured(event: unknown, value: string | Uint8Array): RecordToWrite {
  const attributes = check(ANY_OBJECT, event, refuseV1, ['a CloudEvent']);
  checkAttributes(attributes);
  const key = check(KEY, scalarText(attributes['partitionkey']), refuseV1, ['partitionkey']);
  return { key, value, headers: { 'content-type': `${EVENT_TYPE}; charset=UTF-8` } };
}

function binary(headers: IncomingHttpHeaders, body: Uint8Array): RecordToWrite {
  const attributes: Record<string, string> = {};
  for (const [name, value] of Object.entries(headers))
    if (name.startsWith(HTTP_PREFIX)) attributes[name.slice(HTTP_PREFIX.length)] = decode(String(value));
  checkAttributes(attributes);
  const type = headers['content-type'];
  const fields = Object.entries(attributes).map(([name, value]) => [`${KAFKA_PREFIX}${name}`, value] as const);
  return {
    key: attributes['partitionkey'],
    value: body.length === 0 && type === undefined ? null : body,
    headers: type === undefined ? fields : [...fields, ['content-type', type]],
  };
}

/** @throws HttpError 400 if a required attribute is missing, or the version is not 1.0. */
function checkAttributes(attributes: Readonly<Record<string, unknown>>): void {
  const missing = REQUIRED.find((name) => typeof attributes[name] !== 'string' || attributes[name] === '');
  if (missing !== undefined) throw new HttpError(400, `the CloudEvent has no ${missing}`);
  const version = attributes['specversion'];
  if (version !== '1.0') throw new HttpError(400, `CloudEvents ${version} are not supported; use 1.0`);
}

function decode(value: string): string {
  try {
    return decodeURIComponent(value);
  } catch {
    throw new HttpError(400, `the value ${value} of a CloudEvent is badly encoded`);
  }
}

/**
 * Returns a record as a CloudEvent in structured mode. A record that is not a CloudEvent becomes the data of a new
 * event with the given `source`.
 */
export function recordToEvent(record: ConsumerRecord, source: string, decoded: DecodedFields = {}): string {
  const givenType = record.header('content-type')?.toString();
  const value = decoded.value === undefined ? record.valueBytes : Buffer.from(decoded.value);
  const key = decoded.key === undefined ? record.keyBytes : Buffer.from(keyTextOf(decoded.key));
  const type = decoded.value === undefined ? givenType : 'application/json';
  if (givenType?.startsWith(EVENT_TYPE) && value !== null && isUtf8(value) && isJson(value.toString()))
    return onOneLine(value.toString());
  const attributes = attributesOf(record) ?? {
    specversion: '1.0',
    id: `${record.partition}-${record.offset}`,
    source,
    type: 'kafka.record',
    time: new Date(record.timestamp).toISOString(),
    ...(key !== null && isUtf8(key) && { partitionkey: key.toString() }),
  };
  const head = JSON.stringify({ ...attributes, ...(type !== undefined && { datacontenttype: type }) }).slice(0, -1);
  return `${head}${value === null ? '' : `,${dataOf(value, type)}`}}`;
}

function attributesOf(record: ConsumerRecord): Readonly<Record<string, string>> | undefined {
  if (record.header('ce_specversion') === undefined) return undefined;
  const own = record.headers.filter(({ key }) => key.startsWith(KAFKA_PREFIX));
  return Object.fromEntries(own.map(({ key, value }) => [key.slice(KAFKA_PREFIX.length), value?.toString() ?? '']));
}

function dataOf(value: Buffer, type: string | undefined): string {
  if (!isUtf8(value)) return `"data_base64":"${value.toString('base64')}"`;
  const text = value.toString();
  const isData = (type === undefined || JSON_TYPE.test(type)) && isJson(text);
  return `"data":${isData ? onOneLine(text) : JSON.stringify(text)}`;
}
