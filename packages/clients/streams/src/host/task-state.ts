/** The stores of one task or global table, with their database and their positions in the changelogs. */
import { getOrInsert, type Uuid } from '@skarab/base';
import { CachedStore, type Table } from '../core/runtime/cached-store.ts';
import type { StateCache } from '../core/runtime/state-cache.ts';
import type { StorePlan } from '../core/topology/plan.ts';
import { CorruptedStateError, type Database } from '../engines/engine.ts';

/** The offset up to which a store's committed state reflects one changelog partition. */
export interface Checkpoint {
  readonly partition: number;
  /** The ID of the changelog topic, or undefined until the store has been restored for the first time. */
  topicId: Uuid | undefined;
  offset: number;
  /** Whether the record at `offset` is the commit marker of the store's last transaction. */
  isAtMarker?: boolean;
  /** A wall-clock time before which the store lacks no record of the partition. */
  syncedAtMs?: number;
  /** The last times in the changelog before `offset`; see `SavedTimes`. */
  times?: string | undefined;
  /** Whether the store was restored from a log whose start had been deleted, and no task has run with it since. */
  lacksStart?: boolean;
}

export interface StoreState {
  readonly plan: StorePlan;
  readonly table: string;
  readonly bytes: CachedStore;
  readonly checkpoints: Map<number, Checkpoint>;
  /** The number of changelog offsets that were left to read at the last fetch, or undefined if that is unknown. */
  lag: number | undefined;
}

/**
 * Returns the database table name for a store. The name includes the layout, so a changed layout forces a restoration.
 *
 * If the store has no changelog, the name also includes the random string `unique`. Such a store therefore always
 * starts empty.
 */
export function tableOf({ name, layout, changelog }: StorePlan, unique: string): string {
  return `${name} ${changelog ?? unique} ${JSON.stringify(layout)}`;
}

export function checkpointOf({ checkpoints }: StoreState, partition: number): Checkpoint {
  return getOrInsert(checkpoints, partition, () => ({ partition, topicId: undefined, offset: 0 }));
}

function parseCheckpoints(text: string): Map<number, Checkpoint> {
  try {
    return new Map((JSON.parse(text || '[]') as Checkpoint[]).map((one) => [one.partition, one]));
  } catch (error) {
    throw new CorruptedStateError('a checkpoint of the local state cannot be read', error);
  }
}

export class TaskState {
  readonly name: string;
  readonly stores: Map<string, StoreState> = new Map();
  /**
   * The error that made this state unusable. Nothing may be committed while it is set, even if user code has caught the
   * error.
   */
  failure: Error | undefined;
  /** The time of the oldest commit whose changes are still waiting for a disk write to start. */
  changedAtMs: number | undefined;
  readonly #database: Database;
  #written: Promise<void> = Promise.resolve();

  /** Opens the stores. If the database throws an error, this closes the database and rethrows the error. */
  constructor(name: string, database: Database, tables: ReadonlyMap<string, StorePlan>, cache: StateCache) {
    this.name = name;
    this.#database = database;
    try {
      for (const [table, plan] of tables) {
        const checkpoints = parseCheckpoints(database.checkpoints.get(table) ?? '');
        const bytes = new CachedStore(this.#watched(database.table(table)), cache);
        this.stores.set(plan.name, { plan, table, bytes, checkpoints, lag: undefined });
      }
    } catch (error) {
      this.close();
      throw error;
    }
  }

  /** The stores that have a changelog, or a source topic that serves as one. */
  get logged(): StoreState[] {
    return [...this.stores.values()].filter(({ plan }) => plan.changelog !== undefined);
  }

  /** The sum of the changelog offsets that the stores have reached. */
  get offset(): number {
    const all = [...this.stores.values()].flatMap(({ checkpoints }) => [...checkpoints.values()]);
    return all.reduce((sum, { offset }) => sum + offset, 0);
  }

  /** How many offsets of their changelogs the stores lack. Infinity if that is not known for all of them. */
  get lag(): number {
    return this.logged.reduce((sum, store) => sum + (store.lag ?? Number.POSITIVE_INFINITY), 0);
  }

  get unwrittenBytes(): number {
    let size = 0;
    for (const { bytes } of this.stores.values()) size += bytes.unwrittenBytes;
    return size;
  }

  /**
   * Marks the changes of all stores as committed. The caller must update the checkpoints just before this call, with no
   * `await` in between.
   */
  commit(nowMs: number): void {
    for (const { bytes } of this.stores.values()) bytes.commit();
    this.changedAtMs ??= nowMs;
  }

  abort(): void {
    for (const { bytes } of this.stores.values()) bytes.abort();
  }

  /**
   * Writes the committed changes and their checkpoints to disk, once earlier writes have finished. It never rejects; on
   * an error, it sets `failure`.
   *
   * Code path: streams-record, step 8 — hands the committed changes and their offsets to the engine, every ten seconds
   * or when memory is short.
   */
  write(): Promise<void> {
    this.#written = this.#written.then(async () => {
      if (this.changedAtMs === undefined || this.failure !== undefined) return;
      this.changedAtMs = undefined;
      const stores = [...this.stores.values()];
      const writes = stores.map(({ table, bytes, checkpoints }) => ({
        table,
        changes: bytes.takeUnwritten(),
        checkpoint: JSON.stringify([...checkpoints.values()]),
      }));
      try {
        await this.#database.write(writes);
        for (const { bytes } of stores) bytes.onWritten();
      } catch (error) {
        this.failure ??= error as Error;
      }
    });
    return this.#written;
  }

  close(): void {
    for (const { bytes } of this.stores.values()) bytes.close();
    this.#database.close();
  }

  #watched(table: Table): Table {
    const watching = <Result>(read: () => Result): Result => {
      try {
        return read();
      } catch (error) {
        this.failure ??= error as Error;
        throw error;
      }
    };
    return {
      get: (key) => watching(() => table.get(key)),
      range: (from, to, reverse, limit) => watching(() => table.range(from, to, reverse, limit)),
    };
  }
}
