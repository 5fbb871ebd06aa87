/**
 * The task of MirrorCheckpointConnector. It translates consumer group offsets, emits them as checkpoints, and commits
 * them in the target cluster.
 */
import { getOrInsert, sleep, TimeSlice } from '@skarab/base';
import type { Admin } from '@skarab/client';
import {
  type SourceRecord,
  type SourceTask,
  type SourceTaskContext,
  schemaOf,
  type TopicPartition,
} from '@skarab/connector';
import { collectResults, createAdmin, hasCode, internalTopic, RETRY_MS, repeat, warn } from '../clients.ts';
import { CheckpointStore, type EndOffsets, nameOf } from '../core/checkpoint-plan.ts';
import type { Side } from '../core/client-properties.ts';
import { type Checkpoint, decodeCheckpoint, decodeRuns, decodeSync, encodeCheckpoint } from '../core/formats.ts';
import { OffsetTranslator } from '../core/offset-runs.ts';
import type { ReplicationPolicy } from '../core/replication-policy.ts';
import {
  createConfinementFilter,
  createFilter,
  createReplicationPolicy,
  type Filter,
  locateOffsetTopics,
} from '../core/selection.ts';
import { type checkpointSettings, intervalMsOf } from '../core/settings.ts';
import { readAssignedNames } from '../task-configs.ts';
import { GROUPS_PROPERTY } from './group-discovery.ts';
import { TopicFollower } from './topic-follower.ts';

type Context = SourceTaskContext<typeof checkpointSettings>;

const BYTES = schemaOf.bytes();

export class CheckpointTask implements SourceTask {
  readonly #context: Context;
  readonly #groups: readonly string[];
  readonly #policy: ReplicationPolicy;
  readonly #isTopic: Filter;
  readonly #topic: string;
  readonly #admins: Readonly<Record<Side, Admin>>;
  readonly #followers: readonly TopicFollower[];
  readonly #translators = new Map<string, OffsetTranslator>();
  readonly #checkpoints = new CheckpointStore();
  #isRestored = false;
  #roundMs: number;

  constructor(context: Context) {
    const { settings, properties, metrics, clock } = context;
    const { side, runs, syncs } = locateOffsetTopics(settings);
    const [isListed, isConfined] = [
      createFilter(settings.topics, settings['topics.exclude']),
      createConfinementFilter(settings),
    ];

    this.#context = context;
    this.#groups = readAssignedNames(properties, GROUPS_PROPERTY);
    this.#policy = createReplicationPolicy(settings);
    this.#isTopic = (topic) => isListed(topic) && !isConfined(topic);
    this.#topic = this.#policy.checkpointsTopic(settings['source.cluster.alias']);
    this.#admins = {
      source: createAdmin(context, 'source', 'checkpoint'),
      target: createAdmin(context, 'target', 'checkpoint'),
    };

    this.#followers = [
      new TopicFollower(context, side, syncs, (record) => {
        const sync = decodeSync(record);
        this.#translatorOf(sync).syncs.addSync(sync.upstreamOffset, sync.downstreamOffset);
      }),
      new TopicFollower(context, side, runs, (record) => {
        const found = decodeRuns(record);
        for (const run of found.runs) this.#translatorOf(found).runs.add(run);
      }),
    ];

    this.#roundMs = clock.monotonicMs();
    const help = 'The time since the offsets of the groups were last translated';
    metrics.gauge('kafka_connect_mirror_checkpoint_connector_age_ms', help, () => clock.monotonicMs() - this.#roundMs);
  }

  async *batches(): AsyncGenerator<SourceRecord[]> {
    const context = this.#context;
    const { settings, clock, signal } = context;
    const intervalMs = intervalMsOf(settings, 'emit.checkpoints');
    const commitIntervalMs = intervalMsOf(settings, 'sync.group.offsets');
    let isCommitting = false;
    while (!signal.aborted) {
      const checkpoints = await this.#translate().catch((error: unknown) =>
        warn(context, 'cannot translate offsets', error),
      );
      // Start committing even if translation failed, so that the restored checkpoints are committed while the source
      // cluster is unavailable.
      if (this.#isRestored && !isCommitting)
        void repeat(context, commitIntervalMs, 'cannot commit translated offsets', () => this.#commit());
      isCommitting = this.#isRestored;
      if (checkpoints !== undefined && checkpoints.length > 0)
        yield checkpoints.map((checkpoint) => this.#toSourceRecord(checkpoint));
      await sleep(clock, checkpoints === undefined ? Math.min(intervalMs, RETRY_MS) : intervalMs, signal);
    }
  }

  async close(): Promise<void> {
    const { source, target } = this.#admins;
    await Promise.all([source, target, ...this.#followers].map((client) => client[Symbol.asyncDispose]()));
  }

  #translatorOf(partition: TopicPartition): OffsetTranslator {
    const create = (): OffsetTranslator => new OffsetTranslator(this.#context.settings['offset.runs.max']);
    return getOrInsert(this.#translators, nameOf(partition), create);
  }

  /**
   * Loads the existing checkpoints from the checkpoints topic, so that no checkpoint moves backwards after a restart.
   */
  async #restore(): Promise<void> {
    const { settings, signal } = this.#context;
    const topic = internalTopic(this.#topic, settings['checkpoints.topic.replication.factor']);
    await this.#admins.target.ensureTopic(topic, { signal });
    const groups = new Set(this.#groups);
    await using follower = new TopicFollower(this.#context, 'target', this.#topic, (record) => {
      const checkpoint = decodeCheckpoint(record);
      if (groups.has(checkpoint.group)) this.#checkpoints.restore(checkpoint);
    });
    await follower.catchUp(this.#admins.target);
    this.#isRestored = true;
  }

  /** Translates the committed offsets of all assigned groups, and returns the checkpoints that have changed. */
  async #translate(): Promise<Checkpoint[]> {
    const { settings, clock } = this.#context;
    if (!this.#isRestored) await this.#restore();
    const groups = await this.#fetchGroupOffsets('source');
    for (const follower of this.#followers)
      await follower.catchUp(this.#admins[settings['offset-syncs.topic.location']]);
    const slice = new TimeSlice(clock);
    const translated: Checkpoint[] = [];

    for (const { groupId: group, offsets } of groups) {
      for (const { topic, partition, offset: upstreamOffset, metadata } of offsets) {
        const downstreamOffset = this.#translators.get(nameOf({ topic, partition }))?.translate(upstreamOffset);
        if (downstreamOffset === undefined || upstreamOffset < 0 || !this.#isTopic(topic)) continue;
        translated.push({
          group,
          topic: this.#policy.remote(topic),
          partition,
          upstreamOffset,
          downstreamOffset,
          metadata,
        });
      }

      if (slice.isOver) await slice.renew();
    }

    const ends = await this.#fetchEndOffsets(translated);
    this.#roundMs = clock.monotonicMs();
    return translated.filter((checkpoint) => this.#checkpoints.advance(checkpoint, ends));
  }

  async #commit(): Promise<void> {
    const { signal } = this.#context;
    const ends = await this.#fetchEndOffsets(this.#groups.flatMap((group) => this.#checkpoints.of(group)));
    for (const { groupId, offsets } of await this.#fetchGroupOffsets('target')) {
      const ahead = this.#checkpoints.ahead(groupId, offsets, ends);
      if (ahead.length === 0) continue;
      const commits = ahead.map(({ topic, partition, downstreamOffset, metadata }) => ({
        topic,
        partition,
        offset: downstreamOffset,
        metadata,
      }));
      await this.#admins.target.alterGroupOffsets(groupId, commits, { signal }).catch((error: unknown) => {
        // UNKNOWN_MEMBER_ID means that the group has active members in the target cluster, which is expected. Checking
        // for members before the commit would not help, because a member could join in between.
        if (!hasCode(error, 'UNKNOWN_MEMBER_ID')) warn(this.#context, `cannot commit the offsets of ${groupId}`, error);
      });
    }
  }

  #fetchGroupOffsets(side: Side) {
    const call = this.#admins[side].listGroupOffsets(this.#groups, { signal: this.#context.signal });
    return collectResults(call, (error) =>
      warn(this.#context, `cannot read the offsets of a group in the ${side}`, error),
    );
  }

  /**
   * Fetches the end offsets of the checkpoints' remote partitions. Topics that do not exist in the target are omitted.
   */
  async #fetchEndOffsets(checkpoints: readonly Checkpoint[]): Promise<EndOffsets> {
    const { signal } = this.#context;
    const { target } = this.#admins;
    const topics = new Set((await target.listTopics({ signal })).map(({ name }) => name));
    const wanted = checkpoints.filter(({ topic }) => topics.has(topic));
    const partitions = new Map(
      wanted.map(({ topic, partition }) => [nameOf({ topic, partition }), { topic, partition }]),
    );
    const call = target.listOffsets([...partitions.values()], { signal });
    const ends = await collectResults(call, (error) =>
      warn(this.#context, 'cannot look up the end offset of a remote partition', error),
    );
    return new Map(ends.map((end) => [nameOf(end), end.offset]));
  }

  #toSourceRecord(checkpoint: Checkpoint): SourceRecord {
    const { group, topic, partition } = checkpoint;
    return {
      topic: this.#topic,
      partition: 0,
      keySchema: BYTES,
      valueSchema: BYTES,
      ...encodeCheckpoint(checkpoint),
      // The field order is part of the stored offset key, so it must match the JVM's.
      sourcePartition: { partition, topic, group },
      sourceOffset: { offset: 0 },
    };
  }
}
