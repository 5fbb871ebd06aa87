/**
 * Keeps a node of a service in a Kafka group, using the classic group protocol. It sends the requests of a
 * `ClassicMembership`, and calls the service's `WorkerRole`.
 *
 * The worker never gives up. After any failure, it logs a warning and rejoins after a backoff.
 */
import { type Clock, ExponentialBackoff, KafkaError, type Logger, type Timer } from '@skarab/base';
import type { Kafka } from '@skarab/client';
import {
  Attempts,
  type ClusterClient,
  CoordinatorChannel,
  CoordinatorType,
  type MemberCall,
} from '@skarab/connections';
import { ClassicMembership, type MembershipSettings } from '@skarab/connections/classic-membership';
import type { JoinGroupRequest, JoinGroupResponse, SyncGroupRequest } from '@skarab/protocol';

/**
 * The service-specific callbacks of a group member. Only one of the asynchronous methods runs at a time, and heartbeats
 * continue meanwhile.
 */
export interface WorkerRole {
  /** Returns this node's metadata for each protocol that it supports, most preferred first. */
  protocols(): JoinGroupRequest['protocols'];
  /** Computes the assignments of all members. Called on the node that leads the group. */
  assign(members: JoinGroupResponse['members']): Promise<SyncGroupRequest['assignments']>;
  /** Applies a new assignment. `sentMs` is the monotonic time at which the SyncGroup request for it was sent. */
  onAssigned(assignment: Uint8Array, sentMs: number): Promise<void>;
  /** Called after a successful heartbeat that was sent at `sentMs`, unless another method is running. */
  onHeartbeat(sentMs: number): Promise<void>;
  /** Releases the current assignment. The worker rejoins the group only after this has resolved. */
  onRevoked(): Promise<void>;
}

export interface GroupWorkerOptions extends Omit<MembershipSettings, 'groupInstanceId'> {
  readonly kafka: Kafka;
  readonly logger: Logger;
}

const LEAVE_TIMEOUT_MS = 2000;
/** Hints for errors that retrying cannot fix, by error code. The hint is appended to the error message. */
const ADVICE: Readonly<Record<string, string>> = {
  INCONSISTENT_GROUP_PROTOCOL: ' (consumers or another kind of service use this group: choose another ID)',
  INVALID_SESSION_TIMEOUT:
    " (choose a timeout between the brokers' group.min.session.timeout.ms and group.max.session.timeout.ms)",
};

export class GroupWorker {
  /** The worker's connections to the cluster, which the role may use for its own requests. */
  readonly cluster: ClusterClient;
  readonly coordinator: CoordinatorChannel;
  /** The clock that the `sentMs` arguments of the role's methods refer to. */
  readonly clock: Clock;
  readonly #options: GroupWorkerOptions;
  readonly #role: WorkerRole;
  readonly #membership: ClassicMembership;
  readonly #attempts: Attempts;
  readonly #disconnect: () => Promise<void>;
  /** The promise of the role's method that is currently running, if any. */
  #task: Promise<void> | undefined;
  #hasAssignment = false;
  /** Set if the worker must leave the group before it rejoins. It is sent as the reason in LeaveGroup. */
  #reasonToLeave: string | undefined;
  #timer: Timer | undefined;
  #isClosed = false;

  /** Starts joining the group in the next turn of the event loop. */
  constructor(options: GroupWorkerOptions, role: WorkerRole) {
    const { cluster, clock, random, close } = options.kafka.open({}, false);
    this.cluster = cluster;
    this.coordinator = new CoordinatorChannel(cluster, CoordinatorType.GROUP, options.groupId);
    this.clock = clock;
    this.#options = options;
    this.#role = role;
    this.#attempts = new Attempts(cluster.settings.retry, { clock, random });
    this.#disconnect = close;

    this.#membership = new ClassicMembership(
      options,
      {
        prepareJoin: () => this.#prepareJoin(),
        protocols: () => role.protocols(),
        onJoined: ({ leader, memberId, members }) =>
          this.#run(async () => this.#membership.sync(leader === memberId ? await role.assign(members) : [])),
        onAssigned: (assignment, sentMs) => {
          this.#hasAssignment = true;
          this.#run(() => role.onAssigned(assignment, sentMs).then(() => this.#attempts.reset()));
        },
        onHeartbeat: (sentMs) => {
          if (this.#task === undefined && this.#membership.phase === 'stable')
            this.#run(() => role.onHeartbeat(sentMs));
        },
        onFailure: ({ message, code }) => {
          options.logger.warn(
            { group: options.groupId, error: message + (ADVICE[code] ?? '') },
            'cannot take part in the group, retrying',
          );
          this.#membership.rejoin();
        },
      },
      {
        backoff: new ExponentialBackoff(cluster.settings.retry, random),
        forgetCoordinator: () => this.coordinator.forget(),
      },
    );

    clock.soon(() => this.#step());
  }

  /** The member ID and generation, which an OffsetCommit request of this member must include. */
  get identity(): Readonly<Pick<ClassicMembership, 'memberId' | 'generationId'>> {
    return this.#membership;
  }

  /** Whether the worker is joining, and when the coordinator last confirmed its membership. */
  get contact(): Readonly<Pick<ClassicMembership, 'phase' | 'lastHeartbeatMs'>> {
    return this.#membership;
  }

  /** Rejoins the group with the same member ID. Does nothing while the worker is already joining. */
  rejoin(): void {
    this.#membership.rejoin();
    this.#step();
  }

  /** Sends the next heartbeat now, because its response shows whether the group is rebalancing. */
  heartbeatNow(): void {
    this.#membership.heartbeatNow();
    this.#step();
  }

  /**
   * Leaves the group and joins it as a new member, which begins a new generation. Does nothing while the worker is
   * already joining.
   */
  restart(reason: string): void {
    if (this.#membership.phase !== 'stable') return;
    this.#reasonToLeave = reason;
    this.#membership.rejoin();
    this.#step();
  }

  /** Releases the assignment and leaves the group, so that the other nodes take over at once. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#timer?.cancel();
    this.#attempts.cancel();
    await this.#role.onRevoked();
    await this.#leave('the node is shutting down');
    // Disconnect first, because that aborts the requests of a role method that is still running.
    await this.#disconnect();
    await this.#task;
  }

  #step(): void {
    if (this.#isClosed) return;
    const nowMs = this.clock.monotonicMs();
    const { calls, wakeAtMs } = this.#membership.step(nowMs);
    for (const call of calls) void this.#send(call);
    this.#timer?.cancel();
    if (wakeAtMs < Number.POSITIVE_INFINITY) this.#timer = this.clock.after(wakeAtMs - nowMs, () => this.#step());
  }

  async #send(call: MemberCall): Promise<void> {
    const { api, request, timeoutMs = this.#options.sessionTimeoutMs, isLongPoll } = call;
    const outcome = await this.coordinator.send(api, request, timeoutMs, isLongPoll).catch(toKafkaError);
    if (this.#isClosed) return;
    if (outcome instanceof KafkaError) call.onFailure(outcome, this.clock.monotonicMs());
    else call.onResponse(outcome, this.clock.monotonicMs());
    this.#step();
  }

  #prepareJoin(): boolean {
    if (this.#task !== undefined) return false;
    const reason = this.#reasonToLeave;
    if (this.#hasAssignment) {
      this.#hasAssignment = false;
      this.#run(() => this.#role.onRevoked());
    } else if (reason !== undefined) {
      this.#reasonToLeave = undefined;
      this.#run(() => this.#leave(reason).then(() => this.#membership.reset(this.clock.monotonicMs())));
    }
    return this.#task === undefined;
  }

  #run(task: () => Promise<void>): void {
    this.#task = task()
      .catch((error: unknown) => this.#recover(toKafkaError(error)))
      .finally(() => {
        this.#task = undefined;
        this.#step();
      });
  }

  /**
   * Backs off after a role method has failed. The backoff of `ClassicMembership` is not enough. Every assignment resets
   * it, so it would not slow down a role that fails after each assignment.
   */
  async #recover(error: KafkaError): Promise<void> {
    if (this.#isClosed) return;
    this.coordinator.forget();
    this.#membership.fail(error, this.clock.monotonicMs());
    this.#attempts.failed();
    await this.#attempts.next();
  }

  /**
   * Sends LeaveGroup. Failures are ignored, because the coordinator also removes this member when its session times
   * out.
   */
  async #leave(reason: string): Promise<void> {
    const call = this.#membership.leave(reason);
    if (call !== undefined) await this.coordinator.send(call.api, call.request, LEAVE_TIMEOUT_MS).catch(() => {});
  }
}

function toKafkaError(error: unknown): KafkaError {
  return error instanceof KafkaError ? error : new KafkaError('UNKNOWN', String(error), { cause: error });
}
