/** Describes many topics without holding all of them in one response. */

import { ZERO_UUID } from '@skarab/base';
import {
  type DescribeTopicPartitionsResponseCursor,
  type DescribeTopicPartitionsResponseTopic,
  describeTopicPartitionsApi,
  type MetadataResponseTopic,
  metadataApi,
  newDescribeTopicPartitionsRequest,
  newMetadataRequest,
} from '@skarab/protocol';
import type { AdminCluster } from './admin-cluster.ts';
import { isUnsupportedVersion } from './response-errors.ts';

/**
 * Yields the named topics, or all topics if `names` is empty. A topic with many partitions can be yielded in several
 * parts. `call` provides the client for each request.
 *
 * Brokers before Kafka 3.8 and those in ZooKeeper mode lack DescribeTopicPartitions, and get one Metadata request.
 *
 * @throws TransportError
 */
export async function* describeTopicPages(
  call: () => AdminCluster,
  names: readonly string[],
): AsyncGenerator<DescribeTopicPartitionsResponseTopic | MetadataResponseTopic> {
  let cursor: DescribeTopicPartitionsResponseCursor | null = null;
  try {
    do {
      const first: string = cursor?.topicName ?? '';
      const topics = names.filter((name) => name >= first).map((name) => ({ name }));
      const request = newDescribeTopicPartitionsRequest({ topics, cursor });
      const response = await call().send(describeTopicPartitionsApi, request);
      yield* response.topics;
      cursor = response.nextCursor;
    } while (cursor !== null);
  } catch (error) {
    if (!isUnsupportedVersion(error)) throw error;
    const request = newMetadataRequest({
      topics: names.length === 0 ? null : names.map((name) => ({ name, topicId: ZERO_UUID })),
      allowAutoTopicCreation: false,
      includeTopicAuthorizedOperations: true,
    });
    yield* (await call().call(metadataApi, request)).topics;
  }
}
