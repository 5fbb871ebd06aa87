/**
 * Detects that ALTER TABLE has rewritten the rows of a table, for which PostgreSQL streams nothing. That hides the
 * values that `ALTER COLUMN … TYPE` computes, and all changes between `SET UNLOGGED` and `SET LOGGED`.
 *
 * A rewrite gives the table a new file, but so do VACUUM FULL and TRUNCATE, which lose nothing. They differ like this:
 *
 * - After VACUUM FULL, the rows keep their transaction IDs. After a rewrite, they have the ID of the transaction that
 *   has altered the catalog.
 * - A TRUNCATE followed by inserts looks like a rewrite, but appears in the stream. So unless a column has changed too,
 *   the decision waits until the stream has passed the new file.
 *
 * A partitioned table also gets new files with ATTACH PARTITION, which streams none of the partition's rows.
 */
import { getOrInsert } from '@skarab/base';
import type { Connection } from '../connection/connection.ts';
import { mayHaveRows } from '../connection/database-error.ts';
import { ownRowsOf } from '../connection/sql.ts';
import { idOf } from '../core/capture-filters.ts';
import { type Lsn, parseLsn } from '../core/lsn.ts';
import type { TableFacts, TableWatch } from '../core/table-watch.ts';
import type { ListedTable } from './catalog.ts';
import { WAL_END } from './slot.ts';

/** How many rows are asked for their transaction ID. */
const SAMPLED_ROWS = 1000;
const COLUMNS = `pg_attribute where attrelid = $1 and attnum > 0 and not attisdropped and attgenerated = ''`;
const FILES = 'pg_class where (oid = $1 or oid in (select indexrelid from pg_index where indrelid = $1))';

export class RewriteDetector {
  /** Returns the position up to which the stream has been read. */
  reached: () => Lsn = () => 0n;
  readonly #watch: TableWatch;
  /** The position that the stream must reach without a TRUNCATE, by table. */
  readonly #suspects = new Map<string, Lsn>();
  /** The tables that the stream has truncated since the current check began. */
  readonly #truncated = new Set<string>();

  constructor(watch: TableWatch) {
    this.#watch = watch;
  }

  /** Call this before a check reads the catalog. */
  begin(): void {
    this.#truncated.clear();
  }

  onTruncated(table: string): void {
    this.#truncated.add(table);
    this.#suspects.delete(table);
    this.#watch.forgetFiles(table);
  }

  /**
   * Records the gap if the table was rewritten since the last check.
   *
   * @throws the errors of `Connection`.
   */
  async inspect(table: ListedTable, facts: TableFacts, connection: Connection): Promise<void> {
    const id = idOf(table);
    const { hasNewFiles, hasNewColumns } = this.#watch.changesOf(facts);
    if (hasNewFiles === false) return;
    if (table.hasPartitions && (await gotRows(table, this.#watch.xmin!, connection)))
      this.#watch.onUnstreamed(id, 'attach');
    if (hasNewColumns) {
      if (await wasWrittenWith(COLUMNS, table, connection)) this.#watch.onUnstreamed(id, 'rewrite');
    } else if (hasNewFiles && !table.hasPartitions && (await wasWrittenWith(FILES, table, connection))) {
      const [end] = await connection.query(`select ${WAL_END}`);
      if (this.#truncated.has(id)) return;
      if (this.reached() < getOrInsert(this.#suspects, id, () => parseLsn(end![0]!))) return;
      this.#watch.onUnstreamed(id, 'rewrite');
    }
    this.#suspects.delete(id);
  }

  /** Returns the facts without the files if those must not be recorded yet. */
  settled(facts: TableFacts): TableFacts {
    const isOpen = this.#suspects.has(facts.table) || this.#truncated.has(facts.table);
    return isOpen ? { ...facts, files: undefined } : facts;
  }
}

/**
 * Whether rows of the table were written by the same transaction as one of these catalog rows. Unknown counts as yes.
 */
async function wasWrittenWith(catalogRows: string, table: ListedTable, connection: Connection): Promise<boolean> {
  const sample = `select xmin::text from ${ownRowsOf(table)} limit ${SAMPLED_ROWS}`;
  // The system column `ctid` keeps the ID of the transaction that has created the table, and may have filled it too.
  const creation = 'select xmin from pg_attribute where attrelid = $1 and attnum = -1';
  const sql = `select from ${catalogRows} and xmin <> (${creation}) and xmin::text in (${sample})`;
  return table.hidesRows || mayHaveRows(connection.query(sql, [table.id]));
}

/** Whether a partition that was attached by the transaction `xmin` or a later one has rows from before that. */
async function gotRows(table: ListedTable, xmin: number, connection: Connection): Promise<boolean> {
  const attached = await connection.query(
    `select pg_get_partition_constraintdef(inhrelid), xmin, cmin from pg_inherits
    where inhrelid in (select relid from pg_partition_tree($1::oid) where level > 0) and age(xmin) between 0 and age($2::xid)`,
    [table.id, xmin],
  );
  for (const [constraint, xid, command] of attached) {
    // The user may be allowed to read a partition only through its table. The constraint limits the scan to it.
    const sample = `select xmin as x, cmin as c from ${ownRowsOf(table)} where ${constraint ?? 'true'} limit ${SAMPLED_ROWS}`;
    const sql = `select from (${sample}) sample where age(x) > age($1::xid) or x = $1::xid and c::text::int8 < $2`;
    if (await mayHaveRows(connection.query(sql, [xid!, command!]))) return true;
  }
  return false;
}
