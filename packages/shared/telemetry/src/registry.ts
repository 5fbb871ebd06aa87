/**
 * The metrics of one node: counters, gauges, histograms and summaries by name and labels.
 *
 * Callers look up a metric once and keep it, so that counting is a single addition. Rendering iterates over all
 * metrics. Names follow the conventions of Prometheus; the help text names the corresponding Kafka metric.
 */
import { getOrInsert } from '@skarab/base';
import { Summary } from './summary.ts';

/** The labels of one series. */
export type Labels = Readonly<Record<string, string>>;

/**
 * A metric's name, or a list of names that all serve the same series. Only the first name appears in the documentation.
 */
export type MetricName = string | readonly [string, ...string[]];

/** A monotonically increasing count. */
export class Counter {
  value = 0;

  add(amount = 1): void {
    this.value += amount;
  }
}

/** A distribution over fixed buckets, with sum and count. */
export class Histogram {
  readonly bounds: readonly number[];
  readonly counts: number[];
  sum = 0;
  count = 0;

  /**
   * `bounds` are the upper bounds of the buckets, in ascending order. Larger values are counted in an additional,
   * unbounded bucket.
   */
  constructor(bounds: readonly number[]) {
    this.bounds = bounds;
    this.counts = new Array<number>(bounds.length + 1).fill(0);
  }

  observe(value: number): void {
    let bucket = 0;
    while (bucket < this.bounds.length && value > this.bounds[bucket]!) bucket++;
    this.counts[bucket]!++;
    this.sum += value;
    this.count++;
  }
}

/** Returns the current value when metrics are rendered. */
export type GaugeRead = () => number;

type Metric = Counter | GaugeRead | Histogram | Summary;

export type MetricType = 'counter' | 'gauge' | 'histogram' | 'summary';

/** A series that is determined when metrics are rendered. */
export type CollectedSeries = readonly [labels: Labels, value: number];

/** A metric with all its series. */
export interface Family {
  readonly name: string;
  /** Further names under which the series are served. */
  readonly aliases: readonly string[];
  readonly help: string;
  readonly type: MetricType;
  readonly labelNames: readonly string[];
  readonly series: Map<string, { readonly labels: Labels; readonly metric: Metric }>;
  /**
   * Functions that return further series when the metrics are rendered. Other work may run on the event loop between
   * two series.
   */
  readonly collectors: (() => Iterable<CollectedSeries>)[];
}

const LATENCY_BOUNDS_SECONDS = [0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];

export class MetricsRegistry {
  readonly #families = new Map<string, Family>();
  readonly #preparations: (() => Promise<void> | void)[] = [];
  /**
   * False until `prepare` is called for the first time. Metrics that cost time or memory to collect can wait until this
   * is true.
   */
  isScraped = false;

  /** Returns all metrics in the order of their registration. */
  families(): Iterable<Family> {
    return this.#families.values();
  }

  counter(name: MetricName, help: string, labels: Labels = {}): Counter {
    return this.#series(name, help, 'counter', labels, () => new Counter()) as Counter;
  }

  histogram(name: MetricName, help: string, labels: Labels = {}, bounds = LATENCY_BOUNDS_SECONDS): Histogram {
    return this.#series(name, help, 'histogram', labels, () => new Histogram(bounds)) as Histogram;
  }

  /**
   * Registers a summary, which reports quantiles of recent values. Pass `values` to report an existing `Summary`.
   * Otherwise a new one is created, and the caller records values in it.
   */
  summary(name: MetricName, help: string, labels: Labels = {}, values?: Summary): Summary {
    return this.#series(name, help, 'summary', labels, () => values ?? new Summary()) as Summary;
  }

  /**
   * Registers a gauge. If several components register the same name and labels, the reported value is the sum of their
   * values.
   */
  gauge(name: MetricName, help: string, read: GaugeRead, labels: Labels = {}): void {
    const { series } = this.#family(name, help, 'gauge', Object.keys(labels));
    const key = JSON.stringify(labels);
    const other = series.get(key)?.metric as GaugeRead | undefined;
    series.set(key, { labels, metric: other === undefined ? read : () => other() + read() });
  }

  /**
   * Registers series that are determined when metrics are rendered. Several parts of a node may add series to the same
   * metric.
   */
  collected(
    name: MetricName,
    help: string,
    type: 'counter' | 'gauge',
    labelNames: readonly string[],
    collect: () => Iterable<CollectedSeries>,
  ): void {
    this.#family(name, help, type, labelNames).collectors.push(collect);
  }

  /**
   * Calls `prepare` before each scrape: for values that must be read asynchronously, or once for several metrics. It
   * must not reject.
   */
  beforeScrape(prepare: () => Promise<void> | void): void {
    this.#preparations.push(prepare);
  }

  /** Must be called before metrics are rendered for a scrape. */
  async prepare(): Promise<void> {
    this.isScraped = true;
    await Promise.all(this.#preparations.map((prepare) => prepare()));
  }

  #series(name: MetricName, help: string, type: MetricType, labels: Labels, make: () => Metric): Metric {
    const { series } = this.#family(name, help, type, Object.keys(labels));
    return getOrInsert(series, JSON.stringify(labels), () => ({ labels, metric: make() })).metric;
  }

  #family(names: MetricName, help: string, type: MetricType, labelNames: readonly string[]): Family {
    const [name, ...aliases] = typeof names === 'string' ? [names] : names;
    const create = (): Family => ({ name, aliases, help, type, labelNames, series: new Map(), collectors: [] });
    return getOrInsert(this.#families, name, create);
  }
}
