/** The settings for disk space. Kafka has no such settings, so they are not part of its definitions. */
import { integer, readSettings, type SettingsOf } from '../setting.ts';

const MIB = 1024 * 1024;
const MIN_RESERVE_BYTES = 16 * MIB;
const MAX_RESERVE_BYTES = 1024 * MIB;
/** Retention and a shutdown write a few small files for each log. */
const RESERVE_BYTES_PER_LOG = 32 * 1024;
const WEEK_MS = 7 * 24 * 60 * 60 * 1000;

const settings = {
  quarantineRetentionMs: integer('log.quarantine.retention.ms', WEEK_MS, -1, Number.MAX_SAFE_INTEGER),
};

export const DISK_CONFIGS: ReadonlySet<string> = new Set(Object.values(settings).map(({ kafkaName }) => kafkaName));

/** @throws ConfigError */
export function readDiskSettings(properties: ReadonlyMap<string, string>): SettingsOf<typeof settings> {
  return readSettings(settings, properties);
}

/** The logs in a log directory. */
export interface LogUsage {
  readonly count: number;
  readonly sizeInBytes: number;
}

/**
 * Returns the free space below which a log directory counts as full. It grows with the logs and not with the volume, so
 * that a small node runs on a large disk that is nearly full.
 */
export function computeReserveBytes(totalBytes: number, { count, sizeInBytes }: LogUsage): number {
  const minBytes = MIN_RESERVE_BYTES + count * RESERVE_BYTES_PER_LOG;
  return Math.floor(Math.min(Math.max(sizeInBytes / 20, minBytes), totalBytes / 8, MAX_RESERVE_BYTES));
}
