/**
 * Measures how long a node took to write its metadata snapshot. Both brokers create a file first and rename it when it
 * is complete.
 */
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';

/**
 * Returns the milliseconds from the creation of the newest snapshot's file to its last write; NaN if there is no
 * snapshot.
 */
export function lastSnapshotMs(dataDir: string): number {
  const logDir = join(dataDir, '__cluster_metadata-0');
  // Excludes the snapshot written by formatting, which has only the features.
  const names = readdirSync(logDir).filter((name) => /^\d{20}-\d{10}\.checkpoint$/.test(name) && !/^0{20}-/.test(name));
  const newest = names.sort().at(-1);
  if (newest === undefined) return Number.NaN;
  const { birthtimeMs, mtimeMs } = statSync(join(logDir, newest));
  return mtimeMs - birthtimeMs;
}
