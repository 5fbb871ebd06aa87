/**
 * Decides which statuses and errors of the group are fatal for the application.
 * Source: org.apache.kafka.common.requests.StreamsGroupHeartbeatResponse.Status.
 */
import { KafkaError } from '@skarab/base';
import type { StreamsGroupHeartbeatResponseStatus } from '@skarab/protocol';
import { StreamsStatus } from '@skarab/protocol/streams';
import type { MemberPorts } from './group-member.ts';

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
    advice:
      'for a join, repartition one side; if an input has got more partitions, give the repartition after it the old number with repartition({ name, partitions }), or reset the application',
  },
  { code: 'MISSING_INTERNAL_TOPICS', limitMs: 30_000, advice: 'check the ACLs, and the option replicationFactor' },
  { code: 'SHUTDOWN_APPLICATION', limitMs: 0, advice: 'see the log of that member' },
];

/**
 * Returns a fatal error if the status has lasted longer than its limit, and undefined otherwise. `forMs` is how long
 * the status has lasted.
 */
function statusError(
  applicationId: string,
  { statusCode, statusDetail }: StreamsGroupHeartbeatResponseStatus,
  forMs: number,
): KafkaError | undefined {
  const fatalStatus = FATAL_STATUSES[statusCode];
  if (fatalStatus === undefined || forMs < fatalStatus.limitMs) return undefined;
  const detail = statusDetail.replace(/\.$/, '');
  return new KafkaError(fatalStatus.code, `cannot run ${applicationId}: ${detail} (${fatalStatus.advice})`);
}

const OTHER_KIND =
  'a group of another kind has this name (stop its members, such as a Java application, or choose another applicationId)';

const REASONS: Readonly<Record<string, string>> = {
  UNSUPPORTED_VERSION: 'the brokers have no streams groups (set groupProtocol to auto or classic)',
  GROUP_AUTHORIZATION_FAILED: 'the principal needs an ACL to read the group with this name',
  TOPIC_AUTHORIZATION_FAILED: 'the principal needs an ACL to describe all its topics, also the internal ones',
  GROUP_ID_NOT_FOUND: OTHER_KIND,
  INCONSISTENT_GROUP_PROTOCOL: OTHER_KIND,
  INVALID_SESSION_TIMEOUT:
    "sessionTimeoutMs must be between the brokers' group.min.session.timeout.ms and group.max.session.timeout.ms",
  UNRELEASED_INSTANCE_ID: 'another member has its groupInstanceId (stop that member, or give each member its own ID)',
  FENCED_INSTANCE_ID:
    'another member has taken over its identity (give each member its own groupInstanceId and state directory)',
  TOPOLOGY_CHANGED: 'its running members have another topology (stop all of them, or choose another applicationId)',
};

/**
 * How long to retry joining while incompatible members are using the group ID. A crashed member stays in its group
 * until the session times out, which takes at most a minute by default.
 */
const MAX_GROUP_CONFLICT_MS = 70_000;

/** Tracks why a member cannot get tasks, and since when. */
export class GroupStatus {
  /** The error that ends the application, if there is one. */
  error: KafkaError | undefined;
  readonly #applicationId: string;
  readonly #ports: Pick<MemberPorts, 'onWaiting' | 'onWarning'>;
  #statusSinceMs = new Map<number, number>();
  #conflictSinceMs: number | undefined;

  constructor(applicationId: string, ports: Pick<MemberPorts, 'onWaiting' | 'onWarning'>) {
    this.#applicationId = applicationId;
    this.#ports = ports;
  }

  get isWaiting(): boolean {
    return this.#statusSinceMs.keys().some((code) => code !== StreamsStatus.MISSING_CLIENT_TAGS);
  }

  onStatus(status: readonly StreamsGroupHeartbeatResponseStatus[], nowMs: number): void {
    const before = this.#statusSinceMs;
    this.#statusSinceMs = new Map(status.map(({ statusCode }) => [statusCode, before.get(statusCode) ?? nowMs]));
    for (const one of status) {
      if (!before.has(one.statusCode)) this.#announce(one);
      this.error ??= statusError(this.#applicationId, one, nowMs - this.#statusSinceMs.get(one.statusCode)!);
    }
  }

  #announce({ statusCode, statusDetail }: StreamsGroupHeartbeatResponseStatus): void {
    if (statusCode !== StreamsStatus.MISSING_CLIENT_TAGS) this.#ports.onWaiting(statusDetail);
    else {
      // The rest of the detail is advice for Java.
      const [problem] = statusDetail.split('. Configure');
      this.#ports.onWarning('MISSING_CLIENT_TAGS', `${problem} (set them in the option clientTags)`);
    }
  }

  /** Call this when the coordinator has accepted the member. */
  onAccepted(): void {
    this.#conflictSinceMs = undefined;
  }

  /**
   * Call this when the group ID is used by incompatible members, which may have crashed or be shutting down. It becomes
   * fatal after `MAX_GROUP_CONFLICT_MS`.
   */
  onConflict(cause: KafkaError, nowMs: number): void {
    const error = this.#explained(cause);
    if (this.#conflictSinceMs === undefined) this.#ports.onWaiting(error.message);
    this.#conflictSinceMs ??= nowMs;
    if (nowMs - this.#conflictSinceMs > MAX_GROUP_CONFLICT_MS) this.error ??= error;
  }

  onFailure(error: KafkaError): void {
    if (!error.retriable) this.error ??= this.#explained(error);
  }

  #explained(cause: KafkaError): KafkaError {
    const text = `cannot run ${this.#applicationId}: ${REASONS[cause.code] ?? cause.message}`;
    return new KafkaError(cause.code, text, { cause });
  }
}
