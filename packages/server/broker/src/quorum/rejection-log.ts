/** Logs why other nodes reject this node's raft requests. Raft only retries them, so the node would wait silently. */
import type { Clock, Logger } from '@skarab/base';
import { ErrorCode } from '@skarab/protocol';

const LOG_INTERVAL_MS = 10_000;

/** The errors that only an operator can fix. */
const ADVICE: ReadonlyMap<ErrorCode, string> = new Map([
  [
    ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
    'its principal needs CLUSTER_ACTION on the cluster, for example as one of super.users',
  ],
  [
    ErrorCode.INCONSISTENT_CLUSTER_ID,
    'the two nodes were formatted with different cluster IDs; compare cluster.id in their meta.properties',
  ],
]);

/** Returns a rate-limited function that takes the error code of each response. */
export function createRejectionLog(clock: Clock, logger: Logger): (nodeId: number, errorCode: ErrorCode) => void {
  let nextMs = Number.NEGATIVE_INFINITY;
  return (nodeId, errorCode) => {
    const advice = ADVICE.get(errorCode);
    if (advice === undefined || clock.monotonicMs() < nextMs) return;
    nextMs = clock.monotonicMs() + LOG_INTERVAL_MS;
    logger.error({}, `node ${nodeId} denies the requests of this node: ${advice}`);
  };
}
