/**
 * Runs compaction and snapshot expiry in the background, for one table at a time.
 *
 * The task that made a table's last commit maintains it. No lock is needed: each step is an ordinary commit, so two
 * tasks at once only waste work.
 */
import { getOrInsert, sleep } from '@skarab/base';
import type { TopicPartition } from '@skarab/connector';
import { MAINTAINED } from '../core/table-properties.ts';
import type { Context } from '../iceberg-settings.ts';
import { ObsoleteError, type Table } from '../table/table.ts';
import type { TableView } from '../table/table-view.ts';
import { compact, planRound } from './compaction.ts';
import { expireSnapshots } from './expiry.ts';

interface MaintenanceDependencies {
  tables(): Table[];
  owns(partition: TopicPartition): boolean;
  /** Called after tables have been loaded again. */
  onChecked(): void;
}

interface Schedule {
  /** Whether the table needs a round now, whichever task has made its last commit. */
  isDue: boolean;
  checkAtMs: number;
  /** The table's next sequence number when compaction last found nothing to do. */
  compactAt?: number;
  problem?: string | undefined;
}

const CHECK_INTERVAL_MS = 60_000;
const COMMITS_PER_ROUND = 10;

export class Maintenance {
  readonly #context: Context;
  readonly #dependencies: MaintenanceDependencies;
  readonly #schedules = new WeakMap<Table, Schedule>();
  readonly #counts = { files: 0, snapshots: 0 };
  readonly #running: Promise<void>;
  #wake = new AbortController();
  #isBusy = false;
  #isStopped = false;

  constructor(context: Context, dependencies: MaintenanceDependencies) {
    const { metrics } = context;
    this.#context = context;
    this.#dependencies = dependencies;
    this.#running = this.#run();
    metrics.counter('iceberg_sink_compacted_files_total', 'Data files that were rewritten.', () => this.#counts.files);
    metrics.counter(
      'iceberg_sink_expired_snapshots_total',
      'Snapshots that were expired.',
      () => this.#counts.snapshots,
    );
    metrics.gauge('iceberg_sink_maintenance_active', '1 while the task maintains tables.', () =>
      Number(this.#isBusy || this.#wake.signal.aborted),
    );
  }

  onCommitted(table: Table, hasNewColumns: boolean): void {
    const count = table.view?.offsets.commitCount;
    if (!hasNewColumns && (count ?? 0) % COMMITS_PER_ROUND !== 0) return;
    this.#scheduleOf(table).isDue = true;
    this.wake();
  }

  wake(): void {
    this.#wake.abort(null);
  }

  /** A round in progress ends when the task's signal aborts. */
  stop(): Promise<void> {
    this.#isStopped = true;
    this.wake();
    return this.#running;
  }

  async #run(): Promise<void> {
    for (;;) {
      await sleep(this.#context.clock, CHECK_INTERVAL_MS, this.#wake.signal);
      if (this.#isStopped) return;
      [this.#wake, this.#isBusy] = [new AbortController(), true];
      for (const table of this.#dependencies.tables()) if (!this.#isStopped) await this.#check(table);
      this.#dependencies.onChecked();
      this.#isBusy = false;
    }
  }

  /** Never rejects: records keep flowing, and the status shows the error. */
  async #check(table: Table): Promise<void> {
    const { clock, logger, signal } = this.#context;
    const schedule = this.#scheduleOf(table);
    const { isDue } = schedule;
    if (!isDue && clock.monotonicMs() < schedule.checkAtMs) return;
    [schedule.isDue, schedule.checkAtMs] = [false, clock.monotonicMs() + CHECK_INTERVAL_MS / 2];

    try {
      const view = await table.refresh();
      const last = view?.offsets.positions.at(-1);
      if (last !== undefined && (isDue || this.#dependencies.owns(last)) && (await this.#runRound(table, view!))) {
        schedule.isDue = true;
        this.wake();
      } else this.#report(table, undefined);
    } catch (error) {
      if (error instanceof ObsoleteError || signal.aborted) return;
      const { message } = error as Error;
      logger.warn({ table: table.name, error: message }, 'table maintenance has failed, and will be retried');
      this.#report(table, `The maintenance of ${table.name} has failed: ${message}`);
    }
  }

  /** Returns whether there may be more to do. Backfills run even without maintenance, because the rows need them. */
  async #runRound(table: Table, view: TableView): Promise<boolean> {
    const isEnabled =
      this.#context.settings['iceberg.tables.maintenance-enabled'] ?? view.properties[MAINTAINED] === 'true';
    const expired = isEnabled ? await expireSnapshots(table, view) : 0;
    this.#counts.snapshots += expired;

    const schedule = this.#scheduleOf(table);
    const round = schedule.compactAt === view.nextSequenceNumber ? undefined : await planRound(view, isEnabled);
    if (round === undefined) {
      schedule.compactAt = view.nextSequenceNumber;
      return expired > 0;
    }

    const { backfillCount: count } = round;
    this.#report(
      table,
      count === 0
        ? undefined
        : `A new column of ${table.name} is null in ${count} files, until they have been rewritten.`,
    );
    this.#counts.files += await compact(table, view, round.groups);
    return true;
  }

  #report(table: Table, problem: string | undefined): void {
    if (this.#scheduleOf(table).problem === problem) return;
    this.#scheduleOf(table).problem = problem;
    const problems = this.#dependencies.tables().flatMap((one) => this.#scheduleOf(one).problem ?? []);
    this.#context.reportStall('maintenance', problems.join('\n') || undefined);
  }

  #scheduleOf(table: Table): Schedule {
    return getOrInsert(this.#schedules, table, () => ({ isDue: false, checkAtMs: Number.NEGATIVE_INFINITY }));
  }
}
