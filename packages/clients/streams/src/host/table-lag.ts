/**
 * Warns if compaction may have removed tombstones from the input of a table before the task has read them.
 *
 * The reasoning is that of tombstone-check.ts, but restoring does not help here, because the changelog has the deleted
 * rows, too. The time at which the task was last at the end of these inputs is committed with its offsets.
 */
import type { AssignedPartition } from '@skarab/client/internal';
import { findTime, type NamedTime, readCommitMetadata } from '../core/formats/commit-metadata.ts';
import { tableInputsOf } from '../core/topology/plan.ts';
import type { MemberDependencies } from './member-dependencies.ts';
import type { TaskStart } from './task-start.ts';
import { explainGap } from './tombstone-check.ts';

const NAME = '#synced';
/** The brokers' default of `delete.retention.ms`. */
const DEFAULT_RETENTION_MS = 86_400_000;

export class TableLag {
  readonly #dependencies: MemberDependencies;
  /** The inputs of tables, each with its `gaps` at the last check. */
  readonly #inputs: Map<AssignedPartition, number>;
  #syncedAtMs: number;
  #isChecking = false;

  constructor(
    dependencies: MemberDependencies,
    { id, committed, state }: TaskStart,
    inputs: readonly AssignedPartition[],
  ) {
    const { plan, context } = dependencies;
    const tables = tableInputsOf(plan.subtopologies.find((one) => one.id === id.subtopology)!);
    this.#dependencies = dependencies;
    this.#inputs = new Map(inputs.filter(({ topic }) => tables.includes(topic)).map((one) => [one, one.gaps]));

    // A table that has no rows yet can only miss the tombstones of rows that it reads from now on.
    const own = committed.filter(({ topic }) => tables.includes(topic));
    const isNew = own.every(({ offset }) => offset === 0) || state?.offset === 0;
    const times = new Map(own.flatMap(({ metadata }) => readCommitMetadata(metadata).times));
    this.#syncedAtMs = findTime(times, NAME) ?? (isNew ? Math.floor(context.clock.nowMs()) : 0);
  }

  /**
   * Checks new gaps, and returns the entries for the commit metadata. `offsetOf` says how far each input is finished.
   */
  prepareCommit(offsetOf: (topic: string) => number): NamedTime[] {
    const { clock } = this.#dependencies.context;
    if (this.#inputs.size === 0) return [];
    for (const [assigned, gaps] of this.#inputs)
      if (assigned.gaps > gaps && !this.#isChecking) void this.#checkGap(assigned, assigned.gaps);

    const inputs = [...this.#inputs.keys()];
    if (!this.#isChecking && inputs.every(({ topic, highWatermark }) => offsetOf(topic) >= highWatermark)) {
      const ageMs = clock.monotonicMs() - Math.min(...inputs.map(({ respondedAtMs }) => respondedAtMs));
      this.#syncedAtMs = Math.max(this.#syncedAtMs, Math.floor(clock.nowMs() - ageMs));
    }
    return [[NAME, this.#syncedAtMs]];
  }

  async #checkGap(assigned: AssignedPartition, gaps: number): Promise<void> {
    const { topics, context, telemetry } = this.#dependencies;
    const nowMs = Math.floor(context.clock.nowMs());
    this.#isChecking = true;
    try {
      const reason = await explainGap(topics, assigned, nowMs - this.#syncedAtMs, DEFAULT_RETENTION_MS);
      this.#inputs.set(assigned, gaps);
      if (reason === undefined) return;
      this.#syncedAtMs = nowMs;
      telemetry.warn('TOMBSTONES_MISSED', `${reason}, so its table may keep deleted rows (reset the application)`);
    } catch {
      // The next commit checks the same gap again.
    } finally {
      this.#isChecking = false;
    }
  }
}
