/**
 * Decides TxnOffsetCommit: the offsets are committed together with their transaction.
 *
 * The handler has authorized the topics and checked that they exist (see planTxnOffsetCommit). Old producers do not
 * identify their member, so the member is optional, and the state of a classic group does not matter. Source:
 * OffsetMetadataManager.commitTransactionalOffset.
 */
import { ZERO_UUID } from '@skarab/base';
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

/**
 * Decides a TxnOffsetCommit, whose records belong to the producer's transaction. A commit from a client that is not a
 * group member creates the group if it is missing.
 */
export function commitTransactionalOffsets(
  { registry, config, topics: { image } }: Pick<ShardDependencies, 'registry' | 'config' | 'topics'>,
  request: TxnOffsetCommitRequest,
  apiVersion: number,
  nowMs: number,
): Verdict<TxnOffsetCommitResponse, GroupRecord> {
  const { groupId, memberId, groupInstanceId, generationId } = request;
  if (registry.get(groupId) === undefined && generationId >= 0) return rejected(ErrorCode.ILLEGAL_GENERATION);
  const group = registry.getOrCreateSimple(groupId);
  const identity = { memberId, groupInstanceId, generationIdOrMemberEpoch: generationId };
  const origin: CommitOrigin = { ...identity, isTransactional: true, apiVersion };
  const error = group.validateOffsetCommit(origin);
  if (error !== ErrorCode.NONE) return rejected(forProducer(error));

  const commit = new CommitRecords(group, origin, config.offsetMetadataMaxBytes);
  const topics = request.topics.map(({ name, partitions }) => ({
    name,
    partitions: partitions.map((partition) => {
      const { partitionIndex } = partition;
      const topicId = image.topicByName(name)?.id ?? ZERO_UUID;
      const offset = offsetFromRequest(partition, ZERO_UUID, nowMs, null);
      const errorCode = commit.add(name, topicId, partitionIndex, offset);
      return newTxnOffsetCommitResponsePartition({ partitionIndex, errorCode });
    }),
  }));
  if (commit.rejection !== ErrorCode.NONE) return rejected(forProducer(commit.rejection));
  return decided(commit.records, newTxnOffsetCommitResponse({ topics }));
}

/**
 * Replaces STALE_MEMBER_EPOCH with ILLEGAL_GENERATION, because transactional producers know nothing about member
 * epochs.
 */
function forProducer(error: ErrorCode): ErrorCode {
  return error === ErrorCode.STALE_MEMBER_EPOCH ? ErrorCode.ILLEGAL_GENERATION : error;
}
