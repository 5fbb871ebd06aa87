/** Reads, creates and drops replication slots. */
import { RetriableError, sleep } from '@skarab/connector';
import type { Connection } from '../connection/connection.ts';
import { quoteIdentifier } from '../connection/sql.ts';
import { type Lsn, parseLsn } from '../core/lsn.ts';
import type { SlotState, WalIdentity } from '../core/start-plan.ts';
import type { SourceContext } from './connections.ts';

export interface Slot extends SlotState {
  /** The PID of the backend that is using the slot, or null if it is idle. */
  readonly activePid: number | null;
  readonly isFailover: boolean;
  /** The size of the WAL that the database retains for the slot. */
  readonly retainedBytes: number;
  /** The size of the WAL after the slot's confirmed LSN. */
  readonly lagBytes: number;
  /**
   * How much more WAL can be written until `max_slot_wal_keep_size` invalidates the slot, or null without that limit.
   */
  readonly safeBytes: number | null;
}

/**
 * A new slot's starting LSN, and the name of its exported snapshot. The snapshot sees exactly the transactions that
 * committed before the LSN.
 */
export interface ExportedSnapshot {
  readonly lsn: Lsn;
  readonly name: string;
}

/** An SQL expression for the highest LSN that a stream can currently reach, on a primary or a standby. */
export const WAL_END =
  'case when pg_is_in_recovery() then pg_last_wal_replay_lsn() else pg_current_wal_flush_lsn() end';

const POLL_INTERVAL_MS = 200;
/**
 * The number of attempts after which a warning says that the slot is still in use. A previous task's connection has
 * usually closed by then.
 */
const WARNING_ATTEMPT = 5;

/** A row of `pg_replication_slots`. It is read as JSON, because the columns differ between PostgreSQL versions. */
interface SlotRow extends Pick<Slot, 'plugin' | 'database' | 'retainedBytes' | 'lagBytes'> {
  readonly active_pid: number | null;
  readonly confirmed_flush_lsn: string | null;
  readonly wal_status?: string;
  readonly safe_wal_size?: number | null;
  readonly conflicting?: boolean | null;
  readonly invalidation_reason?: string | null;
  readonly failover?: boolean;
}

export async function readSlot(connection: Connection, name: string): Promise<Slot | undefined> {
  const [row] = await connection.objects<SlotRow>(
    `select *, coalesce(${WAL_END} - restart_lsn, 0) as "retainedBytes", coalesce(${WAL_END} - confirmed_flush_lsn, 0) as "lagBytes"
     from pg_replication_slots where slot_name = $1`,
    [name],
  );

  return (
    row && {
      plugin: row.plugin,
      database: row.database,
      confirmedLsn: parseLsn(row.confirmed_flush_lsn ?? '0/0'),
      isLost: row.wal_status === 'lost' || row.conflicting === true || row.invalidation_reason != null,
      activePid: row.active_pid,
      isFailover: row.failover === true,
      retainedBytes: row.retainedBytes,
      lagBytes: row.lagBytes,
      safeBytes: row.safe_wal_size ?? null,
    }
  );
}

/**
 * Waits until no connection is using the slot, and returns it. A previous task's connection can outlive that task.
 *
 * @throws RetriableError if the wait times out.
 */
export async function readIdleSlot(
  connection: Connection,
  { settings, clock, logger, signal }: SourceContext,
): Promise<Slot | undefined> {
  const name = settings['slot.name'];
  const deadlineMs = clock.monotonicMs() + settings['slot.max.retries'] * settings['slot.retry.delay.ms'];

  for (let attempt = 0; ; attempt++) {
    const slot = await readSlot(connection, name);
    if (slot?.activePid == null) return slot;
    if (clock.monotonicMs() >= deadlineMs)
      throw new RetriableError(
        `The slot ${name} is in use by the database's process ${slot.activePid}. If that is another connector, give each its own slot.name.`,
      );

    if (attempt === WARNING_ATTEMPT)
      logger.warn(
        { slot: name, pid: slot.activePid },
        'waiting until another session releases the slot; if that is another connector, give each its own slot.name',
      );

    await sleep(clock, POLL_INTERVAL_MS, signal);
  }
}

/**
 * Creates a slot. The command waits for running transactions to end, but does not block them. The exported snapshot is
 * valid only until the next command on the replication connection. A temporary slot is dropped when that connection
 * closes.
 */
export async function createSlot(
  replication: Connection,
  name: string,
  kind: 'permanent' | 'failover' | 'temporary',
): Promise<ExportedSnapshot> {
  const definition = {
    permanent: 'LOGICAL pgoutput EXPORT_SNAPSHOT',
    failover: `LOGICAL pgoutput (SNAPSHOT 'export', FAILOVER true)`,
    temporary: 'TEMPORARY LOGICAL pgoutput EXPORT_SNAPSHOT',
  }[kind];
  const [row] = await replication.query(`CREATE_REPLICATION_SLOT ${quoteIdentifier(name)} ${definition}`);
  return { lsn: parseLsn(row![1]!), name: row![2]! };
}

export async function dropSlot(replication: Connection, name: string): Promise<void> {
  await replication.query(`DROP_REPLICATION_SLOT ${quoteIdentifier(name)} WAIT`);
}

export async function identifyWal(replication: Connection): Promise<WalIdentity> {
  const [system] = await replication.query('IDENTIFY_SYSTEM');
  const timeline = Number(system![1]);
  const [history] = timeline === 1 ? [] : await replication.query(`TIMELINE_HISTORY ${timeline}`);
  const lines = (history?.[1] ?? '').matchAll(/^(\d+)\s+(\w+\/\w+)/gm);
  return { systemId: system![0]!, timeline, forks: new Map(lines.map(([, id, lsn]) => [Number(id), parseLsn(lsn!)])) };
}
