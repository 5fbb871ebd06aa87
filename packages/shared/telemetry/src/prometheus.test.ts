import assert from 'node:assert/strict';
import { test } from 'node:test';
import { renderPrometheus } from './prometheus.ts';
import { MetricsRegistry } from './registry.ts';

const render = (registry: MetricsRegistry): string => [...renderPrometheus(registry, () => 0)].join('');

test('renders counters, gauges and histograms with escaped labels', () => {
  const registry = new MetricsRegistry();
  registry.counter('bytes_total', 'Bytes.', { topic: 'a"b\\c' }).add(3);
  registry.gauge('up', 'One.', () => 1);
  const latency = registry.histogram('latency_seconds', 'Latency.', {}, [0.1, 1]);
  latency.observe(0.05);
  latency.observe(0.5);
  latency.observe(5);
  registry.summary(['time_ms', 'timems'], 'Time.').observe(2);

  assert.equal(
    render(registry),
    `# HELP bytes_total Bytes.
# TYPE bytes_total counter
bytes_total{topic="a\\"b\\\\c"} 3
# HELP up One.
# TYPE up gauge
up 1
# HELP latency_seconds Latency.
# TYPE latency_seconds histogram
latency_seconds_bucket{le="0.1"} 1
latency_seconds_bucket{le="1"} 2
latency_seconds_bucket{le="+Inf"} 3
latency_seconds_sum 5.55
latency_seconds_count 3
# HELP time_ms Time.
# TYPE time_ms summary
time_ms{quantile="0.50"} 1.92
time_ms{quantile="0.75"} 1.984
time_ms{quantile="0.95"} 2.035
time_ms{quantile="0.98"} 2.043
time_ms{quantile="0.99"} 2.045
time_ms{quantile="0.999"} 2.048
time_ms_sum 2
time_ms_count 1
# HELP timems Time.
# TYPE timems summary
timems{quantile="0.50"} 1.92
timems{quantile="0.75"} 1.984
timems{quantile="0.95"} 2.035
timems{quantile="0.98"} 2.043
timems{quantile="0.99"} 2.045
timems{quantile="0.999"} 2.048
timems_sum 2
timems_count 1
`,
  );
});

test('returns the same counter for the same name and labels', () => {
  const registry = new MetricsRegistry();
  registry.counter('c', 'C.', { a: '1' }).add();
  registry.counter('c', 'C.', { a: '1' }).add();
  assert.equal(registry.counter('c', 'C.', { a: '1' }).value, 2);
});

test('collects series when metrics are rendered', () => {
  const registry = new MetricsRegistry();
  let topics = ['a', 'b'];
  registry.collected('x_total', 'X.', 'counter', ['topic'], () => topics.map((topic) => [{ topic }, 1] as const));
  assert.equal(
    render(registry),
    '# HELP x_total X.\n# TYPE x_total counter\nx_total{topic="a"} 1\nx_total{topic="b"} 1\n',
  );
  topics = [];
  assert.equal(render(registry), '# HELP x_total X.\n# TYPE x_total counter\n');
});

test('renders long metrics in pieces', () => {
  const registry = new MetricsRegistry();
  const partitions = Array.from({ length: 1200 }, (_, i) => [{ partition: String(i) }, i] as const);
  registry.collected('size', 'Size.', 'gauge', ['partition'], () => partitions);
  assert.deepEqual(
    [...renderPrometheus(registry, () => 0)].map((piece) => piece.split('\n').length - 1),
    [500, 500, 202],
  );
});

test('a metric that takes long ends a piece', () => {
  const registry = new MetricsRegistry();
  let nowMs = 0;
  for (const name of ['slow', 'slower'])
    registry.gauge(name, 'Sum.', () => {
      nowMs += 5;
      return 1;
    });
  const pieces = [...renderPrometheus(registry, () => nowMs)].filter((piece) => piece !== '');
  assert.equal(pieces.length, 2);
});
