/**
 * The task of MirrorCheckpointConnector. It translates group offsets, emits them as checkpoints, and commits them in
 * the target cluster.
 */
import { ConcurrencyLimit, partitionName, sleep, TimeSlice } from '@skarab/base';
import type { Admin } from '@skarab/client';
import {
  type SourceRecord,
  type SourceTask,
  type SourceTaskContext,
  schemaOf,
  type TopicPartition,
} from '@skarab/connector';
import {
  createAdmin,
  fetchOffsets,
  fetchTopicIds,
  hasCode,
  internalTopic,
  RETRY_MS,
  repeat,
  warn,
} from '../clients.ts';
import { CheckpointStore, type RemoteLogs } from '../core/checkpoint-plan.ts';
import type { Side } from '../core/client-properties.ts';
import { type Checkpoint, decodeCheckpoint, encodeCheckpoint } from '../core/formats.ts';
import type { ReplicationPolicy } from '../core/replication-policy.ts';
import { createConfinementFilter, createFilter, createReplicationPolicy, type Filter } from '../core/selection.ts';
import { type checkpointSettings, intervalMsOf } from '../core/settings.ts';
import { FlowStateReader } from '../flow-state.ts';
import { commitGroupOffsets, fetchGroupOffsets, type Group } from '../groups.ts';
import { MapReader } from '../map-reader.ts';
import { readTopic } from '../topic-follower.ts';
import { readAssignedGroups } from './group-discovery.ts';

type Context = SourceTaskContext<typeof checkpointSettings>;

const BYTES = schemaOf.bytes();
/** A remote partition without a leader delays a round by this long. */
const LOOKUP_TIMEOUT_MS = 10_000;

export class CheckpointTask implements SourceTask {
  readonly #context: Context;
  readonly #groups: readonly Group[];
  readonly #policy: ReplicationPolicy;
  readonly #isTopic: Filter;
  readonly #topic: string;
  readonly #admins: Readonly<Record<Side, Admin>>;
  readonly #mapReader: MapReader;
  readonly #state: FlowStateReader;
  readonly #stateReads = new ConcurrencyLimit(1);
  readonly #checkpoints = new CheckpointStore();
  #isRestored = false;
  #roundMs: number;

  constructor(context: Context) {
    const { settings, properties, metrics, clock } = context;
    const isListed = createFilter(settings.topics, settings['topics.exclude']);
    const isConfined = createConfinementFilter(settings);

    this.#context = context;
    this.#groups = readAssignedGroups(properties);
    this.#policy = createReplicationPolicy(settings);
    this.#isTopic = (topic) => isListed(topic) && !isConfined(topic);
    this.#topic = this.#policy.checkpointsTopic(settings['source.cluster.alias']);
    this.#admins = {
      source: createAdmin(context, 'source', 'checkpoint'),
      target: createAdmin(context, 'target', 'checkpoint'),
    };
    this.#mapReader = new MapReader(context);
    this.#state = new FlowStateReader(context);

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
      let problem: string | undefined;
      const checkpoints = await this.#translate().catch((error: Error) => {
        problem = `The offsets of the groups cannot be translated: ${error.message}`;
        warn(context, 'cannot translate offsets', error);
      });
      if (!signal.aborted) context.reportStall('translation', problem);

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
    await Promise.all([source, target, this.#mapReader, this.#state].map((client) => client[Symbol.asyncDispose]()));
  }

  async #isStopped(): Promise<boolean> {
    return (await this.#stateReads.run(() => this.#state.read(this.#admins.target))).phase !== 'running';
  }

  /**
   * Loads the existing checkpoints from the checkpoints topic, so that no checkpoint moves backwards after a restart.
   */
  async #restore(): Promise<void> {
    const { settings, signal } = this.#context;
    const topic = internalTopic(this.#topic, settings['checkpoints.topic.replication.factor']);
    await this.#admins.target.ensureTopic(topic, { signal });

    const groups = new Set(this.#groups.map(({ groupId }) => groupId));
    await readTopic(this.#context, this.#admins.target, {
      side: 'target',
      topic: this.#topic,
      apply: (record) => {
        const checkpoint = decodeCheckpoint(record);
        if (groups.has(checkpoint.group)) this.#checkpoints.restore(checkpoint);
      },
    });
    this.#isRestored = true;
  }

  /** Translates the committed offsets of all assigned groups, and returns the checkpoints that have changed. */
  async #translate(): Promise<Checkpoint[]> {
    const { clock, signal } = this.#context;
    if (!this.#isRestored) await this.#restore();
    if (await this.#isStopped()) return [];

    // Look up the IDs before the offsets. Otherwise an offset of a deleted topic could get the ID of its successor.
    const sourceIds = new Map(
      (await this.#admins.source.listTopics({ signal })).map(({ name, topicId }) => [name, topicId]),
    );
    const groups = await this.#fetchGroupOffsets('source');
    await this.#mapReader.catchUp(this.#admins);
    const wanted = groups.flatMap(({ offsets }) => offsets.filter(({ topic }) => this.#isTopic(topic)));
    const remotes = wanted.map(({ topic, partition }) => ({ topic: this.#policy.remote(topic), partition }));
    const logs = await this.#fetchRemoteLogs([...remotes, ...this.#allCheckpoints()]);

    const slice = new TimeSlice(clock);
    const changed = this.#checkpoints.retire(logs);
    for (const { groupId: group, isShareGroup, offsets } of groups) {
      for (const { topic, partition, offset: upstreamOffset, metadata } of offsets) {
        const remote = { topic: this.#policy.remote(topic), partition };
        const sourceId = sourceIds.get(topic);
        const targetId = logs.get(partitionName(remote))?.topicId;
        if (sourceId === undefined || targetId === undefined || !this.#isTopic(topic)) continue;

        const map = this.#mapReader.map.of({ topic, partition });
        const downstreamOffset =
          map.translate({ sourceId, targetId }, upstreamOffset) ??
          (await this.#startIfRewound(group, remote, upstreamOffset));
        if (downstreamOffset === undefined) continue;
        const origin = { sourceId, targetId, startedMs: map.startedMs, isShareGroup };
        const next = this.#checkpoints.advance(
          { group, ...remote, upstreamOffset, downstreamOffset, metadata, origin },
          logs,
        );
        if (next !== undefined) changed.push(next);
      }
      if (slice.isOver) await slice.renew();
    }

    this.#roundMs = clock.monotonicMs();
    return changed;
  }

  /**
   * Returns the start of the remote partition for a group that was rewound to an offset without a translation. Its last
   * checkpoint would skip the records that it is about to read again.
   */
  async #startIfRewound(group: string, remote: TopicPartition, upstreamOffset: number): Promise<number | undefined> {
    if (upstreamOffset >= (this.#checkpoints.get(group, remote)?.upstreamOffset ?? 0)) return undefined;
    const options = { signal: this.#context.signal, timeoutMs: LOOKUP_TIMEOUT_MS };
    return (await fetchOffsets(this.#admins.target, 'earliest', [remote], options)).get(partitionName(remote));
  }

  async #commit(): Promise<void> {
    const logs = await this.#fetchRemoteLogs(this.#allCheckpoints());
    const groups = await this.#fetchGroupOffsets('target');
    if (await this.#isStopped()) return;

    for (const group of groups) {
      const checkpoints = this.#checkpoints.toCommit(group.groupId, group.offsets, logs);
      if (checkpoints.length === 0) continue;
      const offsets = checkpoints.map((checkpoint) => ({ ...checkpoint, offset: checkpoint.downstreamOffset }));
      await commitGroupOffsets(this.#admins.target, { ...group, offsets }, this.#context.signal).catch(
        (error: unknown) => {
          // These errors mean that the group has active members in the target cluster, which is expected. Checking for
          // members before the commit would not help, because a member could join in between.
          if (!hasCode(error, 'UNKNOWN_MEMBER_ID', 'NON_EMPTY_GROUP'))
            warn(this.#context, `cannot commit the offsets of ${group.groupId}`, error);
        },
      );
    }
  }

  #allCheckpoints(): Checkpoint[] {
    return this.#groups.flatMap(({ groupId }) => this.#checkpoints.of(groupId));
  }

  #fetchGroupOffsets(side: Side) {
    return fetchGroupOffsets(this.#admins[side], this.#groups, this.#context.signal, (error) =>
      warn(this.#context, `cannot read the offsets of a group in the ${side}`, error),
    );
  }

  /** Omits the partitions that do not exist or have no leader. */
  async #fetchRemoteLogs(partitions: readonly TopicPartition[]): Promise<RemoteLogs> {
    const { signal } = this.#context;
    const { target } = this.#admins;
    const ids = await fetchTopicIds(
      target,
      partitions.map(({ topic }) => topic),
      { signal },
    );
    const existing = partitions.filter(({ topic }) => ids.has(topic));
    const ends = await fetchOffsets(target, 'latest', existing, { signal, timeoutMs: LOOKUP_TIMEOUT_MS });
    const known = existing.filter((one) => ends.has(partitionName(one)));
    return new Map(
      known.map((one) => [
        partitionName(one),
        { topicId: ids.get(one.topic)!, endOffset: ends.get(partitionName(one))! },
      ]),
    );
  }

  #toSourceRecord(checkpoint: Checkpoint): SourceRecord {
    const { group, topic, partition } = checkpoint;
    const { key, value, headers = [] } = encodeCheckpoint(checkpoint);
    return {
      topic: this.#topic,
      partition: 0,
      keySchema: BYTES,
      key,
      valueSchema: BYTES,
      value,
      headers: headers.map(({ key: name, value }) => ({ name, schema: BYTES, value })),
      // The field order is part of the stored offset key, so it must match the JVM's.
      sourcePartition: { partition, topic, group },
      sourceOffset: { offset: 0 },
    };
  }
}
