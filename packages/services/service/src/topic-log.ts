/**
 * Consumes a service's internal topic for as long as the service runs. It passes each record to the service, including
 * the records that other nodes have written.
 */
import { type Clock, type Logger, NewerFormatError, StateError, withDeadline } from '@skarab/base';
import { ClientError, type Consumer, type ConsumerRecord, type Kafka, type Producer, text } from '@skarab/client';
import type { PreparedTopic } from './internal-topic.ts';

export interface TopicLogOptions {
  readonly kafka: Kafka;
  readonly clock: Clock;
  readonly logger: Logger;
  /**
   * Receives the records of each partition in order. If it throws, the record is logged and skipped, so that one bad
   * record cannot stop the service. Only a `NewerFormatError` fails the log.
   */
  readonly apply: (record: ConsumerRecord<string, string>) => void;
  /**
   * Whether the log fails with a `LostRecordsError` when the topic has lost records. By default, it continues with the
   * remaining records.
   */
  readonly failsOnLoss?: boolean;
  /**
   * Set this to skip the records of open and aborted transactions. Default: the isolation level configured in `kafka`.
   */
  readonly isolationLevel?: 'read_committed';
}

/**
 * The topic has lost records, after an unclean leader election or because it was recreated. The service's in-memory
 * state still includes the lost records, and may lack new ones.
 */
export class LostRecordsError extends StateError {
  constructor(topic: string) {
    super(`${topic} has lost records that this node has read`);
  }
}

/**
 * The longest time without progress while the log waits for a record. There is no limit on the total time, because a
 * starting node may read a large topic.
 */
const STALL_MS = 10_000;
/**
 * How often `reaches` polls the consumer's position. The position can advance without any record arriving, for example
 * past a transaction marker.
 */
const CHECK_MS = 3;
const APPEND_TIMEOUT_MS = 5000;
const CLOSE_TIMEOUT_MS = 1000;

export class TopicLog {
  readonly topic: string;
  /** Rejects when the log stops reading, whether because of an error or because it was closed. */
  readonly failed: Promise<never>;
  readonly #options: TopicLogOptions;
  readonly #consumer: Consumer<string, string>;
  /** The callbacks that wake the pending `reaches` calls when records arrive. */
  readonly #waiters = new Set<() => void>();
  #producer: Producer<string, string> | undefined;
  #error: Error | undefined;
  #isClosed = false;

  /** Starts consuming at once. */
  constructor({ name, from, starts }: PreparedTopic, options: TopicLogOptions) {
    const { kafka, failsOnLoss, isolationLevel } = options;
    this.topic = name;
    this.#options = options;
    this.#consumer = kafka.consumer({
      key: text,
      value: text,
      // With the reset policy `none`, the consumer fails when records are lost, instead of skipping ahead.
      autoOffsetReset: failsOnLoss ? 'none' : from,
      // Auto-creation would recreate a deleted topic without its configuration, such as compaction.
      allowAutoTopicCreation: false,
      ...(isolationLevel !== undefined && { isolationLevel }),
    });
    this.#consumer.assign(starts.map(({ partition, offset }) => ({ topic: name, partition, offset })));
    this.failed = this.#read();
    this.failed.catch(() => {});
  }

  /** False once the log has stopped reading. The service must then open a new log. */
  get isUsable(): boolean {
    return this.#error === undefined;
  }

  /** Returns the offset before which all records of a partition have been applied, or 0 while that is unknown. */
  positionOf(partition: number): number {
    return this.#consumer.positions().find((position) => position.partition === partition)?.offset ?? 0;
  }

  /**
   * Looks up the offset that follows the last record of a partition.
   *
   * @throws ClientError
   */
  async endOf(partition: number): Promise<number> {
    const [end] = await this.#consumer.offsetsAt('latest', [{ topic: this.topic, partition }]);
    return end?.offset ?? 0;
  }

  /**
   * Resolves when all records that were in the partition before the call have been applied.
   *
   * @throws the errors of `endOf` and `readTo`.
   */
  async readToEnd(partition: number): Promise<void> {
    await this.readTo(partition, await this.endOf(partition));
  }

  /**
   * Resolves when all records before `offset` have been applied.
   *
   * @throws the error of `failed`.
   * @throws StateError if no record arrives for 10 s.
   */
  async readTo(partition: number, offset: number): Promise<void> {
    if (!(await this.reaches(partition, offset, STALL_MS)))
      throw new StateError(`cannot read the records of ${this.topic} in time`);
  }

  /** Like `readTo`, but resolves with false if no record arrives for `stallTimeoutMs`. */
  async reaches(partition: number, offset: number, stallTimeoutMs: number): Promise<boolean> {
    const { clock } = this.#options;
    let reached = 0;
    let progressMs = clock.monotonicMs();
    for (;;) {
      if (this.#error !== undefined) throw this.#error;
      const position = this.positionOf(partition);
      if (position >= offset) return true;
      if (position > reached) [reached, progressMs] = [position, clock.monotonicMs()];
      else if (clock.monotonicMs() - progressMs >= stallTimeoutMs) return false;
      const { promise, resolve } = Promise.withResolvers<void>();
      this.#waiters.add(resolve);
      await withDeadline(clock, CHECK_MS, promise, () => this.#waiters.delete(resolve));
    }
  }

  /**
   * Appends a record without delay, and resolves when the broker has acknowledged it. Without a partition, the key
   * selects one.
   *
   * @throws ClientError, after 5 s at the latest.
   */
  async append(partition: number | undefined, key: string, value: string | null): Promise<void> {
    if (this.#isClosed) throw this.#error;
    this.#producer ??= this.#options.kafka.producer({
      key: text,
      value: text,
      lingerMs: 0,
      maxBlockMs: APPEND_TIMEOUT_MS,
      deliveryTimeoutMs: APPEND_TIMEOUT_MS,
      requestTimeoutMs: APPEND_TIMEOUT_MS,
    });
    await this.#producer.send({ topic: this.topic, partition, key, value });
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#error ??= new StateError(`the log of ${this.topic} was closed`);
    await Promise.all([this.#consumer.close({ timeoutMs: CLOSE_TIMEOUT_MS }), this.#producer?.close().catch(() => {})]);
  }

  /**
   * Code path: registration, step 8 — on every node, consumes the records and applies them to the state. The leader
   * then responds.
   */
  async #read(): Promise<never> {
    const { failsOnLoss, logger } = this.#options;
    const lastOffsets: number[] = [];

    try {
      for await (const batch of this.#consumer.batches()) {
        const { partition, firstOffset, lastOffset } = batch;
        if (failsOnLoss && firstOffset <= (lastOffsets[partition] ?? -1)) throw new LostRecordsError(this.topic);
        for (const record of batch) this.#apply(record);
        lastOffsets[partition] = lastOffset;
        batch.markDone(lastOffset);
        this.#wake();
      }
    } catch (error) {
      if (this.#error === undefined) {
        this.#error = failsOnLoss && isLoss(error) ? new LostRecordsError(this.topic) : (error as Error);
        logger.error({ topic: this.topic, error: String(this.#error) }, 'cannot read the topic');
      }
    }

    this.#wake();
    throw this.#error;
  }

  #apply(record: ConsumerRecord<string, string>): void {
    const { apply, logger } = this.#options;
    try {
      apply(record);
    } catch (error) {
      const { topic, partition, offset } = record;
      if (error instanceof NewerFormatError) {
        // Fail at once, so that no wait succeeds while the consumer is closing its iterator.
        this.#error ??= error;
        logger.error({ topic, partition, offset, error: error.message }, 'cannot read the topic');
        throw error;
      }
      logger.error({ topic, partition, offset, error }, 'skipping a malformed record');
    }
  }

  #wake(): void {
    for (const wake of this.#waiters) wake();
    this.#waiters.clear();
  }
}

/**
 * Returns whether the consumer's position is no longer in the log, or the log has diverged from the records that the
 * consumer read.
 */
const isLoss = (error: unknown): boolean =>
  error instanceof ClientError && (error.code === 'LOG_TRUNCATION' || error.code === 'STATE');
