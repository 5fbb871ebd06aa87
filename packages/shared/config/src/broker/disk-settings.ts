/** The settings for disk space. Kafka has no such settings, so they are not part of its definitions. */
import { integer, readSettings, type SettingsOf } from '../setting.ts';

const WEEK_MS = 7 * 24 * 60 * 60 * 1000;

const settings = {
  quarantineRetentionMs: integer('log.quarantine.retention.ms', WEEK_MS, -1, Number.MAX_SAFE_INTEGER),
};

export const DISK_CONFIGS: ReadonlySet<string> = new Set(Object.values(settings).map(({ kafkaName }) => kafkaName));

/** @throws ConfigError */
export function readDiskSettings(properties: ReadonlyMap<string, string>): SettingsOf<typeof settings> {
  return readSettings(settings, properties);
}
