/**
 * The share partitions of this broker, by group.
 *
 * A share partition is created by the first fetch of a member. It is removed when the broker stops being the leader, or
 * when the group's last member disconnects.
 * Source: kafka.server.share.SharePartitionManager, SharePartitionCache.
 */
import { type Clock, getOrInsert, partitionKeyOf } from '@skarab/base';
import type { AcknowledgementBatch, ShareProblem } from '@skarab/coordinator';
import { ErrorCode } from '@skarab/protocol';
import type { ReplicaSet } from '../replica/replica-set.ts';
import type { DeadLetterQueues } from './dead-letters/dead-letter-queues.ts';
import type { ShareGroupSettings } from './share-group-settings.ts';
import { SharePartitionHost } from './share-partition-host.ts';
import type { SharePersister } from './share-persister.ts';
import type { TopicIdPartition } from './topic-id-partition.ts';

interface SharePartitionManagerOptions {
  readonly replicas: ReplicaSet;
  readonly settings: (groupId: string) => ShareGroupSettings;
  readonly persister: SharePersister;
  readonly deadLetterQueues: DeadLetterQueues;
  readonly clock: Clock;
}

/**
 * The errors that show that a share partition's state is stale. After such an error, the next fetch creates the share
 * partition again.
 */
const FENCING_ERRORS: ReadonlySet<ErrorCode> = new Set([
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.FENCED_STATE_EPOCH,
  ErrorCode.GROUP_ID_NOT_FOUND,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
]);
const UNKNOWN_PARTITION: ShareProblem = {
  error: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  message: 'This server does not host this topic-partition.',
};

export class SharePartitionManager {
  readonly #options: SharePartitionManagerOptions;
  readonly #groups = new Map<string, Map<string, SharePartitionHost>>();
  /** Removed share partitions with pending writes or dead letters, by group and partition. */
  readonly #finishing = new Map<string, SharePartitionHost>();

  constructor(options: SharePartitionManagerOptions) {
    this.#options = options;
  }

  settings(groupId: string): ShareGroupSettings {
    return this.#options.settings(groupId);
  }

  /** Returns the share partition if it exists and this broker is still the leader in the same epoch. */
  get(groupId: string, at: TopicIdPartition): SharePartitionHost | undefined {
    const host = this.#groups.get(groupId)?.get(partitionKeyOf(at));
    if (host === undefined || host.isCurrent) return host;
    this.#remove(host);
    return undefined;
  }

  /**
   * Returns the share partition, created if necessary, or an error code if this broker is not the partition's leader.
   */
  getOrCreate(groupId: string, at: TopicIdPartition): SharePartitionHost | ErrorCode {
    const known = this.get(groupId, at);
    if (known !== undefined) return known;

    const { replicas, settings, persister, deadLetterQueues, clock } = this.#options;
    const replica = at.topic === null ? undefined : replicas.get(at.topic, at.partition);
    if (replica === undefined || replica.topicId !== at.topicId) return ErrorCode.NOT_LEADER_OR_FOLLOWER;

    const error = replica.checkLeaderEpoch(-1);
    if (error !== ErrorCode.NONE) return error;

    const host = new SharePartitionHost({
      key: { groupId, topicId: at.topicId, partition: at.partition },
      replica,
      isHosted: () => replicas.get(replica.topic, replica.index) === replica,
      settings: () => settings(groupId),
      persister,
      deadLetterQueues,
      previousWrites: this.#finishing.get(keyOf(groupId, partitionKeyOf(at)))?.handOver() ?? Promise.resolve(),
      onFailed: (failed) => this.#remove(failed),
      clock,
    });
    getOrInsert(this.#groups, groupId, () => new Map()).set(partitionKeyOf(at), host);
    return host;
  }

  /**
   * Acknowledges records of one partition. Resolves with null once the acknowledgement is persisted, or with the error
   * if it fails.
   */
  acknowledge(
    groupId: string,
    memberId: string,
    at: TopicIdPartition,
    batches: readonly AcknowledgementBatch[],
  ): Promise<ShareProblem | null> {
    return this.#change(groupId, at, (host, complete) =>
      host.apply((shares, nowMs) => shares.acknowledge(memberId, batches, complete, nowMs)),
    );
  }

  /** Releases all records of one partition that a member has acquired. */
  release(groupId: string, memberId: string, at: TopicIdPartition): Promise<ShareProblem | null> {
    return this.#change(groupId, at, (host, complete) => host.apply((shares) => shares.release(memberId, complete)));
  }

  #change(
    groupId: string,
    at: TopicIdPartition,
    start: (host: SharePartitionHost, complete: (problem: ShareProblem | null) => void) => void,
  ): Promise<ShareProblem | null> {
    const host = this.get(groupId, at);
    if (host === undefined) return Promise.resolve(UNKNOWN_PARTITION);
    return new Promise((resolve) =>
      start(host, (problem) => {
        if (problem !== null) this.onProblem(host, problem.error);
        resolve(problem);
      }),
    );
  }

  /** Removes a share partition after an error that shows that its state is stale. The next fetch creates it again. */
  onProblem(host: SharePartitionHost, error: ErrorCode): void {
    if (FENCING_ERRORS.has(error)) this.#remove(host);
  }

  /** Called when no member of the group is connected any more. */
  onGroupEmpty(groupId: string): void {
    for (const host of [...(this.#groups.get(groupId)?.values() ?? [])]) this.#remove(host);
  }

  removeAll(): void {
    for (const groupId of [...this.#groups.keys()]) this.onGroupEmpty(groupId);
  }

  #remove(host: SharePartitionHost): void {
    const { groupId } = host.key;
    const hosts = this.#groups.get(groupId);
    const at = partitionKeyOf(host.key);
    if (hosts?.get(at) !== host) return;
    hosts.delete(at);
    if (hosts.size === 0) this.#groups.delete(groupId);
    host.fence();

    const key = keyOf(groupId, at);
    this.#finishing.set(key, host);
    void host.whenIdle().then(() => {
      if (this.#finishing.get(key) === host) this.#finishing.delete(key);
    });
  }
}

const keyOf = (groupId: string, at: string): string => `${groupId}\u0000${at}`;
