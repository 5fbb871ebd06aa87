/** Tiered storage. A broker loads this package only if it is configured for it. */
export {
  decodeSegmentEvent,
  encodeSegmentEvent,
  metadataPartitionOf,
  NO_BROKER,
  REMOTE_LOG_METADATA_TOPIC,
} from './core/metadata-records.ts';
export { type RemoteSegment, SegmentState } from './core/remote-segment.ts';
export { type Counts, TieringCounts } from './core/tiering-counts.ts';
export type { InspectedCluster, LogOffsets } from './host/inspected-cluster.ts';
export type { PendingRead } from './host/prepared-reads.ts';
export { planRebuild, type TopicPlan } from './host/rebuild-plan.ts';
export { RemoteLogManager } from './host/remote-log-manager.ts';
export { auditStore, OBJECTS_PER_SEGMENT, type StoreAudit } from './host/store-audit.ts';
export { openSegmentStore, parseStoreSettings, type StoreSettings } from './objects/open-segment-store.ts';
export type { SegmentStore } from './objects/segment-store.ts';
export { locationOf } from './objects/settings/store-location.ts';
export { openThreadedStore } from './objects/threads/threaded-store.ts';
export type { TieredReplica, TieringCluster } from './ports.ts';
