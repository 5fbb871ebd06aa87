/** Exports what the replicator needs in order to configure and verify a replication flow. */
export { clientProperties, isConnectionProperty, readsCommitted } from './core/client-properties.ts';
export { createReplicationPolicy, createTopicClassifier } from './core/selection.ts';
export { sourceSettings } from './core/settings.ts';
export { type CursorBatch, PartitionCursor } from './partition-cursor.ts';
