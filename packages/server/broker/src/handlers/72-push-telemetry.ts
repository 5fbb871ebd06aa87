/**
 * PushTelemetry (72), version 0: receives metrics of a client and exports them to an OpenTelemetry collector (KIP-714).
 *
 * Served only by brokers that export the metrics of clients (`--client-metrics-url`).
 */
import {
  newPushTelemetryResponse,
  type PushTelemetryRequest,
  type PushTelemetryResponse,
  pushTelemetryApi,
} from '@skarab/protocol';
import type { ClientMetrics } from '../client-metrics/client-metrics.ts';
import type { ApiHandler } from '../dispatch/api-handler.ts';

export function pushTelemetryHandler(
  clientMetrics: ClientMetrics,
): ApiHandler<PushTelemetryRequest, PushTelemetryResponse> {
  return {
    api: pushTelemetryApi,
    handle: (context, request) => newPushTelemetryResponse({ errorCode: clientMetrics.push(request, context) }),
    failure: (_request, errorCode) => newPushTelemetryResponse({ errorCode }),
  };
}
