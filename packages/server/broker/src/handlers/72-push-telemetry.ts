/**
 * PushTelemetry (72), version 0: receives metrics of a client and exports them to an OpenTelemetry collector (KIP-714).
 *
 * Served only by brokers that export client metrics (`--client-metrics-url`).
 */
import { newPushTelemetryResponse, pushTelemetryApi } from '@skarab/protocol';
import type { ClientMetrics } from '../client-metrics/client-metrics.ts';
import type { HandlerOf } from '../dispatch/api-handler.ts';

export function pushTelemetryHandler(clientMetrics: ClientMetrics): HandlerOf<typeof pushTelemetryApi> {
  return {
    api: pushTelemetryApi,
    handle: (context, request) => newPushTelemetryResponse({ errorCode: clientMetrics.push(request, context) }),
    failure: (_request, errorCode) => newPushTelemetryResponse({ errorCode }),
  };
}
