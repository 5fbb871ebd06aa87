/**
 * The metrics of OpaAuthorizer. They have the names that the JMX exporter gives to the metrics of the OPA plugin for
 * JVM Kafka.
 */
import type { OpaMetrics } from '@skarab/security';
import { Counter, type MetricsRegistry } from '@skarab/telemetry';

/** Creates the OPA authorizer's metrics. `registry` is undefined if the node does not serve metrics. */
export function opaMetrics(registry: MetricsRegistry | undefined): OpaMetrics {
  const counter = (name: string, help: string): Counter =>
    registry?.counter(`opa_authorizer_${name}`, help) ?? new Counter();
  const allowed = counter('authorization_result_authorized_request_count', 'Actions that the policy has allowed.');
  const denied = counter('authorization_result_unauthorized_request_count', 'Actions that the policy has denied.');
  const queries = counter(
    'request_handle_request_to_opa_count',
    'Queries to Open Policy Agent; other decisions were cached.',
  );
  const failures = counter('request_handle_failed_request_count', 'Queries to Open Policy Agent that failed.');
  return {
    onDecided: (isAllowed) => (isAllowed ? allowed : denied).add(),
    onQuery: () => queries.add(),
    onFailedQuery: () => failures.add(),
  };
}
