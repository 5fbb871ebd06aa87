/** Describes the calls below /v1: records, queues and webhooks. */
import { type Components, jsonOf, type Operation, type Operations, returns } from './operation.ts';
import {
  ANYTHING,
  anyOf,
  BASE64,
  COUNT,
  describe,
  exactly,
  listOf,
  mapOf,
  object,
  oneOfTexts,
  ref,
  TEXT,
} from './schema.ts';

const IDEMPOTENCY_KEY = {
  'Idempotency-Key': describe(
    'A request with the same key is written once. Its repetition has the same response',
    TEXT,
  ),
};
const SECONDS = describe('Seconds', { type: 'number', minimum: 0 });

const RECORD_FIELDS = {
  partition: COUNT,
  offset: COUNT,
  timestamp: describe('Milliseconds since the epoch', { type: 'integer' }),
  key: describe('Text or bytes, or any JSON if the key was read with a schema', ANYTHING),
  'value?': describe('If the value is JSON', ANYTHING),
  'text?': describe('If the value is other text', TEXT),
  'base64?': describe('If the value is not text', BASE64),
  'headers?': ref('Headers'),
};

export const v1Components: Components = {
  TextOrBytes: anyOf({ type: ['string', 'null'] }, exactly({ base64: BASE64 })),
  Headers: mapOf(anyOf(ref('TextOrBytes'), listOf(ref('TextOrBytes')))),
  Record: object(RECORD_FIELDS),
  NewRecord: describe(
    'With one of value, text and base64',
    exactly({
      'key?': ref('TextOrBytes'),
      'value?': describe('Is written as JSON', ANYTHING),
      'text?': TEXT,
      'base64?': BASE64,
      'headers?': ref('Headers'),
      'partition?': COUNT,
      'timestamp?': describe('Milliseconds since the epoch', COUNT),
    }),
  ),
  WrittenRecord: object({ partition: COUNT, offset: COUNT, timestamp: { type: 'integer' } }),
  AcquiredRecord: object({ receipt: TEXT, deliveryCount: COUNT, ...RECORD_FIELDS }),
};

const written = object({ records: listOf(ref('WrittenRecord')) });
const partlyWritten = object({ records: listOf(anyOf(ref('WrittenRecord'), ref('Error'))) });

const settled = object({ done: COUNT, expired: describe('Receipts that are not valid any more', listOf(TEXT)) });
const settle: Operation = {
  request: jsonOf(listOf(describe('A receipt', TEXT))),
  responses: { 200: jsonOf(settled), 410: jsonOf(settled) },
};

export const v1Operations: Operations = {
  'GET /v1': returns(
    object({
      calls: listOf(object({ method: TEXT, path: TEXT, summary: TEXT, parameters: listOf(TEXT) })),
      openapi: TEXT,
    }),
  ),
  'GET /v1/topics': returns(object({ topics: listOf(TEXT) })),
  'POST /v1/topics/{topic}/records': {
    query: {
      key: TEXT,
      partition: COUNT,
      timestamp: describe('Milliseconds since the epoch', COUNT),
      'header.NAME': describe('The header NAME of the record', TEXT),
    },
    headers: IDEMPOTENCY_KEY,
    request: { '*/*': ANYTHING },
    responses: { 200: jsonOf(anyOf(ref('WrittenRecord'), written)), 207: jsonOf(partlyWritten) },
  },
  'GET /v1/topics/{topic}/records': {
    query: {
      from: describe('`earliest`, `latest`, a time, or the ID of the last event. Default: latest', TEXT),
      limit: describe('Ends the stream after this many records. Default: it has no end', COUNT),
      format: oneOfTexts('json', 'cloudevents'),
      key: describe('Selects the records with this key', TEXT),
      'header.NAME': describe('Selects the records with this value of the header NAME', TEXT),
    },
    headers: { 'Last-Event-ID': describe('Continues after this event', TEXT) },
    responses: { 200: { 'text/event-stream': describe('The data of each event is a Record', TEXT) } },
  },
  'POST /v1/topics/{topic}/batch': {
    headers: IDEMPOTENCY_KEY,
    request: jsonOf(listOf(ref('NewRecord'))),
    responses: { 200: jsonOf(written), 207: jsonOf(partlyWritten) },
  },
  'POST /v1/webhooks/{name}': { request: { '*/*': ANYTHING }, ...returns(ref('WrittenRecord')) },
  'POST /v1/topics/{topic}/queues/{group}/acquire': {
    query: {
      max: describe('How many records at most', COUNT),
      wait: describe('How long to wait for a record', SECONDS),
      lock: describe('How long nobody else gets the records', SECONDS),
    },
    ...returns(object({ records: listOf(ref('AcquiredRecord')) })),
  },
  'POST /v1/receipts/acknowledge': settle,
  'POST /v1/receipts/release': settle,
  'POST /v1/receipts/reject': settle,
  'POST /v1/receipts/renew': settle,
};

/** Returns `/v1/topics/{topic}` for `/v1/topics/:topic`. */
export function templateOf(path: string): string {
  return path.replace(/(?<=\/):(\w+)/g, '{$1}');
}

/** Returns the names of the parameters that the URL of a call may have. */
export function parametersOf(method: string, path: string): string[] {
  return Object.keys(v1Operations[`${method} ${templateOf(path)}`]?.query ?? {});
}
