/** Decides how a task starts, from its stored offset and the state of its slot. */
import { PermanentError } from '@skarab/connector';
import { formatLsn, type Lsn } from './lsn.ts';
import type { StoredOffset } from './offset.ts';
import type { SourceSettings } from './settings.ts';

/** A row of `pg_replication_slots`. */
export interface SlotState {
  /** The output plugin, or null for a physical slot. */
  readonly plugin: string | null;
  readonly database: string | null;
  readonly confirmedLsn: Lsn;
  /** Whether the database has removed WAL or catalog rows that the slot needs. */
  readonly isLost: boolean;
}

/** What identifies the WAL of a database. */
export interface WalIdentity {
  readonly systemId: string;
  readonly timeline: number;
  /** For each earlier timeline that led to this one, the LSN at which it was left. */
  readonly forks: ReadonlyMap<number, Lsn>;
  /** Whether the WAL before the stored offset has other transactions than the connector has streamed from there. */
  readonly hasDiverged?: boolean;
}

export interface StartPlan {
  readonly slot: 'use' | 'create' | 'replace';
  readonly takesSnapshot: boolean;
  /**
   * The offset from which an existing slot is streamed. If it is undefined, streaming starts at the slot's confirmed
   * LSN.
   */
  readonly offset: StoredOffset | undefined;
  /** A warning to log if changes were lost but the settings tolerate that. */
  readonly warning?: string | undefined;
}

/**
 * Decides from `snapshot.mode` and the stored offset whether the task takes a snapshot and whether it streams. Also
 * decides whether it takes a new snapshot if changes were lost.
 */
export function snapshotPolicy(settings: SourceSettings, offset: StoredOffset | undefined) {
  const mode = settings['snapshot.mode'];
  if (mode === 'configuration_based')
    return {
      takesSnapshot: settings['snapshot.mode.configuration.based.snapshot.data'],
      isRepeated: true,
      streams: settings['snapshot.mode.configuration.based.start.stream'],
      snapshotsOnGap: settings['snapshot.mode.configuration.based.snapshot.on.data.error'],
    };
  const isFirst = offset === undefined || offset.isSnapshotInterrupted;
  return {
    takesSnapshot: mode === 'always' || (isFirst && mode !== 'no_data' && mode !== 'never'),
    /** Whether the task takes a snapshot at every start. Duplicate rows are then expected. */
    isRepeated: mode === 'always',
    streams: mode !== 'initial_only',
    snapshotsOnGap: mode === 'always' || mode === 'when_needed',
  };
}

/**
 * Decides whether to use, create or replace the slot, and whether to take a snapshot. `walEnd` is the current end of
 * the WAL.
 *
 * @throws PermanentError if changes were lost, or if the slot belongs to another database or plugin.
 */
export function planStart(
  settings: SourceSettings,
  offset: StoredOffset | undefined,
  slot: SlotState | undefined,
  walEnd: Lsn,
  wal?: WalIdentity,
): StartPlan {
  const name = settings['slot.name'];
  if (slot !== undefined && (slot.plugin !== 'pgoutput' || slot.database !== settings['database.dbname']))
    throw new PermanentError(
      `The slot ${name} belongs to ${slot.plugin === null ? 'a standby' : `the decoder ${slot.plugin} in the database ${slot.database}`}, ` +
        `but this connector needs pgoutput in ${settings['database.dbname']}. Choose another slot.name, and drop this slot if nothing uses it any more.`,
    );

  const { takesSnapshot, snapshotsOnGap } = snapshotPolicy(settings, offset);
  const existing = slot?.isLost ? 'replace' : 'use';
  const action = slot === undefined ? 'create' : existing;
  const otherWal = offset && wal && action === 'use' ? describeOtherWal(offset, wal) : undefined;
  const gap = otherWal ?? (offset && describeGap(offset, slot, walEnd));
  if (gap === undefined) return { slot: action, takesSnapshot, offset };

  const problem = `The slot ${name} ${gap}, so the changes after the stored offset ${formatLsn(offset!.lsn)} cannot be read.`;
  if (snapshotsOnGap)
    return {
      slot: action,
      takesSnapshot: true,
      offset: undefined,
      warning: `${problem} A new snapshot starts; it cannot report deleted rows.`,
    };

  const isAhead = action === 'use' && slot!.confirmedLsn > offset!.lsn;
  const isTrusted = (isAhead || otherWal !== undefined) && settings['offset.mismatch.strategy'] !== 'trust_offset';
  const isTolerated = isTrusted || ((isAhead || slot === undefined) && settings['slot.drop.on.stop']);
  if (isTolerated) return { slot: action, takesSnapshot, offset: undefined, warning: `${problem} They are skipped.` };

  throw new PermanentError(
    `${problem} To read all tables again, set snapshot.mode=when_needed, or stop the connector and delete its offsets.` +
      (isAhead || otherWal !== undefined
        ? ' If no captured table has changed in between, set offset.mismatch.strategy=trust_slot for one start.'
        : ''),
  );
}

function describeGap(offset: StoredOffset, slot: SlotState | undefined, walEnd: Lsn): string | undefined {
  if (slot === undefined) return 'does not exist';
  if (slot.isLost) return 'was invalidated by the database, for example because of max_slot_wal_keep_size';
  if (offset.isExact && offset.lsn > walEnd)
    return `is in a database whose WAL ends at ${formatLsn(walEnd)}, as after a restore or a failover`;
  // A Debezium offset without `lsn_commit` may point to a change below the slot's LSN. This does not mean that changes
  // were lost, because the change's transaction may have committed later.
  const isComparable = offset.isExact || offset.resume === undefined;
  return isComparable && slot.confirmedLsn > offset.lsn ? `has advanced to ${formatLsn(slot.confirmedLsn)}` : undefined;
}

/** An LSN means nothing in another database system, or on a timeline that has branched off before it. */
function describeOtherWal({ systemId, timeline, lsn, resume }: StoredOffset, wal: WalIdentity): string | undefined {
  if (systemId !== undefined && systemId !== wal.systemId)
    return `is in the database system ${wal.systemId} instead of ${systemId}, as after a dump and restore or an upgrade`;
  if (timeline === undefined || timeline === wal.timeline)
    return wal.hasDiverged ? 'has other transactions than before, as after a restore from a disk snapshot' : undefined;
  const fork = wal.forks.get(timeline);
  if (fork !== undefined && lsn <= fork && (resume?.lsn ?? 0n) <= fork) return undefined;
  return `is on the timeline ${wal.timeline}, which lacks the last changes of the timeline ${timeline}, as after a failover or a recovery`;
}
