/**
 * The state machine of one partition of `__share_group_state`: the persisted states of the share partitions that hash
 * to it.
 *
 * All state is persisted in the log. A snapshot replaces the state of its key, an update is merged into that state, and
 * a tombstone removes it. Deciders have their own files.
 * Source: org.apache.kafka.coordinator.share.ShareCoordinatorShard.
 */
import { getOrInsert, partitionKeyOf, type Uuid } from '@skarab/base';
import type { CoordinatorShard, ReplaySource, ShardEnvironment } from '../runtime/coordinator-shard.ts';
import type { Timeline } from '../runtime/timeline.ts';
import { TimelineMap } from '../runtime/timeline-map.ts';
import type { ShareRecord, ShareSnapshotRecord, ShareUpdateRecord } from './records/share-record.ts';
import type { ShareCoordinatorConfig } from './share-coordinator-config.ts';
import type { SharePartitionKey } from './share-partition-key.ts';
import { RedundantOffsets } from './state/redundant-offsets.ts';
import { offsetAfterUpdate, offsetFromSnapshot, type ShareGroupOffset } from './state/share-group-offset.ts';

/** The topics of the cluster, by ID. */
export interface ShareTopicsView {
  /** Returns null if the topic does not exist. */
  partitionCountOf(topicId: Uuid): number | null;
}

/** The immutable state of one key. */
export interface SharePartitionState {
  /** The key of this state. The same key object is used until the state is deleted. */
  readonly key: SharePartitionKey;
  readonly offset: ShareGroupOffset;
  /**
   * The highest leader epoch and state epoch seen; requests with lower epochs are fenced. The state epoch is null until
   * there is a snapshot.
   */
  readonly leaderEpoch: number;
  readonly stateEpoch: number | null;
  /**
   * The number of updates that count towards the limit of updates per snapshot. Reaching the limit causes a snapshot,
   * which resets the count. Snapshots that are written for other reasons do not reset it.
   */
  readonly updateCount: number;
}

export class ShareStateShard implements CoordinatorShard<ShareRecord> {
  readonly config: ShareCoordinatorConfig;
  readonly topics: ShareTopicsView;
  readonly redundantOffsets: RedundantOffsets;
  readonly #timeline: Timeline;
  /**
   * The states, keyed first by group ID and then by the result of `partitionKeyOf`. A single combined string key would
   * be slow: a group ID may have 32,767 characters, and V8 hashes long strings by their length alone.
   */
  readonly #groups: TimelineMap<string, TimelineMap<string, SharePartitionState>>;

  constructor(environment: ShardEnvironment<ShareRecord>, config: ShareCoordinatorConfig, topics: ShareTopicsView) {
    this.config = config;
    this.topics = topics;
    this.redundantOffsets = new RedundantOffsets(environment.timeline);
    this.#timeline = environment.timeline;
    this.#groups = new TimelineMap(environment.timeline);
  }

  /** Returns the state of a key, including uncommitted writes. */
  get(key: SharePartitionKey): SharePartitionState | undefined {
    return this.#groups.get(key.groupId)?.get(partitionKeyOf(key));
  }

  *states(): Generator<SharePartitionState> {
    for (const states of this.#groups.values()) yield* states.values();
  }

  replay(record: ShareRecord, source: ReplaySource): void {
    const before = this.get(record.key);
    const key = before?.key ?? record.key;
    if (record.type === 'shareUpdate') {
      this.#set(afterUpdate(key, before, record.value));
      return;
    }
    if (record.value === null) this.#delete(key);
    else this.#set(this.#afterSnapshot(key, before, record.value));
    this.redundantOffsets.onSnapshot(key, source.offset, record.value === null);
  }

  #afterSnapshot(
    key: SharePartitionKey,
    before: SharePartitionState | undefined,
    value: NonNullable<ShareSnapshotRecord['value']>,
  ): SharePartitionState {
    const updateCount = before?.updateCount ?? 0;
    return {
      key,
      offset: offsetFromSnapshot(value),
      leaderEpoch: Math.max(before?.leaderEpoch ?? value.leaderEpoch, value.leaderEpoch),
      stateEpoch: Math.max(before?.stateEpoch ?? value.stateEpoch, value.stateEpoch),
      // Reset the update count only if this snapshot was written because the limit of updates per snapshot was reached.
      updateCount: updateCount >= this.config.snapshotUpdateRecordsPerSnapshot ? 0 : updateCount,
    };
  }

  #set(state: SharePartitionState): void {
    const { key } = state;
    getOrInsert(this.#groups, key.groupId, () => new TimelineMap(this.#timeline)).set(partitionKeyOf(key), state);
  }

  #delete(key: SharePartitionKey): void {
    const states = this.#groups.get(key.groupId);
    states?.delete(partitionKeyOf(key));
    if (states?.size === 0) this.#groups.delete(key.groupId);
  }

  /** Does nothing: the coordinator's topic has no transactional records. */
  replayEndTransactionMarker(): void {}

  /** Does nothing, because this shard has no timers and no waiting requests. */
  onLoaded(): void {}

  onUnloaded(): void {}
}

function afterUpdate(
  key: SharePartitionKey,
  before: SharePartitionState | undefined,
  value: ShareUpdateRecord['value'],
): SharePartitionState {
  return {
    key,
    offset: offsetAfterUpdate(before?.offset, value),
    leaderEpoch: Math.max(before?.leaderEpoch ?? value.leaderEpoch, value.leaderEpoch),
    stateEpoch: before?.stateEpoch ?? null,
    updateCount: (before?.updateCount ?? 0) + 1,
  };
}
