/**
 * The membership of a streams application in its group, whichever protocol the group uses.
 *
 * A member does no I/O, and gets the time as an argument. Its caller sends the requests that `step` returns, runs the
 * tasks in `target`, and then calls `onRunning`.
 */
import type { ExponentialBackoff, KafkaError } from '@skarab/base';
import type { MemberIdentity } from '@skarab/client/internal';
import type { BrokerCall, MemberCall } from '@skarab/connections';
import type { EndpointToPartitions, StreamsGroupHeartbeatRequest } from '@skarab/protocol';
import type { AssignedTask } from './assignment.ts';

/** What a member says about itself when it joins its group. */
export type MemberDescription = Pick<
  StreamsGroupHeartbeatRequest,
  | 'groupId'
  | 'memberId'
  | 'instanceId'
  | 'clientTags'
  | 'processId'
  | 'rackId'
  | 'rebalanceTimeoutMs'
  | 'topology'
  | 'userEndpoint'
>;

export interface MemberPorts {
  readonly backoff: ExponentialBackoff;
  forgetCoordinator(): void;
  /** Called once for each new reason why the member cannot get tasks yet. */
  onWaiting(reason: string): void;
  onWarning(code: 'MISSING_CLIENT_TAGS' | 'NO_STATIC_MEMBERS' | 'DESCRIPTION_NOT_STORED', message: string): void;
  /** Called each time the member is rejected because the group's members use another protocol. */
  onOtherProtocol(): void;
}

export type GroupCall = MemberCall | BrokerCall;

export interface GroupStep {
  readonly calls: readonly GroupCall[];
  /** When to call `step` again, or Infinity if only an event can cause more work. */
  readonly wakeAtMs: number;
}

export const NO_STEP: GroupStep = { calls: [], wakeAtMs: Number.POSITIVE_INFINITY };

/**
 * How a member leaves. With `may-return`, it has local state that is worth coming back to. With `restart`, its tasks
 * wait for it.
 */
export type Departure = 'for-good' | 'may-return' | 'restart';

export interface GroupMember {
  readonly protocol: 'streams' | 'classic';
  /**
   * The tasks that the caller should run. The array is replaced on each change, so the caller can compare it by
   * identity.
   */
  readonly target: readonly AssignedTask[];
  /** Whether the group has removed this member. Its tasks must end without a commit. */
  readonly isLost: boolean;
  /** Whether the group has accepted the member, and all topics of its topology exist. */
  readonly hasJoined: boolean;
  readonly endpoints: readonly EndpointToPartitions[];
  readonly error: KafkaError | undefined;
  readonly identity: MemberIdentity;
  step(nowMs: number): GroupStep;
  /**
   * Reports that exactly these tasks are now running. Call this only after the work of all revoked tasks has been
   * committed.
   */
  onRunning(tasks: readonly AssignedTask[]): void;
  /** Yields the requests that end the membership. Send each after the previous one has ended. */
  leave(departure: Departure): Iterable<MemberCall>;
}
