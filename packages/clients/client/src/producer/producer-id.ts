/**
 * Requests an ID for an idempotent producer that is not transactional.
 */
import { Attempts, type ClusterClient } from '@skarab/connections';
import { ApiError, ErrorCode, initProducerIdApi, newInitProducerIdRequest } from '@skarab/protocol';
import type { ProducerIdentity } from '../core/producer/producer-identity.ts';

const MAX_INT = 0x7fffffff;

/**
 * Requests a producer ID, with retries.
 *
 * @throws ApiError or TransportError if the error is not retriable, or if the request still fails after
 * `requestTimeoutMs`.
 */
export function requestProducerId(cluster: ClusterClient): Promise<ProducerIdentity> {
  const request = newInitProducerIdRequest({ transactionalId: null, transactionTimeoutMs: MAX_INT });
  const { retry, requestTimeoutMs } = cluster.settings;
  return new Attempts(retry, cluster.settings).repeat(async () => {
    const { errorCode, producerId, producerEpoch } = await cluster.sendToAny(initProducerIdApi, request);
    if (errorCode !== ErrorCode.NONE) throw new ApiError(errorCode);
    return { producerId: Number(producerId), producerEpoch };
  }, requestTimeoutMs);
}
