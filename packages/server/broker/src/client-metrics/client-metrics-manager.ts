/**
 * Decides which metrics each client pushes, how often, and which pushes to accept (KIP-714).
 *
 * 1. The client sends GetTelemetrySubscriptions, and gets an instance ID, a subscription ID, the metrics and the
 *    interval.
 * 2. The client sends PushTelemetry with both IDs. The broker accepts the push, or returns an error that makes the
 *    client repeat step 1.
 *
 * Any broker may receive the push. So the subscription ID is a checksum that all brokers compute in the same way,
 * including JVM Kafka brokers. This class does no I/O.
 * Source: org.apache.kafka.server.ClientMetricsManager, ClientMetricsInstance.
 */

import { METADATA_TOPIC_ID, type Uuid, ZERO_UUID } from '@skarab/base';
import { inHashSetOrder } from '@skarab/base/java';
import { JavaPattern, PatternLimitError } from '@skarab/base/java-regex';
import type { ClientMetricsSubscription } from '@skarab/config';
import { ErrorCode, type PushTelemetryRequest } from '@skarab/protocol';
import { compressionTypes } from '@skarab/records';
import { subscriptionId } from './subscription-id.ts';

/**
 * The push interval of clients that match no subscription. It is also the longest push interval that any other client
 * gets.
 */
const DEFAULT_INTERVAL_MS = 300_000;
const MAX_INSTANCES = 16_384;
const MIN_EXPIRY_MS = 60_000;
const ALL_METRICS = '*';

/** The metrics that a client must push, and how often. */
export interface InstanceSubscription {
  readonly id: number;
  /** The prefixes of the metric names to push. `['*']` means all metrics, and an empty list means no metrics. */
  readonly metrics: readonly string[];
  readonly intervalMs: number;
}

/** The attributes of a client that subscription patterns are matched against. */
export interface MetricsClient {
  readonly connectionId: string;
  /**
   * Maps each attribute name, such as `client_id`, to its value. An attribute whose value is unknown has no entry, and
   * matches no pattern.
   */
  readonly attributes: ReadonlyMap<string, string>;
}

interface Subscription extends ClientMetricsSubscription {
  readonly matches: (attributes: ReadonlyMap<string, string>) => boolean;
}

interface Instance {
  readonly attributes: ReadonlyMap<string, string>;
  readonly subscription: InstanceSubscription;
  /** The version of the subscriptions from which `subscription` was computed. */
  readonly version: number;
  lastGetMs: number;
  lastPushMs: number;
  lastError: ErrorCode;
  isTerminating: boolean;
  expiresAtMs: number;
}

export class ClientMetricsManager {
  readonly #maxBytes: number;
  readonly #subscriptions = new Map<string, Subscription>();
  /** Client instances, ordered by their last request. */
  readonly #instances = new Map<Uuid, Instance>();
  readonly #byConnection = new Map<string, Uuid>();
  #version = 0;

  /** `maxBytes` is `telemetry.max.bytes`. */
  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  get instanceCount(): number {
    return this.#instances.size;
  }

  /** Adds or replaces a subscription; undefined removes it. */
  update(name: string, subscription: ClientMetricsSubscription | undefined): void {
    if (subscription === undefined) this.#subscriptions.delete(name);
    else this.#subscriptions.set(name, { ...subscription, matches: matcher(subscription.patterns) });
    this.#version++;
  }

  /** Returns the client's subscription, or an error code if the client requests it before its interval has passed. */
  get(instanceId: Uuid, client: MetricsClient, nowMs: number): InstanceSubscription | ErrorCode {
    const instance = this.#instance(instanceId, client, nowMs);
    const { lastGetMs, lastPushMs, lastError, subscription } = instance;
    if (nowMs - Math.max(lastGetMs, lastPushMs) >= subscription.intervalMs) instance.lastGetMs = nowMs;
    else if (lastError !== ErrorCode.UNKNOWN_SUBSCRIPTION_ID && lastError !== ErrorCode.UNSUPPORTED_COMPRESSION_TYPE)
      return ErrorCode.THROTTLING_QUOTA_EXCEEDED;
    instance.lastError = ErrorCode.NONE;
    return subscription;
  }

  /** Returns NONE if the pushed metrics are accepted. */
  push(request: PushTelemetryRequest, client: MetricsClient, nowMs: number): ErrorCode {
    const { clientInstanceId } = request;
    if (clientInstanceId === ZERO_UUID || clientInstanceId === METADATA_TOPIC_ID) return ErrorCode.INVALID_REQUEST;
    const instance = this.#instance(clientInstanceId, client, nowMs);
    instance.lastError = this.#check(request, instance, nowMs);
    instance.isTerminating = request.terminating;
    return instance.lastError;
  }

  /** Removes the client instance that a request on this connection created. */
  onConnectionClosed(connectionId: string): void {
    const instanceId = this.#byConnection.get(connectionId);
    if (instanceId === undefined) return;
    this.#byConnection.delete(connectionId);
    this.#instances.delete(instanceId);
  }

  #check(request: PushTelemetryRequest, instance: Instance, nowMs: number): ErrorCode {
    if (instance.isTerminating) return ErrorCode.INVALID_REQUEST;
    // Clients delay their first push by a random fraction of the interval, so the first push after a subscription is
    // never too early.
    const isInTime =
      instance.lastGetMs > instance.lastPushMs || nowMs - instance.lastPushMs >= instance.subscription.intervalMs;
    if (isInTime) instance.lastPushMs = nowMs;
    else if (!request.terminating) return ErrorCode.THROTTLING_QUOTA_EXCEEDED;
    if (request.subscriptionId !== instance.subscription.id) return ErrorCode.UNKNOWN_SUBSCRIPTION_ID;
    if (compressionTypes[request.compressionType] === undefined) return ErrorCode.UNSUPPORTED_COMPRESSION_TYPE;
    return request.metrics.length > this.#maxBytes ? ErrorCode.TELEMETRY_TOO_LARGE : ErrorCode.NONE;
  }

  /** Returns the instance, with its subscription recomputed if any subscription has changed. */
  #instance(instanceId: Uuid, { attributes, connectionId }: MetricsClient, nowMs: number): Instance {
    const known = this.#instances.get(instanceId);
    this.#instances.delete(instanceId);
    const isAlive = known !== undefined && known.expiresAtMs > nowMs;
    let instance = known;
    if (instance === undefined || !isAlive || instance.version < this.#version) {
      instance = this.#newInstance(instanceId, isAlive ? known.attributes : attributes);
      this.#evict(nowMs);
      this.#byConnection.set(connectionId, instanceId);
    }
    instance.expiresAtMs = nowMs + Math.max(MIN_EXPIRY_MS, 3 * instance.subscription.intervalMs);
    this.#instances.set(instanceId, instance);
    return instance;
  }

  #newInstance(instanceId: Uuid, attributes: ReadonlyMap<string, string>): Instance {
    const matching = [...this.#subscriptions.values()].filter(({ matches }) => matches(attributes));
    const requested = matching.flatMap((subscription) => subscription.metrics);
    const metrics = requested.includes(ALL_METRICS) ? [ALL_METRICS] : inHashSetOrder(requested);
    const intervalMs = Math.min(DEFAULT_INTERVAL_MS, ...matching.map((subscription) => subscription.intervalMs));
    return {
      attributes,
      subscription: { id: subscriptionId(metrics, intervalMs, instanceId), metrics, intervalMs },
      version: this.#version,
      lastGetMs: 0,
      lastPushMs: 0,
      lastError: ErrorCode.NONE,
      isTerminating: false,
      expiresAtMs: 0,
    };
  }

  /**
   * Makes room for a new client instance. Removes the expired instances, and the least recently used instance if there
   * are still too many.
   */
  #evict(nowMs: number): void {
    for (const [instanceId, { expiresAtMs }] of this.#instances) {
      if (expiresAtMs > nowMs && this.#instances.size < MAX_INSTANCES) return;
      this.#instances.delete(instanceId);
    }
  }
}

function matcher(patterns: ReadonlyMap<string, string>): Subscription['matches'] {
  const expressions = [...patterns].map(([name, text]) => [name, new JavaPattern(text)] as const);
  return (attributes) =>
    expressions.every(([name, expression]) => {
      const value = attributes.get(name);
      try {
        return value !== undefined && expression.test(value);
      } catch (error) {
        // Clients control their attributes. If matching them is too expensive, the subscription does not apply.
        if (error instanceof PatternLimitError) return false;
        throw error;
      }
    });
}
