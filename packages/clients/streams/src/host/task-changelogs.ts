/** The changelogs of a running task: how far they are written, and the times and renewed windows that they get. */
import type { OffsetToCommit } from '@skarab/client';
import type { AssignedPartition } from '@skarab/client/internal';
import { isForeignMetadata, type NamedTime } from '../core/formats/commit-metadata.ts';
import { findTimedTables, SavedTimes } from '../core/runtime/saved-times.ts';
import type { Barrier } from '../core/task/stage-buffer.ts';
import type { OutgoingRecord, TaskId, TaskOffset } from '../core/task/task-ports.ts';
import { REPLACED_LAYOUT } from '../core/topology/store-plan.ts';
import type { MemberDependencies } from './member-dependencies.ts';
import type { RecordCollector, WrittenOffset } from './record-collector.ts';
import { checkpointOf, type StoreState, type TaskState } from './task-state.ts';

export class TaskChangelogs {
  /** The progress of each changelog that the task writes, by topic name. */
  readonly written: Map<string, WrittenOffset> = new Map();
  readonly #dependencies: MemberDependencies;
  readonly #partition: number;
  readonly #stores: readonly StoreState[];
  /** Key-value stores are not among these, because they have no times. */
  readonly #times = new Map<StoreState, SavedTimes>();

  constructor(dependencies: MemberDependencies, id: TaskId, state: TaskState | undefined, collector: RecordCollector) {
    const { plan, checks } = dependencies;
    const { partition } = id;
    const tables = findTimedTables(plan.subtopologies.find((one) => one.id === id.subtopology)!, plan);
    this.#dependencies = dependencies;
    this.#partition = partition;
    this.#stores = state?.logged ?? [];

    for (const store of this.#stores) {
      const { changelog, changelogConfigs, layout } = store.plan;
      if (changelogConfigs === undefined) continue;
      const written = { nextOffset: 0, hasSent: false };
      this.written.set(changelog!, written);
      if (layout.kind === 'key-value') continue;

      // A record that the topic would reject is left out. It is only a second copy.
      const send = (record: OutgoingRecord): void => {
        if (collector.limits.acceptsTimestamp(record.timestamp)) collector.send(record, written);
      };
      const { times } = checkpointOf(store, partition);
      const retentionMs = checks.retentionOf(store.plan);
      this.#times.set(store, new SavedTimes({ ...store, partition, times, retentionMs, send }, tables));
    }
  }

  get restoredTimes(): NamedTime[] {
    return [...this.#times.values()].flatMap(({ restored }) => restored);
  }

  /** The wall-clock time from which the task must commit in order to renew windows. */
  get renewAtMs(): number {
    let dueAtMs = Number.POSITIVE_INFINITY;
    for (const { renewal } of this.#times.values()) dueAtMs = Math.min(dueAtMs, renewal?.dueAtMs ?? dueAtMs);
    return dueAtMs;
  }

  /** Returns the offsets with the partition times that a tool has erased. */
  complete(committed: readonly TaskOffset[]): TaskOffset[] {
    return committed.map((one) => [...this.#times.values()].reduce((offset, times) => times.complete(offset), one));
  }

  /** Warns of what the restored stores may lack. */
  checkRestored(committed: readonly TaskOffset[]): void {
    const { telemetry, context } = this.#dependencies;
    // Not every store has times of its own. The two sides of a join share theirs.
    const hasTimes = this.restoredTimes.length > 0 || !committed.every(({ metadata }) => isForeignMetadata(metadata));

    for (const [store, { renewal }] of this.#times) {
      const checkpoint = checkpointOf(store, this.#partition);
      const name = `${store.plan.changelog}-${this.#partition}`;
      if (checkpoint.lacksStart && renewal?.mayHaveExpired(context.clock.nowMs()))
        telemetry.warn(
          'WINDOWS_EXPIRED',
          `${name} was restored after its retention may have deleted windows that are still open (reset the application to compute them again)`,
        );
      checkpoint.lacksStart = false;

      const isWindowed = renewal !== undefined && store.plan.layout !== REPLACED_LAYOUT;
      if (!hasTimes && isWindowed && store.bytes.range('t', 'u', false, 1).length > 0)
        telemetry.warn(
          'STREAM_TIME_LOST',
          `neither ${name} nor the offsets have the stream time, so closed windows may accept records and be emitted again`,
        );
    }
  }

  /** Sends the times of the commit that has been prepared. */
  save(barrier: Barrier): void {
    const nowMs = this.#dependencies.context.clock.nowMs();
    for (const [{ plan }, times] of this.#times) {
      const written = this.written.get(plan.changelog!)!;
      times.save(barrier, nowMs, written.hasSent);
      written.hasSent = false;
    }
  }

  /** Moves the checkpoints behind the commit. `inputs` may serve as changelogs. */
  onCommitted(offsets: readonly OffsetToCommit[], inputs: readonly AssignedPartition[]): void {
    const { config, context } = this.#dependencies;
    for (const store of this.#stores) {
      const { changelog } = store.plan;
      const checkpoint = checkpointOf(store, this.#partition);
      const offset =
        this.written.get(changelog!)?.nextOffset ?? offsets.find(({ topic }) => topic === changelog)?.offset;
      const source = inputs.find(({ topic }) => topic === changelog);
      if (offset !== undefined && offset > checkpoint.offset) {
        checkpoint.offset = offset;
        checkpoint.isAtMarker = source === undefined && config.guarantee === 'exactly-once';
      }
      if (checkpoint.offset >= (source?.endOffset ?? 0)) checkpoint.syncedAtMs = context.clock.nowMs();
      checkpoint.times = this.#times.get(store)?.text;
    }
  }
}
