/**
 * Writes the messages of one call, each to the partition that was selected for it once. A partition stores all of them or none.
 */
import { KafkaError } from '@skarab/base';
import type { Producer } from '@skarab/client';
import { ensure } from '../checks.ts';
import type { Cluster } from '../cluster.ts';
import { KafkaJSNumberOfRetriesExceeded } from '../errors.ts';
import { translatedError } from '../translated-error.ts';
import type { CompressionTypes } from './compression.ts';
import { copyOf, headerPairs, type Message } from './message.ts';
import type { ICustomPartitioner } from './partitioners.ts';

export interface TopicMessages {
  topic: string;
  messages: Message[];
}

export interface SendOptions {
  /** -1: all in-sync replicas; 1: the leader; 0: no response. */
  acks?: number;
  /** Milliseconds that the broker may wait for the acknowledgements. */
  timeout?: number;
  compression?: CompressionTypes;
}

export interface ProducerRecord extends SendOptions, TopicMessages {}

export interface ProducerBatch extends SendOptions {
  topicMessages?: TopicMessages[];
}

export interface Sender {
  send(record: ProducerRecord): Promise<RecordMetadata[]>;
  sendBatch(batch: ProducerBatch): Promise<RecordMetadata[]>;
}

export interface RecordMetadata {
  topicName: string;
  partition: number;
  errorCode: number;
  /** Only brokers before Kafka 0.11 return this. */
  offset?: string;
  /** Only brokers before Kafka 0.11 return this. */
  timestamp?: string;
  baseOffset?: string;
  /** -1 unless the topic has timestamps of the broker. */
  logAppendTime?: string;
  logStartOffset?: string;
}

/** After this time, the partitions of a topic are requested again. */
const LATE_MS = 1000;

/** A producer of the client, or its transaction. */
export type Target = Pick<Producer, 'sendTogether'>;

export class MessageWriter {
  readonly #cluster: Cluster;
  readonly #partitioner: ReturnType<ICustomPartitioner>;

  constructor(cluster: Cluster, partitioner: ReturnType<ICustomPartitioner>) {
    this.#cluster = cluster;
    this.#partitioner = partitioner;
  }

  /** Errors: the first failure, once all messages have their outcome. */
  async write(target: Target, { topicMessages: given = [], acks, timeout }: ProducerBatch): Promise<RecordMetadata[]> {
    // The application may reuse its arrays and messages as soon as `send` has returned.
    const topicMessages = given.map(({ topic, messages }) => ({ topic, messages: messages.map(copyOf) }));
    const cluster = this.#cluster;
    const partitions = await Promise.all(topicMessages.map(({ topic }) => cluster.partitionsOf(topic)));
    const records = topicMessages.flatMap(({ topic, messages }, i) =>
      messages.map((message) => ({
        topic,
        // kafkajs accepts digits, too.
        partition: Number(this.#partitioner({ topic, partitionMetadata: partitions[i]!, message })),
        key: message.key,
        value: message.value,
        timestamp: message.timestamp == null ? undefined : Number(message.timestamp),
        headers: headerPairs(message.headers),
      })),
    );
    // A topic may have lost this partition, or the partition its leader. Later messages should not wait for it, too.
    const late = setTimeout(() => {
      for (const { topic } of topicMessages) void cluster.refresh(topic);
    }, LATE_MS);
    try {
      const written = await target.sendTogether(records, timeout);
      if (acks === 0) return [];
      return written.map(({ topic, partition, baseOffset, logAppendTimeMs, logStartOffset }) => ({
        topicName: topic,
        partition,
        errorCode: 0,
        baseOffset: String(baseOffset),
        logAppendTime: String(logAppendTimeMs),
        logStartOffset: String(logStartOffset),
      }));
    } catch (error) {
      for (const { topic } of topicMessages) cluster.forget(topic);
      throw finalError(error);
    } finally {
      clearTimeout(late);
    }
  }
}

/** Returns both methods of a sender. */
export function senderOf(sendBatch: Sender['sendBatch']): Sender {
  const send = (record: ProducerRecord): Promise<RecordMetadata[]> => {
    const { topic, messages, ...options } = { ...record };
    return sendBatch({ ...options, topicMessages: [{ topic, messages }] });
  };
  return { send, sendBatch };
}

/** Errors: KafkaJSNonRetriableError. */
export function checkBatch({ topicMessages = [], acks = -1 }: ProducerBatch, isIdempotent: boolean): void {
  ensure(Array.isArray(topicMessages), () => `Invalid topicMessages array ${topicMessages}`);
  ensure(
    topicMessages.every((one) => one?.topic && typeof one.topic === 'string'),
    'Invalid topic',
  );
  ensure(
    !isIdempotent || acks === -1,
    `Not requiring ack for all messages invalidates the idempotent producer's EoS guarantees`,
  );
  for (const { topic, messages } of topicMessages) {
    ensure(Array.isArray(messages), () => `Invalid messages array [${messages}] for topic "${topic}"`);
    const index = messages.findIndex((message) => message?.value === undefined);
    ensure(index < 0, () => `Invalid message without value for topic "${topic}": ${JSON.stringify(messages[index])}`);
  }
}

/** The client has repeated what could be repeated. */
function finalError(failure: unknown): Error {
  const error = translatedError(failure);
  const isExhausted = failure instanceof KafkaError && failure.retriable;
  return isExhausted ? new KafkaJSNumberOfRetriesExceeded(error, { retryCount: 0, retryTime: 0 }) : error;
}
