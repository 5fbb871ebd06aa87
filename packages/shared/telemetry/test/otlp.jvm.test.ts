/** OpenTelemetry's own classes, which Kafka's Java client contains, decode what `otlp.ts` encodes. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { encodeMetrics, encodeSpans, type Span } from '@skarab/telemetry';
import { requireKafkaJvm } from '../../../../tests/harness/kafka-jvm/jvm.ts';

const span: Span = {
  traceId: '4bf92f3577b34da6a3ce929d0e0e4736',
  spanId: '00f067aa0ba902b7',
  parentSpanId: 'b7ad6b7169203331',
  traceState: 'a=1',
  name: 'append orders',
  kind: 'server',
  startMs: 1_700_000_000_000.25,
  endMs: 1_700_000_000_002,
  events: [{ name: 'appended', timeMs: 1_700_000_000_001 }],
  attributes: { topic: 'orders', offset: 2 ** 40, missing: undefined, ratio: 0.5 },
  error: 'REQUEST_TIMED_OUT',
};
const point = { attributes: { node_id: 'node-1' }, startMs: 1_700_000_000_000 };
const points = [
  { ...point, name: 'sent.total', type: 'counter', value: 7 },
  { ...point, name: 'latency.avg', type: 'gauge', value: 1.5 },
] as const;

const expected = `
resource_spans {
  resource { attributes { key: "service.name" value { string_value: "broker" } } }
  scope_spans {
    scope { name: "skarab" }
    spans {
      trace_id: "K\\371/5w\\263M\\246\\243\\316\\222\\235\\016\\016G6"
      span_id: "\\000\\360g\\252\\v\\251\\002\\267"
      trace_state: "a=1"
      parent_span_id: "\\267\\255kqi 31"
      name: "append orders"
      kind: SPAN_KIND_SERVER
      start_time_unix_nano: 1700000000000250000
      end_time_unix_nano: 1700000000002000000
      attributes { key: "topic" value { string_value: "orders" } }
      attributes { key: "offset" value { int_value: 1099511627776 } }
      attributes { key: "ratio" value { double_value: 0.5 } }
      events { time_unix_nano: 1700000000001000000 name: "appended" }
      status { message: "REQUEST_TIMED_OUT" code: STATUS_CODE_ERROR }
    }
  }
}
resource_metrics {
  resource { attributes { key: "client_rack" value { string_value: "a" } } }
  scope_metrics {
    scope { name: "client" }
    metrics {
      name: "sent.total"
      sum {
        data_points {
          start_time_unix_nano: 1700000000000000000
          time_unix_nano: 1700000060000000000
          as_double: 7.0
          attributes { key: "node_id" value { string_value: "node-1" } }
        }
        aggregation_temporality: AGGREGATION_TEMPORALITY_DELTA
        is_monotonic: true
      }
    }
    metrics {
      name: "latency.avg"
      gauge {
        data_points {
          time_unix_nano: 1700000060000000000
          as_double: 1.5
          attributes { key: "node_id" value { string_value: "node-1" } }
        }
      }
    }
  }
}`;

test('OpenTelemetry decodes spans and metrics', async (t) => {
  const jvm = await requireKafkaJvm(t);
  if (jvm === undefined) return;
  const classes = await jvm.compile(fileURLToPath(new URL('java/OtlpText.java', import.meta.url)));
  const spans = encodeSpans({ 'service.name': 'broker' }, 'skarab', [span]);
  const metrics = encodeMetrics({ client_rack: 'a' }, 'client', points, { timeMs: 1_700_000_060_000, isDelta: true });
  const args = [spans, metrics].map((message) => message.toString('hex'));
  const { stdout, stderr } = await jvm.runClass('OtlpText', args, { classes });
  const words = (text: string): string => text.trim().replaceAll(/\s+/g, ' ');
  assert.equal(words(stdout), words(expected), stderr);
});
