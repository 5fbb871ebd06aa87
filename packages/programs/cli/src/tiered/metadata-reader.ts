/**
 * Reads `__remote_log_metadata` incrementally. Each read continues where the previous read ended, and stops at the
 * topic's current end.
 */
import { foregroundClock, StateError, withDeadline } from '@skarab/base';
import type { ClientError, Consumer, Kafka, TopicPartition } from '@skarab/client';
import type { Progress } from '@skarab/command-line';
import { REMOTE_LOG_METADATA_TOPIC as TOPIC } from '@skarab/tiered';

const STALL_MS = 60_000;
const CLOSE_MS = 1000;

export class MetadataReader {
  readonly #kafka: Kafka;
  readonly #progress: Progress;
  /** Maps each partition to the offset of the next record to read. */
  readonly #positions = new Map<number, number>();
  /** True if retention has deleted a record before it was read. */
  isShortened = false;

  constructor(kafka: Kafka, progress: Progress) {
    this.#kafka = kafka;
    this.#progress = progress;
  }

  /**
   * @throws ClientError
   * @throws StateError if no record arrives for a minute.
   */
  async readToEnd(apply: (value: Uint8Array) => void): Promise<void> {
    const admin = this.#kafka.admin();
    const { partitions } = await admin
      .describeTopics(TOPIC)
      .catch(explainAbsence)
      .finally(() => admin.close());
    const all = partitions.map(({ partition }) => ({ topic: TOPIC, partition }));
    const consumer = this.#kafka.consumer({ autoOffsetReset: 'none', allowAutoTopicCreation: false });
    await this.#read(consumer, all, apply).finally(() => consumer.close({ timeoutMs: CLOSE_MS }));
  }

  async #read(consumer: Consumer, all: readonly TopicPartition[], apply: (value: Uint8Array) => void): Promise<void> {
    for (const { partition, offset } of await consumer.offsetsAt('earliest', all)) {
      const position = this.#positions.get(partition) ?? 0;
      this.isShortened ||= offset > position;
      this.#positions.set(partition, Math.max(offset, position));
    }

    const ends = await consumer.offsetsAt('latest', all);
    const left = (): number =>
      ends.reduce((sum, { partition, offset }) => sum + Math.max(0, offset - this.#positions.get(partition)!), 0);
    const total = left();
    consumer.assign(all.map((at) => ({ ...at, offset: this.#positions.get(at.partition)! })));

    const batches = consumer.batches();
    while (left() > 0) {
      this.#progress.update('Reading the metadata', total - left(), total);
      const { value: batch } = await withDeadline(foregroundClock, STALL_MS, batches.next(), () => {
        throw new StateError(`No record of ${TOPIC} has arrived for a minute, although ${left()} are missing`);
      });
      for (const { value } of batch!) if (value !== null) apply(value);
      this.#positions.set(batch!.partition, batch!.lastOffset + 1);
    }

    await batches.return();
  }
}

/**
 * Replaces the client's error for a missing topic. That error advises creating the topic, but only brokers may create
 * this one.
 */
function explainAbsence(error: ClientError): never {
  if (error.code !== 'UNKNOWN_TOPIC_OR_PARTITION') throw error;
  throw new StateError(
    `The cluster has no topic ${TOPIC}. Brokers create it if tiered storage is enabled and enough of them are running; see their logs`,
  );
}
