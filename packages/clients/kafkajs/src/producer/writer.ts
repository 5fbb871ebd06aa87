/**
 * Writes the messages of one `send` or `sendBatch` call. Each message is assigned a partition once, and keeps it across
 * retries. A partition stores either all of its messages from the call or none.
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

/** Messages for one topic. */
export interface TopicMessages {
  topic: string;
  messages: Message[];
}

export interface SendOptions {
  /** The acknowledgement to wait for: -1 from all in-sync replicas, 1 from the leader, or 0 for none. Default: -1. */
  acks?: number;
  /** Milliseconds that the broker may wait for the acknowledgements. */
  timeout?: number;
  /** The codec of the batches, from `CompressionTypes`. Default: none. */
  compression?: CompressionTypes;
}

/** The argument of `send`: messages for one topic. */
export interface ProducerRecord extends SendOptions, TopicMessages {}

/** The argument of `sendBatch`: messages for several topics. */
export interface ProducerBatch extends SendOptions {
  topicMessages?: TopicMessages[];
}

export interface Sender {
  /** Sends messages to one topic. Resolves with one result per partition, or with none for `acks: 0`. */
  send(record: ProducerRecord): Promise<RecordMetadata[]>;
  /** Like `send`, for several topics. */
  sendBatch(batch: ProducerBatch): Promise<RecordMetadata[]>;
}

/** The result of a send for one partition. `baseOffset` is the offset of the first message that was written. */
export interface RecordMetadata {
  topicName: string;
  partition: number;
  errorCode: number;
  /** Only brokers before Kafka 0.11 return this. */
  offset?: string;
  /** Only brokers before Kafka 0.11 return this. */
  timestamp?: string;
  baseOffset?: string;
  /** The time at which the broker appended the messages, or '-1' unless the topic uses LogAppendTime. */
  logAppendTime?: string;
  logStartOffset?: string;
}

/** If a send takes longer than this, the producer refreshes the partition metadata of the send's topics. */
const LATE_MS = 1000;

/** Where messages are written: an underlying producer, or an open transaction of that producer. */
export type Target = Pick<Producer, 'sendTogether'>;

export class MessageWriter {
  readonly #cluster: Cluster;
  readonly #partitioner: ReturnType<ICustomPartitioner>;

  constructor(cluster: Cluster, partitioner: ReturnType<ICustomPartitioner>) {
    this.#cluster = cluster;
    this.#partitioner = partitioner;
  }

  /**
   * Writes the messages, and returns one result per partition.
   *
   * @throws the first error, after all messages have been written or have failed.
   */
  async write(target: Target, { topicMessages: given = [], acks, timeout }: ProducerBatch): Promise<RecordMetadata[]> {
    // Copy the messages, because the application may reuse its arrays and messages as soon as `send` has returned.
    const topicMessages = given.map(({ topic, messages }) => ({ topic, messages: messages.map(copyOf) }));
    const cluster = this.#cluster;
    const partitions = await Promise.all(topicMessages.map(({ topic }) => cluster.partitionsOf(topic)));

    const records = topicMessages.flatMap(({ topic, messages }, i) =>
      messages.map((message) => ({
        topic,
        // kafkajs accepts a partition as a string, too.
        partition: Number(this.#partitioner({ topic, partitionMetadata: partitions[i]!, message })),
        key: message.key,
        value: message.value,
        timestamp: message.timestamp == null ? undefined : Number(message.timestamp),
        headers: headerPairs(message.headers),
      })),
    );

    // A slow send may mean that its partition is gone or has no leader. Refresh the metadata, so that later messages
    // avoid that partition.
    const late = cluster.clock.after(LATE_MS, () => {
      for (const { topic } of topicMessages) void cluster.refresh(topic);
    });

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
      late.cancel();
    }
  }
}

/** Returns `send` and `sendBatch`, both implemented by the given function. */
export function senderOf(sendBatch: Sender['sendBatch']): Sender {
  const send = (record: ProducerRecord): Promise<RecordMetadata[]> => {
    const { topic, messages, ...options } = { ...record };
    return sendBatch({ ...options, topicMessages: [{ topic, messages }] });
  };
  return { send, sendBatch };
}

/** @throws KafkaJSNonRetriableError */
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

/** Translates a failure. A retriable error means that the client has already used up its retries. */
function finalError(failure: unknown): Error {
  const error = translatedError(failure);
  const isExhausted = failure instanceof KafkaError && failure.retriable;
  return isExhausted ? new KafkaJSNumberOfRetriesExceeded(error, { retryCount: 0, retryTime: 0 }) : error;
}
