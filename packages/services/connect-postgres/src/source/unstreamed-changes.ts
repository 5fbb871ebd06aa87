/**
 * Finds the changes of a table's rows for which PostgreSQL streams nothing, from the changes of the table's files.
 *
 * - ALTER TABLE can rewrite the rows. That hides the values that `ALTER COLUMN … TYPE` computes, and all changes
 *   between `SET UNLOGGED` and `SET LOGGED`.
 * - A partition can be attached with its rows, or be detached, dropped or truncated.
 *
 * A rewrite gives a table a new file, but so do VACUUM FULL and TRUNCATE. The system columns of the rows tell them
 * apart:
 *
 * | Statement | The rows were written |
 * | --- | --- |
 * | VACUUM FULL | by earlier transactions than the one that has recorded the file in `pg_class` |
 * | ALTER TABLE | by that transaction, in the same or an earlier command |
 * | TRUNCATE | after that command, if there are any |
 */
import type { Connection } from '../connection/connection.ts';
import { mayHaveRows } from '../connection/database-error.ts';
import { ownRowsOf } from '../connection/sql.ts';
import type { TableChanges, UnstreamedChange } from '../core/table-watch.ts';
import type { ListedTable } from './catalog.ts';

/** How many rows of a file are asked for their transaction ID. */
const SAMPLED_ROWS = 1000;

// In the following fragments, $1 is the OID of a table or partition.
/** The system column `ctid` keeps the ID of the transaction that has created the table, and may have filled it too. */
const CREATION = 'select xmin from pg_attribute where attrelid = $1 and attnum = -1';
const COLUMNS = 'select xmin from pg_attribute where attrelid = $1 and attnum > 0 and not attisdropped';
/** The transactions and commands that have recorded the table's files. That of a new index says nothing about them. */
const FILES = `select xmin as x, cmin::text::int8 as c from pg_class own where oid = $1
  or oid in (select indexrelid from pg_index where indrelid = $1 and xmin <> own.xmin)`;

/** @throws the errors of `Connection`. */
export async function* findUnstreamedChanges(
  table: ListedTable,
  { movedIds, hasMovedAll, hasLostPartition, hasNewPartition, hasNewColumns, sinceXid }: TableChanges,
  connection: Connection,
): AsyncGenerator<UnstreamedChange> {
  if (hasLostPartition) yield 'removal';
  if (hasNewPartition && (await gotRows(table, sinceXid, connection))) yield 'attach';

  for (const id of movedIds) {
    const sample = await sampleOf(table, id, connection);
    // If the rows cannot be seen, the worst case applies.
    const holds = async (sql: string): Promise<boolean> =>
      table.hidesRows || mayHaveRows(connection.query(`with sample as (${sample}), files as (${FILES}) ${sql}`, [id]));

    if ((await holds(REWRITTEN)) || (hasNewColumns && (await holds(CONVERTED)))) yield 'rewrite';
    // The stream has a TRUNCATE of the whole table.
    else if (!hasMovedAll && (await holds(TRUNCATED))) yield 'removal';
  }
}

/**
 * A generated column is computed by a rewrite, but is not streamed. A row's `cmin` is overwritten by an attempt to
 * change the row, so the rows without an `xmax` count first.
 */
const REWRITTEN = `select from sample group by x having x <> (${CREATION}) and x not in (${COLUMNS} and attgenerated <> '')
  and coalesce(min(c) filter (where is_untouched), min(c)) <= (select min(c) from files where files.x = sample.x)`;
/** Finds a new type of a column even if VACUUM FULL has replaced the file again. */
const CONVERTED = `select from sample where x <> (${CREATION}) and x in (${COLUMNS} and attgenerated = '') limit 1`;
/**
 * VACUUM FULL leaves no older rows in an empty table either, but it counts them, while TRUNCATE forgets their number.
 */
const TRUNCATED = `select from pg_class where oid = $1 and reltuples <> 0
  and not exists (select from sample where age(x) not between 0 and (select max(age(x)) from files))`;

/** Returns the query for the system columns of some rows. `id` is the OID of the table, or of one of its partitions. */
async function sampleOf(table: ListedTable, id: number, connection: Connection): Promise<string> {
  // The user may be allowed to read a partition only through its table. The constraint limits the scan to it.
  const [constraint] = await connection.query('select pg_get_partition_constraintdef($1::oid)', [id]);
  return `select xmin as x, cmin::text::int8 as c, xmax = 0 as is_untouched from ${ownRowsOf(table)}
    where ${constraint![0] ?? 'true'} limit ${SAMPLED_ROWS}`;
}

/** Whether a partition that was attached by the transaction `sinceXid` or a later one has rows from before that. */
async function gotRows(table: ListedTable, sinceXid: number, connection: Connection): Promise<boolean> {
  const attached = await connection.query(
    `select inhrelid::int8, xmin, cmin from pg_inherits
    where inhrelid in (select relid from pg_partition_tree($1::oid) where level > 0) and age(xmin) between 0 and age($2::xid)`,
    [table.id, sinceXid],
  );
  for (const [id, xid, command] of attached) {
    const sample = await sampleOf(table, Number(id), connection);
    const sql = `select from (${sample}) sample where age(x) > age($1::xid) or x = $1::xid and c < $2`;
    if (await mayHaveRows(connection.query(sql, [xid!, command!]))) return true;
  }
  return false;
}
