/** Reads an internal topic incrementally, such as the offset map. Records with a null key or value are ignored. */
import { NewerFormatError, type Uuid } from '@skarab/base';
import type { Admin } from '@skarab/client';
import { createKafka, hasCode, type MirrorContext, warn } from './clients.ts';
import type { Side } from './core/client-properties.ts';
import type { KeyAndValue } from './core/formats.ts';
import { PartitionCursor } from './partition-cursor.ts';

export interface FollowerContext extends MirrorContext {
  /** Whether it is an error if ACLs forbid reading the topic. By default, the topic then counts as empty. */
  readonly needsAccess?: boolean;
}

export interface FollowedTopic {
  readonly side: Side;
  readonly topic: string;
  /** Called for each record. If it throws, the record is logged and skipped, unless its version is newer. */
  apply(record: KeyAndValue & { readonly timestamp: number }): void;
  /** Called for each tombstone. */
  remove?(key: Uint8Array): void;
}

export class TopicFollower implements AsyncDisposable {
  readonly #context: FollowerContext;
  readonly #followed: FollowedTopic;
  #topicId: Uuid | undefined;
  #cursors: PartitionCursor[] = [];
  #hasWarned = false;

  constructor(context: FollowerContext, followed: FollowedTopic) {
    this.#context = context;
    this.#followed = followed;
  }

  /**
   * Applies all new records, up to the topic's current end. A missing topic counts as empty. Calls must not overlap.
   *
   * @throws the errors of Kafka.
   * @throws NewerFormatError
   */
  async catchUp(admin: Admin): Promise<void> {
    try {
      await this.#open(admin);
      for (const cursor of this.#cursors) await this.#read(cursor);
    } catch (error) {
      await this[Symbol.asyncDispose]();
      if (hasCode(error, 'UNKNOWN_TOPIC_OR_PARTITION')) return;
      if (!hasCode(error, 'TOPIC_AUTHORIZATION_FAILED') || this.#context.needsAccess) throw error;
      if (!this.#hasWarned) warn(this.#context, `continuing without ${this.#followed.topic}`, error);
      this.#hasWarned = true;
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const cursors = this.#cursors;
    [this.#cursors, this.#topicId] = [[], undefined];
    await Promise.all(cursors.map((cursor) => cursor[Symbol.asyncDispose]()));
  }

  async #open(admin: Admin): Promise<void> {
    const { clock, signal } = this.#context;
    const { side, topic } = this.#followed;
    const { topicId, partitions } = await admin.describeTopics(topic, { signal });
    if (topicId === this.#topicId) return;

    await this[Symbol.asyncDispose]();
    signal.throwIfAborted();
    const kafka = createKafka(this.#context, side, 'consumer', `offset-syncs-${side}-consumer`);
    const options = { clock, signal, isolationLevel: 'read_committed' } as const;
    this.#cursors = partitions.map(({ partition }) => new PartitionCursor(kafka, { topic, partition }, options));
    this.#topicId = topicId;
  }

  async #read(cursor: PartitionCursor): Promise<void> {
    const followed = this.#followed;
    for await (const { records } of cursor.readTo(await cursor.offsetAt('latest')))
      for (const { key, value, headers, timestamp, offset } of records)
        try {
          if (key !== null && value === null) followed.remove?.(key);
          else if (key !== null && value !== null) followed.apply({ key, value, headers, timestamp });
        } catch (error) {
          if (error instanceof NewerFormatError) throw error;
          warn(this.#context, `skipping the malformed record ${offset} of ${followed.topic}`, error);
        }
  }
}

/**
 * Reads a topic once.
 *
 * @throws the errors of `catchUp`.
 */
export async function readTopic(context: FollowerContext, admin: Admin, followed: FollowedTopic): Promise<void> {
  await using follower = new TopicFollower(context, followed);
  await follower.catchUp(admin);
}
