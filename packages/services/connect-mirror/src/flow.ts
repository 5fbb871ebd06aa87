/** What programs need to configure and check a flow between two clusters. */
export { clientProperties, isConnectionProperty, readsCommitted } from './core/client-properties.ts';
export { namingOf, selectionOf } from './core/selection.ts';
export { sourceSettings } from './core/settings.ts';
export { type CursorBatch, PartitionCursor } from './partition-cursor.ts';
