/**
 * Tails a topic. One consumer reads the newest records into a buffer in memory.
 *
 * All streams that have caught up read from this buffer. A stream that lags reads the log itself, until it reaches the
 * first record in the buffer.
 */
import { type Clock, KafkaError, type Timer } from '@skarab/base';
import type { Admin, Consumer, Kafka } from '@skarab/client';
import { HttpError } from '@skarab/http';
import type { StreamRecords } from '../records/stream-record.ts';
import type { Positions } from './positions.ts';
import { RecentRecords } from './recent-records.ts';

export interface TopicTailerOptions {
  readonly topic: string;
  readonly kafka: Kafka;
  readonly admin: () => Admin;
  readonly records: StreamRecords;
  readonly clock: Clock;
  /** Called when reading the topic has failed permanently. */
  readonly onFailed: () => void;
}

const MAX_BYTES = 4 << 20;
/**
 * The consumer starts this many offsets before the end of each partition, because many streams resume shortly before
 * the end.
 */
const HISTORY = 200;
/** The interval at which idle streams are woken, and the topic is checked for new partitions. */
const TICK_MS = 15_000;
/**
 * The error codes of a consumer whose position is no longer in the log, because the topic was recreated or truncated.
 */
const REPLACED = ['STATE', 'LOG_TRUNCATION'];

/**
 * The consumer reads only committed records, because an interrupted request with an idempotency key leaves an aborted
 * transaction.
 */
const CONSUMER_OPTIONS = {
  isolationLevel: 'read_committed',
  // Fail instead of resetting the offset. The records of a recreated topic would have offsets that the streams have
  // already passed.
  autoOffsetReset: 'none',
  allowAutoTopicCreation: false,
  fetchMaxBytes: MAX_BYTES,
  fetchMaxWaitMs: 5000,
} as const;

export class TopicTailer {
  readonly #options: TopicTailerOptions;
  readonly #topicId: string;
  readonly #consumer: Consumer;
  readonly #recent: RecentRecords;
  #failure: unknown;
  #waiting: (() => void)[] = [];
  #timer: Timer;
  #isClosed = false;

  /**
   * Starts tailing the topic.
   *
   * @throws AdminError
   */
  static async open(options: TopicTailerOptions): Promise<TopicTailer> {
    const { topic, admin } = options;
    const { topicId, partitions } = await admin().describeTopics(topic);
    const topicPartitions = partitions.map(({ partition }) => ({ topic, partition }));
    const at = (spec: 'earliest' | 'latest') =>
      admin().listOffsets(
        topicPartitions.map((place) => ({ ...place, at: spec })),
        { isolationLevel: 'read_committed' },
      );
    const [firsts, ends] = await Promise.all([at('earliest'), at('latest')]);
    const starts = ends.map(({ offset }, i) => Math.max(firsts[i]!.offset, offset - HISTORY));
    return new TopicTailer(options, topicId, starts);
  }

  private constructor(options: TopicTailerOptions, topicId: string, starts: Positions) {
    this.#options = options;
    this.#topicId = topicId;
    this.#recent = new RecentRecords(MAX_BYTES, starts);
    this.#consumer = options.kafka.consumer(CONSUMER_OPTIONS);
    this.#assign();
    this.#timer = this.#startTimer();
    void this.#read();
  }

  /**
   * The buffered records.
   *
   * @throws the error that stopped the consumer, if it has stopped.
   */
  get recent(): RecentRecords {
    if (this.#failure !== undefined) throw this.#failure;
    return this.#recent;
  }

  /** Calls back once when there may be new records, and after `TICK_MS` at the latest. */
  onChange(callback: () => void): void {
    if (this.#isClosed) callback();
    else this.#waiting.push(callback);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#failure ??= new HttpError(503, 'the gateway is stopping');
    this.#timer.cancel();
    this.#wake();
    await this.#consumer.close();
  }

  #wake(): void {
    for (const callback of this.#waiting.splice(0)) callback();
  }

  #assign(): void {
    const { topic } = this.#options;
    const known = new Set(this.#consumer.assignment.map(({ partition }) => partition));
    this.#consumer.assign(
      this.#recent.starts.map((offset, partition) => ({ topic, partition, ...(!known.has(partition) && { offset }) })),
    );
  }

  async #read(): Promise<void> {
    try {
      for await (const { records } of this.#consumer.batches()) {
        for (const record of records) this.#recent.add(await this.#options.records.read(record));
        this.#wake();
      }
    } catch (error) {
      const isReplaced = error instanceof KafkaError && REPLACED.includes(error.code);
      this.#fail(isReplaced ? this.#replaced() : error);
    }
  }

  /**
   * Returns the error for a recreated or truncated log. A client that reconnects with its last event ID continues in
   * the new log.
   */
  #replaced(): HttpError {
    return new HttpError(503, `the log of ${this.#options.topic} was replaced; continue with the last ID`);
  }

  #fail(error: unknown): void {
    this.#failure ??= error;
    this.#options.onFailed();
    this.#wake();
  }

  #startTimer(): Timer {
    return this.#options.clock.after(TICK_MS, () => {
      this.#wake();
      void this.#findPartitions();
      this.#timer = this.#startTimer();
    });
  }

  async #findPartitions(): Promise<void> {
    const { topic, admin } = this.#options;
    try {
      const { topicId, partitions } = await admin().describeTopics(topic);
      if (this.#isClosed) return;
      if (topicId !== this.#topicId) {
        this.#fail(this.#replaced());
        return;
      }
      if (partitions.length <= this.#recent.starts.length) return;
      this.#recent.addPartitions(partitions.length);
      this.#assign();
    } catch {
      // Ignore the error. The next tick retries, and the consumer itself reports a lasting failure.
    }
  }
}
