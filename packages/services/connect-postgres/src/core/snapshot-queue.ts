/**
 * The pending snapshots and their progress. All of this state is stored in the source offset, so it survives a restart.
 */
import { PermanentError, type SourceKey } from '@skarab/connector';
import { SNAPSHOT_RUNNING } from './offset.ts';
import type { SortKey } from './row-order.ts';
import type { SnapshotRequest } from './signal.ts';

/** The values of the columns by which an incremental snapshot splits a table into chunks. */
export type PageKey = readonly string[];

/** The progress of an initial or blocking snapshot. Tables are identified by OID. */
export interface SnapshotProgress {
  readonly finished: readonly number[];
  /** The last delivered row of the table in progress, with the signature of its `RowOrder`. */
  readonly last?: { readonly tableId: number; readonly order: string; readonly key: SortKey } | undefined;
}

const COLLECTIONS = 'incremental_snapshot_collections';

/**
 * Converts a request to Debezium's offset format. Only the table list is compatible, because Debezium stores its
 * progress as serialized Java objects. After a switch to or from Debezium, the snapshot of the current table therefore
 * starts again.
 */
const toDebezium = ({ table, filter, surrogateKey }: SnapshotRequest) => ({
  [`${COLLECTIONS}_id`]: table,
  [`${COLLECTIONS}_additional_condition`]: filter,
  [`${COLLECTIONS}_surrogate_key`]: surrogateKey,
});

const fromDebezium = (entry: Record<string, string | null>): SnapshotRequest => ({
  table: String(entry[`${COLLECTIONS}_id`]).replaceAll('"', ''),
  filter: entry[`${COLLECTIONS}_additional_condition`] || null,
  surrogateKey: entry[`${COLLECTIONS}_surrogate_key`] || null,
});

function listIn<Item>(offset: SourceKey, name: string): Item[] | undefined {
  if (offset[name] == null) return undefined;
  try {
    return [...JSON.parse(String(offset[name]))];
  } catch {
    throw new PermanentError(`The field ${name} of the offset must be a string with a JSON array`);
  }
}

export class SnapshotQueue {
  /** Whether the initial snapshot is still unfinished. */
  isInitialPending = false;
  /** The tables of the pending blocking snapshot, during which streaming pauses. */
  blocking: readonly SnapshotRequest[];
  /**
   * The progress of the initial or blocking snapshot. It is tracked only with exactly-once. Debezium ignores it, and
   * restarts the snapshot.
   */
  progress: SnapshotProgress | undefined;
  isPaused: boolean;
  /**
   * The key of the last row that the incremental snapshot has delivered. `lastKey` is the table's highest key when the
   * snapshot began.
   */
  afterKey: PageKey | undefined;
  lastKey: PageKey | undefined;
  /**
   * The offset of the next record to read from the signal topic. It is kept here until the signal consumer has
   * committed it.
   */
  signalOffset: number | undefined;
  #incremental: readonly SnapshotRequest[] = [];
  #incrementalText = '';

  /**
   * Restores the queue from a stored source offset.
   *
   * @throws PermanentError if that is malformed.
   */
  constructor(offset: SourceKey = {}) {
    this.blocking = listIn<SnapshotRequest>(offset, 'blocking_snapshot_tables') ?? [];
    this.#replace((listIn<Record<string, string | null>>(offset, COLLECTIONS) ?? []).map(fromDebezium));
    const finished = listIn<number>(offset, 'snapshot_finished_tables');
    const [tableId, order, ...key] = listIn<string>(offset, 'snapshot_last_row') ?? [];
    this.progress = finished && {
      finished,
      last: order === undefined ? undefined : { tableId: Number(tableId), order, key },
    };
    this.signalOffset = Number.isInteger(offset['signal_offset']) ? (offset['signal_offset'] as number) : undefined;
    this.isPaused = offset['incremental_snapshot_paused'] === true;
    this.afterKey = listIn(offset, 'incremental_snapshot_after_key');
    this.lastKey = listIn(offset, 'incremental_snapshot_last_key');
  }

  /** The table that the incremental snapshot is currently reading, if any. */
  get current(): SnapshotRequest | undefined {
    return this.#incremental[0];
  }

  get length(): number {
    return this.#incremental.length;
  }

  /** Whether a snapshot has yet to deliver rows of this table. */
  awaits(table: string): boolean {
    const isOfTable = (request: SnapshotRequest): boolean => request.table === table;
    return this.isInitialPending || this.blocking.some(isOfTable) || this.#incremental.some(isOfTable);
  }

  /** Starts a new blocking snapshot of these tables. It replaces any pending blocking snapshot. */
  block(requests: readonly SnapshotRequest[]): void {
    this.blocking = requests;
    if (!this.isInitialPending) this.progress = undefined;
  }

  /**
   * Marks the running snapshot as finished: the initial snapshot if it is pending, and otherwise the blocking snapshot.
   */
  endSnapshot(): void {
    if (!this.isInitialPending) this.blocking = [];
    this.isInitialPending = false;
    this.progress = undefined;
  }

  /** Queues incremental snapshots. Duplicates of waiting requests are dropped, which keeps the queue bounded. */
  add(requests: readonly SnapshotRequest[]): void {
    const waiting = new Set(this.#incremental.slice(1).map((request) => JSON.stringify(request)));
    this.#replace([...this.#incremental, ...requests.filter((request) => !waiting.has(JSON.stringify(request)))]);
  }

  stop(tables: readonly string[] | 'all'): void {
    this.#replace(this.#incremental.filter(({ table }) => tables !== 'all' && !tables.includes(table)));
  }

  endCurrent(): void {
    this.#replace(this.#incremental.slice(1));
  }

  /** Returns the queue's state as source offset fields, or undefined if nothing is pending. */
  offsetFields(): SourceKey | undefined {
    const last = this.progress?.last;
    const fields = {
      ...(this.isInitialPending && SNAPSHOT_RUNNING),
      ...(this.progress && { snapshot_finished_tables: JSON.stringify(this.progress.finished) }),
      ...(last && { snapshot_last_row: JSON.stringify([last.tableId, last.order, ...last.key]) }),
      ...(this.blocking.length > 0 && { blocking_snapshot_tables: JSON.stringify(this.blocking) }),
      ...(this.current && { [COLLECTIONS]: this.#incrementalText }),
      ...(this.afterKey && { incremental_snapshot_after_key: JSON.stringify(this.afterKey) }),
      ...(this.lastKey && { incremental_snapshot_last_key: JSON.stringify(this.lastKey) }),
      ...(this.isPaused && { incremental_snapshot_paused: true }),
      ...(this.signalOffset !== undefined && { signal_offset: this.signalOffset }),
    };
    return Object.keys(fields).length === 0 ? undefined : fields;
  }

  #replace(requests: readonly SnapshotRequest[]): void {
    if (requests[0] !== this.current) this.afterKey = this.lastKey = undefined;
    if (requests.length === 0) this.isPaused = false;
    this.#incremental = requests;
    this.#incrementalText = JSON.stringify(requests.map(toDebezium));
  }
}
