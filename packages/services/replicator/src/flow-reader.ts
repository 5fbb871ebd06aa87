/** Reads snapshots of a flow from both clusters. It writes nothing, and needs no running replicator. */
import { Buffer } from 'node:buffer';
import { KafkaError, partitionName, StateError, type Uuid, ZERO_UUID } from '@skarab/base';
import type { Admin, TopicPartition } from '@skarab/client';
import {
  CheckpointStore,
  decodeCheckpoint,
  decodeJson,
  decodeVersioned,
  FlowStateReader,
  type FollowedTopic,
  fetchGroupOffsets,
  fetchOffsets,
  type Gap,
  hasCode,
  isActiveState,
  listGroups,
  MapReader,
  parsePosition,
  readsCommitted,
  type StoredPosition,
  TopicFollower,
  upstreamEnd,
} from '@skarab/connect-mirror/flow';
import {
  type FlowSnapshot,
  type GroupSnapshot,
  listSome,
  type PartitionLog,
  type PartitionSnapshot,
} from './core/flow-snapshot.ts';
import { findFirstRecords } from './first-records.ts';
import type { FlowClients } from './flow-clients.ts';

const SOURCE_CONNECTOR = 'MirrorSourceConnector';
const OFFSETS_TIMEOUT_MS = 5000;

type Logs = ReadonlyMap<string, TopicPartition & { readonly topicId: Uuid; readonly log: PartitionLog | undefined }>;

/** Returns the partitions of the matching topics by `topic-partition`. A partition without a leader has no log. */
async function readLogs(admin: Admin, isTopic: (name: string) => boolean, signal: AbortSignal): Promise<Logs> {
  const names = (await admin.listTopics({ signal })).map(({ name }) => name).filter(isTopic);
  const partitions = (await admin.describeTopics(names.sort(), { signal })).flatMap(
    ({ name: topic, topicId, partitions }) => partitions.map(({ partition }) => ({ topic, partition, topicId })),
  );
  const lookUp = (at: 'earliest' | 'latest', isolationLevel: 'read_committed' | 'read_uncommitted') =>
    fetchOffsets(admin, at, partitions, { signal, timeoutMs: OFFSETS_TIMEOUT_MS, isolationLevel });
  const [starts, stableEnds] = await Promise.all([
    lookUp('earliest', 'read_uncommitted'),
    lookUp('latest', 'read_committed'),
  ]);
  const ends = await lookUp('latest', 'read_uncommitted');

  return new Map(
    partitions.map((one) => {
      const name = partitionName(one);
      const start = starts.get(name);
      const end = ends.get(name);
      const stableEnd = stableEnds.get(name);
      const isKnown = start !== undefined && end !== undefined && stableEnd !== undefined;
      return [name, { ...one, log: isKnown ? { topicId: one.topicId, start, end, stableEnd } : undefined }];
    }),
  );
}

export class FlowReader implements AsyncDisposable {
  readonly clients: FlowClients;
  /** If it is set, the source counts as unavailable for this reason, and no time is spent on asking it. */
  knownSourceError: string | undefined;
  readonly #state: FlowStateReader;
  readonly #map: MapReader;
  readonly #followers: readonly TopicFollower[];
  readonly #positions = new Map<string, TopicPartition & { readonly position: StoredPosition | undefined }>();
  readonly #statuses = new Map<string, { readonly state: string; readonly trace: string | null }>();
  readonly #checkpoints = new CheckpointStore();
  readonly #gaps = new Map<string, Gap & { readonly timestamp: number }>();

  constructor(clients: FlowClients) {
    const { context, worker, policy } = clients;
    const alias = context.settings['source.cluster.alias'];
    const follow = (topic: string, apply: FollowedTopic['apply'], remove?: (key: Uint8Array) => void) =>
      new TopicFollower(context, { side: 'target', topic, apply, ...(remove && { remove }) });
    const textOf = (key: Uint8Array): string => Buffer.from(key).toString();

    this.clients = clients;
    this.#state = new FlowStateReader(context);
    this.#map = new MapReader(context);
    this.#followers = [
      follow(
        worker['offset.storage.topic']!,
        ({ key, value }) => this.#setPosition(key, value),
        (key) => this.#setPosition(key, null),
      ),
      follow(
        worker['status.storage.topic']!,
        ({ key, value }) => this.#statuses.set(textOf(key), decodeJson(value)),
        (key) => this.#statuses.delete(textOf(key)),
      ),
      follow(policy.checkpointsTopic(alias), (record) => {
        const checkpoint = decodeCheckpoint(record);
        if (clients.isGroup(checkpoint.group)) this.#checkpoints.restore(checkpoint);
      }),
      follow(policy.gapsTopic(alias), ({ value }) => {
        const gap = decodeVersioned<Gap & { timestamp: number }>('flow-gaps', value, policy.gapsTopic(alias));
        this.#gaps.set(`${partitionName(gap)} ${gap.reason} ${gap.firstOffset}`, gap);
      }),
    ];
  }

  /** @throws the errors of Kafka, if the target cannot be read. An unavailable source is part of the snapshot. */
  async read(): Promise<FlowSnapshot> {
    const { source, target, context, isTopic, worker } = this.clients;
    const { signal } = context;
    const problems: string[] = [];

    let sourceError = this.knownSourceError;
    const askSource = async <Result>(read: () => Promise<Result>): Promise<Result | undefined> => {
      try {
        return sourceError === undefined ? await read() : undefined;
      } catch (error) {
        if (!(error instanceof KafkaError && error.retriable)) throw error;
        sourceError = error.message;
        return undefined;
      }
    };

    // Offsets only grow, so each is read before the one that bounds it: groups, then positions, then the logs.
    const sourceGroups = await askSource(() => this.#readGroups(source, problems));
    const state = await this.#state.read(target);
    await this.#map.catchUp({ source: sourceGroups && source, target });
    for (const follower of this.#followers) await follower.catchUp(target);
    const sourceLogs = await askSource(() => readLogs(source, isTopic, signal));
    const partitions = await this.#readPartitions(sourceLogs, problems);

    const hasWorker = (await target.listGroups({ signal })).some(
      ({ groupId, state }) => groupId === worker['group.id'] && isActiveState(state),
    );
    const statuses = hasWorker
      ? [...this.#statuses].filter(([, { state }]) => state !== undefined && state !== 'UNASSIGNED')
      : [];
    if (state.phase === 'running')
      for (const [, { trace }] of statuses)
        problems.push(...(trace?.split('\n').filter((line) => !/^\s+at /.test(line)) ?? []));

    return {
      state,
      sourceError,
      partitions,
      hiddenTopics: sourceLogs ? await this.#findHidden(partitions) : [],
      sourceGroups: sourceLogs ? sourceGroups! : [],
      targetGroups: await this.#readGroups(target, problems),
      checkpoints: this.#checkpoints,
      gaps: [...this.#gaps.values()].filter(
        (gap) => isTopic(gap.topic) && gap.timestamp >= this.#map.map.of(gap).replacedMs,
      ),
      isRunning: statuses.some(([key]) => key.startsWith(`status-task-${SOURCE_CONNECTOR}-`)),
      problems: [...new Set(problems)],
    };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(
      [this.#state, this.#map, ...this.#followers, this.clients].map((one) => one[Symbol.asyncDispose]()),
    );
  }

  #setPosition(key: Uint8Array, value: Uint8Array | null): void {
    const [connector, { topic, partition, rejected }] = decodeJson(key);
    if (connector === SOURCE_CONNECTOR && rejected === undefined)
      this.#positions.set(partitionName({ topic, partition }), {
        topic,
        partition,
        position: parsePosition(value ? decodeJson(value) : undefined),
      });
  }

  /** A list of topics leaves out hidden topics just as deleted ones. Only a request by name tells them apart. */
  async #findHidden(listed: readonly TopicPartition[]): Promise<string[]> {
    const { source, context, isTopic } = this.clients;
    const replicated = new Set(this.#positions.values().map(({ topic }) => topic));
    const absent = [...replicated.difference(new Set(listed.map(({ topic }) => topic)))].filter(isTopic);
    const errors = await Promise.all(
      absent.map((topic) => source.describeTopics(topic, { signal: context.signal }).catch((error: unknown) => error)),
    );
    return absent.filter((_, index) => hasCode(errors[index], 'TOPIC_AUTHORIZATION_FAILED'));
  }

  /** A group that cannot be read is an error, because a failover would leave it out without notice. */
  async #readGroups(admin: Admin, problems: string[]): Promise<GroupSnapshot[]> {
    const { signal } = this.clients.context;
    const listed = (await listGroups(admin, signal)).filter(({ groupId }) => this.clients.isGroup(groupId));
    const active = new Set(listed.filter(({ isActive }) => isActive).map(({ groupId }) => groupId));
    const groups = await fetchGroupOffsets(admin, listed, signal, (error) => {
      if (error.code === 'GROUP_AUTHORIZATION_FAILED')
        throw new StateError(`${error.message}. Grant DESCRIBE on the group, or add it to groups.exclude.`, {
          cause: error,
        });
      if (error.code !== 'GROUP_ID_NOT_FOUND') throw error;
      problems.push(`A group was deleted while it was read: ${error.message}`);
    });
    return groups.map((group) => ({ ...group, isActive: active.has(group.groupId) }));
  }

  async #readPartitions(sources: Logs | undefined, problems: string[]): Promise<PartitionSnapshot[]> {
    const { target, context, policy, isTopic } = this.clients;
    const remembered = [...this.#positions.values(), ...this.#map.map.partitions].filter(({ topic }) => isTopic(topic));
    const known = sources ?? new Map(remembered.map((one) => [partitionName(one), one]));
    const remoteTopics = new Set([...known.values()].map(({ topic }) => policy.remote(topic)));
    const targets = await readLogs(target, (name) => remoteTopics.has(name), context.signal);
    const remotes = new Set(
      known.values().map(({ topic, partition }) => partitionName({ topic: policy.remote(topic), partition })),
    );
    const larger = new Set([...targets].flatMap(([name, { topic }]) => (sources && !remotes.has(name) ? topic : [])));
    if (larger.size > 0)
      problems.push(
        `These copies have more partitions than their sources, so keys map differently: ${listSome([...larger])}.`,
      );

    const partitions = [...known].map(([name, { topic, partition }]) => {
      const remote = { topic: policy.remote(topic), partition };
      const source = sources?.get(name)?.log;
      const copy = targets.get(partitionName(remote))?.log;
      const map = this.#map.map.of({ topic, partition });
      const stored = this.#positions.get(name)?.position;
      const sourceId = sources?.get(name)?.topicId ?? stored?.topicId ?? map.latestIds?.sourceId ?? ZERO_UUID;
      const ids = copy && { sourceId, targetId: copy.topicId };

      const isCurrent =
        stored !== undefined &&
        (stored.topicId ?? sourceId) === sourceId &&
        (stored.targetTopicId ?? copy?.topicId) === copy?.topicId;
      const last = ids && map.runsOf(ids)?.last;
      // The map is more recent than the stored offset, except after a truncation, when it keeps the lost offsets.
      const mapped =
        last &&
        upstreamEnd(last) <= (source?.end ?? Number.POSITIVE_INFINITY) &&
        !this.#wasTruncated(name, upstreamEnd(last))
          ? upstreamEnd(last)
          : 0;
      const position = copy && Math.max(isCurrent ? stored.offset : 0, mapped, source?.start ?? 0);
      return { topic, partition, remote, source, target: copy, ids, map, position };
    });
    return this.#withLags(partitions);
  }

  #wasTruncated(name: string, mappedEnd: number): boolean {
    return this.#gaps
      .values()
      .some((gap) => gap.reason === 'truncated' && partitionName(gap) === name && gap.lastOffset! + 1 >= mappedEnd);
  }

  async #withLags(partitions: readonly Omit<PartitionSnapshot, 'lag' | 'lagMs'>[]): Promise<PartitionSnapshot[]> {
    const { context } = this.clients;
    const readableEnd = (log: PartitionLog): number => (readsCommitted(context.properties) ? log.stableEnd : log.end);
    const ranges = partitions.flatMap(({ topic, partition, source, position }) =>
      source === undefined ? [] : [{ topic, partition, start: position ?? source.start, end: readableEnd(source) }],
    );
    const firsts = await findFirstRecords(this.clients, 'source', ranges);

    return partitions.map((one) => {
      const first = firsts.get(partitionName(one));
      if (first === undefined || one.position! > one.source!.end) return { ...one, lag: undefined, lagMs: undefined };
      const lag = one.source!.end - (first?.offset ?? readableEnd(one.source!));
      const lagMs = first === null ? (lag === 0 ? 0 : undefined) : Math.max(0, context.clock.nowMs() - first.timestamp);
      return { ...one, lag, lagMs };
    });
  }
}
