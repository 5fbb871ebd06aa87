/** The replicated metadata log: the raft core, its files, and the node that connects them. */

// Core
export type { CommittedBatch } from './core/committed-batch.ts';
export { committedBatch } from './core/committed-batch.ts';
export { CLUSTER_METADATA_TOPIC } from './core/describe-quorum.ts';
export { BOOTSTRAP_SNAPSHOT_ID, SNAPSHOT_SUFFIX, snapshotName } from './core/offset-and-epoch.ts';
export type { QuorumConfig } from './core/quorum-config.ts';
export {
  errorResponse,
  type NodeAddress,
  type RaftApiKey,
  type RaftApis,
  type RaftRequest,
  type RaftResponse,
  type RequestContext,
  raftApis,
} from './core/raft-messages.ts';
export { SnapshotBatches, type SnapshotHeader } from './core/snapshot-batches.ts';
export { SUPPORTED_KRAFT_VERSIONS, VoterSet } from './core/voter-set.ts';

// Host
export { forgetCommittedOffset, markLogAsLost } from './host/committed-offset-file.ts';
export type { LeaderAndEpoch, RaftListener, SnapshotContents } from './host/listener.ts';
export { ReplacedLogError, replacedLogDirectory, requestReplacement } from './host/log-replacement.ts';
export { openRaftLog, raftLogDirectory } from './host/partition-raft-log.ts';
export { type AppendedBatch, type QuorumState, type QuorumView, RaftNode } from './host/raft-node.ts';
export type { SnapshotBuilder } from './host/snapshot-builder.ts';
export { readBatches, withFileContext } from './host/snapshot-files.ts';
export { DEFAULT_RETENTION, type RetentionLimits } from './host/snapshot-retention.ts';
export { visitStoredValues } from './host/stored-values.ts';
export type { RaftLog, RaftTransport } from './ports.ts';
