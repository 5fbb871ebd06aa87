/**
 * Traces requests with OpenTelemetry, following its conventions for HTTP servers. Each request's span joins the trace
 * in the `traceparent` header, and is the parent of the spans that the handler's clients create.
 *
 * The application passes in `@opentelemetry/api`, so that this package does not depend on it and both use the same
 * version.
 * Source: https://opentelemetry.io/docs/specs/semconv/http/http-spans/
 */
import type { IncomingHttpHeaders } from 'node:http';

interface ApiSpan {
  updateName(name: string): unknown;
  setAttributes(attributes: Record<string, string | number>): unknown;
  setStatus(status: { code: number }): unknown;
  end(): void;
}

/** The part of the module `@opentelemetry/api` that is used here. */
export interface TracingApi<Context> {
  readonly ROOT_CONTEXT: Context;
  readonly trace: {
    getTracer(name: string): {
      startSpan(name: string, options: { kind: number; attributes: Record<string, string> }, context: Context): ApiSpan;
    };
    setSpan(context: Context, span: never): Context;
  };
  readonly context: { with(context: Context, work: () => unknown): unknown };
  readonly propagation: { extract(context: Context, carrier: IncomingHttpHeaders): Context };
}

export interface RequestSpan {
  /** Runs the handler in the context of the span. */
  run<Result>(handle: () => Result): Result;
  /** Ends the span. `route` is the path pattern of the matching route, or '' if no route matched. */
  end(route: string, status: number): void;
}

/** Begins the span of a request. */
export type RequestTracing = (method: string, headers: IncomingHttpHeaders) => RequestSpan;

/** Source: SpanKind and SpanStatusCode of @opentelemetry/api. */
const SERVER = 1;
const ERROR = 2;

/** Returns the option `tracing` for `HttpServer`. `api` is the module `@opentelemetry/api`. */
export function requestTracing<Context>(api: TracingApi<Context>): RequestTracing {
  const { ROOT_CONTEXT, trace, context, propagation } = api;
  const tracer = trace.getTracer('@skarab/http');
  return (method, headers) => {
    const parent = propagation.extract(ROOT_CONTEXT, headers);
    const span = tracer.startSpan(method, { kind: SERVER, attributes: { 'http.request.method': method } }, parent);
    const own = trace.setSpan(parent, span as never);
    return {
      run: <Result>(handle: () => Result) => context.with(own, handle) as Result,
      end: (route, status) => {
        span.setAttributes({ 'http.response.status_code': status, ...(route !== '' && { 'http.route': route }) });
        if (route !== '') span.updateName(`${method} ${route}`);
        if (status >= 500) span.setStatus({ code: ERROR });
        span.end();
      },
    };
  };
}
