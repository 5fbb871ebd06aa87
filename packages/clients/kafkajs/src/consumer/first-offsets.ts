/**
 * Decides where a consumer starts in partitions without a committed offset.
 *
 * Until it has committed an offset, kafkajs looks up the end offset again after each restart, and so skips the messages
 * that arrived in between. This consumer instead commits the first end offset that it finds. It also remembers that
 * offset, because the commit may fail or be disabled.
 */
import { partitionName } from '@skarab/base';
import type { Consumer, OffsetToCommit, TopicPartition } from '@skarab/client';
import type { Subscriptions } from './subscriptions.ts';

/**
 * The time limit for requests about new partitions. It is short, because the other partitions and the group wait for
 * these requests.
 */
export const POSITION_LIMITS = { timeoutMs: 5000 };

export class FirstOffsets {
  readonly #subscriptions: Subscriptions;
  /** The end offsets that were found for partitions that had no committed offset when they were last assigned. */
  readonly #ends = new Map<string, number>();

  constructor(subscriptions: Subscriptions) {
    this.#subscriptions = subscriptions;
  }

  /**
   * Moves newly assigned partitions to their starting offsets. Returns the offsets of the partitions that start at the
   * end of the log, so that the caller can commit them.
   *
   * @throws ClientError
   */
  async apply(client: Consumer, partitions: readonly TopicPartition[]): Promise<OffsetToCommit[]> {
    const subscriptions = this.#subscriptions;
    // If all topics start at the beginning, the underlying client finds the positions itself.
    if (subscriptions.fromBeginning === true || partitions.length === 0) return [];

    const committed = new Set((await client.committed(partitions)).map(partitionName));
    for (const name of committed) this.#ends.delete(name);
    const fresh = partitions.filter((partition) => !committed.has(partitionName(partition)));
    const early = fresh.filter(({ topic }) => subscriptions.startOf(topic) === true);
    const late = fresh.filter(({ topic }) => subscriptions.startOf(topic) === false);
    const unknown = late.filter((partition) => !this.#ends.has(partitionName(partition)));

    // Ignore failed lookups. If a lookup times out, the underlying client continues it in the background.
    await Promise.allSettled([
      client.seek('earliest', early, POSITION_LIMITS),
      client.seek('latest', unknown, POSITION_LIMITS),
      ...late.flatMap((one) =>
        unknown.includes(one) ? [] : [client.seek(this.#ends.get(partitionName(one))!, [one])],
      ),
    ]);

    const names = new Set(late.map(partitionName));
    const ends = client.positions().filter((position) => names.has(partitionName(position)));
    for (const end of ends) this.#ends.set(partitionName(end), end.offset);
    return ends;
  }
}
