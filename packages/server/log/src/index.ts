/** The partition log. Configuration and in-memory storage are exported too, so that a log can be used on its own. */

export type { TopicPartition } from '@skarab/base';
export { decodeEpochs } from './core/checkpoint-text.ts';
export { buildCleanerSettings } from './core/cleaner/cleaner-settings.ts';
export { collectAbortedIn, offsetIn, positionIn } from './core/copied-indexes.ts';
export { canHaveFuture, META_PROPERTIES, PARTITION_METADATA, RECOVERY_POINT_CHECKPOINT } from './core/file-names.ts';
export type { EpochEndOffset, EpochEntry } from './core/leader-epochs.ts';
export type { LogSettings } from './core/log-environment.ts';
export type { ClosedSegment } from './core/log-tier.ts';
export { decodeMetaProperties, encodeMetaProperties, type MetaProperties } from './core/meta-properties.ts';
export { PartitionLog } from './core/partition-log.ts';
export { decodeSnapshot, encodeSnapshot } from './core/producer-snapshot.ts';
export type {
  AppendOptions,
  AppendResult,
  Inspection,
  ReadResult,
  UpperBound,
} from './core/results.ts';
export type { TimestampAndOffset } from './core/timestamp-search.ts';
export type { AbortedTxn } from './core/transaction-index.ts';
export type { LogHistory } from './core/truncation.ts';
export { VerificationGuard } from './core/verification-state.ts';
export { LogCleaner } from './host/cleaner/log-cleaner.ts';
export { BatchInspector } from './host/inspector/batch-inspector.ts';
export { InspectorThreads } from './host/inspector/inspector-threads.ts';
export { LogHost } from './host/log-host.ts';
export type { LogListener } from './host/log-listener.ts';
export type { MaintenanceIntervals } from './host/log-maintenance.ts';
export { LogManager } from './host/log-manager.ts';
export type { CreateLogOptions, LogManagerOptions } from './host/log-manager-options.ts';
export { closePartitionLog, openPartitionLog, openPartitionLogNow } from './host/open-log.ts';
export { inspectSegment, type SegmentContent } from './host/segment-content.ts';
export { SpaceMonitor } from './host/space-monitor.ts';
export { versionedFiles } from './host/versioned-files.ts';
