/** Writes MirrorMaker 2's offset syncs, so that the JVM can translate offsets after a takeover. */
import { ConcurrencyLimit, getOrInsert } from '@skarab/base';
import type { ConnectorContext, TopicPartition } from '@skarab/connector';
import { internalTopic } from '../clients.ts';
import { encodeSync, type OffsetSync } from '../core/formats.ts';
import { downstreamEnd, type Run, upstreamEnd } from '../core/offset-runs.ts';
import { locateSyncsTopic } from '../core/selection.ts';
import type { sourceSettings } from '../core/settings.ts';
import { InternalTopicWriter } from './internal-topic-writer.ts';

interface Progress {
  /** The sync for the first record that this task has replicated, until it is written. */
  first?: OffsetSync | undefined;
  /** The sync for the most recent record, until it is written. */
  latest?: OffsetSync | undefined;
  /** The downstream offset of the last sync that was written. */
  syncedOffset?: number;
}

export class SyncWriter {
  readonly #writer: InternalTopicWriter;
  readonly #maxLag: number;
  readonly #partitions = new Map<TopicPartition, Progress>();
  readonly #writes = new ConcurrencyLimit(1);
  #syncsAll = false;

  constructor(context: ConnectorContext<typeof sourceSettings>) {
    const { settings } = context;
    const { side, topic } = locateSyncsTopic(settings);
    this.#writer = new InternalTopicWriter(
      context,
      side,
      internalTopic(topic, settings['offset-syncs.topic.replication.factor']),
    );
    this.#maxLag = settings['offset.lag.max'];
  }

  /** Always pass the same object for a partition, because it is used as a map key. */
  add(source: TopicPartition, run: Run): void {
    if (run.length === 0) return;
    const { topic, partition } = source;
    const progress = getOrInsert(this.#partitions, source, (): Progress => ({}));
    if (progress.syncedOffset === undefined)
      progress.first ??= {
        topic,
        partition,
        upstreamOffset: run.upstreamOffset,
        downstreamOffset: run.downstreamOffset,
      };
    progress.latest = {
      topic,
      partition,
      upstreamOffset: upstreamEnd(run) - 1,
      downstreamOffset: downstreamEnd(run) - 1,
    };
  }

  /** Makes the next flush write a sync for every partition that has advanced, regardless of `offset.lag.max`. */
  syncAll(): void {
    this.#syncsAll = true;
  }

  /** Writes the syncs that are due. The first call creates the topic. Never rejects. */
  flush(): Promise<void> {
    return this.#writes.run(async () => {
      const minLag = this.#syncsAll ? 0 : this.#maxLag;
      this.#syncsAll = false;
      const due = [...this.#partitions.values()].flatMap((progress) => {
        const { first, latest, syncedOffset } = progress;
        const isDue =
          latest !== undefined &&
          (syncedOffset === undefined || Math.abs(latest.downstreamOffset - syncedOffset) >= minLag);
        return isDue ? [{ progress, latest, syncs: first === undefined ? [latest] : [first, latest] }] : [];
      });
      if (!(await this.#writer.write(due.flatMap(({ syncs }) => syncs.map(encodeSync))))) return this.syncAll();

      for (const { progress, latest } of due) {
        progress.first = undefined;
        progress.syncedOffset = latest.downstreamOffset;
        if (progress.latest === latest) progress.latest = undefined;
      }
    });
  }

  close(): Promise<void> {
    return this.#writer.close();
  }
}
