/**
 * Computes the lag, in records and in time, of the groups that this broker coordinates.
 *
 * Before each scrape, the end offset of each partition is looked up, from its leader if necessary. Past end offsets are
 * kept to estimate the age of an offset. Nothing is computed or stored unless metrics are scraped.
 */
import { type Clock, nextTurn, partitionName, withDeadline } from '@skarab/base';
import type { CommittedOffset, TopicPartition } from '@skarab/coordinator';
import { OffsetHistory } from './offset-history.ts';

interface ConsumerLagOptions {
  readonly committedOffsets: () => Iterable<CommittedOffset>;
  /** Looks up the high watermark of a partition; never rejects. */
  readonly endOffset: (at: TopicPartition) => Promise<{ readonly offset: number } | { readonly errorCode: number }>;
  readonly clock: Clock;
}

/** A group's committed offset in one partition, and its lag. */
export interface GroupPosition extends CommittedOffset {
  readonly lag: number;
  readonly lagSeconds: number;
}

/** How long a scrape waits for other brokers. */
const MAX_WAIT_MS = 1000;
const PARTITIONS_PER_TURN = 500;

interface End {
  offset: number;
  readonly history: OffsetHistory;
}

export class ConsumerLag {
  readonly #options: ConsumerLagOptions;
  /** The end offset of each partition that has consumers, keyed by topic and partition. */
  #ends = new Map<string, End>();

  constructor(options: ConsumerLagOptions) {
    this.#options = options;
  }

  /**
   * Updates the end offsets of the partitions. A partition whose leader does not respond in time keeps its previous end
   * offset.
   */
  async refresh(): Promise<void> {
    const { committedOffsets, endOffset, clock } = this.#options;
    const ends = new Map<string, End>();
    const lookups: Promise<void>[] = [];

    for (const at of committedOffsets()) {
      const key = partitionName(at);
      if (ends.has(key)) continue;

      const end = this.#ends.get(key) ?? { offset: -1, history: new OffsetHistory() };
      ends.set(key, end);
      lookups.push(
        endOffset(at).then((found) => {
          if (!('offset' in found)) return;
          end.offset = found.offset;
          end.history.record(found.offset, clock.monotonicMs());
        }),
      );
      if (ends.size % PARTITIONS_PER_TURN === 0) await nextTurn(clock);
    }

    this.#ends = ends;
    await withDeadline(clock, MAX_WAIT_MS, Promise.all(lookups), () => {});
  }

  /**
   * Yields the committed offset and lag of each group in each partition. Skips partitions whose end offset is unknown.
   */
  *positions(): Generator<GroupPosition> {
    const nowMs = this.#options.clock.monotonicMs();
    for (const committed of this.#options.committedOffsets()) {
      const end = this.#ends.get(partitionName(committed));
      if (end === undefined || end.offset < 0) continue;
      const lag = Math.max(0, end.offset - committed.offset);
      yield { ...committed, lag, lagSeconds: end.history.ageOf(committed.offset, nowMs) / 1000 };
    }
  }
}
