/**
 * A member of a classic group, whose leader assigns the tasks. Tasks keep running and committing during a rebalance.
 *
 * A member reports each active task as owned from its assignment until its last commit, and the leader gives no task to
 * one member while another owns it. That protects a task only if its owner is part of every generation. Suppose that A
 * owns 0_0 in generation 5, and is paused. Generation 6 gives 0_0 to B, which commits offset 200. If A joined
 * generation 7 with its task, it could commit its old work at offset 150. So a member that has missed a generation
 * drops its tasks.
 *
 * Every member is static (KIP-345), by default with the process ID of its state directory as the instance ID. A process
 * that restarts after a crash thus replaces its predecessor without waiting for the session timeout.
 */
import { Buffer } from 'node:buffer';
import type { KafkaError } from '@skarab/base';
import type { MemberIdentity } from '@skarab/client/internal';
import type { MemberCall } from '@skarab/connections';
import { ClassicMembership, type GroupProtocol } from '@skarab/connections/classic-membership';
import type { EndpointToPartitions, JoinGroupRequest, JoinGroupResponse } from '@skarab/protocol';
import { murmur3 } from '../formats/murmur3.ts';
import { type AssignedTask, NO_ASSIGNMENT, parseTaskName, type TaskRole, taskName } from './assignment.ts';
import { type AssignorSettings, assignClassic } from './classic-assignor.ts';
import {
  decodeTaskAssignment,
  decodeTaskSubscription,
  encodeTaskAssignment,
  encodeTaskSubscription,
  type LocalState,
  PROTOCOL_NAME,
  type SizedSubtopology,
  type TaskAssignment,
  type TaskSubscription,
} from './classic-protocol.ts';
import {
  type Departure,
  type GroupMember,
  type GroupStep,
  type MemberDescription,
  type MemberPorts,
  NO_STEP,
} from './group-member.ts';
import { GroupStatus } from './group-status.ts';
import { TopologyTopics } from './topology-topics.ts';

export interface ClassicSettings extends AssignorSettings {
  readonly sessionTimeoutMs: number;
  readonly heartbeatIntervalMs: number;
  /** A random ID for this start of the process. */
  readonly incarnation: string;
  /** The IDs of the subtopologies that have a store with a changelog. */
  readonly statefulSubtopologies: readonly number[];
}

export interface ClassicPorts extends MemberPorts {
  /** Returns the copies of state that this member has, or undefined while it is still reading its disk. */
  localStates(): readonly LocalState[] | undefined;
}

const OUTVOTED = 'the group runs another topology, and changes to this one when more members have it';

export class ClassicMember implements GroupMember, GroupProtocol {
  readonly protocol = 'classic';
  target: readonly AssignedTask[] = NO_ASSIGNMENT;
  isLost = false;
  hasJoined = false;
  endpoints: readonly EndpointToPartitions[] = [];
  readonly #description: MemberDescription;
  readonly #settings: ClassicSettings;
  readonly #ports: ClassicPorts;
  readonly #membership: ClassicMembership;
  readonly #status: GroupStatus;
  readonly #topics: TopologyTopics;
  readonly #topology: string;
  #running = NO_ASSIGNMENT;
  /** The subscription of the last JoinGroup request. */
  #reported: TaskSubscription | undefined;
  #assignment: TaskAssignment | undefined;
  /** The error of the last attempt to join, until the next step handles it. */
  #failure: KafkaError | undefined;

  constructor(description: MemberDescription, settings: ClassicSettings, ports: ClassicPorts) {
    const groupInstanceId = description.instanceId ?? description.processId!;
    const group = { ...description, ...settings, groupInstanceId, protocolType: 'consumer' };
    this.#description = description;
    this.#settings = settings;
    this.#ports = ports;
    this.#membership = new ClassicMembership(group, this, ports);
    this.#status = new GroupStatus(description.groupId, ports);
    this.#topics = new TopologyTopics(description, this.#status, ports);
    this.#topology = Buffer.from(murmur3(Buffer.from(JSON.stringify(description.topology)))).toString('hex');
  }

  get error(): KafkaError | undefined {
    return this.#status.error;
  }

  /** It has no instance ID, so that a commit of a replaced member fails like that of any other former member. */
  get identity(): MemberIdentity {
    const { memberId, generationId, phase } = this.#membership;
    return { memberId, epoch: generationId, instanceId: null, isJoining: phase === 'joining' };
  }

  step(nowMs: number): GroupStep {
    this.#handleFailure(nowMs);
    if (this.error !== undefined) return NO_STEP;
    if (this.#membership.phase === 'stable' && this.#hasNews()) this.#membership.rejoin();
    const steps = [this.#topics.step(nowMs), this.#membership.step(nowMs)];
    return { calls: steps.flatMap(({ calls }) => calls), wakeAtMs: Math.min(...steps.map(({ wakeAtMs }) => wakeAtMs)) };
  }

  onRunning(tasks: readonly AssignedTask[]): void {
    this.#running = tasks;
    if (tasks.length === 0) this.isLost = false;
  }

  /** The member leaves even if it may return, because the leader will then assign by what is on its disk. */
  leave(departure: Departure): MemberCall[] {
    if (this.#reported === undefined || departure === 'restart') return [];
    return [this.#membership.remove('the application is being closed')];
  }

  prepareJoin(): boolean {
    return !this.isLost && this.#ports.localStates() !== undefined && this.#topics.subtopologies !== undefined;
  }

  protocols(): JoinGroupRequest['protocols'] {
    this.#reported = {
      incarnation: this.#settings.incarnation,
      generation: this.#membership.generationId,
      topology: this.#topology,
      subtopologies: this.#subtopologies(),
      active: this.#owned('active'),
      standby: this.#owned('standby'),
      states: this.#ports.localStates()!,
      endpoint: this.#description.userEndpoint,
    };
    return [{ name: PROTOCOL_NAME, metadata: encodeTaskSubscription(this.#reported, this.#description.rackId) }];
  }

  onJoined({ generationId, memberId, leader, members, skipAssignment }: JoinGroupResponse): void {
    const { generation, active } = this.#reported!;
    if (active.length > 0 && generationId > generation + 1) this.onLost();
    if (leader !== memberId || skipAssignment) {
      this.#membership.sync([]);
      return;
    }

    const subscribers = members.map((one) => ({ ...decodeTaskSubscription(one.metadata), memberId: one.memberId }));
    this.#membership.sync(
      [...assignClassic(subscribers, this.#settings)].map(([member, assignment]) => ({
        memberId: member.memberId,
        assignment: encodeTaskAssignment(assignment, member.subtopologies),
      })),
    );
  }

  /** After a restart, the coordinator repeats the assignment of the previous process, which may have had other code. */
  onAssigned(bytes: Uint8Array): void {
    const assignment = decodeTaskAssignment(bytes);
    const wasOutvoted = this.#assignment?.isOutvoted;
    this.#assignment = assignment;
    this.#status.onAccepted();
    this.hasJoined = true;
    if (assignment.topology !== this.#topology) return;

    if (assignment.isOutvoted && !wasOutvoted) this.#ports.onWaiting(OUTVOTED);
    const listed = (role: TaskRole): AssignedTask[] =>
      assignment[role].map((name) => ({ ...parseTaskName(name), role }));
    this.target = [...listed('active'), ...listed('standby')];
    this.endpoints = assignment.endpoints;
  }

  onLost(): void {
    this.target = [];
    this.isLost = true;
  }

  onFailure(error: KafkaError): void {
    this.#failure = error;
    // A late request of this process or its predecessor has taken the instance ID. The directory's lock rules out
    // others.
    if (error.code === 'FENCED_INSTANCE_ID') this.onLost();
  }

  #handleFailure(nowMs: number): void {
    const error = this.#failure;
    this.#failure = undefined;
    if (error?.code === 'FENCED_INSTANCE_ID') this.#membership.reset(nowMs);
    else if (error?.code === 'INCONSISTENT_GROUP_PROTOCOL' || error?.code === 'GROUP_ID_NOT_FOUND') {
      this.#status.onConflict(error, nowMs);
      this.#ports.onOtherProtocol();
    } else if (error !== undefined) this.#status.onFailure(error);
  }

  /** Whether the leader would assign differently if it knew what this member knows now. */
  #hasNews(): boolean {
    const reported = this.#reported!;
    const { incarnation, warmup } = this.#assignment!;
    const owned = new Set(this.#owned('active'));
    const caughtUp = (states: readonly LocalState[]): number =>
      states.filter(({ task, isCaughtUp }) => isCaughtUp && warmup.includes(task)).length;

    return (
      incarnation !== reported.incarnation ||
      reported.active.some((task) => !owned.has(task)) ||
      (warmup.length > 0 && caughtUp(this.#ports.localStates()!) > caughtUp(reported.states)) ||
      JSON.stringify(this.#subtopologies()) !== JSON.stringify(reported.subtopologies)
    );
  }

  #owned(role: TaskRole): string[] {
    return [...new Set([...this.#running, ...this.target].filter((task) => task.role === role).map(taskName))];
  }

  #subtopologies(): SizedSubtopology[] {
    const { statefulSubtopologies } = this.#settings;
    return this.#topics.subtopologies!.map((one) => ({ ...one, isStateful: statefulSubtopologies.includes(one.id) }));
  }
}
