/**
 * The group coordinator of one broker. It takes group requests, and returns effects for the host to execute.
 *
 * Each partition of `__consumer_offsets` has one shard. The coordinator routes requests and partition events to the
 * right shard. The package's README lists what the host must do.
 * Source: org.apache.kafka.coordinator.group.GroupCoordinatorService.
 */
import { assert, type Logger, type Random } from '@skarab/base';
import { type AlterShareGroupOffsetsRequest, type DeleteShareGroupOffsetsRequest, ErrorCode } from '@skarab/protocol';
import { Coordinator } from '../runtime/coordinator.ts';
import { CoordinatorRuntime } from '../runtime/coordinator-runtime.ts';
import type { RuntimeEffect, TransactionEnd } from '../runtime/effects.ts';
import { assignorsFrom } from './assignor/assignors.ts';
import type { Group } from './group.ts';
import { brokerGroupConfigs, type GroupConfigs } from './group-configs.ts';
import type { GroupCoordinatorConfig } from './group-coordinator-config.ts';
import { partitionForGroup } from './group-partition.ts';
import type { GroupRequest, GroupRequestContext, GroupRequestKind, GroupResponse } from './group-requests.ts';
import { GroupShard } from './group-shard.ts';
import { type ClusterChange, type ClusterImage, EMPTY_CLUSTER } from './metadata/cluster-image.ts';
import type { DeletedTopic } from './offsets/delete-offsets.ts';
import type { GroupRecord } from './records/group-record.ts';
import { groupRecordSerde } from './records/group-record-serde.ts';
import { Reply } from './reply.ts';
import type { DescriptionCounts, GroupRouter, Handler } from './router/call.ts';
import { consumerGroupDescribe, consumerGroupHeartbeat } from './router/consumer-groups.ts';
import { errorResponse } from './router/error-response.ts';
import { deleteGroups, describeGroups, listGroups } from './router/groups.ts';
import { heartbeat, joinGroup, leaveGroup, syncGroup } from './router/membership.ts';
import { offsetCommit, offsetDelete, offsetFetch } from './router/offsets.ts';
import {
  deleteShareGroupStates,
  shareGroupDescribe,
  shareGroupHeartbeat,
  shareGroupStates,
  statesInitialized,
} from './router/share-groups.ts';
import { alterShareGroupOffsets, beginShareOffsetsDeletion, endShareOffsetsDeletion } from './router/share-offsets.ts';
import { streamsDescriptionUpdate, streamsGroupDescribe, streamsGroupHeartbeat } from './router/streams-groups.ts';
import { txnOffsetCommit } from './router/txn-offset-commit.ts';
import type { ShareStates, StatesToInitialize } from './share/heartbeat.ts';
import type { AlteredOffsets, ForgottenTopics, OffsetsToDelete } from './share/offsets.ts';
import type { StatesToDelete } from './share/states.ts';

/** Tells the host to send the response to the request that has this token. */
export type RespondEffect = {
  [K in GroupRequestKind]: {
    readonly type: 'respond';
    readonly kind: K;
    readonly token: number;
    readonly response: GroupResponse<K>;
  };
}[GroupRequestKind];

/** Reports that a transaction marker is committed (error code NONE) or has failed. */
interface TransactionEndedEffect {
  readonly type: 'transactionEnded';
  readonly token: number;
  readonly errorCode: ErrorCode;
}

/**
 * Tells the host to ask the share coordinator to initialize these share states. The host must then call
 * `onShareStatesInitialized`.
 */
interface InitializeShareStatesEffect {
  readonly type: 'initializeShareStates';
  readonly states: StatesToInitialize;
}

/** Reports the result of an operation on share states. The token identifies the operation. */
interface ShareStatesEffect {
  readonly type: 'shareStates';
  readonly token: number;
  readonly result: StatesToDelete | AlteredOffsets | OffsetsToDelete | ErrorCode;
}

export interface CommittedOffset {
  readonly groupId: string;
  readonly topic: string;
  readonly partition: number;
  readonly offset: number;
}

/** Effects that the other coordinators do not have. */
export type GroupEffect = TransactionEndedEffect | InitializeShareStatesEffect | ShareStatesEffect;

/** Every effect that the host must execute for the group coordinator. */
export type GroupCoordinatorEffect = RuntimeEffect | RespondEffect | GroupEffect;

interface GroupCoordinatorOptions {
  readonly config: GroupCoordinatorConfig;
  /** The per-group configuration. Defaults to the broker's configuration. */
  readonly groupConfigs?: GroupConfigs;
  /** The initial snapshot of the cluster's topics. Defaults to a cluster without topics. */
  readonly image?: ClusterImage;
  /** Number of partitions of `__consumer_offsets`; never changes. */
  readonly partitionCount: number;
  /** Returns the current `max.message.bytes` of `__consumer_offsets`. */
  readonly maxBatchBytes: () => number;
  /** The random number generator for member IDs. */
  readonly random: Random;
  readonly logger: Logger;
}

const handlers: { [K in GroupRequestKind]: Handler<K> } = {
  joinGroup,
  syncGroup,
  heartbeat,
  leaveGroup,
  offsetCommit,
  txnOffsetCommit,
  offsetFetch,
  offsetDelete,
  describeGroups,
  listGroups,
  deleteGroups,
  consumerGroupHeartbeat,
  consumerGroupDescribe,
  shareGroupHeartbeat,
  shareGroupDescribe,
  streamsGroupHeartbeat,
  streamsGroupDescribe,
  streamsDescriptionUpdate,
};

export class GroupCoordinator extends Coordinator<GroupShard, GroupRecord, GroupCoordinatorEffect> {
  protected override readonly runtime: CoordinatorRuntime<GroupShard, GroupRecord>;
  readonly descriptionCounts: DescriptionCounts = { stored: 0, refused: 0, read: 0 };
  readonly #router: GroupRouter;
  readonly #partitionCount: number;
  #image: ClusterImage;

  constructor(options: GroupCoordinatorOptions) {
    super();
    const { config, random, maxBatchBytes, logger } = options;
    this.#partitionCount = options.partitionCount;
    this.#image = options.image ?? EMPTY_CLUSTER;
    const assignors = assignorsFrom(config.consumerAssignors);
    assert(assignors.size > 0, 'group.consumer.assignors lists no known assignor');

    const groupConfigs = options.groupConfigs ?? brokerGroupConfigs(config);
    const settings = { config, groupConfigs, assignors, random, image: () => this.#image };
    this.runtime = new CoordinatorRuntime({
      createShard: (environment) => new GroupShard(environment, settings),
      serde: groupRecordSerde,
      writeTimeoutMs: config.offsetsCommitTimeoutMs,
      appendLingerMs: config.appendLingerMs,
      maxBatchBytes,
      emit: (effect) => this.emit(effect),
      logger,
    });

    this.#router = {
      runtime: this.runtime,
      config,
      assignors,
      descriptionCounts: this.descriptionCounts,
      partitionFor: (groupId) => this.partitionFor(groupId),
      initializeStates: (states) => this.emit({ type: 'initializeShareStates', states }),
    };
  }

  /** Returns the partition of `__consumer_offsets` whose leader coordinates the group. */
  partitionFor(groupId: string): number {
    return partitionForGroup(groupId, this.#partitionCount);
  }

  /** Yields the groups that this broker coordinates. */
  *groups(): Generator<Pick<Group, 'groupId' | 'type' | 'stateName'>> {
    for (const { deps } of this.runtime.shards()) yield* deps.registry.values();
  }

  /** Yields the newest committed offsets of all groups. */
  *committedOffsets(): Generator<CommittedOffset> {
    for (const { deps } of this.runtime.shards())
      for (const { groupId, topic, partition, value } of deps.offsets.committed.entries())
        yield { groupId, topic, partition, offset: Number(value.committedOffset) };
  }

  /**
   * Handles a request. The coordinator emits exactly one 'respond' effect with the same token, immediately or later.
   * Code path: group-heartbeat, step 3 — passes the request to the handler of its type, which finds the partition that
   * holds the group.
   */
  handleRequest<K extends GroupRequestKind>(
    kind: K,
    context: GroupRequestContext,
    request: GroupRequest<K>,
    token: number,
    nowMs: number,
  ): void {
    const reply = new Reply<GroupResponse<K>>((response) => {
      // The cast is safe: the parameter types pair `kind` with `response`, which the compiler cannot infer for the
      // union.
      this.emit({ type: 'respond', kind, token, response } as RespondEffect);
    });
    if (this.isShutDown)
      reply.send(errorResponse(kind, request, ErrorCode.COORDINATOR_NOT_AVAILABLE, context.apiVersion));
    else handlers[kind](this.#router, { context, request, reply, nowMs });
  }

  /** Lists the partitions that have a share state. The result is emitted as a 'shareStates' effect with this token. */
  shareGroupStates(groupId: string, token: number, nowMs: number): void {
    shareGroupStates(this.#router, groupId, (result) => this.#emitStates(token, result), nowMs);
  }

  /**
   * Starts to delete a group. Emits a 'shareStates' effect that lists the share states that must be deleted first. The
   * list is empty unless the group is a share group.
   */
  beginShareGroupDeletion(groupId: string, token: number, nowMs: number): void {
    deleteShareGroupStates(this.#router, groupId, (result) => this.#emitStates(token, result), nowMs);
  }

  /** Sets the start offsets of a share group. The result, an `AlteredOffsets`, is emitted as a 'shareStates' effect. */
  alterShareOffsets(request: AlterShareGroupOffsetsRequest, token: number, nowMs: number): void {
    alterShareGroupOffsets(this.#router, request, (altered) => this.#emitStates(token, altered), nowMs);
  }

  /**
   * Starts to delete offsets of a share group. The result, an `OffsetsToDelete`, is emitted as a 'shareStates' effect.
   */
  beginShareOffsetsDeletion(request: DeleteShareGroupOffsetsRequest, token: number, nowMs: number): void {
    beginShareOffsetsDeletion(this.#router, request, (begun) => this.#emitStates(token, begun), nowMs);
  }

  /**
   * Call this after the share coordinator has deleted the share states of topics. Emits a 'shareStates' effect with
   * NONE or an error code.
   */
  endShareOffsetsDeletion(forgotten: ForgottenTopics, token: number, nowMs: number): void {
    endShareOffsetsDeletion(this.#router, forgotten, (errorCode) => this.#emitStates(token, errorCode), nowMs);
  }

  /** Reports the outcome of an 'initializeShareStates' effect to the coordinator. */
  onShareStatesInitialized(states: ShareStates, isDone: boolean, nowMs: number): void {
    statesInitialized(this.#router, states, isDone, nowMs);
  }

  #emitStates(token: number, result: ShareStatesEffect['result']): void {
    this.emit({ type: 'shareStates', token, result });
  }

  /** Call for every new version of the metadata, even if no topic has changed. */
  onMetadataUpdate(image: ClusterImage, change: ClusterChange, nowMs: number): void {
    this.#image = image;
    for (const partition of this.runtime.partitions())
      this.runtime.read(
        partition,
        (shard) => shard.onMetadataUpdate(image, change),
        () => {},
        nowMs,
      );
  }

  /**
   * Ends a producer's transaction in a partition of `__consumer_offsets`. The result is emitted as a 'transactionEnded'
   * effect with this token.
   */
  endTransaction(partition: number, end: TransactionEnd, token: number, nowMs: number): void {
    const finish = (errorCode: ErrorCode): void => this.emit({ type: 'transactionEnded', token, errorCode });
    if (this.isShutDown) finish(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    else this.runtime.endTransaction(partition, end, finish, nowMs);
  }

  /** Deletes the offsets of deleted topics in every shard. */
  onTopicsDeleted(topics: readonly DeletedTopic[], nowMs: number): void {
    for (const partition of this.runtime.partitions())
      this.runtime.submit(partition, (shard) => shard.onTopicsDeleted(topics), nowMs);
  }
}
