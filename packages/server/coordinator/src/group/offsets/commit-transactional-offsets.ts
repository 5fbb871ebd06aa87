/**
 * Decides TxnOffsetCommit: the offsets are committed together with their transaction.
 *
 * The handler has authorized the topics and checked that they exist (see planTxnOffsetCommit). Old producers do not
 * identify their member, so the member is optional, and the state of a classic group does not matter.
 * Source: OffsetMetadataManager.commitTransactionalOffset.
 */
import {
  ErrorCode,
  newTxnOffsetCommitResponse,
  newTxnOffsetCommitResponsePartition,
  type TxnOffsetCommitRequest,
  type TxnOffsetCommitResponse,
} from '@skarab/protocol';
import { decided, rejected, type Verdict } from '../../runtime/decision.ts';
import type { CommitOrigin } from '../group.ts';
import type { GroupRecord } from '../records/group-record.ts';
import type { ShardDependencies } from '../shard-dependencies.ts';
import { CommitRecords } from './commit-records.ts';
import { offsetFromRequest } from './offset-and-metadata.ts';

/** From this version on, producers know GROUP_ID_NOT_FOUND and STALE_MEMBER_EPOCH (KIP-1319). */
const GROUP_ERRORS_MIN_VERSION = 6;

/**
 * Decides a TxnOffsetCommit, whose records belong to the producer's transaction. A commit from a client that is not a
 * group member creates the group if it is missing.
 */
export function commitTransactionalOffsets(
  { registry, config }: Pick<ShardDependencies, 'registry' | 'config'>,
  request: TxnOffsetCommitRequest,
  apiVersion: number,
  nowMs: number,
): Verdict<TxnOffsetCommitResponse, GroupRecord> {
  const { groupId, memberId, groupInstanceId, generationIdOrMemberEpoch } = request;
  if (registry.get(groupId) === undefined && generationIdOrMemberEpoch >= 0)
    return rejected(
      apiVersion < GROUP_ERRORS_MIN_VERSION ? ErrorCode.ILLEGAL_GENERATION : ErrorCode.GROUP_ID_NOT_FOUND,
    );
  const group = registry.getOrCreateSimple(groupId);
  const identity = { memberId, groupInstanceId, generationIdOrMemberEpoch };
  const origin: CommitOrigin = { ...identity, isTransactional: true, apiVersion };
  const error = group.validateOffsetCommit(origin);
  if (error !== ErrorCode.NONE) return rejected(forVersion(error, apiVersion));

  const commit = new CommitRecords(group, origin, config.offsetMetadataMaxBytes);
  const topics = request.topics.map(({ topicId, name, partitions }) => ({
    topicId,
    name,
    partitions: partitions.map((partition) => {
      const { partitionIndex } = partition;
      const offset = offsetFromRequest(partition, topicId, nowMs, null);
      const errorCode = commit.add(name, topicId, partitionIndex, offset);
      return newTxnOffsetCommitResponsePartition({ partitionIndex, errorCode });
    }),
  }));
  if (commit.rejection !== ErrorCode.NONE) return rejected(forVersion(commit.rejection, apiVersion));
  return decided(commit.records, newTxnOffsetCommitResponse({ topics }));
}

/** Older producers do not know STALE_MEMBER_EPOCH. A share group's GROUP_ID_NOT_FOUND stays, as in Kafka. */
function forVersion(error: ErrorCode, apiVersion: number): ErrorCode {
  const isUnknown = error === ErrorCode.STALE_MEMBER_EPOCH && apiVersion < GROUP_ERRORS_MIN_VERSION;
  return isUnknown ? ErrorCode.ILLEGAL_GENERATION : error;
}
