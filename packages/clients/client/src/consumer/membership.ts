/**
 * Drives a `GroupMember`: sends its requests and carries out its rebalances.
 *
 * A partition is revoked in these steps:
 *
 * 1. The consumer stops reading the partition.
 * 2. The application finishes its current records.
 * 3. The offsets of the finished records are committed.
 * 4. `onRevoked` runs.
 * 5. The group is notified.
 */
import { partitionName, type TopicPartition } from '@skarab/base';
import type { CoordinatorChannel, MemberCall } from '@skarab/connections';
import type { ClientContext } from '../cluster/client-context.ts';
import type { AssignedPartition } from '../core/consumer/assigned-partition.ts';
import type { Assignment } from '../core/consumer/assignment.ts';
import type { GroupMember, Rebalance } from '../core/consumer/group-member.ts';
import type { PartitionChange } from '../telemetry/client-events.ts';
import type { ConsumerTelemetry } from '../telemetry/consumer-telemetry.ts';
import type { ConsumeLoop } from './consume-loop.ts';
import type { PartitionListeners } from './partition-listeners.ts';

export interface MembershipDependencies {
  readonly context: ClientContext;
  readonly loop: ConsumeLoop;
  readonly assignment: Assignment;
  readonly coordinator: CoordinatorChannel;
  readonly listeners: PartitionListeners;
  readonly telemetry: ConsumerTelemetry;
  readonly newPartition: (partition: TopicPartition) => AssignedPartition;
  /** Commits the finished records of partitions that are about to be revoked. Never rejects. */
  readonly commit: (partitions: readonly AssignedPartition[]) => Promise<void>;
}

const LEAVE_TIMEOUT_MS = 5000;

export class Membership {
  readonly member: GroupMember;
  readonly #deps: MembershipDependencies;
  readonly #startedMs: number;
  #current: Rebalance | undefined;
  /** Partitions whose `onRevoked` is running. */
  readonly #returning = new Set<AssignedPartition>();
  /**
   * Set as soon as the consumer starts to leave. It then takes no new partitions, but still sends the requests that the
   * group is waiting for.
   */
  #isLeaving = false;
  #hasLeft = false;
  /** Resolves when the response to the latest join request has arrived. */
  #joined: Promise<void> = Promise.resolve();
  /** Stops waiting for the application to finish its current records. */
  #release: (() => void) | undefined;
  #isReleased: () => boolean = () => true;

  constructor(member: GroupMember, deps: MembershipDependencies) {
    this.member = member;
    this.#deps = deps;
    this.#startedMs = deps.context.clock.monotonicMs();
  }

  /**
   * The time of the coordinator's last response. Before the first response, this is the time when the consumer started
   * to join.
   */
  get lastHeartbeatMs(): number {
    return this.member.lastHeartbeatMs ?? this.#startedMs;
  }

  /** Sends the member's requests and starts its pending rebalance. Returns the time at which to call `step` again. */
  step(nowMs: number): number {
    if (this.#hasLeft) return Number.POSITIVE_INFINITY;
    const { calls, wakeAtMs } = this.member.step(nowMs);
    for (const call of calls) {
      const sent = this.#send(call);
      if (call.isLongPoll) this.#joined = sent;
    }
    if (this.#release !== undefined && this.#isReleased()) this.#release();
    const { rebalance } = this.member;
    if (this.#current === undefined && rebalance !== undefined && this.#accepts(rebalance))
      void this.#carryOut(rebalance);
    return wakeAtMs;
  }

  /** Gives all partitions back and leaves the group. */
  async leave(isLost: boolean): Promise<void> {
    this.#isLeaving = true;
    await this.#revoke([...this.#deps.assignment], isLost);
    await this.#deps.listeners.finished();
    this.#hasLeft = true;
    const hasCoordinator = this.#deps.coordinator.nodeId !== undefined;
    const { memberId, instanceId } = this.member.identity;
    if (hasCoordinator && memberId === '' && instanceId === null) await this.#identified();
    const call = this.member.leave(hasCoordinator);
    if (call !== undefined) await this.#send({ ...call, timeoutMs: LEAVE_TIMEOUT_MS });
  }

  /**
   * Waits for the member ID that the coordinator gives a new member. The member needs this ID to leave the group. If
   * the member did not leave, the coordinator would keep the whole group waiting for it.
   */
  async #identified(): Promise<void> {
    const timeout = Promise.withResolvers<void>();
    const timer = this.#deps.context.clock.after(LEAVE_TIMEOUT_MS, timeout.resolve);
    await Promise.race([this.#joined, timeout.promise]);
    timer.cancel();
  }

  #send(call: MemberCall): Promise<void> {
    const { loop, coordinator, context } = this.#deps;
    return loop.send(call, (api, request, timeoutMs) =>
      call.to === 'any'
        ? context.cluster.sendToAny(api, request, timeoutMs)
        : coordinator.send(api, request, timeoutMs, call.isLongPoll),
    );
  }

  #accepts(rebalance: Rebalance): boolean {
    return rebalance.isLost || !this.#isLeaving;
  }

  /** Code path: client-consume, step 1 — adds the partitions that the group has assigned, and calls `onAssigned`. */
  async #carryOut(rebalance: Rebalance): Promise<void> {
    this.#current = rebalance;
    const { assignment, newPartition, loop, telemetry, context } = this.#deps;
    const startMs = context.clock.monotonicMs();
    const wanted = new Set(rebalance.partitions.map(partitionName));
    const leaving = [...assignment].filter((partition) => !wanted.has(partitionName(partition)));
    if (!rebalance.isLost) await this.#finishRecords(leaving, rebalance);

    // Check that the rebalance is still current, because the group may have removed this member while the member waited
    // for the application.
    const isCurrent = this.member.rebalance === rebalance && this.#accepts(rebalance);

    if (isCurrent) {
      await this.#revoke(leaving, rebalance.isLost);
      // A consumer that was closed in the meantime takes no new partitions.
      const added = (this.#isLeaving ? [] : rebalance.partitions)
        .filter((partition) => assignment.get(partition) === undefined)
        .map(newPartition);
      for (const partition of added) {
        partition.isSuspended = true;
        assignment.add(partition);
      }

      const isUnchanged = leaving.length === 0 && !rebalance.isLost;
      if (added.length > 0 || isUnchanged) await this.#notify('assigned', added);
      for (const partition of added) partition.isSuspended = false;
      this.member.onRebalanced(rebalance, leaving.length > 0);
      telemetry.onRebalanced(context.clock.monotonicMs() - startMs);
    }

    this.#current = undefined;
    loop.schedule();
  }

  /** Stops reading partitions, and resolves when the application has finished its current records. */
  async #finishRecords(partitions: readonly AssignedPartition[], rebalance: Rebalance): Promise<void> {
    for (const partition of partitions) partition.isSuspended = true;
    this.#isReleased = () =>
      this.member.rebalance !== rebalance || partitions.every(({ delivery }) => delivery === undefined);
    if (this.#isReleased()) return;
    await new Promise<void>((resolve) => {
      this.#release = resolve;
    });
    this.#release = undefined;
  }

  async #revoke(partitions: readonly AssignedPartition[], isLost: boolean): Promise<void> {
    if (partitions.length === 0) return;
    const { assignment, commit } = this.#deps;
    for (const partition of partitions) partition.isSuspended = true;
    if (isLost) {
      // A closing consumer may be removed from the group while `onRevoked` is running. Don't report those partitions a
      // second time as lost.
      const lost = partitions.filter((partition) => !this.#returning.has(partition));
      for (const partition of lost) assignment.remove(partition);
      if (lost.length > 0) await this.#notify('lost', lost);
      return;
    }

    await commit(partitions);
    // Skip partitions that were lost during the commit, and those that a closing consumer is already giving back.
    const kept = partitions.filter((partition) => assignment.has(partition) && !this.#returning.has(partition));
    if (kept.length === 0) return;

    for (const partition of kept) this.#returning.add(partition);
    await this.#notify('revoked', kept);
    for (const partition of kept) {
      this.#returning.delete(partition);
      assignment.remove(partition);
    }
  }

  #notify(change: PartitionChange, changed: readonly TopicPartition[]): Promise<void> {
    const partitions = changed.map(({ topic, partition }) => ({ topic, partition }));
    this.#deps.telemetry.onPartitionsChanged(change, partitions);
    return this.#deps.listeners.notify(change, partitions);
  }
}
