/**
 * Creates traces with OpenTelemetry, following its semantic conventions for messaging.
 *
 * The application passes `@opentelemetry/api`, so that this package does not depend on it and both use the same
 * version.
 * Source: https://opentelemetry.io/docs/specs/semconv/messaging/kafka/
 */
import type { ConsumerRecord } from '../core/consumer/consumer-record.ts';
import { type AnyRecord, type HeaderValue, headersOf, type RecordHeaders } from '../producer/producer-record.ts';
import type { Tracing } from './tracing.ts';

type SpanAttributes = Record<string, string | number | undefined>;

interface ApiContext {
  getValue(key: symbol): unknown;
  setValue(key: symbol, value: unknown): ApiContext;
  deleteValue(key: symbol): ApiContext;
}

interface ApiSpan {
  setAttributes(attributes: SpanAttributes): unknown;
  recordException(error: Error): void;
  setStatus(status: { code: number; message?: string }): unknown;
  end(): void;
}

interface SpanOptions {
  readonly kind: number;
  readonly attributes: SpanAttributes;
  readonly links?: { context: never }[];
  readonly startTime?: number;
}

/** The part of the module `@opentelemetry/api` that is used here. */
export interface OpenTelemetryApi {
  /** The context without a span, from which new traces start. */
  readonly ROOT_CONTEXT: ApiContext;
  /** Starts spans, and stores them in contexts. */
  readonly trace: {
    getTracer(name: string): { startSpan(name: string, options: SpanOptions, context: ApiContext): ApiSpan };
    setSpan(context: ApiContext, span: never): ApiContext;
    getSpanContext(context: ApiContext): object | undefined;
  };
  /** Gets the active context, and runs functions in a given context. */
  readonly context: {
    active(): ApiContext;
    with(context: ApiContext, work: () => unknown): unknown;
  };
  /** Writes contexts to the headers of records, and reads them from there. */
  readonly propagation: {
    fields(): string[];
    inject(context: ApiContext, carrier: Record<string, string>): void;
    extract(context: ApiContext, carrier: Record<string, string>): ApiContext;
  };
}

/** Source: SpanKind and SpanStatusCode of @opentelemetry/api. */
const CLIENT = 2;
const PRODUCER = 3;
const CONSUMER = 4;
const ERROR = 2;
/** The default limit of OpenTelemetry's SDK for the number of links per span. The SDK drops further links. */
const MAX_LINKS = 128;

/**
 * Returns the value for the option `tracing` of `Kafka`. `api` is the module `@opentelemetry/api`.
 *
 * @example
 * import * as api from '@opentelemetry/api';
 * const kafka = new Kafka({ bootstrapServers: 'localhost:9092', tracing: openTelemetry(api) });
 */
export function openTelemetry(api: OpenTelemetryApi): Tracing {
  const { ROOT_CONTEXT, trace, context, propagation } = api;
  const tracer = trace.getTracer('@skarab/client');

  const begin = (operation: 'send' | 'create', record: AnyRecord): { span: ApiSpan; traced: AnyRecord } => {
    const topic = typeof record.topic === 'string' ? record.topic : record.topic.name;
    const attributes = { ...attributesOf(operation, topic), ...keyAttribute(record.key) };
    const active = context.active();
    const span = tracer.startSpan(`${operation} ${topic}`, { kind: PRODUCER, attributes }, active);
    const carrier: Record<string, string> = {};
    propagation.inject(trace.setSpan(active, span as never), carrier);
    return { span, traced: { ...record, headers: withHeaders(record.headers, carrier) } };
  };

  /** Returns the context that the producer has added to a record. */
  const contextOf = ({ headers }: ConsumerRecord<unknown, unknown>, base: ApiContext): ApiContext => {
    if (headers.length === 0) return base;
    const carrier: Record<string, string> = {};
    for (const field of propagation.fields()) {
      const value = headers.findLast(({ key }) => key === field)?.value;
      if (value != null) carrier[field] = value.toString();
    }
    return propagation.extract(base, carrier);
  };

  return {
    send: (record, send) => {
      const { span, traced } = begin('send', record);
      const promise = send(traced);
      promise.then(
        ({ partition, offset }) => {
          span.setAttributes({
            ...partitionAttribute(partition),
            ...(offset >= 0 && { 'messaging.kafka.offset': offset }),
          });
          span.end();
        },
        (error: unknown) => fail(span, error),
      );
      return promise;
    },
    write: (record) => {
      const { span, traced } = begin('create', record);
      span.end();
      return traced;
    },
    received: (records, groupId, startMs) => {
      const { topic, partition } = records[0]!;
      const active = context.active();
      const links = records.slice(0, MAX_LINKS).flatMap((record) => {
        const creation = trace.getSpanContext(contextOf(record, ROOT_CONTEXT));
        return creation === undefined ? [] : [{ context: creation as never }];
      });
      const attributes = {
        ...attributesOf('receive', topic, groupId),
        ...partitionAttribute(partition),
        'messaging.batch.message_count': records.length,
      };
      tracer.startSpan(`receive ${topic}`, { kind: CLIENT, attributes, links, startTime: startMs }, active).end();
    },
    process: <Result>(record: ConsumerRecord<unknown, unknown>, handler: () => Result, groupId?: string): Result => {
      const { topic, partition, offset } = record;
      const parent = contextOf(record, context.active());
      const attributes = {
        ...attributesOf('process', topic, groupId),
        ...partitionAttribute(partition),
        'messaging.kafka.offset': offset,
      };
      const span = tracer.startSpan(`process ${topic}`, { kind: CONSUMER, attributes }, parent);
      return context.with(trace.setSpan(parent, span as never), () => endingWith(span, handler)) as Result;
    },
  };
}

/** Calls `handler`, and ends the span when it has returned or its promise is settled. */
function endingWith(span: ApiSpan, handler: () => unknown): unknown {
  try {
    const result = handler();
    if (!(result instanceof Promise)) {
      span.end();
      return result;
    }
    result.then(
      () => span.end(),
      (error: unknown) => fail(span, error),
    );
    return result;
  } catch (error) {
    fail(span, error);
    throw error;
  }
}

function fail(span: ApiSpan, error: unknown): void {
  const failure = error instanceof Error ? error : new Error(String(error));
  const { code = failure.name } = failure as { code?: unknown };
  span.recordException(failure);
  span.setAttributes({ 'error.type': String(code) });
  span.setStatus({ code: ERROR, message: failure.message });
  span.end();
}

function attributesOf(operation: string, topic: string, groupId?: string): SpanAttributes {
  return {
    'messaging.system': 'kafka',
    'messaging.operation.name': operation,
    'messaging.operation.type': operation,
    'messaging.destination.name': topic,
    ...(groupId !== undefined && { 'messaging.consumer.group.name': groupId }),
  };
}

function partitionAttribute(partition: number): SpanAttributes {
  return { 'messaging.destination.partition.id': String(partition) };
}

function keyAttribute(key: unknown): SpanAttributes {
  return typeof key === 'string' ? { 'messaging.kafka.message.key': key } : {};
}

/** Returns the headers with `added` appended. Existing headers with the same names are dropped. */
function withHeaders(headers: RecordHeaders | undefined, added: Record<string, string>): RecordHeaders {
  const kept = headersOf(headers).filter(({ key }) => !(key in added));
  return [...kept.map(({ key, value }) => [key, value] as const), ...Object.entries(added)] as [string, HeaderValue][];
}
