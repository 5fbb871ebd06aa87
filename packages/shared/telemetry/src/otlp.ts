/**
 * Encodes metrics and spans in OpenTelemetry's protocol (OTLP).
 *
 * Encoded messages of the same type can be concatenated, and the result is again a valid message.
 * Source: opentelemetry/proto, version 1.
 */
import { Buffer } from 'node:buffer';
import { delimited, double, integer, nanoseconds } from './protobuf.ts';

/** Undefined values are left out. */
export type Attributes = Readonly<Record<string, string | number | undefined>>;

export interface MetricPoint {
  readonly name: string;
  /** The kind of metric. A counter only grows. */
  readonly type: 'counter' | 'gauge';
  readonly value: number;
  readonly attributes: Attributes;
  /** When a counter started counting, in milliseconds since the epoch. */
  readonly startMs: number;
}

export interface Span {
  /** 32 hexadecimal digits. */
  readonly traceId: string;
  /** 16 hexadecimal digits. */
  readonly spanId: string;
  readonly parentSpanId: string;
  /** The header `tracestate` of the context; '' if there is none. */
  readonly traceState: string;
  readonly name: string;
  readonly kind: keyof typeof SPAN_KINDS;
  /** The start time in milliseconds since the epoch. The span's other times use the same unit. */
  readonly startMs: number;
  readonly endMs: number;
  readonly events: readonly { readonly name: string; readonly timeMs: number }[];
  readonly attributes: Attributes;
  /** The name of an error; undefined if there was none. */
  readonly error: string | undefined;
}

const SPAN_KINDS = { internal: 1, server: 2, client: 3, producer: 4, consumer: 5 } as const;
const STATUS_ERROR = 2;
const DELTA = 1;
const CUMULATIVE = 2;

/**
 * Encodes a MetricsData message. `scope` names the library that has created the data. `isDelta` tells whether counters
 * contain only what was added since `startMs`.
 */
export function encodeMetrics(
  resource: Attributes,
  scope: string,
  points: readonly MetricPoint[],
  { timeMs, isDelta }: { readonly timeMs: number; readonly isDelta: boolean },
): Buffer {
  const metrics = points.map(({ name, type, value, attributes, startMs }) => {
    const isCounter = type === 'counter';
    const start = isCounter ? [nanoseconds(2, startMs)] : [];
    const point = delimited(1, ...start, nanoseconds(3, timeMs), double(4, value), ...encodeAttributes(7, attributes));
    const data = isCounter
      ? delimited(7, point, integer(2, isDelta ? DELTA : CUMULATIVE), integer(3, 1))
      : delimited(5, point);
    return delimited(2, delimited(1, name), data);
  });
  return ofResource(resource, scope, metrics);
}

/** Encodes a TracesData message. */
export function encodeSpans(resource: Attributes, scope: string, spans: readonly Span[]): Buffer {
  return ofResource(resource, scope, spans.map(encodeSpan));
}

function encodeSpan(span: Span): Buffer {
  const { traceId, spanId, parentSpanId, traceState, name, kind, startMs, endMs, events, attributes, error } = span;
  return delimited(
    2,
    delimited(1, Buffer.from(traceId, 'hex')),
    delimited(2, Buffer.from(spanId, 'hex')),
    delimited(3, traceState),
    delimited(4, Buffer.from(parentSpanId, 'hex')),
    delimited(5, name),
    integer(6, SPAN_KINDS[kind]),
    nanoseconds(7, startMs),
    nanoseconds(8, endMs),
    ...encodeAttributes(9, attributes),
    ...events.map((event) => delimited(11, nanoseconds(1, event.timeMs), delimited(2, event.name))),
    ...(error === undefined ? [] : [delimited(15, delimited(2, error), integer(3, STATUS_ERROR))]),
  );
}

function ofResource(resource: Attributes, scope: string, items: readonly Buffer[]): Buffer {
  const name = delimited(1, delimited(1, scope));
  return delimited(1, delimited(1, ...encodeAttributes(1, resource)), delimited(2, name, ...items));
}

/** Encodes each attribute as a Protobuf field with the field number `number`. */
export function encodeAttributes(number: number, attributes: Attributes): Buffer[] {
  return Object.entries(attributes).flatMap(([name, value]) => {
    if (value === undefined) return [];
    const encoded = typeof value === 'string' ? delimited(1, value) : numberValue(value);
    return [delimited(number, delimited(1, name), delimited(2, encoded))];
  });
}

function numberValue(value: number): Buffer {
  return Number.isSafeInteger(value) && value >= 0 ? integer(3, value) : double(4, value);
}
