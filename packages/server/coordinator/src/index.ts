// Group coordinator

export type { TopicPartition } from '@skarab/base';
export { readAssignment } from './group/consumer/embedded-protocol.ts';
export type { ConsumerGroupConfig, GroupConfigs } from './group/group-configs.ts';
export { type CommittedOffset, GroupCoordinator, type GroupEffect } from './group/group-coordinator.ts';
export { type GroupCoordinatorConfig, groupCoordinatorConfigFrom } from './group/group-coordinator-config.ts';
export { partitionForGroup } from './group/group-partition.ts';
export type { GroupRequest, GroupRequestKind, GroupResponse } from './group/group-requests.ts';
export type {
  ClusterChange,
  ClusterImage,
  TopicMetadata,
} from './group/metadata/cluster-image.ts';
// Preparation of offset requests for the group coordinator
export { planOffsetCommit } from './group/request/offset-commit-plan.ts';
export { planOffsetDelete } from './group/request/offset-delete-plan.ts';
export { offsetFetchGroups, offsetFetchResponse, planOffsetFetch } from './group/request/offset-fetch-plan.ts';
export type { TopicsView } from './group/request/topics-view.ts';
export { planTxnOffsetCommit } from './group/request/txn-offset-commit-plan.ts';
export { errorResponse } from './group/router/error-response.ts';
export type { ShareStates, StatesToInitialize } from './group/share/heartbeat.ts';
export type { AlteredOffsets, ForgottenTopics, OffsetsToDelete } from './group/share/offsets.ts';
export type { StatesToDelete } from './group/share/states.ts';
export { writeErrorToResponse } from './group/write-error.ts';
// Effects of the runtime
export type { AppendEffect, AppendMarkerEffect, LoadEffect, RuntimeEffect, TransactionEnd } from './runtime/effects.ts';
// Share coordinator
export { type PruneEffect, ShareCoordinator } from './share/share-coordinator.ts';
export { type ShareCoordinatorConfig, shareCoordinatorConfigFrom } from './share/share-coordinator-config.ts';
export type {
  SharePartitionRequest,
  SharePartitionResult,
  ShareStateRequest,
  ShareStateRequestKind,
  ShareStateResponse,
} from './share/share-coordinator-requests.ts';
export { parseSharePartitionKey, type SharePartitionKey } from './share/share-partition-key.ts';
export { shareStateErrorResponse, shareStatePieces } from './share/share-state-operations.ts';

// Share partitions
export type { AcknowledgementBatch } from './share-partition/acknowledge.ts';
export type { AcquiredRecords } from './share-partition/acquired-records.ts';

export type { FetchedBatch, FetchedRecords } from './share-partition/fetched-records.ts';
export type { SharePartitionSettings } from './share-partition/in-flight-records.ts';
export type { PersistedState } from './share-partition/persisted-state.ts';
export { AcknowledgeType } from './share-partition/record-state.ts';
export {
  type DeadLetterEffect,
  SharePartition,
  type SharePartitionEffect,
  type WriteStateEffect,
} from './share-partition/share-partition.ts';
export type { ShareProblem } from './share-partition/share-problem.ts';
// Transaction coordinator
export { TransactionCoordinator } from './transaction/transaction-coordinator.ts';
export { newTransactionCoordinatorConfig } from './transaction/transaction-coordinator-config.ts';
export type { MarkerResult, WriteMarkersEffect } from './transaction/transaction-effects.ts';
export type {
  ProducerIdAndEpoch,
  TransactionRequest,
  TransactionRequestKind,
  TransactionResponse,
} from './transaction/transaction-requests.ts';
