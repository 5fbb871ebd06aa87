/**
 * Validates TxnOffsetCommit, forwards it to the shard of its group, and builds the response.
 *
 * Source: org.apache.kafka.coordinator.group.GroupCoordinatorService.commitTransactionalOffsets.
 */
import { ErrorCode } from '@skarab/protocol';
import { commitTransactionalOffsets } from '../offsets/commit-transactional-offsets.ts';
import { type Call, type GroupRouter, whenWritten } from './call.ts';
import { errorResponse } from './error-response.ts';

/** Handles TxnOffsetCommit. The offset records become part of the producer's transaction. */
export function txnOffsetCommit(
  router: GroupRouter,
  { context, request, reply, nowMs }: Call<'txnOffsetCommit'>,
): void {
  const { commit, verificationGuard } = request;
  const reject = (error: ErrorCode): void =>
    reply.send(errorResponse('txnOffsetCommit', request, error, context.apiVersion));
  if (commit.groupId === '') {
    reject(ErrorCode.INVALID_GROUP_ID);
    return;
  }
  router.runtime.write(
    router.partitionFor(commit.groupId),
    ({ deps }) => commitTransactionalOffsets(deps, commit, context.apiVersion, nowMs),
    whenWritten(reply, reject),
    nowMs,
    { producerId: Number(commit.producerId), producerEpoch: commit.producerEpoch, verificationGuard },
  );
}
