/**
 * A simulated database with a few tables of numbered rows, and a source connector that reads it. Like a PostgreSQL
 * replication slot, the database discards rows once a task has confirmed them.
 */
import { sleep } from '@skarab/base';
import {
  defineSource,
  type PluginSettings,
  RetriableError,
  type SourceConnector,
  type SourceItem,
  type SourceTask,
  type SourceTaskContext,
} from '@skarab/connector';
import type { Simulation } from '../cluster/simulation.ts';
import type { SimProcess } from '../world/sim-process.ts';
import type { RunningJobs } from './running-jobs.ts';

export const ROWS_TOPIC = 'rows';
export const ROWS_PARTITIONS = 2;
export const SOURCE_CLASS = 'sim.DatabaseSource';

const TABLES = 4;
const MAX_INSERT_PAUSE_MS = 100;
const MAX_POLL_MS = 200;
const MAX_BATCH_LENGTH = 8;

export interface Table {
  readonly id: number;
  /** The topic partition that receives this table's rows. Each record has the form `TABLE:ROW`. */
  readonly partition: number;
  /** Rows are numbered from 1. */
  rows: number;
  /** For each confirmed row, the high watermark that the partition had when the row was confirmed. */
  readonly confirmed: number[];
}

type Context = SourceTaskContext<PluginSettings>;

export class Database {
  readonly tables: readonly Table[] = Array.from({ length: TABLES }, (_, id) => {
    return { id, partition: id % ROWS_PARTITIONS, rows: 0, confirmed: [] };
  });
  readonly #simulation: Simulation;
  /** The number of database crashes so far. A connection ends when this number changes. */
  #crashes = 0;
  #downUntilMs = 0;
  #isInserting = true;

  constructor(simulation: Simulation) {
    this.#simulation = simulation;
  }

  get isDrained(): boolean {
    return this.tables.every(({ rows, confirmed }) => confirmed.length === rows);
  }

  /** Inserts rows until `stopInserts`. */
  insert(): void {
    const { clock, random } = this.#simulation;
    if (!this.#isInserting) return;
    this.tables[random.int(TABLES)]!.rows += 1 + random.int(3);
    clock.after(random.int(MAX_INSERT_PAUSE_MS), () => this.insert());
  }

  stopInserts(): void {
    this.#isInserting = false;
  }

  crash(downMs: number): void {
    this.#crashes++;
    this.#downUntilMs = this.#simulation.clock.monotonicMs() + downMs;
  }

  /** Returns the plugin for one process. */
  plugin(process: SimProcess, jobs: RunningJobs): SourceConnector {
    return defineSource({
      className: SOURCE_CLASS,
      settings: {},
      isExactlyOnce: () => true,
      definesTransactions: () => true,
      tasks: (context, count) => jobs.tasks(process, context, count),
      start: async (context) => ({ ...(await this.#connect(process, context)), close: jobs.add(process, context) }),
    });
  }

  async #connect(process: SimProcess, context: Context): Promise<SourceTask> {
    const tables = this.tables.filter(({ id }) => id % Number(context.properties['tasks.max']) === context.taskId);
    const stored = await context.storedOffsets(tables.map(({ id }) => ({ table: id })));
    const crashes = this.#crashes;

    const check = (): void => {
      if (!process.isAlive || crashes !== this.#crashes || context.clock.monotonicMs() < this.#downUntilMs)
        throw new RetriableError('the database is unavailable');
    };

    check();
    const positions = new Map(tables.map((table, i) => [table, Number(stored[i]?.['row'] ?? 0)]));
    for (const [table, row] of positions) this.#confirm(table, row);

    return {
      batches: () => read(context, positions, check),
      onCommitted: (committed) => {
        process.takeStep({ change: 'a confirmation', isDone: false });
        check();
        for (const { sourcePartition, sourceOffset } of committed)
          this.#confirm(this.tables[Number(sourcePartition['table'])]!, Number(sourceOffset['row']));
        process.takeStep({ change: 'a confirmation', isDone: true });
        check();
      },
    };
  }

  #confirm({ partition, confirmed }: Table, row: number): void {
    while (confirmed.length < row) confirmed.push(this.#simulation.invariants.highWatermarkOf(ROWS_TOPIC, partition));
  }
}

/**
 * Reads the rows of the tables. If the connector defines the transaction boundaries, a transaction spans several
 * batches. Some transactions are aborted, and their rows are read again.
 */
async function* read(context: Context, positions: Map<Table, number>, check: () => void): AsyncIterable<SourceItem[]> {
  const { clock, random, signal, properties, isExactlyOnce } = context;
  const endsTransactions = isExactlyOnce && properties['transaction.boundary'] === 'connector';
  let committed = new Map(positions);

  while (!signal.aborted) {
    await sleep(clock, random.int(MAX_POLL_MS), signal);
    check();
    const batch: SourceItem[] = [];
    for (const [table, position] of positions) {
      // An exactly-once task relies only on its stored offset, so that a stale offset shows up as a duplicate row.
      const from = isExactlyOnce ? position : Math.max(position, table.confirmed.length);
      const to = Math.min(table.rows, from + MAX_BATCH_LENGTH);
      batch.push(...itemsOf(table, from, to, random.int(2) === 0));
      positions.set(table, to);
    }

    if (endsTransactions && random.int(2) === 0) {
      const isCommit = random.int(5) > 0;
      batch.push({ transaction: isCommit ? 'commit' : 'abort' });
      if (isCommit) committed = new Map(positions);
      else for (const [table, row] of committed) positions.set(table, row);
    }

    if (batch.length > 0) yield batch;
    if (random.int(20) === 0) context.requestCommit();
  }
}

/**
 * Returns the rows after `from`. Either each row carries its own source position, or a single position follows all
 * rows.
 */
function itemsOf({ id, partition }: Table, from: number, to: number, hasOwnPositions: boolean): SourceItem[] {
  const sourcePartition = { table: id };
  const items: SourceItem[] = [];
  for (let row = from + 1; row <= to; row++) {
    const record = { topic: ROWS_TOPIC, partition, value: `${id}:${row}`, sourcePartition };
    items.push(hasOwnPositions ? { ...record, sourceOffset: { row } } : record);
  }
  if (!hasOwnPositions && to > from) items.push({ sourcePartition, sourceOffset: { row: to } });
  return items;
}
