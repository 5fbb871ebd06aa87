/**
 * Adds the broker's spans to client traces. A record with a sampled trace context gets one span when it is produced,
 * and another each time a consumer fetches it.
 *
 * The Produce and Fetch handlers contain no tracing code. They are wrapped when the broker starts, if a collector is
 * configured.
 */
import { type Clock, toBytes } from '@skarab/base';
import {
  ApiKey,
  ErrorCode,
  errorName,
  type FetchRequest,
  type FetchResponse,
  type ProduceRequest,
  type ProduceResponse,
} from '@skarab/protocol';
import type { SpanQueue } from '@skarab/telemetry/export';
import type { AnyApiHandler } from '../dispatch/api-handler.ts';
import type { RequestContext } from '../dispatch/request-context.ts';
import type { MetadataCache } from '../metadata/metadata-cache.ts';
import type { ReplicaSet } from '../replica/replica-set.ts';
import { type RecordContext, recordContexts } from './record-contexts.ts';

interface TracingDependencies {
  readonly spans: Pick<SpanQueue, 'add'>;
  readonly metadata: Pick<MetadataCache, 'topicById'>;
  readonly replicas: Pick<ReplicaSet, 'get'>;
  readonly clock: Clock;
}

/** A produced batch that contains traced records. */
interface TracedBatch {
  readonly topic: string;
  readonly partition: number;
  readonly contexts: readonly RecordContext[];
  /** When the batch was written to the local log; undefined if that is unknown. */
  appendedMs: number | undefined;
}

/** The partition that a span refers to. */
type Place = Pick<TracedBatch, 'topic' | 'partition'>;

/** The maximum number of records per batch that get a span. */
const MAX_SPANS_PER_BATCH = 100;

/** Returns the same handlers, except that those of Produce and Fetch create spans. */
export function withTracing(handlers: readonly AnyApiHandler[], deps: TracingDependencies): AnyApiHandler[] {
  return handlers.map((handler) => {
    if (handler.api.key === ApiKey.PRODUCE) return { ...handler, handle: tracedProduce(handler, deps) };
    if (handler.api.key === ApiKey.FETCH) return { ...handler, handle: tracedFetch(handler, deps) };
    return handler;
  });
}

function tracedProduce(handler: AnyApiHandler, deps: TracingDependencies): AnyApiHandler['handle'] {
  return (context, message) => {
    const request = message as ProduceRequest;
    const batches = tracedBatches(deps, request);
    if (batches.length === 0) return handler.handle(context, request);
    const now = timeSince(deps.clock);
    const startMs = now();
    const ends = batches.map((batch) => stagedEnd(deps, batch));
    const result = handler.handle(context, request);
    for (const [i, batch] of batches.entries()) watchAppend(deps, batch, ends[i], now);
    return whenFinished(result, (response) => {
      const endMs = now();
      for (const batch of batches) addAppends(deps, context, batch, response as ProduceResponse | null, startMs, endMs);
    });
  };
}

function tracedBatches({ metadata }: TracingDependencies, { topicData }: ProduceRequest): TracedBatch[] {
  return topicData.flatMap(({ name, topicId, partitionData }) => {
    const topic = name === '' ? metadata.topicById(topicId)?.name : name;
    if (topic === undefined) return [];
    return partitionData.flatMap(({ index, records }) => {
      const contexts = records === null ? [] : recordContexts(toBytes(records), MAX_SPANS_PER_BATCH);
      return contexts.length === 0 ? [] : [{ topic, partition: index, contexts, appendedMs: undefined }];
    });
  });
}

function stagedEnd({ replicas }: TracingDependencies, { topic, partition }: Place): number | undefined {
  return replicas.get(topic, partition)?.log.stagedEndOffset;
}

/** Records the time at which the batch is written to the log. A batch whose append was delayed gets no such time. */
function watchAppend(
  deps: TracingDependencies,
  batch: TracedBatch,
  endBefore: number | undefined,
  now: () => number,
): void {
  const end = stagedEnd(deps, batch);
  if (end === undefined || end === endBefore) return;
  deps.replicas.get(batch.topic, batch.partition)?.whenAcknowledged(1, end, () => {
    batch.appendedMs = now();
  });
}

function addAppends(
  { spans }: TracingDependencies,
  context: RequestContext,
  batch: TracedBatch,
  response: ProduceResponse | null,
  startMs: number,
  endMs: number,
): void {
  const { topic, partition, contexts, appendedMs } = batch;
  const result = response?.responses
    .find(({ name }) => name === topic)
    ?.partitionResponses.find(({ index }) => index === partition);
  const { errorCode = ErrorCode.NONE, baseOffset = -1n } = result ?? {};

  for (const { offset, ...parent } of contexts) {
    const stored = baseOffset < 0n ? undefined : Number(baseOffset) + offset;
    spans.add({
      ...spanOf('append', parent, context, batch, stored),
      startMs,
      endMs,
      events: appendedMs === undefined ? [] : [{ name: 'appended', timeMs: appendedMs }],
      error: errorCode === ErrorCode.NONE ? undefined : errorName(errorCode),
    });
  }
}

function tracedFetch(handler: AnyApiHandler, deps: TracingDependencies): AnyApiHandler['handle'] {
  return (context, request) => {
    if (handler.isFromBroker?.(request as FetchRequest) === true) return handler.handle(context, request);
    const now = timeSince(deps.clock);
    const startMs = now();
    const result = handler.handle(context, request);
    return whenFinished(result, (response) => {
      const endMs = now();
      // If the fetch was parked, the span starts when the fetch ends, because the time spent waiting for records is not
      // part of the records' trace.
      addFetches(deps, context, response as FetchResponse, result instanceof Promise ? endMs : startMs, endMs);
    });
  };
}

function addFetches(
  { spans, metadata }: TracingDependencies,
  context: RequestContext,
  { responses }: FetchResponse,
  startMs: number,
  endMs: number,
): void {
  for (const { topic: name, topicId, partitions } of responses) {
    const topic = name === '' ? metadata.topicById(topicId)?.name : name;
    if (topic === undefined) continue;

    for (const { partitionIndex: partition, records } of partitions) {
      // Records that are sent directly from the file are not traced, because that would require reading them.
      if (!(records instanceof Uint8Array)) continue;
      for (const { offset, ...parent } of recordContexts(records, MAX_SPANS_PER_BATCH))
        spans.add({
          ...spanOf('fetch', parent, context, { topic, partition }, offset),
          startMs,
          endMs,
          events: [],
          error: undefined,
        });
    }
  }
}

function spanOf(
  operation: 'append' | 'fetch',
  { traceId, spanId: parentSpanId, traceState }: Omit<RecordContext, 'offset'>,
  { clientId }: RequestContext,
  { topic, partition }: Place,
  offset: number | undefined,
): Omit<Parameters<SpanQueue['add']>[0], 'startMs' | 'endMs' | 'events' | 'error'> {
  return {
    traceId,
    parentSpanId,
    traceState,
    name: `${operation} ${topic}`,
    kind: 'server',
    attributes: {
      'messaging.system': 'kafka',
      'messaging.operation.name': operation,
      'messaging.destination.name': topic,
      'messaging.destination.partition.id': String(partition),
      'messaging.kafka.offset': offset,
      'messaging.client.id': clientId ?? undefined,
    },
  };
}

/** Calls `callback` with the response of a handler, and returns the result unchanged. */
function whenFinished(
  result: ReturnType<AnyApiHandler['handle']>,
  callback: (response: object | null) => void,
): ReturnType<AnyApiHandler['handle']> {
  if (!(result instanceof Promise)) {
    callback(result);
    return result;
  }
  return result.then((response) => {
    callback(response);
    return response;
  });
}

/**
 * Returns a function that gives the time in fractional milliseconds since the epoch. Unlike the wall clock, this time
 * never goes backwards.
 */
function timeSince(clock: Clock): () => number {
  const offsetMs = clock.nowMs() - clock.monotonicMs();
  return () => offsetMs + clock.monotonicMs();
}
