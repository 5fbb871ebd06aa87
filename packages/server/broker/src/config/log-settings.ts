/** Derives the log settings from the broker configuration. */
import { type BrokerConfig, readDiskSettings } from '@skarab/config';
import type { LogSettings, MaintenanceIntervals } from '@skarab/log';

/** Durations and limits of at least this value mean "never". */
const NEVER = Number.MAX_SAFE_INTEGER;

/** Returns the broker-wide settings of all logs. */
export function buildLogSettings(broker: BrokerConfig): LogSettings {
  return {
    producerIdExpirationMs: broker.get('producer.id.expiration.ms'),
    transactionMaxTimeoutMs: broker.get('transaction.max.timeout.ms'),
    transactionPartitionVerificationEnable: broker.get('transaction.partition.verification.enable'),
    ...readDiskSettings(broker.originals),
  };
}

/** Returns the intervals of the log's periodic tasks. */
export function buildMaintenanceIntervals(broker: BrokerConfig): Partial<MaintenanceIntervals> {
  const flushCheckMs = broker.get('log.flush.scheduler.interval.ms');
  return {
    retentionCheckMs: broker.get('log.retention.check.interval.ms'),
    ...(flushCheckMs < NEVER && { flushCheckMs }),
    recoveryPointCheckpointMs: broker.get('log.flush.offset.checkpoint.interval.ms'),
    logStartOffsetCheckpointMs: broker.get('log.flush.start.offset.checkpoint.interval.ms'),
    highWatermarkCheckpointMs: broker.get('replica.high.watermark.checkpoint.interval.ms'),
    producerExpirationCheckMs: broker.get('producer.id.expiration.check.interval.ms'),
    initialDelayMs: broker.get('log.initial.task.delay.ms'),
  };
}
