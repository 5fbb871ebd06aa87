/**
 * Decides which statuses and errors in a heartbeat response are fatal for the application. Source:
 * org.apache.kafka.common.requests.StreamsGroupHeartbeatResponse.Status.
 */
import { KafkaError } from '@skarab/base';
import type { StreamsGroupHeartbeatResponseStatus } from '@skarab/protocol';

interface FatalStatus {
  readonly code: string;
  /**
   * How long the status may last before the application fails. Some statuses can appear briefly in normal operation,
   * because the coordinator takes a moment to learn of new topics and partitions.
   */
  readonly limitMs: number;
  readonly advice: string;
}

/** The fatal statuses, indexed by status code. Other statuses, such as ASSIGNMENT_DELAYED, resolve on their own. */
const FATAL_STATUSES: readonly FatalStatus[] = [
  { code: 'STALE_TOPOLOGY', limitMs: 0, advice: 'deploy the topology that the other members have' },
  { code: 'MISSING_SOURCE_TOPICS', limitMs: 3000, advice: 'create them, or check their names' },
  {
    code: 'INCORRECTLY_PARTITIONED_TOPICS',
    limitMs: 3000,
    advice: 'repartition one side of the join, or reset the application if an input has got more partitions',
  },
  { code: 'MISSING_INTERNAL_TOPICS', limitMs: 30_000, advice: 'check the ACLs, and the option replicationFactor' },
  { code: 'SHUTDOWN_APPLICATION', limitMs: 0, advice: 'see the log of that member' },
];

/**
 * Returns a fatal error if the status has lasted longer than its limit, and undefined otherwise. `forMs` is how long
 * the status has lasted.
 */
export function statusError(
  applicationId: string,
  { statusCode, statusDetail }: StreamsGroupHeartbeatResponseStatus,
  forMs: number,
): KafkaError | undefined {
  const fatalStatus = FATAL_STATUSES[statusCode];
  if (fatalStatus === undefined || forMs < fatalStatus.limitMs) return undefined;
  const detail = statusDetail.replace(/\.$/, '');
  return new KafkaError(fatalStatus.code, `cannot run ${applicationId}: ${detail} (${fatalStatus.advice})`);
}

const REASONS: Readonly<Record<string, string>> = {
  UNSUPPORTED_VERSION: 'the brokers have no streams groups (use Kafka 4.2 or later with the feature streams.version=1)',
  GROUP_AUTHORIZATION_FAILED: 'the principal needs an ACL to read the group with this name',
  TOPIC_AUTHORIZATION_FAILED: 'the principal needs an ACL to describe all its topics, also the internal ones',
  GROUP_ID_NOT_FOUND:
    'a group of another kind has this name (stop its members, such as a Java application, or choose another applicationId)',
  TOPOLOGY_CHANGED: 'its running members have another topology (stop all of them, or choose another applicationId)',
};

/** Returns the fatal error for a heartbeat that the coordinator rejected, with advice for the known error codes. */
export function heartbeatError(applicationId: string, cause: KafkaError): KafkaError {
  return new KafkaError(cause.code, `cannot run ${applicationId}: ${REASONS[cause.code] ?? cause.message}`, { cause });
}
