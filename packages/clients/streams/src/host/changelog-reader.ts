/**
 * Restores state stores from their changelogs, for active tasks, standby tasks and global tables.
 *
 * Each local store has a checkpoint: the changelog's topic ID and the offset that the store has reached. Restoration
 * reads from there to the end. Choosing that end is the hard part. Suppose that the checkpoint is 100, and the
 * changelog has:
 *
 * ```text
 * offsets 100-119   committed
 * offsets 120-129   an open transaction of a crashed owner    last stable offset: 120
 * offsets 130-149   committed by a later owner                high watermark:     150
 * ```
 *
 * A `read_committed` consumer sees the end at 120. A task that started there would miss 20 committed changes. So an
 * active task restores to the high watermark, 150, and waits until the open transaction is aborted.
 *
 * If the topic ID has changed, or the checkpoint is outside the log, the local state does not belong to this changelog.
 * It is then deleted and restored from the beginning. So is a state that may have missed tombstones; see
 * tombstone-check.ts. For the one case in which the state is kept instead, see changelog-guard.ts.
 *
 * The reader has its own connections and works in short time slices, so restoration and running tasks do not block each
 * other.
 */
import { partitionName, TimeSlice } from '@skarab/base';
import type { Cluster, ConsumerOptions } from '@skarab/client';
import { type AssignedPartition, PartitionReader } from '@skarab/client/internal';
import { checkRecordVersion } from '../core/formats/record-version.ts';
import { readTimesRecord } from '../core/formats/saved-times.ts';
import { changelogApplier } from '../core/state/changelog-applier.ts';
import { sourceFilter } from '../core/task/source-filter.ts';
import type { InputRecord, TaskEvent } from '../core/task/task-ports.ts';
import type { StorePlan } from '../core/topology/store-plan.ts';
import { CorruptedStateError } from '../engines/engine.ts';
import type { ChangelogGuard } from './changelog-guard.ts';
import type { StateManager } from './state-manager.ts';
import type { RestoreProgress } from './streams-events.ts';
import type { StreamsConfig } from './streams-options.ts';
import type { StreamsTelemetry } from './streams-telemetry.ts';
import { type Checkpoint, checkpointOf, type StoreState, type TaskState } from './task-state.ts';
import { explainGap } from './tombstone-check.ts';
import type { TopicInspector } from './topic-inspector.ts';

/** One partition of the changelog of a store. */
export interface Changelog {
  readonly state: TaskState;
  readonly store: StoreState;
  readonly partition: number;
}

/**
 * How far to restore.
 *
 * - `high-watermark`: for active tasks, because committed records may follow the last stable offset.
 * - `stable`: to the last stable offset, for the initial load of a global table.
 * - `never`: keeps following the changelog, for standby tasks and global tables.
 * - An offset: for a source topic that serves as a changelog.
 */
export type RestoreEnd = 'high-watermark' | 'stable' | 'never' | number;

interface Restore extends Changelog {
  readonly checkpoint: Checkpoint;
  readonly startOffset: number;
  readonly endOffset: number;
  readonly apply: (record: InputRecord) => void;
  readonly end: (error?: unknown) => void;
  reportedAtMs: number;
  /** The value of `AssignedPartition.gaps` at the last check for missed tombstones. */
  gaps: number;
  /** Whether fetched records are waiting for their schemas to load, or for that check. */
  isWaiting?: boolean;
}

interface ReaderDependencies {
  readonly stateManager: StateManager;
  readonly guard: ChangelogGuard;
  readonly topics: TopicInspector;
  readonly telemetry: StreamsTelemetry;
  readonly config: StreamsConfig;
}

const RECORDS_PER_STEP = 500;
const REPORT_MS = 1000;

export class ChangelogReader {
  readonly #reader: PartitionReader;
  readonly #stateManager: StateManager;
  readonly #config: StreamsConfig;
  readonly #telemetry: StreamsTelemetry;
  readonly #guard: ChangelogGuard;
  readonly #topics: TopicInspector;
  /**
   * The checkpoints of stores that are being loaded for the first time. Gaps do not make them start again, because the
   * next attempt would meet the same gaps.
   */
  readonly #fresh = new WeakSet<Checkpoint>();
  readonly #restores = new Map<AssignedPartition, Restore>();

  constructor(
    cluster: Cluster,
    options: ConsumerOptions<never, never>,
    { stateManager, guard, topics, telemetry, config }: ReaderDependencies,
  ) {
    const mismatch = (what: string) => (assigned: AssignedPartition) =>
      this.#restores.get(assigned)?.end(new CorruptedStateError(`${partitionName(assigned)} ${what}`));
    this.#stateManager = stateManager;
    this.#config = config;
    this.#telemetry = telemetry;

    this.#reader = new PartitionReader(cluster, options, {
      onError: (assigned, error) => this.#restores.get(assigned)?.end(error),
      onOutOfRange: mismatch('no longer has the offset of the local state'),
      onRecreated: mismatch('was created again'),
      onTruncated: mismatch('has lost records that the local state has'),
      onStepped: () => this.#step(),
    });
    this.#guard = guard;
    this.#topics = topics;
  }

  /**
   * The progress of all running restorations. For a standby task or a global table, `endOffset` is the changelog's
   * current end offset.
   */
  get progress(): RestoreProgress[] {
    return [...this.#restores].map(([assigned, restore]) => progressOf(assigned, restore));
  }

  /** Makes `partitionCountOf` current. Never rejects. */
  async refreshMetadata(): Promise<void> {
    await this.#reader.context.cluster.refreshMetadata();
  }

  /**
   * Returns how many partitions a topic has.
   *
   * @throws KafkaError, which is retriable if the topic is unknown.
   */
  async partitionCountOf(topic: string, timeoutMs: number): Promise<number> {
    const { cluster } = this.#reader.context;
    await cluster.leaderOf(topic, 0, timeoutMs);
    return cluster.metadata.partitionCountOf(topic);
  }

  /**
   * Restores a store from its checkpoint up to `end`.
   *
   * @throws CorruptedStateError
   * @throws ClientError
   * @throws the signal's abort reason.
   */
  async restore(changelog: Changelog, end: RestoreEnd, signal: AbortSignal): Promise<void> {
    const { key, serdeTopic: topic, changelogConfigs } = changelog.store.plan;
    const isOwn = changelogConfigs !== undefined;
    if (!isOwn) await key.prepareTopic?.({ topic, isKey: true }, 'write');
    try {
      await this.#restore(changelog, end, signal);
    } catch (error) {
      if (isOwn && error instanceof CorruptedStateError) await this.#guard.verify([topic]);
      throw error;
    }
  }

  async #restore(changelog: Changelog, end: RestoreEnd, signal: AbortSignal): Promise<void> {
    const reader = this.#reader;
    const startedAtMs = reader.context.clock.nowMs();
    const place = { topic: changelog.store.plan.changelog!, partition: changelog.partition };
    const [[firstOffset], [latest]] = await Promise.all([
      reader.offsetsAt('earliest', [place], { signal }),
      typeof end === 'number'
        ? [end]
        : reader.offsetsAt('latest', [place], { signal }, end === 'stable' ? 'read_committed' : 'read_uncommitted'),
    ]);
    const { topicId } = await reader.context.cluster.leaderOf(place.topic, place.partition);
    if (changelog.store.plan.changelogConfigs !== undefined) {
      // An empty changelog is never fetched, so nothing else would reveal that the cached topic ID is stale.
      if (latest === 0) await this.#guard.verify([place.topic]);
      this.#guard.check(place.topic, topicId);
    }
    signal.throwIfAborted();

    const checkpoint = checkpointOf(changelog.store, place.partition);
    const endOffset = Math.max(firstOffset!, latest!);
    if (checkpoint.topicId === undefined) {
      Object.assign(checkpoint, {
        topicId,
        offset: firstOffset,
        syncedAtMs: startedAtMs,
        lacksStart: firstOffset! > 0,
      });
      this.#fresh.add(checkpoint);
    }
    // Retention has emptied the log up to and including the marker, which the store does not need.
    if (checkpoint.isAtMarker && firstOffset === checkpoint.offset + 1)
      Object.assign(checkpoint, { offset: firstOffset, isAtMarker: false });
    if (checkpoint.topicId !== topicId) throw new CorruptedStateError(`${partitionName(place)} was created again`);
    // Accept a checkpoint beyond the end if `end` is `stable`. A standby or an earlier process may have read past the
    // current last stable offset.
    if (checkpoint.offset < firstOffset! || (checkpoint.offset > endOffset && end !== 'stable'))
      throw new CorruptedStateError(
        `the local state is at offset ${checkpoint.offset} of ${partitionName(place)}, which is not between ${firstOffset} and ${endOffset}`,
      );

    changelog.store.lag = Math.max(0, endOffset - checkpoint.offset);
    if (end === 'never') await this.#read(changelog, checkpoint, Number.POSITIVE_INFINITY, signal);
    else if (checkpoint.offset < endOffset) await this.#read(changelog, checkpoint, endOffset, signal);
    this.#fresh.delete(checkpoint);
    if (typeof end !== 'number') checkpoint.syncedAtMs = startedAtMs;
  }

  /** Resumes restoration. Call it when the state cache may have free space again. */
  wake(): void {
    if (this.#restores.size > 0) this.#reader.schedule();
  }

  close(): Promise<void> {
    return this.#reader.close();
  }

  #read(changelog: Changelog, checkpoint: Checkpoint, endOffset: number, signal: AbortSignal): Promise<void> {
    const { store, partition } = changelog;
    const report = (event: TaskEvent): void => this.#telemetry.report({ ...event, task: changelog.state.name });
    const filter = sourceFilter(store.plan, partition, { ...this.#config, report });
    const write = changelogApplier(store.plan, store.bytes);

    const apply = (record: InputRecord): void => {
      const accepted = filter(record);
      if (accepted !== undefined) write(accepted);
    };

    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const place = { topic: store.plan.changelog!, partition };
    const assigned = this.#reader.seek(place, checkpoint.offset, checkpoint.topicId);
    const abort = (): void => end(signal.reason);

    const end = (error?: unknown): void => {
      if (!this.#restores.delete(assigned)) return;
      signal.removeEventListener('abort', abort);
      this.#reader.assignment.remove(assigned);
      if (error === undefined) resolve();
      else reject(error);
    };

    const restore = {
      ...changelog,
      checkpoint,
      startOffset: checkpoint.offset,
      endOffset,
      apply,
      end,
      reportedAtMs: 0,
      gaps: assigned.gaps,
    };

    signal.addEventListener('abort', abort);
    this.#restores.set(assigned, restore);
    this.#report(assigned, restore);
    return promise;
  }

  /**
   * Applies fetched records for one time slice. Restorations take turns: each one that makes progress moves to the end
   * of the map.
   */
  #step(): void {
    const slice = new TimeSlice(this.#reader.context.clock);
    for (const [assigned, restore] of this.#restores) {
      if (restore.state.failure !== undefined) restore.end(restore.state.failure);
      else if (assigned.hasRecords && !restore.isWaiting && !this.#stateManager.cache.isFull) {
        this.#reader.schedule();
        if (slice.isOver) return;
        this.#restores.delete(assigned);
        this.#restores.set(assigned, restore);
        this.#advance(assigned, restore);
      }
    }
  }

  #advance(assigned: AssignedPartition, restore: Restore): void {
    let records: readonly InputRecord[];
    try {
      records = assigned.takeFinished(RECORDS_PER_STEP);
    } catch (error) {
      restore.end(error);
      return;
    }

    const position = assigned.position!.offset;
    const loads = loadSchemas(restore.store.plan, records);
    if (assigned.gaps > restore.gaps && !this.#fresh.has(restore.checkpoint))
      loads.push(this.#checkGap(assigned, restore.checkpoint));
    restore.gaps = assigned.gaps;
    restore.isWaiting = loads.length > 0;

    if (!restore.isWaiting) this.#apply(assigned, restore, records, position);
    else
      void Promise.all(loads)
        .then(() => {
          restore.isWaiting = false;
          if (this.#restores.has(assigned)) this.#apply(assigned, restore, records, position);
          this.wake();
        })
        .catch(restore.end);
  }

  async #checkGap(assigned: AssignedPartition, { syncedAtMs = Number.NEGATIVE_INFINITY }: Checkpoint): Promise<void> {
    const reason = await explainGap(this.#topics, assigned, this.#reader.context.clock.nowMs() - syncedAtMs);
    if (reason !== undefined) throw new CorruptedStateError(reason);
  }

  /**
   * Applies records and advances the checkpoint to `position`. `position` also covers transaction markers and aborted
   * records, so restoration finishes even if the log ends with a marker or an aborted record.
   */
  #apply(assigned: AssignedPartition, restore: Restore, records: readonly InputRecord[], position: number): void {
    const { state, checkpoint, endOffset, apply } = restore;
    let { times } = checkpoint;
    try {
      for (const record of records) {
        if (record.offset >= endOffset) break;
        checkRecordVersion(record);
        const saved = readTimesRecord(record);
        if (saved === undefined) apply(record);
        else times = saved;
      }
      this.#telemetry.restored.add(records.length);
    } catch (error) {
      state.abort();
      restore.end(state.failure ?? error);
      return;
    }
    checkpoint.offset = Math.min(position, endOffset);
    checkpoint.isAtMarker = false;
    checkpoint.times = times;
    if (checkpoint.offset >= assigned.endOffset) {
      const { clock } = this.#reader.context;
      checkpoint.syncedAtMs = Math.floor(clock.nowMs() - (clock.monotonicMs() - assigned.respondedAtMs));
      this.#fresh.delete(checkpoint);
    }
    restore.store.lag = progressOf(assigned, restore).endOffset - checkpoint.offset;
    this.#stateManager.commit(state);
    const isDone = checkpoint.offset >= endOffset;
    if (isDone) restore.end();
    if (isDone || this.#reader.context.clock.monotonicMs() - restore.reportedAtMs >= REPORT_MS)
      this.#report(assigned, restore);
  }

  #report(assigned: AssignedPartition, restore: Restore): void {
    restore.reportedAtMs = this.#reader.context.clock.monotonicMs();
    if (restore.endOffset === Number.POSITIVE_INFINITY) return;
    const progress = progressOf(assigned, restore);
    const message = `restoring ${progress.store} of ${progress.task}: offset ${progress.offset} of ${progress.endOffset}`;
    this.#telemetry.report({ type: 'restore', ...progress, message });
  }
}

/**
 * Starts loading the schemas for the records of a source topic, where other producers may introduce a new schema at any
 * time. The schemas must be loaded before the records reach the store, because store lookups are synchronous.
 */
function loadSchemas(
  { key, value, serdeTopic: topic, changelogConfigs }: StorePlan,
  records: readonly InputRecord[],
): Promise<void>[] {
  if ((key.prepare === undefined && value.prepare === undefined) || changelogConfigs !== undefined) return [];
  const load = (serde: typeof key, bytes: Uint8Array | null, isKey: boolean) =>
    (bytes && serde.prepare?.(bytes, { topic, isKey }, { header: () => undefined })) ?? [];
  return records.flatMap(({ keyBytes, valueBytes }) =>
    [load(key, keyBytes, true), load(value, valueBytes, false)].flat(),
  );
}

function progressOf(assigned: AssignedPartition, restore: Restore): RestoreProgress {
  const { state, store, partition, startOffset, checkpoint } = restore;
  const { offset } = checkpoint;
  const endOffset = Number.isFinite(restore.endOffset) ? restore.endOffset : Math.max(offset, assigned.endOffset);
  return { task: state.name, store: store.plan.name, topic: assigned.topic, partition, startOffset, offset, endOffset };
}
