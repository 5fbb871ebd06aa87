import { type Admin, AdminError } from '@skarab/client';
import { RestError } from './rest-error.ts';

interface PlacedRecord {
  readonly partition?: number | undefined;
}

const ERRORS_LEFT_TO_PRODUCER = ['UNKNOWN_TOPIC_OR_PARTITION', 'TOPIC_AUTHORIZATION_FAILED'];

/**
 * Rejects records for partitions that the topic does not have. Without this check, the producer would wait a minute for
 * such a partition to appear.
 */
export class PartitionCheck {
  readonly #admin: Admin;
  readonly #topic: string;
  #count = 0;

  constructor(admin: Admin, topic: string) {
    this.#admin = admin;
    this.#topic = topic;
  }

  /**
   * Checks that the records' partitions exist. If the topic is missing or forbidden, the check passes, because
   * producing will then either create the topic or fail.
   *
   * @throws RestError 40402.
   * @throws AdminError
   */
  async check(records: readonly PlacedRecord[]): Promise<void> {
    if (!hasMissing(this.#count, records)) return;
    try {
      this.#count = (await this.#admin.describeTopics(this.#topic)).partitions.length;
    } catch (error) {
      if (error instanceof AdminError && ERRORS_LEFT_TO_PRODUCER.includes(error.code)) return;
      throw error;
    }
    checkPartitions(this.#topic, this.#count, records);
  }
}

/** @throws RestError 40402 if a record names a partition beyond `count`. */
export function checkPartitions(topic: string, count: number, records: readonly PlacedRecord[]): void {
  if (hasMissing(count, records))
    throw new RestError(40402, `${topic} has no such partition; its highest is ${count - 1}`);
}

const hasMissing = (count: number, records: readonly PlacedRecord[]): boolean =>
  records.some(({ partition = -1 }) => partition >= count);
