/** Exports what the replicator needs in order to configure, inspect and switch a replication flow. */
export { createAdmin, createKafka, fetchOffsets, hasCode } from './clients.ts';
export { CheckpointStore, isValid, replaces } from './core/checkpoint-plan.ts';
export { clientProperties, isConnectionProperty, readsCommitted, type Side } from './core/client-properties.ts';
export {
  decodeCheckpoint,
  decodeJson,
  decodeVersioned,
  encodeRuns,
  type TopicIds,
  toProduced,
} from './core/formats.ts';
export { describeGap, type Gap } from './core/gap.ts';
export { OffsetMap, type PartitionMap } from './core/offset-map.ts';
export { createRun, downstreamEnd, upstreamEnd } from './core/offset-runs.ts';
export { createFilter, createReplicationPolicy, createTopicClassifier } from './core/selection.ts';
export { checkpointSettings, sourceSettings } from './core/settings.ts';
export { parsePosition, type StoredPosition } from './core/start-plan.ts';
export { type FlowState, FlowStateReader, type OffsetRanges, STATE_INTERVAL_MS, writeFlowState } from './flow-state.ts';
export {
  commitGroupOffsets,
  fetchGroupOffsets,
  type GroupOffset,
  type GroupOffsets,
  isActiveState,
  listGroups,
} from './groups.ts';
export { MapReader, mapTopicDefinition } from './map-reader.ts';
export { type CursorBatch, PartitionCursor } from './partition-cursor.ts';
export { ConfigSync } from './source/config-sync.ts';
export { type FollowedTopic, type FollowerContext, readTopic, TopicFollower } from './topic-follower.ts';
