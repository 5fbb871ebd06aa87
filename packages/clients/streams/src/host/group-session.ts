/**
 * Does the network I/O for a `StreamsMember`, independently of record processing. It also fetches and commits the
 * group's offsets.
 */
import { ExponentialBackoff, ZERO_UUID } from '@skarab/base';
import type { GroupMetadata, OffsetToCommit, TopicPartition } from '@skarab/client';
import { type ClientContext, type CommittedPosition, ConsumeLoop, GroupOffsets } from '@skarab/client/internal';
import { type Call, CoordinatorChannel, CoordinatorType } from '@skarab/connections';
import type { AssignedTask } from '../core/runtime/assignment.ts';
import { type MemberDescription, StreamsMember } from '../core/runtime/streams-member.ts';
import type { StreamsTelemetry } from './streams-telemetry.ts';

interface SessionDependencies {
  readonly context: ClientContext;
  /** The timeout for the coordinator's first response, and for each offset fetch and commit. */
  readonly timeoutMs: number;
  readonly telemetry: StreamsTelemetry;
  /** Called when the member's assignment or state may have changed. */
  readonly onChanged: () => void;
  readonly fail: (error: unknown) => void;
}

const LEAVE_TIMEOUT_MS = 5000;

export class GroupSession {
  readonly member: StreamsMember;
  readonly #dependencies: SessionDependencies;
  readonly #coordinator: CoordinatorChannel;
  readonly #offsets: GroupOffsets;
  readonly #loop: ConsumeLoop;
  #sent: Promise<void> = Promise.resolve();
  #phase: 'new' | 'member' | 'left' = 'new';

  constructor(description: MemberDescription, dependencies: SessionDependencies) {
    const { context, timeoutMs, telemetry } = dependencies;
    this.#dependencies = dependencies;
    this.#coordinator = new CoordinatorChannel(context.cluster, CoordinatorType.GROUP, description.groupId);
    this.member = new StreamsMember(description, {
      backoff: new ExponentialBackoff(context.cluster.settings.retry, context.random),
      forgetCoordinator: () => this.#coordinator.forget(),
      onWaiting: (message) => telemetry.report({ type: 'waiting', message }),
    });
    this.#offsets = new GroupOffsets(
      context,
      this.#coordinator,
      () => this.member.identity,
      () => !this.member.isLost,
    );
    this.#loop = new ConsumeLoop(context, timeoutMs, (nowMs) => this.#step(nowMs));
  }

  /** The group metadata with which a transaction commits offsets on behalf of this member. */
  get metadata(): GroupMetadata {
    const { memberId, epoch } = this.member.identity;
    return { groupId: this.#coordinator.key, memberId, generationId: epoch };
  }

  join(): void {
    if (this.#phase === 'new') this.#phase = 'member';
    this.#loop.schedule();
  }

  /** See `StreamsMember.onRunning`. */
  onRunning(tasks: readonly AssignedTask[]): void {
    this.member.onRunning(tasks);
    this.#loop.schedule();
  }

  /**
   * Fetches the committed offsets, keyed by `nameOf(partition)`. It waits until no open transaction has pending offsets
   * for these partitions.
   *
   * @throws ClientError
   * @throws the signal's abort reason.
   */
  committed(partitions: readonly TopicPartition[], signal: AbortSignal): Promise<Map<string, CommittedPosition>> {
    return this.#offsets.fetch(partitions, { timeoutMs: this.#dependencies.timeoutMs, signal });
  }

  /**
   * Commits without a transaction.
   *
   * @throws ClientError
   * @throws the signal's abort reason.
   */
  commit(offsets: readonly OffsetToCommit[], signal: AbortSignal): Promise<void> {
    const owned = offsets.map((offset) => ({ ...offset, lifetime: undefined, topicId: ZERO_UUID }));
    return this.#offsets.commit(owned, { timeoutMs: this.#dependencies.timeoutMs, signal });
  }

  /** Leaves the group, so that the other members get this member's tasks at once. Never rejects. */
  async leave(): Promise<void> {
    this.#phase = 'left';
    if (this.#coordinator.nodeId !== undefined) {
      await this.#sent;
      await this.#send({ ...this.member.leave(), timeoutMs: LEAVE_TIMEOUT_MS });
    }
    this.#loop.close();
  }

  #step(nowMs: number): number {
    const { member } = this;
    if (this.#phase !== 'member') return Number.POSITIVE_INFINITY;
    try {
      this.#loop.checkContact();
      if (member.error !== undefined) throw member.error;
    } catch (error) {
      this.#dependencies.fail(error);
      return Number.POSITIVE_INFINITY;
    }
    this.#dependencies.onChanged();
    const next = member.step(nowMs);
    if (typeof next === 'number') return next;
    this.#sent = this.#send(next);
    return Number.POSITIVE_INFINITY;
  }

  #send(call: Call): Promise<void> {
    return this.#loop.send(call, (api, request, timeoutMs) => this.#coordinator.send(api, request, timeoutMs));
  }
}
