/**
 * Logs why other nodes reject this node's Raft requests. The Raft layer just retries rejected requests, so without this
 * log the node would hang with no explanation.
 */
import type { Clock, Logger } from '@skarab/base';
import { ErrorCode } from '@skarab/protocol';
import type { NodeAddress } from '@skarab/raft';

const LOG_INTERVAL_MS = 10_000;

/** Maps each error that only an operator can fix to advice for the operator. */
export const REJECTION_ADVICE: ReadonlyMap<ErrorCode, string> = new Map([
  [
    ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
    'its principal needs CLUSTER_ACTION on the cluster, for example as one of super.users',
  ],
  [
    ErrorCode.INCONSISTENT_CLUSTER_ID,
    'the two nodes were formatted with different cluster IDs; compare cluster.id in their meta.properties',
  ],
]);

/**
 * Returns a function to call with the error code of each response. The function logs rejections at a limited rate.
 */
export function createRejectionLog(clock: Clock, logger: Logger): (peer: NodeAddress, errorCode: ErrorCode) => void {
  let nextMs = Number.NEGATIVE_INFINITY;
  return ({ nodeId, host, port }, errorCode) => {
    const advice = REJECTION_ADVICE.get(errorCode);
    if (advice === undefined || clock.monotonicMs() < nextMs) return;
    nextMs = clock.monotonicMs() + LOG_INTERVAL_MS;
    // A bootstrap server has a negative placeholder for its ID.
    const line = `${nodeId < 0 ? 'the controller' : `node ${nodeId}`} at ${host}:${port} denies the requests of this node: ${advice}`;
    logger.error({}, line);
  };
}
