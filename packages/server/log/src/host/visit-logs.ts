import { type Clock, TimeSlice } from '@skarab/base';
import { ColdRead, tryReading, whenRead } from '@skarab/storage';
import type { PartitionLog } from '../core/partition-log.ts';

export interface LogVisitor {
  isWanted(log: PartitionLog): boolean;
  /** Reads what `visit` will read, and changes nothing. `visit` then does not wait for the disk. */
  readonly preload?: ((log: PartitionLog) => void) | undefined;
  visit(log: PartitionLog): void;
  onError(log: PartitionLog, error: unknown): void;
}

/** Visits logs in order, without blocking the event loop. */
export async function visitLogs(clock: Clock, logs: readonly PartitionLog[], visitor: LogVisitor): Promise<void> {
  const slice = new TimeSlice(clock);
  for (const log of logs) {
    if (!visitor.isWanted(log)) continue;
    if (slice.isOver) await slice.renew();
    try {
      const preload = (): unknown => visitor.isWanted(log) && visitor.preload?.(log);
      if (tryReading(preload) instanceof ColdRead) await whenRead(preload);
      if (visitor.isWanted(log)) visitor.visit(log);
    } catch (error) {
      visitor.onError(log, error);
    }
  }
}
