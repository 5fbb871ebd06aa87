/** Formats replicas and endpoints for error messages, in the same way as JVM Kafka. */
import type { ReplicaKey } from '../replica-key.ts';
import type { VoterEndpoint } from '../voter-set.ts';

/** Formats a replica key as JVM Kafka does. Source: org.apache.kafka.raft.ReplicaKey. */
export function describeReplica({ id, directoryId }: ReplicaKey): string {
  return `ReplicaKey(id=${id}, directoryId=${directoryId ?? '<undefined>'})`;
}

/** Formats endpoints as JVM Kafka does. Source: org.apache.kafka.raft.Endpoints. */
export function describeEndpoints(endpoints: readonly VoterEndpoint[]): string {
  const entries = endpoints.map(({ name, host, port }) => `ListenerName(${name})=${host}/<unresolved>:${port}`);
  return `Endpoints(endpoints={${entries.join(', ')}})`;
}
