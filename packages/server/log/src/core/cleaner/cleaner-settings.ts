/**
 * The broker's compaction settings, as a typed object. Topic configurations are in `LogConfig`.
 *
 * Source: org.apache.kafka.storage.internals.log.CleanerConfig.
 */

import { ConfigError } from '@skarab/base';
import type { BrokerConfigValues } from '@skarab/config';
import { DEFAULT_MAX_DECOMPRESSED_BYTES } from '@skarab/records';
import type { CleaningLimits } from './cleaning-task.ts';
import { offsetMapCapacity } from './offset-map.ts';

/** The `log.cleaner.*` settings. */
export interface CleanerSettings {
  /** `log.cleaner.enable` */
  readonly enable: boolean;
  /** `log.cleaner.threads`: how many logs are cleaned concurrently. */
  readonly threads: number;
  /** `log.cleaner.dedupe.buffer.size`: bytes for the offset maps of all threads. */
  readonly dedupeBufferSize: number;
  /** `log.cleaner.io.buffer.load.factor` */
  readonly ioBufferLoadFactor: number;
  /** `log.cleaner.io.buffer.size`: bytes for the buffers of all threads. */
  readonly ioBufferSize: number;
  /** `log.cleaner.io.max.bytes.per.second`: average limit for reads and writes of all threads together. */
  readonly ioMaxBytesPerSecond: number;
  /** `log.cleaner.backoff.ms`: how long to wait if there is nothing to clean. */
  readonly backoffMs: number;
}

/** Kafka's defaults. */
export const defaultCleanerSettings: CleanerSettings = {
  enable: true,
  threads: 1,
  dedupeBufferSize: 128 * 1024 * 1024,
  ioBufferLoadFactor: 0.9,
  ioBufferSize: 512 * 1024,
  ioMaxBytesPerSecond: Number.MAX_VALUE,
  backoffMs: 15_000,
};

/** The same settings, keyed by their Kafka configuration names. */
export type CleanerConfigs = Pick<BrokerConfigValues, keyof BrokerConfigValues & `log.cleaner.${string}`>;

/**
 * Reads the settings from a broker's configuration.
 *
 * @throws ConfigError if the offset map would be too small to clean any log.
 */
export function buildCleanerSettings(
  get: <Name extends keyof CleanerConfigs>(name: Name) => CleanerConfigs[Name],
): CleanerSettings {
  const settings: CleanerSettings = {
    enable: get('log.cleaner.enable'),
    threads: get('log.cleaner.threads'),
    dedupeBufferSize: get('log.cleaner.dedupe.buffer.size'),
    ioBufferLoadFactor: get('log.cleaner.io.buffer.load.factor'),
    ioBufferSize: get('log.cleaner.io.buffer.size'),
    ioMaxBytesPerSecond: get('log.cleaner.io.max.bytes.per.second'),
    backoffMs: get('log.cleaner.backoff.ms'),
  };
  const { dedupeBufferBytes, loadFactor } = limitsOf(settings);
  if (offsetMapCapacity(dedupeBufferBytes, loadFactor) > 1) return settings;
  const reason =
    'offset map is too small to fit in even a single message, so log cleaning will never make progress. ' +
    'You can increase log.cleaner.dedupe.buffer.size or decrease log.cleaner.threads';
  throw new ConfigError('log.cleaner.dedupe.buffer.size', String(settings.dedupeBufferSize), reason, reason);
}

const MIN_READ_BUFFER_BYTES = 4096;
const MAX_OFFSET_MAP = 0x7fffffff;

/** Returns the resource limits for a single cleaner thread. */
export function limitsOf(settings: CleanerSettings): CleaningLimits {
  const threads = Math.max(1, settings.threads);
  return {
    dedupeBufferBytes: Math.min(Math.floor(settings.dedupeBufferSize / threads), MAX_OFFSET_MAP),
    loadFactor: settings.ioBufferLoadFactor,
    // JVM Kafka uses half of this memory for reading and half for writing. Skarab needs only the read buffer, because
    // it writes retained batches directly from it.
    readBufferBytes: Math.max(Math.floor(settings.ioBufferSize / threads / 2), MIN_READ_BUFFER_BYTES),
    batchBytes: DEFAULT_MAX_DECOMPRESSED_BYTES,
    maxIoBytesPerSecond: settings.ioMaxBytesPerSecond / threads,
  };
}
