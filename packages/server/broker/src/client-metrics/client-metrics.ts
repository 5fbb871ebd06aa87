/**
 * Receives client metrics (KIP-714) and forwards them to an OpenTelemetry collector.
 *
 * A broker creates this component only if a collector is configured. Otherwise it doesn't advertise the two APIs, and
 * clients send nothing.
 */
import { type Clock, CorruptDataError, type Logger, type Uuid } from '@skarab/base';
import { ConfigResourceType, clientMetricsSubscription } from '@skarab/config';
import type { MetadataDelta, MetadataImage } from '@skarab/metadata';
import { ErrorCode, type PushTelemetryRequest } from '@skarab/protocol';
import { compressionTypeOf, decompress } from '@skarab/records';
import { canonicalAddress, formatPrincipal } from '@skarab/security';
import type { MetricsRegistry } from '@skarab/telemetry';
import { OtlpExporter } from '@skarab/telemetry/export';
import type { RequestContext } from '../dispatch/request-context.ts';
import { type ClientMetricsCounts, countClientMetrics } from '../metrics/client-metrics-counts.ts';
import { ClientMetricsManager, type InstanceSubscription, type MetricsClient } from './client-metrics-manager.ts';
import { withResourceAttributes } from './resource-attributes.ts';

interface ClientMetricsOptions {
  readonly nodeId: number;
  /** The collector's address for metrics, such as `http://localhost:4318/v1/metrics`. */
  readonly url: URL;
  /** The size limit of one push (`telemetry.max.bytes`). It applies both before and after decompression. */
  readonly maxBytes: number;
  readonly metrics: MetricsRegistry;
  readonly clock: Clock;
  readonly logger: Logger;
}

export class ClientMetrics {
  readonly maxBytes: number;
  readonly #nodeId: number;
  readonly #manager: ClientMetricsManager;
  readonly #exporter: OtlpExporter;
  readonly #counts: ClientMetricsCounts;

  constructor({ nodeId, url, maxBytes, metrics, clock, logger }: ClientMetricsOptions) {
    this.maxBytes = maxBytes;
    this.#nodeId = nodeId;
    this.#manager = new ClientMetricsManager(maxBytes);
    this.#counts = countClientMetrics(metrics, () => this.#manager.instanceCount);
    this.#exporter = new OtlpExporter({
      url,
      clock,
      logger,
      what: 'client metrics',
      onDropped: () => this.#counts.dropped.add(),
    });
  }

  /** Applies altered subscriptions. */
  onPublished({ configs }: MetadataImage, delta: MetadataDelta): void {
    for (const { resource } of delta.configs?.changedResources ?? []) {
      if (resource.type !== ConfigResourceType.CLIENT_METRICS) continue;
      const values = configs.get(resource.type, resource.name);
      this.#manager.update(resource.name, values.size === 0 ? undefined : clientMetricsSubscription(values));
    }
  }

  onConnectionClosed(connectionId: string): void {
    this.#manager.onConnectionClosed(connectionId);
  }

  /** Returns the client's subscription, or an error code. */
  subscription(instanceId: Uuid, context: RequestContext): InstanceSubscription | ErrorCode {
    const result = this.#manager.get(instanceId, clientOf(instanceId, context), context.nowMs);
    if (typeof result === 'number') this.#counts.throttled.add();
    return result;
  }

  /** Queues pushed metrics for the collector. Returns NONE if they are accepted. */
  push(request: PushTelemetryRequest, context: RequestContext): ErrorCode {
    const client = clientOf(request.clientInstanceId, context);
    const errorCode = this.#manager.push(request, client, context.nowMs);
    if (errorCode === ErrorCode.THROTTLING_QUOTA_EXCEEDED) this.#counts.throttled.add();
    else if (errorCode === ErrorCode.UNKNOWN_SUBSCRIPTION_ID) this.#counts.unknownSubscription.add();
    if (errorCode !== ErrorCode.NONE || request.metrics.length === 0) return errorCode;
    try {
      const metrics = decompress(compressionTypeOf(request.compressionType), request.metrics, this.maxBytes);
      this.#exporter.add(withResourceAttributes(metrics, this.#attributesOf(client, context)));
      this.#counts.exported.add();
      return ErrorCode.NONE;
    } catch (error) {
      if (!(error instanceof CorruptDataError)) throw error;
      this.#counts.malformed.add();
      return ErrorCode.INVALID_RECORD;
    }
  }

  stop(): void {
    this.#exporter.stop();
  }

  /**
   * Returns the attributes that identify the client in its exported metrics: the labels that KIP-714 defines, and the
   * attributes that OpenTelemetry expects.
   */
  #attributesOf({ attributes }: MetricsClient, { principal }: RequestContext): Map<string, string> {
    return new Map([
      ...attributes,
      ['principal', formatPrincipal(principal)],
      ['broker_id', String(this.#nodeId)],
      ['service.name', attributes.get('client_id') || 'kafka-client'],
      ['service.instance.id', attributes.get('client_instance_id') ?? ''],
    ]);
  }
}

function clientOf(instanceId: Uuid, { clientId, connection, host }: RequestContext): MetricsClient {
  const { name, version } = connection.clientSoftware;
  const attributes = new Map([
    ['client_instance_id', instanceId],
    ['client_software_name', name],
    ['client_software_version', version],
    ['client_source_address', canonicalAddress(host)],
    ['client_source_port', String(connection.remotePort)],
  ]);
  if (clientId !== null) attributes.set('client_id', clientId);
  return { connectionId: connection.id, attributes };
}
