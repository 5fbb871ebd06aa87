/**
 * WriteTxnMarkers (27), versions 1-2: writes transaction markers to partitions that this broker leads. Transaction
 * coordinators send it. `kafka-transactions.sh abort` also sends it, to end hanging transactions (KIP-664).
 *
 * v1 flexible; v2 KIP-1228 transaction version, by which a partition decides which epochs it accepts.
 */
import {
  ErrorCode,
  newWriteTxnMarkersResponse,
  type WritableTxnMarker,
  type WritableTxnMarkerResult,
  type WriteTxnMarkersRequest,
  type WriteTxnMarkersResponse,
  writeTxnMarkersApi,
} from '@skarab/protocol';
import type { TransactionMarkers } from '../coordinator/transaction-markers.ts';
import type { HandlerOf } from '../dispatch/api-handler.ts';
import { handleEach } from '../dispatch/handle-each.ts';

const MAX_PRODUCER_ID = BigInt(Number.MAX_SAFE_INTEGER);

export function writeTxnMarkersHandler(markers: TransactionMarkers): HandlerOf<typeof writeTxnMarkersApi> {
  return {
    api: writeTxnMarkersApi,
    handle: async (context, request) => {
      if (!context.isAuthorizedForCluster('ALTER', 'if allowed') && !context.isAuthorizedForCluster('CLUSTER_ACTION'))
        return failed(request, ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
      const results = await handleEach(
        context,
        request.markers.map(withEachOnce),
        (marker) => write(markers, marker),
        (marker, errorCode) => resultOf(marker, () => errorCode),
      );
      return newWriteTxnMarkersResponse({ markers: merged(results) });
    },
    failure: failed,
  };
}

/** Removes duplicate partitions, so that each gets one marker and one result. */
function withEachOnce(marker: WritableTxnMarker): WritableTxnMarker {
  const partitions = new Map<string, Set<number>>();
  for (const { name, partitionIndexes } of marker.topics) {
    const known = partitions.get(name) ?? new Set();
    for (const index of partitionIndexes) known.add(index);
    partitions.set(name, known);
  }
  const topics = [...partitions].map(([name, indexes]) => ({ name, partitionIndexes: [...indexes] }));
  return { ...marker, topics };
}

async function write(markers: TransactionMarkers, marker: WritableTxnMarker): Promise<WritableTxnMarkerResult> {
  const { producerId, producerEpoch, coordinatorEpoch, transactionResult, transactionVersion } = marker;
  // A producer ID outside this range cannot have been assigned. JVM Kafka returns the same error when it cannot write a
  // marker for a producer ID.
  if (producerId < 0n || producerId > MAX_PRODUCER_ID) return resultOf(marker, () => ErrorCode.UNKNOWN_SERVER_ERROR);
  const end = {
    producerId: Number(producerId),
    producerEpoch,
    coordinatorEpoch,
    isCommit: transactionResult,
    transactionVersion,
  };
  const partitions = marker.topics.flatMap(({ name, partitionIndexes }) =>
    partitionIndexes.map((partition) => ({ topic: name, partition })),
  );
  const results = await markers.write(end, partitions);
  let next = 0;
  return resultOf(marker, () => results[next++]!.errorCode);
}

/** Builds the result of a marker. Calls `nextErrorCode` once per partition, in order, to get its error code. */
function resultOf(
  { producerId, topics }: Pick<WritableTxnMarker, 'producerId' | 'topics'>,
  nextErrorCode: () => ErrorCode,
): WritableTxnMarkerResult {
  return {
    producerId,
    topics: topics.map(({ name, partitionIndexes }) => ({
      name,
      partitions: partitionIndexes.map((partitionIndex) => ({ partitionIndex, errorCode: nextErrorCode() })),
    })),
  };
}

/** Merges the results of markers with the same producer ID. */
function merged(results: readonly WritableTxnMarkerResult[]): WritableTxnMarkerResult[] {
  const byProducer = new Map<bigint, WritableTxnMarkerResult>();
  for (const { producerId, topics } of results) {
    const known = byProducer.get(producerId);
    if (known === undefined) byProducer.set(producerId, { producerId, topics: [...topics] });
    else known.topics.push(...topics);
  }
  return [...byProducer.values()];
}

function failed(request: WriteTxnMarkersRequest, errorCode: ErrorCode): WriteTxnMarkersResponse {
  const results = request.markers.map((marker) => resultOf(marker, () => errorCode));
  return newWriteTxnMarkersResponse({ markers: merged(results) });
}
