/**
 * Sends transaction markers to other brokers with WriteTxnMarkers. One request per broker is in flight, and further
 * markers are batched into the next request.
 *
 * If a request fails, all its partitions get NETWORK_EXCEPTION, which makes the coordinator retry with the current
 * leaders. Partition leaders reject the markers of a former coordinator, which they recognize by its coordinator epoch.
 * Source: kafka.coordinator.transaction.TransactionMarkerChannelManager, TransactionMarkerRequestCompletionHandler.
 */
import type { Logger } from '@skarab/base';
import { BatchPerBroker, type NodeChannels } from '@skarab/connections';
import type { MarkerResult, TopicPartition, TransactionEnd } from '@skarab/coordinator';
import {
  ErrorCode,
  newWritableTxnMarker,
  newWriteTxnMarkersRequest,
  type WritableTxnMarker,
  type WritableTxnMarkerResult,
  writeTxnMarkersApi,
} from '@skarab/protocol';
import { byTopic } from './by-topic.ts';

/** The markers that one transaction must write to the partitions of one broker. */
interface Marker {
  readonly end: TransactionEnd;
  readonly partitions: readonly TopicPartition[];
}

/** Writes the markers of a transaction to partitions of another broker. Never rejects. */
export type WriteRemoteMarkers = (
  brokerId: number,
  end: TransactionEnd,
  partitions: readonly TopicPartition[],
) => Promise<readonly MarkerResult[]>;

export function remoteMarkers(peers: Pick<NodeChannels, 'send'>, logger: Logger): WriteRemoteMarkers {
  const batches = new BatchPerBroker<Marker, readonly MarkerResult[]>({
    // Results are matched by producer ID, so a request has at most one marker per producer.
    keyOf: ({ end }) => end.producerId,
    send: async (brokerId, markers) => {
      const request = newWriteTxnMarkersRequest({ markers: markers.map(requestOf) });
      const response = await peers.send(brokerId, writeTxnMarkersApi, request).catch((error: unknown) => {
        logger.debug({ brokerId, error: String(error) }, 'cannot send transaction markers');
        return undefined;
      });
      return markers.map((marker) => resultsOf(marker, response?.markers));
    },
  });
  return (brokerId, end, partitions) => batches.submit(brokerId, { end, partitions });
}

function requestOf({ end, partitions }: Marker): WritableTxnMarker {
  const { producerId, producerEpoch, coordinatorEpoch, isCommit, transactionVersion } = end;
  return newWritableTxnMarker({
    producerId: BigInt(producerId),
    producerEpoch,
    coordinatorEpoch,
    transactionResult: isCommit,
    transactionVersion,
    topics: byTopic(partitions).map(([name, partitionIndexes]) => ({ name, partitionIndexes })),
  });
}

/**
 * Extracts the result for each partition of a marker from the response. A partition that the response omits gets a
 * retriable error.
 */
function resultsOf({ end, partitions }: Marker, results: readonly WritableTxnMarkerResult[] = []): MarkerResult[] {
  const topics = results.find(({ producerId }) => Number(producerId) === end.producerId)?.topics ?? [];
  return partitions.map(({ topic, partition }) => {
    const found = topics
      .find(({ name }) => name === topic)
      ?.partitions.find(({ partitionIndex }) => partitionIndex === partition);
    return { topic, partition, errorCode: found?.errorCode ?? ErrorCode.NETWORK_EXCEPTION };
  });
}
