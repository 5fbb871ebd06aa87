export {
  type Attributes,
  encodeAttributes,
  encodeMetrics,
  encodeSpans,
  type MetricPoint,
  type Span,
} from './otlp.ts';
export { PROMETHEUS_CONTENT_TYPE, renderPrometheus } from './prometheus.ts';
export { delimited } from './protobuf.ts';
export { recentRate } from './recent-rate.ts';
export {
  type CollectedSeries,
  Counter,
  type GaugeRead,
  Histogram,
  type Labels,
  type MetricName,
  MetricsRegistry,
} from './registry.ts';
export { Summary } from './summary.ts';
