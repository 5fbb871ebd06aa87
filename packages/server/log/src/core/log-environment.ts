/**
 * The services that a process provides to its logs.
 */
import type { Clock, Logger, Random, StorageError, TopicPartition } from '@skarab/base';
import { readDiskSettings } from '@skarab/config';
import type { ExpansionAllowance } from '@skarab/records';
import type { Storage } from '@skarab/storage';
import type { DiskSpace } from './disk-space.ts';
import type { RecentWrites } from './recent-writes.ts';
import type { Steps } from './steps.ts';
import type { TailCache } from './tail-cache.ts';

/** The broker settings that apply to all logs. */
export interface LogSettings {
  /** `producer.id.expiration.ms` */
  readonly producerIdExpirationMs: number;
  /** `transaction.max.timeout.ms` */
  readonly transactionMaxTimeoutMs: number;
  /** `transaction.partition.verification.enable` */
  readonly transactionPartitionVerificationEnable: boolean;
  /** `log.quarantine.retention.ms` */
  readonly quarantineRetentionMs: number;
}

export const defaultLogSettings: LogSettings = {
  producerIdExpirationMs: 24 * 60 * 60 * 1000,
  transactionMaxTimeoutMs: 15 * 60 * 1000,
  transactionPartitionVerificationEnable: true,
  ...readDiskSettings(new Map()),
};

export interface LogEnvironment {
  readonly storage: Storage;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly tailCache: TailCache;
  readonly recentWrites: RecentWrites;
  readonly settings: LogSettings;
  /** See `LogListener`. */
  readonly listener: { onTrimmed?(topicPartition: TopicPartition): void };
  /** See `QuarantineCatalog`. */
  readonly quarantine: { add(directory: string, reason: string): void; has(directory: string): boolean };
  /** Limits how many bytes of producer batches are decompressed per event loop iteration. */
  readonly expansion: ExpansionAllowance;
  /** Deletes files of a log directory in the background. */
  remove(paths: readonly string[], logDir: string): void;
  /** Runs `action` after `delayMs`, unless the process ends first. */
  later(delayMs: number, action: () => void): void;
  /** Like `later`, for an action that deletes files. It runs earlier if the log directory is short of space. */
  deleteLater(logDir: string, delayMs: number, action: () => void): void;
  /** Runs `steps` without blocking the event loop. Then calls `onDone` with the error, or with null on success. */
  run(steps: Steps<void>, onDone: (error: unknown) => void): void;
  spaceOf(logDir: string): DiskSpace;
  /** Called when storage fails in a log directory. The directory is offline from then on. */
  onStorageError(logDir: string, error: StorageError): void;
  /** False once a log directory is offline. */
  isOnline(logDir: string): boolean;
}
