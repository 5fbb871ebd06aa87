/**
 * Renders metrics in Prometheus' text format 0.0.4, in pieces, so that other work can run in between.
 * Source: Prometheus exposition formats.
 */
import { Counter, type Family, Histogram, type Labels, type MetricsRegistry } from './registry.ts';
import { Summary } from './summary.ts';

export const PROMETHEUS_CONTENT_TYPE = 'text/plain; version=0.0.4; charset=utf-8';

const MAX_LINES = 500;
/** The time limit for one piece. Even a few lines can take long if they summarize thousands of partitions. */
const MAX_MS = 2;
/** The quantiles of Kafka's histograms, with the labels that the JMX exporter gives them. */
const QUANTILE_LABELS = ['0.50', '0.75', '0.95', '0.98', '0.99', '0.999'];
const QUANTILES = QUANTILE_LABELS.map(Number);

/**
 * Yields the Prometheus text in pieces, each of which takes about `MAX_MS` or less to render. `monotonicMs` returns the
 * current time.
 */
export function* renderPrometheus(registry: MetricsRegistry, monotonicMs: () => number): Generator<string> {
  let lines: string[] = [];
  let startMs = monotonicMs();

  for (const family of registry.families()) {
    for (const name of [family.name, ...family.aliases]) {
      for (const line of linesOf(name, family, startMs)) {
        if (lines.length === MAX_LINES) {
          yield textOf(lines);
          lines = [];
          startMs = monotonicMs();
        }
        lines.push(line);
      }

      if (monotonicMs() - startMs < MAX_MS) continue;
      yield textOf(lines);
      lines = [];
      startMs = monotonicMs();
    }
  }

  yield textOf(lines);
}

const textOf = (lines: readonly string[]): string => (lines.length === 0 ? '' : `${lines.join('\n')}\n`);

function* linesOf(name: string, { help, type, series, collectors }: Family, nowMs: number): Generator<string> {
  yield `# HELP ${name} ${help.replaceAll('\\', '\\\\').replaceAll('\n', '\\n')}`;
  yield `# TYPE ${name} ${type}`;
  for (const { labels, metric } of series.values()) {
    if (metric instanceof Counter) yield `${name}${renderLabels(labels)} ${metric.value}`;
    else if (metric instanceof Histogram) yield* histogramLines(name, labels, metric);
    else if (metric instanceof Summary) yield* summaryLines(name, labels, metric, nowMs);
    else yield `${name}${renderLabels(labels)} ${metric()}`;
  }
  for (const collect of collectors)
    for (const [labels, value] of collect()) yield `${name}${renderLabels(labels)} ${value}`;
}

function* histogramLines(name: string, labels: Labels, histogram: Histogram): Generator<string> {
  let cumulative = 0;
  for (let i = 0; i < histogram.counts.length; i++) {
    cumulative += histogram.counts[i]!;
    const bound = histogram.bounds[i];
    yield `${name}_bucket${renderLabels({ ...labels, le: bound === undefined ? '+Inf' : String(bound) })} ${cumulative}`;
  }
  yield `${name}_sum${renderLabels(labels)} ${histogram.sum}`;
  yield `${name}_count${renderLabels(labels)} ${histogram.count}`;
}

function* summaryLines(name: string, labels: Labels, summary: Summary, nowMs: number): Generator<string> {
  const values = summary.quantiles(QUANTILES, nowMs);
  for (const [i, quantile] of QUANTILE_LABELS.entries())
    yield `${name}${renderLabels({ ...labels, quantile })} ${values[i]}`;
  yield `${name}_sum${renderLabels(labels)} ${summary.sum}`;
  yield `${name}_count${renderLabels(labels)} ${summary.count}`;
}

function renderLabels(labels: Labels): string {
  let text = '';
  for (const name in labels) text += `${text === '' ? '{' : ','}${name}="${escapeValue(labels[name]!)}"`;
  return text === '' ? '' : `${text}}`;
}

const ESCAPED = /[\\"\n]/;

function escapeValue(value: string): string {
  if (!ESCAPED.test(value)) return value;
  return value.replaceAll('\\', '\\\\').replaceAll('"', '\\"').replaceAll('\n', '\\n');
}
