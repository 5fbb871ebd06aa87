/**
 * Decides OffsetCommit.
 *
 * The request handler has already authorized the topics and checked that they exist (see planOffsetCommit).
 * Source: OffsetMetadataManager.commitOffset.
 */
import {
  ErrorCode,
  newOffsetCommitResponse,
  newOffsetCommitResponsePartition,
  type OffsetCommitRequest,
  type OffsetCommitResponse,
} from '@skarab/protocol';
import { decided, rejected, type Verdict } from '../../runtime/decision.ts';
import { renewSessionOnCommit, type SessionDependencies } from '../classic/session.ts';
import type { CommitOrigin } from '../group.ts';
import type { GroupRecord } from '../records/group-record.ts';
import type { ShardDependencies } from '../shard-dependencies.ts';
import { CommitRecords } from './commit-records.ts';
import { offsetFromRequest } from './offset-and-metadata.ts';

/** From this OffsetCommit version on, a commit to an unknown group fails with GROUP_ID_NOT_FOUND. */
const GROUP_ID_NOT_FOUND_MIN_VERSION = 9;

/** Decides an OffsetCommit. A commit from a client that is not a group member creates the group if it is missing. */
export function commitOffsets(
  deps: SessionDependencies & Pick<ShardDependencies, 'registry' | 'config'>,
  request: OffsetCommitRequest,
  apiVersion: number,
  nowMs: number,
): Verdict<OffsetCommitResponse, GroupRecord> {
  const { registry, config } = deps;
  const { groupId, memberId, groupInstanceId, generationIdOrMemberEpoch, retentionTimeMs } = request;
  if (registry.get(groupId) === undefined && generationIdOrMemberEpoch >= 0)
    return rejected(
      apiVersion >= GROUP_ID_NOT_FOUND_MIN_VERSION ? ErrorCode.GROUP_ID_NOT_FOUND : ErrorCode.ILLEGAL_GENERATION,
    );
  const group = registry.getOrCreateSimple(groupId);
  const identity = { memberId, groupInstanceId, generationIdOrMemberEpoch };
  const origin: CommitOrigin = { ...identity, isTransactional: false, apiVersion };
  const error = group.validateOffsetCommit(origin);
  if (error !== ErrorCode.NONE) return rejected(error);
  renewSessionOnCommit(deps, group, memberId, nowMs);

  const expireTimestampMs = retentionTimeMs === -1n ? null : BigInt.asIntN(64, BigInt(nowMs) + retentionTimeMs);
  const commit = new CommitRecords(group, origin, config.offsetMetadataMaxBytes);
  const topics = request.topics.map(({ topicId, name, partitions }) => ({
    topicId,
    name,
    partitions: partitions.map((partition) => {
      const { partitionIndex } = partition;
      const offset = offsetFromRequest(partition, topicId, nowMs, expireTimestampMs);
      const errorCode = commit.add(name, topicId, partitionIndex, offset);
      return newOffsetCommitResponsePartition({ partitionIndex, errorCode });
    }),
  }));
  if (commit.rejection !== ErrorCode.NONE) return rejected(commit.rejection);
  return decided(commit.records, newOffsetCommitResponse({ topics }));
}
