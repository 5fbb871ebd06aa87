/**
 * GetTelemetrySubscriptions (71), version 0: tells a client which metrics to push, and how often (KIP-714).
 *
 * Served only by brokers that export client metrics (`--client-metrics-url`).
 */
import { type Random, randomUuid, ZERO_UUID } from '@skarab/base';
import { getTelemetrySubscriptionsApi, newGetTelemetrySubscriptionsResponse } from '@skarab/protocol';
import { compressionTypes } from '@skarab/records';
import type { ClientMetrics } from '../client-metrics/client-metrics.ts';
import type { HandlerOf } from '../dispatch/api-handler.ts';

/** In order of preference: clients use the first codec that they support. */
const ACCEPTED_COMPRESSION_TYPES = (['zstd', 'lz4', 'gzip', 'snappy'] as const).map((type) =>
  compressionTypes.indexOf(type),
);

export function getTelemetrySubscriptionsHandler(
  clientMetrics: ClientMetrics,
  random: Random,
): HandlerOf<typeof getTelemetrySubscriptionsApi> {
  return {
    api: getTelemetrySubscriptionsApi,
    handle: (context, request) => {
      const isNew = request.clientInstanceId === ZERO_UUID;
      const clientInstanceId = isNew ? randomUuid(random.bytes) : request.clientInstanceId;
      const subscription = clientMetrics.subscription(clientInstanceId, context);
      if (typeof subscription === 'number') return newGetTelemetrySubscriptionsResponse({ errorCode: subscription });
      return newGetTelemetrySubscriptionsResponse({
        clientInstanceId,
        subscriptionId: subscription.id,
        acceptedCompressionTypes: [...ACCEPTED_COMPRESSION_TYPES],
        pushIntervalMs: subscription.intervalMs,
        telemetryMaxBytes: clientMetrics.maxBytes,
        deltaTemporality: true,
        requestedMetrics: [...subscription.metrics],
      });
    },
    failure: (_request, errorCode) => newGetTelemetrySubscriptionsResponse({ errorCode }),
  };
}
