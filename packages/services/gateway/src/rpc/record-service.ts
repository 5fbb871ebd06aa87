/** The RPC service that produces records and subscribes to topics. */

import type { MessageInitShape } from '@bufbuild/protobuf';
import { timestampDate, timestampFromMs, timestampMs } from '@bufbuild/protobuf/wkt';
import { Code, ConnectError, type ServiceImpl } from '@connectrpc/connect';
import { finishInTurns } from '@skarab/base';
import type { Caller } from '@skarab/http';
import { requestHash } from '../idempotency/request-hash.ts';
import type { RecordToWrite, WrittenRecord } from '../records/record-to-write.ts';
import type { StreamRecord } from '../records/stream-record.ts';
import { OrderedResults, type StartedWork } from '../requests/ordered-results.ts';
import { PartitionCheck } from '../requests/partition-check.ts';
import { untilAborted, untilExpired, untilStopped } from '../requests/stream-ends.ts';
import { WritePermission } from '../requests/write-permission.ts';
import { positionsFromText } from '../streams/positions.ts';
import { callerIn } from './caller-value.ts';
import type {
  NewRecord,
  ProduceRequest,
  ProduceResponseSchema,
  ProduceStreamResponseSchema,
  RecordService,
  SubscribeRequest,
} from './generated/skarab/v1/skarab_pb.ts';
import { recordMessage } from './record-message.ts';
import type { RpcContext } from './rpc-context.ts';
import { failureIn, toRpcError } from './rpc-error.ts';

const MAX_RECORDS = 1000;
/** The target size of a response. It stays well below the 4 MiB that gRPC clients accept by default. */
const RESPONSE_BYTES = 1 << 20;

type Written = MessageInitShape<typeof ProduceResponseSchema>;

interface CheckedRecords {
  /** The records, serialized with the topic's schemas if it has any. */
  readonly records: readonly RecordToWrite[];
  /**
   * The hash of the records as the caller sent them. It is set only if the request has an idempotency key and the topic
   * has a schema.
   */
  readonly request: string | undefined;
}

/** Implements RecordService. Its streams end when `stopping` is aborted. */
export function recordService(context: RpcContext, stopping: AbortSignal): ServiceImpl<typeof RecordService> {
  return {
    produce: (request, { values, signal }) => {
      const caller = callerIn(values);
      const written = validateRecords(context, caller, request).then((checked) =>
        write(context, caller, request, checked, signal),
      );
      return untilAborted(written, signal);
    },

    produceStream: (requests, { values }) => {
      const caller = callerIn(values);
      const allowed = untilExpired(untilStopped(requests, stopping), caller, context.clock);
      return new OrderedResults(allowed, (request) => startWrite(context, caller, request), context.clock);
    },

    async *subscribe({ topic, start }, { values, signal }) {
      const end = AbortSignal.any([signal, stopping]);
      const caller = callerIn(values);
      const { cursor, close } = await context.streams.open(caller, topic, parseStart(start));
      end.addEventListener('abort', close, { once: true });

      try {
        yield { cursor: cursor.id };
        for await (const taken of untilExpired(cursor.batches(end), caller, context.clock)) {
          let records: StreamRecord[] = [];
          let size = 0;
          for (const record of taken) {
            if (size > 0 && size + record.size > RESPONSE_BYTES) {
              yield { records: records.map(({ record }) => recordMessage(record)), cursor: cursor.id };
              [records, size] = [[], 0];
            }
            cursor.pass(record);
            records.push(record);
            size += record.size;
          }

          // Send a response even without records, so that a disconnected client is noticed.
          if (!end.aborted) yield { records: records.map(({ record }) => recordMessage(record)), cursor: cursor.id };
        }

        throw end.reason;
      } finally {
        end.removeEventListener('abort', close);
        close();
      }
    },
  };
}

/**
 * Validates a produce request, and serializes its records with the topic's schemas.
 *
 * @throws ConnectError
 * @throws HttpError
 * @throws RestError
 * @throws AdminError
 */
async function validateRecords(context: RpcContext, caller: Caller, request: ProduceRequest): Promise<CheckedRecords> {
  const { topic, idempotencyKey } = request;
  if (topic === '') throw new ConnectError('topic is missing', Code.InvalidArgument);
  if (request.records.length > MAX_RECORDS)
    throw new ConnectError(`a request may have at most ${MAX_RECORDS} records`, Code.InvalidArgument);
  const given = request.records.map(recordToWrite);
  const admin = () => context.clients.of(caller).admin();
  const checkPermission = () => new WritePermission(admin, topic).checkTopic();
  const records = (await context.topicSchemas?.encode(topic, given, checkPermission)) ?? given;
  if (idempotencyKey === '') await new PartitionCheck(admin(), topic).check(records);
  // Hash the records before serialization. A retry then has the same hash, even if the topic has got a new schema in
  // the meantime.
  const needsHash = idempotencyKey !== '' && records !== given;
  return { records, request: needsHash ? await finishInTurns(requestHash(given), context.clock) : undefined };
}

/**
 * Produces the records. If the request has no idempotency key, this function queues them before its first await, so
 * that the requests of a stream keep their order.
 *
 * @throws ConnectError
 * @throws HttpError
 * @throws ClientError
 * @throws AdminError
 */
async function write(
  context: RpcContext,
  caller: Caller,
  { topic, idempotencyKey }: ProduceRequest,
  { records, request }: CheckedRecords,
  signal?: AbortSignal,
): Promise<Written> {
  if (idempotencyKey !== '') {
    const written = await context.keyedWrites.write({ caller, idempotencyKey, topic, records, request });
    return { records: written.records.map(positionOf) };
  }

  const producer = context.clients.of(caller).producer();
  // The signal drops records that are still queued when their client disconnects. Otherwise they could fill the memory.
  const results = await Promise.allSettled(records.map((record) => producer.send({ ...record, topic }, { signal })));
  const failed = results.find((result) => result.status === 'rejected');
  if (failed === undefined)
    return { records: results.flatMap((result) => (result.status === 'fulfilled' ? [positionOf(result.value)] : [])) };

  const written = results.flatMap(({ status }, index) => (status === 'fulfilled' ? [index] : []));
  throw toRpcError(failed.reason, context.logger, written);
}

/**
 * Starts one request of a stream. The next request starts only when the returned promise resolves. This keeps requests
 * without an idempotency key in order.
 */
async function startWrite(
  context: RpcContext,
  caller: Caller,
  request: ProduceRequest,
): Promise<StartedWork<MessageInitShape<typeof ProduceStreamResponseSchema>>> {
  const size = request.records.reduce((sum, { key, value }) => sum + (key?.length ?? 0) + (value?.length ?? 0), 0);
  const failure = (error: unknown) => ({
    outcome: { case: 'failure' as const, value: failureIn(toRpcError(error, context.logger)) },
  });

  try {
    const checked = await validateRecords(context, caller, request);
    const result = write(context, caller, request, checked).then(
      (value) => ({ outcome: { case: 'written' as const, value } }),
      failure,
    );
    return { result, size };
  } catch (error) {
    return { result: Promise.resolve(failure(error)), size };
  }
}

function recordToWrite({ key, value, headers, partition, timestamp }: NewRecord): RecordToWrite {
  return {
    key,
    value: value ?? null,
    partition,
    headers: headers.map((header) => [header.name, header.value ?? null]),
    timestamp: timestamp && timestampMs(timestamp),
  };
}

function positionOf({ partition, offset, timestamp }: WrittenRecord) {
  return { partition, offset: BigInt(offset), timestamp: timestampFromMs(timestamp) };
}

/**
 * Converts the start of a subscription into the argument `from` of `TopicStreams.open`.
 *
 * @throws ConnectError INVALID_ARGUMENT.
 */
function parseStart(start: SubscribeRequest['start']): string {
  switch (start.case) {
    case 'cursor':
      if (positionsFromText(start.value) === undefined)
        throw new ConnectError('cursor is invalid', Code.InvalidArgument);
      return start.value;
    case 'since': {
      const date = timestampDate(start.value);
      if (Number.isNaN(date.getTime())) throw new ConnectError('since is out of range', Code.InvalidArgument);
      return date.toISOString();
    }
    case 'fromBeginning':
      return start.value ? 'earliest' : 'latest';
    default:
      return 'latest';
  }
}
