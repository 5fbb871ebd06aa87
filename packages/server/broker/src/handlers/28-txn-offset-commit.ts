/**
 * TxnOffsetCommit (28), versions 0-6: stores offsets of a group that become committed together with a transaction.
 *
 * v2 leader epochs, COORDINATOR_LOAD_IN_PROGRESS; v3 flexible, KIP-447 group metadata; v4 TRANSACTION_ABORTABLE; v5
 * KIP-890 adds the group's partition to the transaction; v6 KIP-1319 topic IDs, GROUP_ID_NOT_FOUND and
 * STALE_MEMBER_EPOCH.
 */
import { planTxnOffsetCommit, type TopicsView, writeErrorToResponse } from '@skarab/coordinator';
import {
  ErrorCode,
  type TxnOffsetCommitRequest,
  type TxnOffsetCommitResponse,
  txnOffsetCommitApi,
} from '@skarab/protocol';
import type { GroupCoordinatorHost } from '../coordinator/group-coordinator-host.ts';
import { supportOfOffsetCommit, type TransactionVerification } from '../coordinator/transaction-verification.ts';
import type { HandlerOf } from '../dispatch/api-handler.ts';
import type { RequestContext } from '../dispatch/request-context.ts';
import { CONSUMER_OFFSETS_TOPIC } from '../metadata/internal-topics.ts';

interface TxnOffsetCommitDependencies {
  readonly groups: GroupCoordinatorHost;
  readonly partitionFor: (groupId: string) => number;
  readonly topics: TopicsView;
  readonly verification: TransactionVerification;
}

const NO_SEQUENCE = -1;

export function txnOffsetCommitHandler(deps: TxnOffsetCommitDependencies): HandlerOf<typeof txnOffsetCommitApi> {
  const { groups, topics } = deps;
  const reject = (
    context: RequestContext,
    commit: TxnOffsetCommitRequest,
    errorCode: ErrorCode,
  ): TxnOffsetCommitResponse =>
    groups.reject('txnOffsetCommit', { commit, verificationGuard: null }, errorCode, context.apiVersion);

  return {
    api: txnOffsetCommitApi,
    handle: async (context, request) => {
      if (!context.isAuthorized('WRITE', 'TRANSACTIONAL_ID', request.transactionalId))
        return reject(context, request, ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
      if (!context.isAuthorized('READ', 'GROUP', request.groupId))
        return reject(context, request, ErrorCode.GROUP_AUTHORIZATION_FAILED);
      const plan = planTxnOffsetCommit(request, context.apiVersion, topics, (topic) =>
        context.isAuthorized('READ', 'TOPIC', topic),
      );
      return plan.finish(plan.forward === null ? null : await commit(deps, context, plan.forward));
    },
    failure: (request, errorCode, context) => reject(context, request, errorCode),
  };
}

async function commit(
  { groups, partitionFor, verification }: TxnOffsetCommitDependencies,
  context: RequestContext,
  request: TxnOffsetCommitRequest,
): Promise<TxnOffsetCommitResponse> {
  if (request.groupId === '')
    return groups.send('txnOffsetCommit', context, { commit: request, verificationGuard: null });

  const { transactionalId, producerId, producerEpoch, groupId } = request;
  const at = { topic: CONSUMER_OFFSETS_TOPIC, partition: partitionFor(groupId), baseSequence: NO_SEQUENCE };
  const [verified] = await verification.verify(
    { transactionalId, producerId: Number(producerId), producerEpoch },
    [at],
    supportOfOffsetCommit(context.apiVersion),
  );
  const { errorCode, guard } = verified!;
  if (errorCode === ErrorCode.NONE)
    return groups.send('txnOffsetCommit', context, { commit: request, verificationGuard: guard });

  const commitOf = { commit: request, verificationGuard: null };
  return groups.reject('txnOffsetCommit', commitOf, writeErrorToResponse(errorCode), context.apiVersion);
}
