/**
 * Pushes the metrics of a client to the brokers if they want them. It uses connections that are open already, and never
 * opens one.
 */
import { type Clock, type Random, StateError, type Timer, type Uuid, ZERO_UUID } from '@skarab/base';
import { Attempts, type Call, type ClusterClient } from '@skarab/connections';
import { compress, compressionTypes } from '@skarab/records';
import { type Attributes, encodeMetrics, type MetricPoint } from '@skarab/telemetry';
import { toKafkaError } from '../client-error.ts';
import { type CallTime, limited } from '../cluster/call-limits.ts';
import { MetricsSession, type MetricsSubscription } from '../core/telemetry/metrics-session.ts';
import type { ClientMetric, ClientMetrics } from './client-metrics.ts';

interface MetricsReporterOptions {
  readonly cluster: ClusterClient;
  readonly metrics: ClientMetrics;
  /** The attributes that describe the client, such as `group_id`. */
  readonly resource: Attributes;
  readonly clock: Clock;
  readonly random: Random;
}

const SCOPE = '@skarab/client';
const ALL = '*';
/** How long closing a client may wait for its last push. */
const LAST_PUSH_MS = 1000;

export class MetricsReporter {
  readonly #options: MetricsReporterOptions;
  readonly #session: MetricsSession;
  /** The values of the counters at the last push. `#lastMs` is the time of that push. */
  #last: ReadonlyMap<string, number> = new Map();
  #lastMs: number;
  readonly #identified = Promise.withResolvers<Uuid>();
  #lastError: unknown;
  #timer: Timer | undefined;
  #isStarted = false;
  #isEnded = false;

  constructor(options: MetricsReporterOptions) {
    this.#options = options;
    this.#lastMs = options.clock.nowMs();
    this.#session = new MetricsSession(options.random, (subscription) => this.#encode(subscription));
    // Prevent an unhandled rejection. Only `instanceId` reports this error to the application.
    this.#identified.promise.catch(() => {});
  }

  /**
   * Resolves with the ID that the brokers give this client, after connecting if necessary.
   * Source: org.apache.kafka.common.telemetry.internals.ClientTelemetryUtils.fetchClientInstanceId.
   *
   * @throws ClientError
   * @throws the signal's abort reason.
   */
  instanceId(limits: CallTime): Promise<Uuid> {
    const { cluster, clock } = this.#options;
    const { settings } = cluster;
    const connecting = new Attempts(settings.retry, settings);
    const lastError = (): unknown => connecting.lastError ?? this.#lastError;
    return limited({ ...limits, what: 'cannot get the instance ID of this client', clock, lastError }, async () => {
      const identified = this.#identified.promise;
      if (this.#session.instanceId !== ZERO_UUID) return identified;
      const connected = connecting.repeat(async () => {
        const error = await cluster.refreshMetadata();
        if (error !== undefined) throw error;
      }, limits.timeoutMs);
      // Closing the client does not end an attempt to connect. So also wait for `identified`, which rejects when the
      // client is closed.
      await Promise.race([connected, identified]);
      return identified;
    });
  }

  /** Call this when the first broker is connected. */
  start(): void {
    if (this.#isStarted) return;
    this.#isStarted = true;
    this.#arm();
  }

  /**
   * Sends the final metrics push. The returned promise resolves once a broker has responded, or after one second.
   * Returns undefined if there is nothing to wait for.
   */
  end(): Promise<void> | undefined {
    this.#isEnded = true;
    this.#timer?.cancel();
    this.#identified.reject(new StateError('the client was closed'));
    const call = this.#session.end();
    return call && this.#send(call, LAST_PUSH_MS);
  }

  #arm(): void {
    const { clock } = this.#options;
    const { nextMs } = this.#session;
    if (this.#isEnded || nextMs === Number.POSITIVE_INFINITY) return;
    this.#timer = clock.after(Math.max(0, nextMs - clock.monotonicMs()), () => {
      const call = this.#session.step(clock.monotonicMs());
      if (call === undefined) this.#arm();
      else void this.#send(call).then(() => this.#arm());
    });
  }

  async #send({ api, request, onResponse, onFailure }: Call, timeoutMs?: number): Promise<void> {
    const { cluster, clock } = this.#options;
    try {
      const response = await cluster.sendToConnected(api, request, timeoutMs);
      if (response === undefined) this.#session.postpone(clock.monotonicMs());
      else onResponse(response, clock.monotonicMs());
    } catch (error) {
      this.#lastError = error;
      onFailure(toKafkaError(error), clock.monotonicMs());
    }
    const { instanceId, nextMs } = this.#session;
    if (instanceId !== ZERO_UUID) this.#identified.resolve(instanceId);
    else if (nextMs === Number.POSITIVE_INFINITY)
      this.#identified.reject(new StateError('the brokers accept no metrics, and give clients no IDs'));
  }

  #encode({ requestedMetrics, deltaTemporality: isDelta, acceptedCompressionTypes }: MetricsSubscription): {
    metrics: Uint8Array;
    compressionType: number;
  } {
    const { clock, metrics, resource } = this.#options;
    const timeMs = clock.nowMs();
    const isWanted = ({ name }: ClientMetric): boolean =>
      requestedMetrics.some((prefix) => prefix === ALL || name.startsWith(prefix));
    const current = metrics.read().filter(isWanted);
    const last = this.#last;

    const points = current.map((metric): MetricPoint => {
      const isAdded = isDelta && metric.type === 'counter';
      const value = isAdded ? metric.value - (last.get(keyOf(metric)) ?? 0) : metric.value;
      return { ...metric, value, startMs: this.#lastMs };
    });
    const encoded = encodeMetrics(resource, SCOPE, points, { timeMs, isDelta });
    if (isDelta) {
      this.#last = new Map(current.map((metric) => [keyOf(metric), metric.value]));
      this.#lastMs = timeMs;
    }

    const compressionType = acceptedCompressionTypes.find((type) => compressionTypes[type] !== undefined) ?? 0;
    return { metrics: compress(compressionTypes[compressionType]!, encoded), compressionType };
  }
}

function keyOf({ name, attributes }: ClientMetric): string {
  return `${name} ${JSON.stringify(attributes)}`;
}
