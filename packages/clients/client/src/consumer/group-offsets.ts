/**
 * Commits and fetches the offsets of a group.
 *
 * Commits that are made together share a request. Only one request is in flight at a time, so a retried commit never
 * replaces a later one.
 * Source: org.apache.kafka.clients.consumer.internals.CommitRequestManager.
 */
import { partitionName, type TopicPartition, TransportError, type Uuid, ZERO_UUID } from '@skarab/base';
import { Attempts, type CoordinatorChannel, isCoordinatorGone } from '@skarab/connections';
import {
  ApiError,
  ErrorCode,
  isRetriable,
  newOffsetCommitRequest,
  newOffsetCommitRequestPartition,
  newOffsetFetchRequest,
  offsetCommitApi,
  offsetFetchApi,
  withVersions,
} from '@skarab/protocol';
import { ClientError, clientError } from '../client-error.ts';
import { type CallTime, limited } from '../cluster/call-limits.ts';
import type { ClientContext } from '../cluster/client-context.ts';
import type { Position } from '../core/consumer/fetched-records.ts';
import type { MemberIdentity } from '../core/consumer/group-member.ts';
import type { Lifetime } from '../core/consumer/lifetime.ts';
import type { OffsetToCommit } from '../producer/transaction.ts';

export interface OwnedOffset extends OffsetToCommit {
  /**
   * The period in which this consumer owns the partition. It ends when the consumer loses the partition, and a later
   * assignment does not revive it. Undefined if the consumer did not have the partition.
   */
  readonly lifetime: Lifetime | undefined;
  /**
   * The ID of the topic that was read, so that the offset is not committed to a recreated topic of the same name.
   * `ZERO_UUID` matches any topic.
   */
  readonly topicId: Uuid;
}

/** A position that a group has committed, with its metadata string. */
export interface CommittedPosition extends Position {
  readonly metadata: string;
}

interface PendingCommit {
  readonly offsets: readonly OwnedOffset[];
  readonly deadlineMs: number;
  readonly isAutomatic: boolean;
  readonly resolve: () => void;
  readonly reject: (error: ClientError) => void;
}

/** The versions of OffsetCommit that identify topics by name. Later versions have topic IDs instead. */
const commitByName = withVersions(offsetCommitApi, { max: 9 });
const fetchByName = withVersions(offsetFetchApi, { min: 8, max: 9 });

const DELETED: ReadonlySet<ErrorCode> = new Set([ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, ErrorCode.UNKNOWN_TOPIC_ID]);

/** The errors that mean that the member's epoch has changed since the request. The next attempt uses the new epoch. */
const STALE_IDENTITY: ReadonlySet<ErrorCode> = new Set([
  ErrorCode.STALE_MEMBER_EPOCH,
  ErrorCode.ILLEGAL_GENERATION,
  ErrorCode.REBALANCE_IN_PROGRESS,
]);

/**
 * The errors after which an offset fetch is retried. Unlike `STALE_IDENTITY`, this includes UNKNOWN_MEMBER_ID: a
 * removed member may fetch offsets again once it has rejoined, but must not retry its commits.
 */
const STALE_READER: ReadonlySet<ErrorCode> = new Set([...STALE_IDENTITY, ErrorCode.UNKNOWN_MEMBER_ID]);

export class GroupOffsets {
  readonly #context: ClientContext;
  readonly #coordinator: CoordinatorChannel;
  readonly #identity: () => MemberIdentity;
  readonly #owns: (offset: OwnedOffset) => boolean;
  #pending: PendingCommit[] = [];
  #isCommitting = false;
  /** The retry state of the current or most recent commit request. */
  #commits: Attempts | undefined;

  /** `owns` returns whether this consumer may still commit an offset. */
  constructor(
    context: ClientContext,
    coordinator: CoordinatorChannel,
    identity: () => MemberIdentity,
    owns: (offset: OwnedOffset) => boolean,
  ) {
    this.#context = context;
    this.#coordinator = coordinator;
    this.#identity = identity;
    this.#owns = owns;
  }

  /**
   * Commits the offsets. An automatic commit does not retry partitions that the broker does not know, because they were
   * deleted and retrying could delay a rebalance.
   *
   * @throws ClientError with the code PARTITION_LOST if other members now own some of the partitions.
   * @throws ClientError with the code TIMEOUT if the time runs out. The offsets may still be committed, but they never
   * overwrite a later commit.
   * @throws ClientError for other failures.
   * @throws the signal's abort reason.
   */
  async commit(offsets: readonly OwnedOffset[], limits: CallTime, isAutomatic = false): Promise<void> {
    if (offsets.length === 0) return;
    const { clock } = this.#context;
    const what = `cannot commit the offsets of ${this.#coordinator.key}`;
    const lastError = (): unknown => this.#commits?.lastError;
    await limited({ ...limits, what, clock, lastError }, () => {
      const { promise, resolve, reject } = Promise.withResolvers<void>();
      const deadlineMs = clock.monotonicMs() + limits.timeoutMs;
      this.#pending.push({ offsets, deadlineMs, isAutomatic, resolve, reject });
      if (!this.#isCommitting) void this.#commitPending();
      return promise;
    });
  }

  /**
   * Returns the committed offsets, keyed by `partitionName`. Partitions without an offset are left out. With
   * `requireStable`, it waits for the transactions that have pending offsets.
   *
   * @throws ClientError
   * @throws the signal's abort reason.
   */
  fetch(
    partitions: readonly TopicPartition[] | 'all',
    limits: CallTime,
    requireStable = true,
  ): Promise<Map<string, CommittedPosition>> {
    const { cluster, clock } = this.#context;
    const attempts = new Attempts(cluster.settings.retry, cluster.settings);
    const what = `cannot fetch the offsets of ${this.#coordinator.key}`;
    return limited({ ...limits, what, clock, lastError: () => attempts.lastError }, () =>
      attempts.repeat(() => this.#fetchOnce(partitions, requireStable), limits.timeoutMs),
    );
  }

  /**
   * Code path: client-consume, step 9 — merges the pending commits into one OffsetCommit request, and leaves out the
   * partitions that were lost.
   */
  async #commitPending(): Promise<void> {
    this.#isCommitting = true;
    // Wait for a microtask, so that commits made by the same synchronous code share the request.
    await Promise.resolve();
    const { settings } = this.#context.cluster;

    while (this.#pending.length > 0) {
      const commits = this.#pending;
      this.#pending = [];
      const latest = new Map(
        commits.flatMap(({ offsets }) => offsets.map((offset) => [partitionName(offset), offset])),
      );
      const deadlineMs = Math.max(...commits.map((commit) => commit.deadlineMs));
      const timeoutMs = Math.max(0, deadlineMs - this.#context.clock.monotonicMs());
      const isAutomatic = commits.every((commit) => commit.isAutomatic);
      const owned = (): OwnedOffset[] => [...latest.values()].filter(this.#owns);
      this.#commits = new Attempts(settings.retry, settings);

      try {
        await this.#commits.repeat(() => this.#commitOnce(owned(), isAutomatic), timeoutMs);
        for (const { offsets, resolve, reject } of commits) {
          const lost = offsets.find((offset) => !this.#owns(offset));
          if (lost === undefined) resolve();
          else
            reject(
              new ClientError('PARTITION_LOST', `${partitionName(lost)} belongs to another member of the group now`),
            );
        }
      } catch (error) {
        const failure = clientError(`cannot commit the offsets of ${this.#coordinator.key}`, error);
        for (const { reject } of commits) reject(failure);
      }
    }

    this.#isCommitting = false;
  }

  async #commitOnce(offsets: readonly OwnedOffset[], isAutomatic: boolean): Promise<void> {
    if (offsets.length === 0) return;
    const { memberId, epoch, instanceId: groupInstanceId } = this.#identity();
    const hasIds = offsets.every(({ topicId }) => topicId !== ZERO_UUID);
    const byTopic = Map.groupBy(offsets, ({ topic, topicId }) => (hasIds ? topicId : topic));

    const request = newOffsetCommitRequest({
      groupId: this.#coordinator.key,
      memberId,
      generationIdOrMemberEpoch: epoch,
      groupInstanceId,
      topics: [...byTopic.values()].map((those) => ({
        name: those[0]!.topic,
        topicId: hasIds ? those[0]!.topicId : ZERO_UUID,
        partitions: those.map(({ partition, offset, leaderEpoch = -1, metadata = '' }) =>
          newOffsetCommitRequestPartition({
            partitionIndex: partition,
            committedOffset: BigInt(offset),
            committedLeaderEpoch: leaderEpoch,
            committedMetadata: metadata,
          }),
        ),
      })),
    });

    const { topics } = await this.#coordinator.send(hasIds ? offsetCommitApi : commitByName, request);
    const codes = topics.flatMap(({ partitions }) => partitions.map(({ errorCode }) => errorCode));
    if (isAutomatic && codes.some((code) => DELETED.has(code)))
      throw new ClientError('UNKNOWN_TOPIC_OR_PARTITION', 'a partition was deleted');
    this.#throwFirst(codes, epoch, STALE_IDENTITY);
  }

  async #fetchOnce(
    partitions: readonly TopicPartition[] | 'all',
    requireStable: boolean,
  ): Promise<Map<string, CommittedPosition>> {
    const { memberId, epoch: memberEpoch } = this.#identity();
    const byTopic = partitions === 'all' ? null : Map.groupBy(partitions, ({ topic }) => topic);
    const topics =
      byTopic &&
      [...byTopic].map(([name, those]) => ({
        name,
        topicId: ZERO_UUID,
        partitionIndexes: those.map(({ partition }) => partition),
      }));
    const groups = [{ groupId: this.#coordinator.key, memberId: memberId || null, memberEpoch, topics }];
    const response = await this.#coordinator.send(fetchByName, newOffsetFetchRequest({ groups, requireStable }));
    const group = response.groups[0];
    if (group === undefined)
      throw new TransportError('BAD_RESPONSE', 'the response lacks the group', { retriable: true });

    const results = group.topics.flatMap(({ name: topic, partitions: those }) =>
      those.map((one) => ({ ...one, name: partitionName({ topic, partition: one.partitionIndex }) })),
    );
    this.#throwFirst([group.errorCode, ...results.map(({ errorCode }) => errorCode)], memberEpoch, STALE_READER);

    const known = results.filter(({ committedOffset }) => committedOffset >= 0n);
    return new Map(
      known.map(({ name, committedOffset, committedLeaderEpoch: epoch, metadata }) => [
        name,
        { offset: Number(committedOffset), epoch, metadata: metadata ?? '' },
      ]),
    );
  }

  /**
   * Throws the most serious error among `codes`, if there is one. `epoch` is the member epoch that was sent in the
   * request. The errors in `stale` are thrown as retriable, because a retry with a newer member epoch resolves them.
   */
  #throwFirst(codes: readonly ErrorCode[], epoch: number, stale: ReadonlySet<ErrorCode>): void {
    const code = codes.find((one) => one !== ErrorCode.NONE && !isRetriable(one)) ?? codes.find((one) => one !== 0);
    if (code === undefined) return;
    if (isCoordinatorGone(code)) this.#coordinator.forget();
    const error = new ApiError(code);
    const { epoch: current, isJoining = false } = this.#identity();
    const isStale = code !== ErrorCode.ILLEGAL_GENERATION || current !== epoch || isJoining;
    if (!stale.has(code) || !isStale) throw error;
    throw new TransportError(error.code, 'the group is rebalancing', { retriable: true, cause: error });
  }
}
