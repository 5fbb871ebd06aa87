/**
 * Creates spans and carries their context through asynchronous calls. It implements the part of `@opentelemetry/api`
 * that Skarab's HTTP server and client use, so that programs can export traces without OpenTelemetry's SDK.
 *
 * It never starts a trace. It only continues traces that a client has started and marked as sampled.
 * Source: https://www.w3.org/TR/trace-context/, SpanKind and SpanStatusCode of @opentelemetry/api.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import type { Clock, Random } from '@skarab/base';
import type { Attributes, Span } from '../otlp.ts';
import type { SpanQueue } from './span-queue.ts';

interface SpanContext {
  readonly traceId: string;
  readonly spanId: string;
  readonly traceState: string;
}

interface SpanOptions {
  readonly kind: number;
  readonly attributes: Attributes;
  /** Milliseconds since the epoch. Default: now. */
  readonly startTime?: number;
}

interface TracerOptions {
  readonly spans: Pick<SpanQueue, 'add'>;
  readonly clock: Clock;
  readonly random: Random;
}

/** The immutable context values that a call passes on to everything it calls. */
export class TraceContext {
  readonly #values: ReadonlyMap<symbol, unknown>;

  constructor(values: ReadonlyMap<symbol, unknown> = new Map()) {
    this.#values = values;
  }

  getValue(key: symbol): unknown {
    return this.#values.get(key);
  }

  setValue(key: symbol, value: unknown): TraceContext {
    return new TraceContext(new Map(this.#values).set(key, value));
  }

  deleteValue(key: symbol): TraceContext {
    const values = new Map(this.#values);
    values.delete(key);
    return new TraceContext(values);
  }
}

const SPAN = Symbol('span');
const KINDS = ['internal', 'server', 'client', 'producer', 'consumer'] as const;
const ERROR = 2;
const SPAN_ID_BYTES = 8;
/**
 * Matches a `traceparent` header whose `sampled` flag, the lowest bit of the flags, is set. It captures the trace ID
 * and the span ID.
 */
const SAMPLED = /^(?!ff)[0-9a-f]{2}-(?!0{32})([0-9a-f]{32})-(?!0{16})([0-9a-f]{16})-[0-9a-f][13579bdf](?:-|$)/;

export class Tracer {
  readonly #options: TracerOptions;
  readonly #active = new AsyncLocalStorage<TraceContext>();
  readonly ROOT_CONTEXT = new TraceContext();

  constructor(options: TracerOptions) {
    this.#options = options;
  }

  readonly trace = {
    getTracer: () => ({
      startSpan: (name: string, options: SpanOptions, context: TraceContext) => this.#start(name, options, context),
    }),
    setSpan: (context: TraceContext, span: never) => context.setValue(SPAN, (span as OpenSpan).context),
    getSpanContext: (context: TraceContext) => context.getValue(SPAN) as SpanContext | undefined,
  };

  readonly context = {
    active: (): TraceContext => this.#active.getStore() ?? this.ROOT_CONTEXT,
    with: (context: TraceContext, work: () => unknown): unknown => this.#active.run(context, work),
  };

  readonly propagation = {
    fields: (): string[] => ['traceparent', 'tracestate'],
    inject: (context: TraceContext, carrier: Record<string, string>): void => {
      const span = this.trace.getSpanContext(context);
      if (span === undefined) return;
      carrier['traceparent'] = `00-${span.traceId}-${span.spanId}-01`;
      if (span.traceState !== '') carrier['tracestate'] = span.traceState;
    },
    extract: (
      context: TraceContext,
      carrier: Readonly<Record<string, string | string[] | undefined>>,
    ): TraceContext => {
      const { traceparent, tracestate } = carrier;
      const [, traceId, spanId] = SAMPLED.exec(String(traceparent)) ?? [];
      if (traceId === undefined || spanId === undefined) return context;
      return context.setValue(SPAN, { traceId, spanId, traceState: [tracestate ?? []].flat().join() });
    },
  };

  #start(name: string, options: SpanOptions, context: TraceContext): OpenSpan {
    const parent = this.trace.getSpanContext(context);
    const spanId = Buffer.from(this.#options.random.bytes(SPAN_ID_BYTES)).toString('hex');
    return new OpenSpan(name, options, parent && { ...parent, spanId }, parent?.spanId ?? '', this.#options);
  }
}

/** A span that has not ended yet. If `context` is undefined, the span records nothing. */
class OpenSpan {
  readonly context: SpanContext | undefined;
  readonly #options: TracerOptions;
  readonly #parentSpanId: string;
  readonly #kind: Span['kind'];
  readonly #startMs: number;
  #name: string;
  #attributes: Attributes;
  #error: string | undefined;

  constructor(
    name: string,
    { kind, attributes, startTime }: SpanOptions,
    context: SpanContext | undefined,
    parentSpanId: string,
    options: TracerOptions,
  ) {
    this.context = context;
    this.#options = options;
    this.#parentSpanId = parentSpanId;
    this.#kind = KINDS[kind] ?? 'internal';
    this.#startMs = startTime ?? options.clock.nowMs();
    this.#name = name;
    this.#attributes = attributes;
  }

  updateName(name: string): void {
    this.#name = name;
  }

  setAttributes(attributes: Attributes): void {
    this.#attributes = { ...this.#attributes, ...attributes };
  }

  /** Does nothing, because the span's status already reports the error. */
  recordException(): void {}

  setStatus({ code, message }: { readonly code: number; readonly message?: string }): void {
    if (code === ERROR) this.#error = message ?? '';
  }

  end(): void {
    if (this.context === undefined) return;
    this.#options.spans.add({
      ...this.context,
      parentSpanId: this.#parentSpanId,
      name: this.#name,
      kind: this.#kind,
      startMs: this.#startMs,
      endMs: this.#options.clock.nowMs(),
      events: [],
      attributes: this.#attributes,
      error: this.#error,
    });
  }
}
