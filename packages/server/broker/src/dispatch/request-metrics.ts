/**
 * Counts and times requests by API. Kafka's names: kafka.network:type=RequestMetrics.
 *
 * Only the number of requests and their total time are always measured. The other measurements begin with the first
 * scrape, so that a node whose metrics nobody reads spends no time on them. Source: kafka.network.RequestChannel.
 */
import { type AnyApi, ApiKey, apiInfo, errorName } from '@skarab/protocol';
import { type Counter, type Histogram, type Labels, type MetricsRegistry, Summary } from '@skarab/telemetry';
import { meterName } from '../metrics/kafka-names.ts';
import { ErrorCounts } from './error-counts.ts';

export class RequestMetrics {
  readonly #registry: MetricsRegistry;
  readonly #totals: Totals[] = [];
  readonly #details: Details[] = [];
  /** Fetch requests are also measured separately for consumers and followers. */
  #fetches: { readonly consumer: Details; readonly follower: Details } | undefined;

  constructor(registry: MetricsRegistry) {
    this.#registry = registry;
  }

  /** Whether the phases and errors of requests are measured. That is the case once the metrics have been scraped. */
  get isDetailed(): boolean {
    return this.#registry.isScraped;
  }

  /** Records a completed request, with or without a response. */
  onCompleted(apiKey: number, elapsedMs: number): void {
    this.#totals[apiKey] ??= new Totals(this.#registry, nameOf(apiKey));
    const { requests, seconds } = this.#totals[apiKey];
    requests.add();
    seconds.observe(elapsedMs / 1000);
  }

  /**
   * Records how long each phase of a completed request took, in milliseconds:
   * 1. Running on the event loop, until the handler responded or first waited.
   * 2. Waiting.
   * 3. Being paused by quotas.
   * 4. Handing the response to the operating system.
   *
   * `isFromBroker` is true for the fetch of a follower, and false for the fetch of a consumer.
   */
  onPhases(
    apiKey: number,
    apiVersion: number,
    isFromBroker: boolean,
    localMs: number,
    remoteMs: number,
    throttleMs: number,
    sendMs: number,
  ): void {
    this.#detailsOf(apiKey).observe(apiVersion, localMs, remoteMs, throttleMs, sendMs);
    if (apiKey !== ApiKey.FETCH) return;
    this.#fetches ??= {
      consumer: new Details(this.#registry, 'FetchConsumer'),
      follower: new Details(this.#registry, 'FetchFollower'),
    };
    const details = isFromBroker ? this.#fetches.follower : this.#fetches.consumer;
    details.observe(apiVersion, localMs, remoteMs, throttleMs, sendMs);
  }

  /** Counts the error codes of a response. */
  onResponse(api: AnyApi, response: object): void {
    this.#detailsOf(api.key).errors.add(api, response);
  }

  #detailsOf(apiKey: number): Details {
    this.#details[apiKey] ??= new Details(this.#registry, nameOf(apiKey));
    return this.#details[apiKey];
  }
}

const nameOf = (apiKey: number): string => apiInfo(apiKey)?.name ?? String(apiKey);

/** Returns the event loop delay that `watchEventLoop` measures. It is shared by all requests. */
export function eventLoopWait(registry: MetricsRegistry): Summary {
  return registry.summary('skarab_event_loop_wait_ms', 'Event loop delay: how long work that is ready waits to run.');
}

class Totals {
  readonly requests: Counter;
  readonly seconds: Histogram;

  constructor(registry: MetricsRegistry, request: string) {
    const labels = { request };
    this.requests = registry.counter('kafka_network_requests_total', 'Completed requests.', labels);
    this.seconds = requestSeconds(registry, request);
  }
}

/** Returns the latency histogram for the requests of one API, such as `Produce`. */
export function requestSeconds(registry: MetricsRegistry, request: string): Histogram {
  return registry.histogram('kafka_network_request_seconds', 'Time from receiving a request to its response.', {
    request,
  });
}

/**
 * An empty summary for the response queue time. There is no such queue: responses are sent as soon as they are
 * complete.
 */
const NO_QUEUE = new Summary();

/** The detailed metrics of an API, which are recorded only after the first scrape. */
class Details {
  readonly errors: ErrorCounts;
  readonly #registry: MetricsRegistry;
  readonly #labels: Labels;
  readonly #versions: Counter[] = [];
  readonly #total: Summary;
  readonly #local: Summary;
  readonly #remote: Summary;
  readonly #throttle: Summary;
  readonly #send: Summary;

  constructor(registry: MetricsRegistry, request: string) {
    this.#registry = registry;
    this.#labels = { request };
    const summary = (name: string, help: string, values?: Summary): Summary =>
      registry.summary(`kafka_network_requestmetrics_${name}timems`, help, this.#labels, values);
    summary(
      'requestqueue',
      'Time for which requests wait for the event loop, all APIs together (RequestQueueTimeMs).',
      eventLoopWait(registry),
    );

    this.#total = summary('total', 'Time from receiving a request until its response was sent (TotalTimeMs).');
    this.#local = summary('local', 'Time of requests on the event loop until they respond or wait (LocalTimeMs).');
    this.#remote = summary('remote', 'Time for which requests wait for replicas, records or nodes (RemoteTimeMs).');
    this.#throttle = summary('throttle', 'Time for which quotas make clients pause (ThrottleTimeMs).');
    summary(
      'responsequeue',
      'Always 0: responses are sent by the code that completes them (ResponseQueueTimeMs).',
      NO_QUEUE,
    );

    this.#send = summary('responsesend', 'Time to hand responses to the operating system (ResponseSendTimeMs).');
    this.errors = new ErrorCounts((errorCode) =>
      registry.counter(
        meterName('network_requestmetrics', 'errors'),
        'Error codes in responses, including NONE, since the first scrape (ErrorsPerSec).',
        { request, error: errorName(errorCode) },
      ),
    );
  }

  observe(apiVersion: number, localMs: number, remoteMs: number, throttleMs: number, sendMs: number): void {
    this.#versions[apiVersion] ??= this.#registry.counter(
      meterName('network_requestmetrics', 'requests'),
      'Requests by API and version since the first scrape (RequestsPerSec).',
      { ...this.#labels, version: String(apiVersion) },
    );
    this.#versions[apiVersion].add();
    this.#total.observe(localMs + remoteMs + sendMs);
    this.#local.observe(localMs);
    this.#remote.observe(remoteMs);
    this.#throttle.observe(throttleMs);
    this.#send.observe(sendMs);
  }
}
