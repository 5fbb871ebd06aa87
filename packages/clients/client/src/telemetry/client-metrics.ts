/**
 * The metrics of one client. They have the names that Java's clients use when they push metrics to brokers (KIP-714).
 *
 * Recording a value costs only one addition per request or batch. Rates and averages are computed when metrics are
 * read.
 */
import type { Clock } from '@skarab/base';
import { type Attributes, Counter, recentRate, Summary } from '@skarab/telemetry';

/** The current value of one metric of a client. */
export interface ClientMetric {
  /** The name that Java's clients use (KIP-714), such as `org.apache.kafka.producer.record.send.total`. */
  readonly name: string;
  /** The kind of metric. A counter only increases, and a gauge can go up and down. */
  readonly type: 'counter' | 'gauge';
  /** The value at the time of the call. Its unit is the same as for the Java client metric with this name. */
  readonly value: number;
  /** Labels that distinguish metrics with the same name, such as `node_id`. */
  readonly attributes: Readonly<Record<string, string>>;
}

/** A metric that the application defines. Brokers can subscribe to it as they do to the client's own metrics. */
export interface ApplicationMetric extends Pick<ClientMetric, 'name' | 'type'> {
  /** Labels that distinguish metrics with the same name. Default: none. */
  readonly attributes?: ClientMetric['attributes'] | undefined;
  /** Returns the current value; NaN while there is none. */
  readonly read: () => number;
}

/** The part of a metric's name that identifies the kind of client. */
export type ClientKind = 'producer' | 'consumer' | 'admin.client' | 'stream';

/**
 * For each kind of client, maps an option name to the metric attribute that reports the option's value.
 * Source: ClientTelemetryProvider.
 */
const RESOURCE: Readonly<Record<ClientKind, Readonly<Record<string, string>>>> = {
  producer: { transactionalId: 'transactional_id' },
  consumer: { groupId: 'group_id', groupInstanceId: 'group_instance_id', clientRack: 'client_rack' },
  'admin.client': {},
  stream: { groupId: 'group_id' },
};

/** Returns the attributes that tell the metrics of clients apart. Brokers add others, such as `client_id`. */
export function metricsResource(kind: ClientKind, options: Readonly<Record<string, unknown>>): Attributes {
  const attributes = Object.entries(RESOURCE[kind]).map(([option, name]) => [name, options[option]]);
  return Object.fromEntries(attributes.filter(([, value]) => typeof value === 'string' && value !== ''));
}

interface Series extends Omit<ClientMetric, 'value'> {
  /** Returns NaN while there is no value. */
  readonly read: () => number;
}

const NO_ATTRIBUTES = {};

export class ClientMetrics {
  readonly #kind: ClientKind;
  readonly #clock: Clock;
  readonly #series: Series[] = [];
  readonly #registered = new Set<ApplicationMetric>();

  constructor(kind: ClientKind, clock: Clock) {
    this.#kind = kind;
    this.#clock = clock;
  }

  gauge(name: string, read: () => number, attributes: ClientMetric['attributes'] = NO_ATTRIBUTES): void {
    this.#add('gauge', name, read, attributes);
  }

  /** Adds the metrics `NAME.total` and `NAME.rate`. The rate is per second. */
  counter(name: string, attributes: ClientMetric['attributes'] = NO_ATTRIBUTES): Counter {
    const counter = new Counter();
    const read = (): number => counter.value;
    this.#add('counter', `${name}.total`, read, attributes);
    this.#add(
      'gauge',
      `${name}.rate`,
      recentRate(read, () => this.#clock.monotonicMs()),
      attributes,
    );
    return counter;
  }

  /** Adds the metrics `NAME.avg` and `NAME.max`, which cover the values recorded in the last one to two minutes. */
  distribution(name: string, attributes: ClientMetric['attributes'] = NO_ATTRIBUTES): Summary {
    const summary = new Summary();
    this.#add('gauge', `${name}.avg`, () => summary.recent(this.#clock.monotonicMs()).mean, attributes);
    this.#add('gauge', `${name}.max`, () => summary.recent(this.#clock.monotonicMs()).max, attributes);
    return summary;
  }

  register(metric: ApplicationMetric): void {
    this.#registered.add(metric);
  }

  unregister(metric: ApplicationMetric): void {
    this.#registered.delete(metric);
  }

  /** Returns the current value of each metric. Metrics that have no value yet are left out. */
  read(): ClientMetric[] {
    return [...this.#series, ...this.#registered].flatMap((metric) => {
      const { name, type, attributes = NO_ATTRIBUTES } = metric;
      const value = currentValue(metric);
      return Number.isFinite(value) ? [{ name, type, attributes, value }] : [];
    });
  }

  #add(type: ClientMetric['type'], name: string, read: () => number, attributes: ClientMetric['attributes']): void {
    this.#series.push({ name: `org.apache.kafka.${this.#kind}.${name}`, type, attributes, read });
  }
}

/**
 * Reads a metric. A metric whose `read` throws counts as having no value, because a push has no caller that could
 * receive the error.
 */
function currentValue(metric: Pick<ApplicationMetric, 'read'>): number {
  try {
    return metric.read();
  } catch {
    return Number.NaN;
  }
}
