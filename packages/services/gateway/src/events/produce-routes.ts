/**
 * Writes records with one request:
 *
 * ```
 * POST /v1/topics/TOPIC/records?key=KEY     the body is the value, or a CloudEvent
 * POST /v1/topics/TOPIC/batch               the body is a list of records
 * ```
 */

import { finishInTurns, mapSliced } from '@skarab/base';
import { AdminError } from '@skarab/client';
import { HttpError, type HttpRequest, type HttpResponse, json, type Route } from '@skarab/http';
import { asIs, integer, longList, noted, orDigits, type QueryOf } from '@skarab/http/api';
import * as v from 'valibot';
import type { GatewayContext } from '../context/gateway-context.ts';
import type { KeyedWrites } from '../idempotency/keyed-writes.ts';
import { requestHash } from '../idempotency/request-hash.ts';
import { cloudEventsIn } from '../records/cloud-event.ts';
import { NEW_RECORD } from '../records/record-schemas.ts';
import { type RecordToWrite, WRITTEN_RECORD, type WrittenRecord } from '../records/record-to-write.ts';
import { recordJsonIn } from '../requests/json-body.ts';
import { toErrorBody } from '../requests/kafka-failure.ts';
import { kafkaRoutes } from '../requests/kafka-route.ts';
import { PartitionCheck } from '../requests/partition-check.ts';
import { ERROR } from '../requests/rest-error.ts';
import { WritePermission } from '../requests/write-permission.ts';

const HEADER_PREFIX = 'header.';
/**
 * How long a request waits for the producer before it checks that its topic exists. Without that check, the producer
 * would wait a minute for a topic that is never created.
 */
const CREATION_MS = 5000;
const JSON_TYPE = /^application\/([\w.-]+\+)?json\s*(;|$)/i;

const headers = {
  'Idempotency-Key': 'A request with the same key is written once. Its repetition has the same response',
};
const RESULTS = v.object({ records: v.array(v.union([WRITTEN_RECORD, ERROR])) });
const WRITE_ONE = {
  query: {
    key: v.optional(v.string()),
    partition: v.optional(orDigits(integer(0))),
    timestamp: v.optional(noted('Milliseconds since the epoch', orDigits(integer(0)))),
    'header.NAME': v.optional(noted('The header NAME of the record', v.string())),
  },
  headers,
  body: v.unknown(),
  bodyTypes: ['*/*'],
  returns: v.union([WRITTEN_RECORD, RESULTS]),
  statuses: [200, 207],
};
const WRITE_LIST = { headers, body: longList(NEW_RECORD), returns: RESULTS, statuses: [200, 207] };

/** Code path: gateway-request, step 5 — reads the body as one record, as CloudEvents or as a list of records. */
export function produceRoutes(context: GatewayContext, keyedWrites: KeyedWrites): Route[] {
  /**
   * Produces the records. With `isList`, the response lists the partition and offset of each record. Otherwise it has
   * the partition and offset of the single record.
   */
  const respond = async (request: HttpRequest, given: readonly RecordToWrite[], isList: boolean) => {
    const topic = request.params['topic']!;
    const checkPermission = () =>
      new WritePermission(() => context.clients.of(request.caller).admin(), topic).checkTopic();
    const records = (await context.topicSchemas?.encode(topic, given, checkPermission)) ?? given;
    const idempotencyKey = request.headers['idempotency-key'];
    if (idempotencyKey === undefined) return writeEach(context, request, records, isList);
    const { records: written, isRepeated } = await keyedWrites.write({
      caller: request.caller,
      idempotencyKey: String(idempotencyKey),
      topic,
      records,
      // Hash the records before serialization. A retry then has the same hash, even if the topic has got a new schema
      // in the meantime.
      request: records === given ? undefined : await finishInTurns(requestHash(given), context.clock),
    });
    const response = json(200, isList ? { records: written } : written[0]);
    return isRepeated ? { ...response, headers: { ...response.headers, 'idempotent-replayed': 'true' } } : response;
  };

  const route = kafkaRoutes(context.clock);

  return [
    route(
      'POST /topics/:topic/records',
      'Writes one record, or a CloudEvent',
      WRITE_ONE,
      async (request, { query }) => {
        const body = await request.bytes();
        const records = (await cloudEventsIn(request.headers, body, context.clock)) ?? [
          buildRecord(request, query, body),
        ];
        return asIs(await respond(request, records, records.length > 1));
      },
    ),
    route('POST /topics/:topic/batch', 'Writes a list of records', WRITE_LIST, async (request, { body }) => {
      const records = await body();
      if (records.length === 0) throw new HttpError(400, 'the request body must be a list of records');
      return asIs(await respond(request, records, true));
    }),
  ];
}

/**
 * Produces records without a transaction. If only some succeed, the status is 207 and the response has an error for
 * each failed record.
 *
 * Code path: gateway-request, step 7 — produces the records and awaits their outcomes. With an `Idempotency-Key`,
 * `KeyedWrites` does this instead.
 */
async function writeEach(
  { clients, clock }: GatewayContext,
  { caller, params, signal: leaving }: HttpRequest,
  records: readonly RecordToWrite[],
  isList: boolean,
): Promise<HttpResponse> {
  const topic = params['topic']!;
  const client = clients.of(caller);
  await new PartitionCheck(client.admin(), topic).check(records);
  const producer = client.producer();

  // Drop records that are still queued in the producer when the client disconnects, or they could fill the memory.
  const dropping = new AbortController();
  const { signal } = dropping;
  if (leaving.aborted) dropping.abort(leaving.reason);
  else leaving.addEventListener('abort', () => dropping.abort(leaving.reason), { once: true });
  const sent = await mapSliced(clock, records, (record) => settled(producer.send({ ...record, topic }, { signal })));

  const onMissing = (error: unknown): void => {
    if (error instanceof AdminError && error.code === 'UNKNOWN_TOPIC_OR_PARTITION') dropping.abort(error);
  };

  const timer = clock.after(CREATION_MS, () => void client.admin().describeTopics(topic).catch(onMissing));
  const results = await Promise.all(sent);
  timer.cancel();
  const failed = results.find((result) => result.status === 'rejected');
  if (failed !== undefined && results.every(({ status }) => status === 'rejected'))
    throw signal.reason instanceof AdminError ? signal.reason : failed.reason;

  const written = results.map((result) =>
    result.status === 'fulfilled' ? toWrittenRecord(result.value) : toErrorBody(result.reason),
  );
  return json(failed === undefined ? 200 : 207, isList ? { records: written } : written[0]);
}

/** Like `Promise.allSettled` for a single promise. It never rejects. */
function settled<Value>(promise: Promise<Value>): Promise<PromiseSettledResult<Value>> {
  return promise.then(
    (value) => ({ status: 'fulfilled', value }),
    (reason: unknown) => ({ status: 'rejected', reason }),
  );
}

function toWrittenRecord({ partition, offset, timestamp }: WrittenRecord): WrittenRecord {
  return { partition, offset, timestamp };
}

/**
 * Builds the record of a single-record request from its query and body.
 *
 * @throws HttpError 400.
 */
function buildRecord(request: HttpRequest, query: QueryOf<typeof WRITE_ONE.query>, value: Uint8Array): RecordToWrite {
  if (JSON_TYPE.test(request.headers['content-type'] ?? '')) recordJsonIn(value);
  const fields = [...request.query].filter(([name]) => name.startsWith(HEADER_PREFIX));
  const { key, partition, timestamp } = query;
  return {
    value,
    key,
    headers: fields.map(([name, text]) => [name.slice(HEADER_PREFIX.length), text]),
    partition,
    timestamp,
  };
}
