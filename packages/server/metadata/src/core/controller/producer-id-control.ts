/**
 * Decides on AllocateProducerIds: allocates blocks of producer IDs to brokers.
 *
 * Source: org.apache.kafka.controller.ProducerIdControlManager; KIP-730.
 */
import {
  type AllocateProducerIdsRequest,
  type AllocateProducerIdsResponse,
  newAllocateProducerIdsResponse,
} from '@skarab/protocol';
import { nextProducerIdRecord } from '../image/metadata-image.ts';
import { toNumber } from '../int64.ts';
import type { ClusterControl } from './cluster-control.ts';
import type { ControllerState } from './controller-state.ts';
import { type Decision, decide } from './decision.ts';

/** Number of IDs in a block. */
const PRODUCER_ID_BLOCK_SIZE = 1000;

/** Allocates the next block to a broker. */
export function allocateProducerIds(
  state: ControllerState,
  cluster: ClusterControl,
  request: AllocateProducerIdsRequest,
): Decision<AllocateProducerIdsResponse> {
  const { brokerId, brokerEpoch } = request;
  const stale = cluster.reasonStaleEpoch(brokerId, brokerEpoch);
  if (stale !== null) return { ok: false, error: stale };
  const first = Math.max(state.image.producerIds.nextProducerId, 0);
  const record = nextProducerIdRecord(first + PRODUCER_ID_BLOCK_SIZE, brokerId, toNumber(brokerEpoch));
  const response = newAllocateProducerIdsResponse({
    producerIdStart: BigInt(first),
    producerIdLen: PRODUCER_ID_BLOCK_SIZE,
  });
  return decide([record], response);
}
