/** Builds Produce requests from batches, and finds the result of each partition in the responses. */

import { type Uuid, ZERO_UUID } from '@skarab/base';
import type { PartitionLeader } from '@skarab/connections';
import {
  type Api,
  type PartitionProduceResponse,
  type ProduceRequest,
  type ProduceResponse,
  produceApi,
  type TopicProduceData,
  withVersions,
} from '@skarab/protocol';
import type { PartitionQueue } from './partition-queue.ts';
import type { ProducerBatch } from './producer-batch.ts';

/** The versions of Produce that identify topics by name instead of by ID. */
const withNames = withVersions(produceApi, { max: 12 });
/**
 * The versions of Produce for transactions of version 1, in which the client must add partitions to the transaction
 * explicitly.
 */
const beforeTransactionV2 = withVersions(produceApi, { max: 11 });

export interface ProduceOptions {
  readonly acks: number;
  readonly requestTimeoutMs: number;
  readonly transactionalId: string | undefined;
}

export interface ProduceMessage {
  readonly api: Api<ProduceRequest, ProduceResponse>;
  readonly request: ProduceRequest;
}

export function buildProduceRequest(
  batches: readonly SentBatch[],
  { acks, requestTimeoutMs, transactionalId }: ProduceOptions,
  usesTransactionV2: boolean,
): ProduceMessage {
  const topics = new Map<string, TopicProduceData>();
  let hasIds = true;
  let timeoutMs = 0;

  for (const { queue, batch, leader } of batches) {
    let topic = topics.get(queue.topic);
    if (topic === undefined) {
      topic = { name: queue.topic, topicId: leader.topicId, partitionData: [] };
      topics.set(queue.topic, topic);
      hasIds &&= leader.topicId !== ZERO_UUID;
    }
    timeoutMs = Math.max(timeoutMs, batch.timeoutMs ?? requestTimeoutMs);
    topic.partitionData.push({ index: queue.partition, records: batch.bytes });
  }

  const topicData = [...topics.values()];
  const request = { transactionalId: transactionalId ?? null, acks, timeoutMs, topicData };
  if (transactionalId !== undefined && !usesTransactionV2) return { api: beforeTransactionV2, request };
  return { api: hasIds ? produceApi : withNames, request };
}

type ResultOf = (topic: string, topicId: Uuid, partition: number) => PartitionProduceResponse | undefined;

/**
 * Returns a function that looks up a partition's result in the response. The response identifies topics by name or by
 * ID, depending on its version.
 */
export function responsesByPartition({ responses }: ProduceResponse): ResultOf {
  const topics = new Map<string, Map<number, PartitionProduceResponse>>();
  for (const { name, topicId, partitionResponses } of responses) {
    const results = new Map(partitionResponses.map((result) => [result.index, result]));
    topics.set(name === '' ? topicId : name, results);
  }
  return (topic, topicId, partition) => (topics.get(topic) ?? topics.get(topicId))?.get(partition);
}

export interface PartitionBatch {
  readonly queue: PartitionQueue;
  readonly batch: ProducerBatch;
}

export interface SentBatch extends PartitionBatch {
  readonly leader: PartitionLeader;
}
