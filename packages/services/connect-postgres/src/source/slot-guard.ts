/**
 * Warns before the WAL that the replication slot retains fills the database's disk. This check runs in the connector
 * rather than in the task, because the risk is greatest when the task has failed.
 */
import { messageOf } from '@skarab/base';
import { sleep } from '@skarab/connector';
import { inSession, type SourceContext } from './connections.ts';
import { readSlot, type Slot } from './slot.ts';

const REPEAT_WARNING_MS = 300_000;
/** The guard warns when the slot retains this fraction of `max_slot_wal_keep_size`. */
const WARN_SHARE = 0.75;

function describeRisk(slot: Slot, warnBytes: number): string | undefined {
  if (slot.isLost) return 'the database has invalidated the slot, so changes are lost; the task says what to do';
  if (slot.safeBytes !== null && slot.retainedBytes >= WARN_SHARE * (slot.retainedBytes + slot.safeBytes))
    return 'the slot is near max_slot_wal_keep_size, at which changes are lost; get the task running, or raise that limit';
  if (slot.retainedBytes <= warnBytes) return undefined;
  const advice =
    slot.activePid === null
      ? 'no task reads it; restart the task, or drop the slot'
      : 'look for a slow or paused task, or a long transaction';
  return `the slot retains much WAL, which can fill the disk of the database; ${advice}`;
}

/** Checks the slot periodically, updates its metrics and logs warnings, until the signal aborts. Never rejects. */
export async function guardSlot(context: SourceContext): Promise<void> {
  const { settings, clock, logger, metrics, signal } = context;
  const name = settings['slot.name'];
  const intervalMs = settings['slot.guard.interval.ms'];
  let slot: Slot | undefined;
  let warned = { risk: '', atMs: 0 };

  const gauge = (metric: string, help: string, read: (known: Slot) => number | null): void =>
    metrics.gauge(`postgres_slot_${metric}`, help, () => {
      const value = slot && read(slot);
      return value == null ? [] : [[{ slot: name }, value]];
    });

  gauge('retained_bytes', 'The WAL that the database keeps for the slot.', (known) => known.retainedBytes);
  gauge('lag_bytes', 'The WAL after the position that the connector has confirmed.', (known) => known.lagBytes);
  gauge(
    'safe_bytes',
    'The WAL that can be written until max_slot_wal_keep_size invalidates the slot.',
    (known) => known.safeBytes,
  );

  while (intervalMs > 0 && !signal.aborted) {
    let risk: string | undefined;
    try {
      slot = await inSession(context, 'guard', signal, (connection) => readSlot(connection, name));
      risk = slot && describeRisk(slot, settings['slot.guard.warn.bytes']);
    } catch (error) {
      slot = undefined;
      risk = signal.aborted ? undefined : `the guard cannot measure the slot: ${messageOf(error)}`;
    }

    if (risk !== undefined && (risk !== warned.risk || clock.monotonicMs() - warned.atMs >= REPEAT_WARNING_MS)) {
      logger.warn({ slot: name, retainedBytes: slot?.retainedBytes, safeBytes: slot?.safeBytes }, risk);
      warned = { risk, atMs: clock.monotonicMs() };
    }

    await sleep(clock, intervalMs, signal);
  }
}
