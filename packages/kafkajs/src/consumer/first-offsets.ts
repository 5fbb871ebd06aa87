/**
 * Where a consumer starts in partitions without a committed offset.
 *
 * kafkajs looks for the end again after each restart until it has committed something, and so skips the messages in between. Here the end that was found
 * first is committed. With `autoCommit: false`, only this consumer remembers it, because the application may want to start at the end each time.
 */
import type { Consumer, OffsetToCommit, TopicPartition } from '@skarab/client';
import type { Subscriptions } from './subscriptions.ts';

/** For requests about new partitions, which the other partitions and the group wait for. */
export const POSITION_LIMITS = { timeoutMs: 5000 };

const nameOf = ({ topic, partition }: TopicPartition): string => `${topic}-${partition}`;

export class FirstOffsets {
  readonly #subscriptions: Subscriptions;
  /** The ends that were found, of partitions that had no committed offset when they were last assigned. */
  readonly #ends = new Map<string, number>();

  constructor(subscriptions: Subscriptions) {
    this.#subscriptions = subscriptions;
  }

  /** Moves new partitions to their first offsets, and returns those that are ends. Errors: ClientError. */
  async apply(client: Consumer, partitions: readonly TopicPartition[]): Promise<OffsetToCommit[]> {
    const subscriptions = this.#subscriptions;
    // The client finds the beginnings itself, unless other topics start at the end.
    if (subscriptions.fromBeginning === true || partitions.length === 0) return [];
    const committed = new Set((await client.committed(partitions)).map(nameOf));
    for (const name of committed) this.#ends.delete(name);
    const fresh = partitions.filter((partition) => !committed.has(nameOf(partition)));
    const early = fresh.filter(({ topic }) => subscriptions.startOf(topic) === true);
    const late = fresh.filter(({ topic }) => subscriptions.startOf(topic) === false);
    const unknown = late.filter((partition) => !this.#ends.has(nameOf(partition)));
    // If a lookup takes too long, the client goes on with it.
    await Promise.allSettled([
      client.seek('earliest', early, POSITION_LIMITS),
      client.seek('latest', unknown, POSITION_LIMITS),
      ...late.flatMap((one) => (unknown.includes(one) ? [] : [client.seek(this.#ends.get(nameOf(one))!, [one])])),
    ]);
    const names = new Set(late.map(nameOf));
    const ends = client.positions().filter((position) => names.has(nameOf(position)));
    for (const end of ends) this.#ends.set(nameOf(end), end.offset);
    return ends;
  }
}
