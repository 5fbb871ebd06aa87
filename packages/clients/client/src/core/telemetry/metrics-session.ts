/**
 * Decides when a client pushes metrics to the brokers, and which metrics (KIP-714).
 *
 * 1. The client asks which metrics the brokers want, with GetTelemetrySubscriptions.
 * 2. It sends these metrics once per interval, with PushTelemetry.
 * 3. When it closes, it sends a last PushTelemetry request that is marked as terminating.
 *
 * The client returns to step 1 after an error. If the brokers want no metrics, it repeats step 1 after an interval.
 *
 * This class does no I/O, and gets the time as an argument.
 * Source: org.apache.kafka.common.telemetry.internals.ClientTelemetryReporter.
 */

import { type KafkaError, type Random, type Uuid, ZERO_UUID } from '@skarab/base';
import type { Call } from '@skarab/connections';
import {
  ErrorCode,
  type GetTelemetrySubscriptionsRequest,
  type GetTelemetrySubscriptionsResponse,
  getTelemetrySubscriptionsApi,
  newGetTelemetrySubscriptionsRequest,
  newPushTelemetryRequest,
  type PushTelemetryRequest,
  type PushTelemetryResponse,
  pushTelemetryApi,
} from '@skarab/protocol';

/** What the brokers want from this client. */
export interface MetricsSubscription {
  /** The prefixes of the wanted metric names, or just `*` for all. */
  readonly requestedMetrics: readonly string[];
  /** Whether a push reports each counter's increase since the previous push, instead of its total. */
  readonly deltaTemporality: boolean;
  /** The IDs of the compression codecs that the brokers accept, in order of preference. */
  readonly acceptedCompressionTypes: readonly number[];
}

/** Encodes the current metrics. */
export type MetricsEncoder = (
  subscription: MetricsSubscription,
) => Pick<PushTelemetryRequest, 'metrics' | 'compressionType'>;

const DEFAULT_INTERVAL_MS = 300_000;
/** How long to wait while no broker is connected. */
const NOT_CONNECTED_MS = 1000;
/**
 * The first push is delayed by a random part of the interval, because many clients may have started at the same time.
 */
const MIN_FIRST_INTERVAL = 0.5;

const AT_ONCE: ReadonlySet<ErrorCode> = new Set([
  ErrorCode.UNKNOWN_SUBSCRIPTION_ID,
  ErrorCode.UNSUPPORTED_COMPRESSION_TYPE,
]);
const AFTER_INTERVAL: ReadonlySet<ErrorCode> = new Set([
  ErrorCode.TELEMETRY_TOO_LARGE,
  ErrorCode.THROTTLING_QUOTA_EXCEEDED,
]);

export class MetricsSession {
  /**
   * When to call `step` again. It is Infinity while a request is in flight, or if the brokers do not accept metrics.
   */
  nextMs = 0;
  readonly #random: Random;
  readonly #encode: MetricsEncoder;
  /**
   * The client instance ID that the brokers have assigned, or `ZERO_UUID` until they have assigned one. Once assigned,
   * it never changes.
   */
  instanceId: Uuid = ZERO_UUID;
  #subscription: GetTelemetrySubscriptionsResponse | undefined;

  constructor(random: Random, encode: MetricsEncoder) {
    this.#random = random;
    this.#encode = encode;
  }

  /** Returns the request that is due; undefined if there is none. */
  step(nowMs: number): Call | undefined {
    if (nowMs < this.nextMs) return undefined;
    this.nextMs = Number.POSITIVE_INFINITY;
    return this.#subscription === undefined ? this.#subscribe() : this.#push(this.#subscription, false);
  }

  /** Returns the final push of metrics before the client closes, or undefined if the brokers want no metrics. */
  end(): Call | undefined {
    const subscription = this.#subscription;
    this.nextMs = Number.POSITIVE_INFINITY;
    this.#subscription = undefined;
    return subscription && this.#push(subscription, true);
  }

  /** Schedules another attempt, because no broker was connected to receive the last request. */
  postpone(nowMs: number): void {
    this.nextMs = nowMs + NOT_CONNECTED_MS;
  }

  #subscribe(): Call {
    const call: Call<GetTelemetrySubscriptionsRequest, GetTelemetrySubscriptionsResponse> = {
      api: getTelemetrySubscriptionsApi,
      request: newGetTelemetrySubscriptionsRequest({ clientInstanceId: this.instanceId }),
      onResponse: (response, nowMs) => this.#onSubscribed(response, nowMs),
      onFailure: (error, nowMs) => this.#onFailure(error, nowMs),
    };
    return call;
  }

  #onSubscribed(response: GetTelemetrySubscriptionsResponse, nowMs: number): void {
    const { errorCode, clientInstanceId, requestedMetrics } = response;
    if (errorCode !== ErrorCode.NONE) {
      this.#onError(errorCode, DEFAULT_INTERVAL_MS, nowMs);
      return;
    }
    this.instanceId = clientInstanceId;
    const isWanted = requestedMetrics.length > 0;
    this.#subscription = isWanted ? response : undefined;
    this.nextMs = nowMs + intervalOf(response) * (isWanted ? MIN_FIRST_INTERVAL + this.#random.next() : 1);
  }

  #push(subscription: GetTelemetrySubscriptionsResponse, terminating: boolean): Call {
    const { subscriptionId } = subscription;
    const common = { clientInstanceId: this.instanceId, subscriptionId, terminating };
    const call: Call<PushTelemetryRequest, PushTelemetryResponse> = {
      api: pushTelemetryApi,
      request: newPushTelemetryRequest({ ...common, ...this.#encode(subscription) }),
      onResponse: ({ errorCode }, nowMs) => {
        if (terminating) return;
        if (errorCode === ErrorCode.NONE) this.nextMs = nowMs + intervalOf(subscription);
        else this.#onError(errorCode, intervalOf(subscription), nowMs);
      },
      onFailure: (error, nowMs) => {
        if (!terminating) this.#onFailure(error, nowMs);
      },
    };
    return call;
  }

  /**
   * Handles an error. The subscription is requested again, unless the error says that the brokers will never accept
   * metrics.
   */
  #onError(errorCode: ErrorCode, intervalMs: number, nowMs: number): void {
    this.#subscription = undefined;
    if (AT_ONCE.has(errorCode)) this.nextMs = nowMs;
    else if (AFTER_INTERVAL.has(errorCode)) this.nextMs = nowMs + intervalMs;
  }

  #onFailure(error: KafkaError, nowMs: number): void {
    this.#subscription = undefined;
    if (error.retriable) this.nextMs = nowMs + DEFAULT_INTERVAL_MS;
  }
}

function intervalOf({ pushIntervalMs }: GetTelemetrySubscriptionsResponse): number {
  return pushIntervalMs > 0 ? pushIntervalMs : DEFAULT_INTERVAL_MS;
}
