import { type Clock, TimeSlice } from '@skarab/base';
import { ColdRead, tryReading, whenRead } from '@skarab/storage';
import type { PartitionLog } from '../core/partition-log.ts';
import { SEGMENTS_PER_STEP } from '../core/retention.ts';

export interface LogVisitor {
  isWanted(log: PartitionLog): boolean;
  /** Reads what `visit` will read, and changes nothing. `visit` then does not wait for the disk. */
  readonly preload?: ((log: PartitionLog) => void) | undefined;
  /** If it returns 'again', it is called again once the disk has applied its changes. */
  visit(log: PartitionLog): unknown;
  onError(log: PartitionLog, error: unknown): void;
}

/** Visits logs in order, without blocking the event loop. */
export async function visitLogs(clock: Clock, logs: readonly PartitionLog[], visitor: LogVisitor): Promise<void> {
  const slice = new TimeSlice(clock);
  for (const log of logs) {
    if (!visitor.isWanted(log)) continue;
    const preload = (): unknown => visitor.isWanted(log) && visitor.preload?.(log);
    try {
      for (;;) {
        if (slice.isOver) await slice.renew();
        if (tryReading(preload) instanceof ColdRead) await whenRead(preload);
        if (!visitor.isWanted(log) || visitor.visit(log) !== 'again') break;
        await log.state.environment.storage.whenWritten?.(log.directory);
      }
    } catch (error) {
      visitor.onError(log, error);
    }
  }
}

/** A `visit` that applies retention in steps. Renaming hundreds of segments at once would block the event loop. */
export function applyRetention(log: PartitionLog): 'again' | 'done' {
  return log.deleteOldSegments(0, SEGMENTS_PER_STEP) >= SEGMENTS_PER_STEP ? 'again' : 'done';
}
