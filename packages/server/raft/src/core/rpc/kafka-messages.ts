/**
 * Kafka's messages for replicas and endpoints, as its tools print them.
 */
import type { ReplicaKey } from '../replica-key.ts';
import type { VoterEndpoint } from '../voter-set.ts';

/** Source: org.apache.kafka.raft.ReplicaKey. */
export function describeReplica({ id, directoryId }: ReplicaKey): string {
  return `ReplicaKey(id=${id}, directoryId=${directoryId ?? '<undefined>'})`;
}

/** Source: org.apache.kafka.raft.Endpoints. */
export function describeEndpoints(endpoints: readonly VoterEndpoint[]): string {
  const entries = endpoints.map(({ name, host, port }) => `ListenerName(${name})=${host}/<unresolved>:${port}`);
  return `Endpoints(endpoints={${entries.join(', ')}})`;
}
