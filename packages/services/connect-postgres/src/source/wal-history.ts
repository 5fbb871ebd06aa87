/**
 * Detects a database that was restored from a disk snapshot. It keeps its system ID, its timeline and its slot, and its
 * new WAL soon passes the stored offset. Streaming from there would skip changes. For example:
 *
 * 1. The snapshot is taken while the slot is at 100.
 * 2. The connector streams transactions that end at 120 and 150, and stores the offset 160.
 * 3. The database is restored. It commits a transaction at 140, and its WAL grows to 200.
 *
 * The slot is back at 100, but an ordinary restart can also move it back. So the task decodes the WAL from 100 to 160
 * again, and expects the last transaction to end at 150.
 */
import type { Connection } from '../connection/connection.ts';
import { DatabaseError } from '../connection/database-error.ts';
import { quoteLiteral } from '../connection/sql.ts';
import { formatLsn, parseLsn } from '../core/lsn.ts';
import type { StoredOffset } from '../core/offset.ts';
import { confirmsOffsets } from '../core/settings.ts';
import type { SlotState } from '../core/start-plan.ts';
import type { SourceContext } from './connections.ts';
import { pluginOptions } from './replication-stream.ts';

/**
 * Returns whether the WAL between the slot and the offset is not the one that the connector has streamed.
 *
 * @throws RetriableError if the database is unavailable.
 */
export async function hasDiverged(
  connection: Connection,
  { settings, logger }: SourceContext,
  { lsn, lastCommit }: StoredOffset,
  slot: SlotState,
): Promise<boolean> {
  // If the connector does not confirm its offsets, the slot can be any distance behind.
  if (lastCommit === undefined || slot.isLost || slot.confirmedLsn >= lsn || !confirmsOffsets(settings)) return false;
  const [version] = await connection.query('show server_version_num');
  const options = pluginOptions(settings, Number(version![0])).flat().map(quoteLiteral);

  try {
    const [last] = await connection.query(
      `select lsn from pg_logical_slot_peek_binary_changes($1, $2, null, ${options})
      where lsn <= $2 and get_byte(data, 0) = ascii('C') order by lsn desc limit 1`,
      [settings['slot.name'], formatLsn(lsn)],
    );
    return last === undefined ? lastCommit > slot.confirmedLsn : parseLsn(last[0]!) !== lastCommit;
  } catch (error) {
    if (!(error instanceof DatabaseError)) throw error;
    logger.warn({}, `cannot check that the database has not been restored: ${error.message}`);
    return false;
  }
}
