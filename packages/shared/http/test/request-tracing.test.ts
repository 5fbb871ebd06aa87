import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as api from '@opentelemetry/api';
import { AsyncLocalStorageContextManager } from '@opentelemetry/context-async-hooks';
import { W3CTraceContextPropagator } from '@opentelemetry/core';
import { InMemorySpanExporter, SimpleSpanProcessor, TracerProvider } from '@opentelemetry/sdk-trace';
import { HttpError, requestTracing, text } from '@skarab/http';
import { start } from './test-server.ts';

test('continues the trace of the client, and handlers continue the span', async (t) => {
  const exporter = new InMemorySpanExporter();
  api.trace.setGlobalTracerProvider(new TracerProvider({ spanProcessors: [new SimpleSpanProcessor({ exporter })] }));
  api.context.setGlobalContextManager(new AsyncLocalStorageContextManager());
  api.propagation.setGlobalPropagator(new W3CTraceContextPropagator());
  t.after(() => {
    api.trace.disable();
    api.context.disable();
    api.propagation.disable();
  });

  const { server, url } = await start(t, {
    tracing: requestTracing(api),
    routes: [
      {
        method: 'GET',
        path: '/topics/:topic',
        handle: async ({ params }) => {
          await null;
          api.trace.getTracer('test').startSpan('inner').end();
          if (params['topic'] === 'missing') throw new HttpError(503, 'no broker');
          return text(200, '');
        },
      },
    ],
  });

  const [traceId, spanId] = ['0af7651916cd43dd8448eb211c80319c', 'b7ad6b7169203331'];
  const traceparent = `00-${traceId}-${spanId}-01`;
  await (await fetch(`${url}/topics/a?key=secret`, { headers: { traceparent } })).text();
  await (await fetch(`${url}/topics/missing`)).text();
  await (await fetch(`${url}/other`)).text();
  await server.stop(1000);

  const spans = exporter.getFinishedSpans();
  const [inner, first, , failed, unknown] = spans;
  assert.deepEqual(
    [first?.name, first?.spanContext().traceId, first?.parentSpanContext?.spanId, first?.attributes],
    [
      'GET /topics/:topic',
      traceId,
      spanId,
      { 'http.request.method': 'GET', 'http.response.status_code': 200, 'http.route': '/topics/:topic' },
    ],
  );
  assert.equal(inner?.parentSpanContext?.spanId, first?.spanContext().spanId);
  assert.deepEqual([first?.status.code, failed?.status.code, unknown?.name], [0, 2, 'GET']);
});
