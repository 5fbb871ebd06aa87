/**
 * Writes the offset map, and MirrorMaker 2's offset syncs.
 *
 * With exactly-once, the runs of a transaction are written in that transaction. Otherwise they are written twice a
 * second, and always before the source offsets that cover them. If runs are lost, translation merely becomes less
 * exact.
 */
import { ConcurrencyLimit, getOrInsert, sleep, withDeadline } from '@skarab/base';
import type { ConnectorContext, SourceTransaction } from '@skarab/connector';
import { encodeJson, encodeRuns, type KeyAndValue, type TopicIds, type Truncation } from '../core/formats.ts';
import { createRun, FROM_START, OffsetRuns, type Run, upstreamEnd } from '../core/offset-runs.ts';
import type { sourceSettings } from '../core/settings.ts';
import { WithheldRuns } from '../core/withheld-runs.ts';
import { mapTopicDefinition } from '../map-reader.ts';
import { InternalTopicWriter } from './internal-topic-writer.ts';
import type { MirroredPartition, WriteContext } from './mirrored-partition.ts';
import { SyncWriter } from './sync-writer.ts';

type Context = ConnectorContext<typeof sourceSettings> & { readonly isExactlyOnce: boolean };

const INTERVAL_MS = 500;
/** How long a commit or a stopping task waits for the map. */
const FLUSH_TIMEOUT_MS = 2000;

interface Progress {
  readonly ids: TopicIds;
  /** The runs to publish next. The first may be the run that was published last, because it may have grown since. */
  runs: OffsetRuns;
  hasNewRuns: boolean;
  publishedOffset?: number | undefined;
  /** A truncation of the source that must be published before these runs. */
  truncated?: Truncation | undefined;
}

export class MapWriter {
  readonly #context: Context;
  readonly #topic: string;
  readonly #writer: InternalTopicWriter;
  readonly #syncs: SyncWriter;
  readonly #partitions = new Map<MirroredPartition, Progress>();
  /** Keeps the records of a partition in order, although two producers write them. */
  readonly #writes = new ConcurrencyLimit(1);
  readonly #closing = new AbortController();
  /** A failed write would abort a transaction, so the map joins them only after a write has succeeded. */
  #isWritable = false;

  constructor(context: Context) {
    const topic = mapTopicDefinition(context.settings);
    this.#context = context;
    this.#topic = topic.name;
    this.#writer = new InternalTopicWriter(context, 'target', topic);
    this.#syncs = new SyncWriter(context);
    void this.#loop(() => this.#flush());
    void this.#loop(() => this.#syncs.flush());
  }

  /** Records that all later records of a partition will be at or after `downstreamOffset`. */
  addAnchor(partition: MirroredPartition, ids: TopicIds, upstreamOffset: number, downstreamOffset: number): void {
    this.#withhold(partition, ids, createRun(upstreamOffset, downstreamOffset, 0));
  }

  /** Records that the target has stored an item from `offset` on. */
  addItem({ partition, sourceId, ranges, isFirst, truncated }: WriteContext, offset: number): void {
    const { runIds, targetTopicId: targetId } = partition;
    if (targetId === undefined) return;
    const ids = runIds?.sourceId === sourceId ? runIds : { sourceId, targetId };
    if (truncated !== undefined) this.#truncate(partition, ids, truncated);
    if (isFirst) this.addAnchor(partition, ids, FROM_START, offset);

    let downstreamOffset = offset;
    for (const { offset: upstreamOffset, length } of ranges) {
      this.#withhold(partition, ids, createRun(upstreamOffset, downstreamOffset, length));
      downstreamOffset += length;
    }
  }

  /** Publishes the withheld runs of a partition if it has reached the source's end. See `WithheldRuns.release`. */
  release(partition: MirroredPartition, upstreamEndOffset: number): void {
    this.#publish(partition, partition.withheldRuns.release(upstreamEndOffset, partition.copiedOffset));
  }

  /**
   * Makes the runs as durable as the source offsets that are about to be stored. `addWritten` must add the items of the
   * transaction, if there is one.
   */
  async beforeCommit(transaction: SourceTransaction | undefined, addWritten: () => void): Promise<void> {
    this.#syncs.syncAll();
    if (transaction === undefined) return withDeadline(this.#context.clock, FLUSH_TIMEOUT_MS, this.#flush(), () => {});

    // Do not wait for a write that has not succeeded yet. The runs of an aborted transaction are safe too, because its
    // records are written again at higher offsets.
    if (!this.#isWritable) return addWritten();
    await this.#writes.run(async () => {
      addWritten();
      for (const { key, value } of this.#take().flatMap(({ records }) => records))
        transaction.write({ topic: this.#topic, partition: 0, key, value });
    });
  }

  /** Resolves when the topic exists and accepts records, or after a timeout. */
  ready(): Promise<void> {
    return withDeadline(this.#context.clock, FLUSH_TIMEOUT_MS, this.#flush(), () => {});
  }

  async close(): Promise<void> {
    this.#closing.abort();
    this.#syncs.syncAll();
    await withDeadline(
      this.#context.clock,
      FLUSH_TIMEOUT_MS,
      Promise.all([this.#flush(), this.#syncs.flush()]),
      () => [],
    );
    await Promise.all([this.#writer.close(), this.#syncs.close()]);
  }

  #dropWithheld(partition: MirroredPartition): void {
    const { baseOffset } = partition.withheldRuns;
    partition.withheldRuns = new WithheldRuns(this.#context.settings['offset.runs.max']);
    partition.withheldRuns.baseOffset = baseOffset;
  }

  #truncate(partition: MirroredPartition, ids: TopicIds, truncated: Truncation): void {
    this.#dropWithheld(partition);
    const progress = this.#progressOf(partition, ids);
    progress.runs.truncate(truncated[0]);
    progress.truncated = truncated;
  }

  #progressOf(partition: MirroredPartition, ids: TopicIds): Progress {
    if (this.#partitions.get(partition)?.ids.sourceId !== ids.sourceId) this.#partitions.delete(partition);
    return getOrInsert(
      this.#partitions,
      partition,
      (): Progress => ({ ids, runs: this.#newRuns(), hasNewRuns: false }),
    );
  }

  #withhold(partition: MirroredPartition, ids: TopicIds, run: Run): void {
    if (partition.runIds !== undefined && partition.runIds.sourceId !== ids.sourceId) this.#dropWithheld(partition);
    partition.runIds = ids;

    // With exactly-once, whatever lies between two runs is a marker or is aborted.
    if (partition.isExact) partition.withheldRuns.baseOffset = run.downstreamOffset;
    const safe = partition.withheldRuns.add(run);
    partition.isExact ||= this.#context.isExactlyOnce && safe.length > 0;
    this.#publish(partition, safe);
  }

  #publish(partition: MirroredPartition, runs: readonly Run[]): void {
    if (runs.length === 0) return;
    const progress = this.#progressOf(partition, partition.runIds!);
    progress.hasNewRuns = true;
    for (const run of runs) {
      progress.runs.add(run);
      this.#syncs.add(partition, run);
    }
  }

  #newRuns(): OffsetRuns {
    return new OffsetRuns(this.#context.settings['offset.runs.max']);
  }

  /** Returns the records of each partition that has changed, and a function that makes it change back. */
  #take(): { readonly records: KeyAndValue[]; restore(): void }[] {
    const changed = [...this.#partitions].filter(
      ([, { hasNewRuns, truncated }]) => hasNewRuns || truncated !== undefined,
    );
    return changed.map(([{ topic, partition }, progress]) => {
      const { ids, runs, publishedOffset, truncated } = progress;
      const { last } = runs;
      const records = [
        ...(truncated === undefined ? [] : [encodeRuns({ topic, partition, ...ids, runs: [], truncated })]),
        ...(last === undefined
          ? []
          : [encodeRuns({ topic, partition, ...ids, runs: runs.toArray() }, publishedOffset)]),
      ];
      Object.assign(progress, {
        runs: this.#newRuns(),
        hasNewRuns: false,
        truncated: undefined,
        publishedOffset: last && upstreamEnd(last),
      });
      // Keep the last run, because the next records may extend it.
      if (last !== undefined && last.length > 0 && !this.#context.isExactlyOnce) progress.runs.add(last);

      const restore = (): void => {
        if (progress.truncated !== undefined) runs.truncate(progress.truncated[0]);
        for (const run of progress.runs.toArray()) runs.add(run);
        Object.assign(progress, {
          runs,
          hasNewRuns: true,
          publishedOffset,
          truncated: progress.truncated ?? truncated,
        });
      };
      return { records, restore };
    });
  }

  #flush(): Promise<void> {
    return this.#writes.run(async () => {
      // The tombstone creates the topic, and shows whether the ACLs allow writing to it.
      this.#isWritable ||= await this.#writer.write([{ key: encodeJson('probe'), value: null }]);
      const taken = this.#isWritable ? this.#take() : [];
      if (taken.length === 0 || (await this.#writer.write(taken.flatMap(({ records }) => records)))) return;
      this.#isWritable = false;
      for (const { restore } of taken) restore();
    });
  }

  async #loop(flush: () => Promise<void>): Promise<void> {
    const { signal } = this.#closing;
    while (!signal.aborted) {
      await flush();
      await sleep(this.#context.clock, INTERVAL_MS, signal);
    }
  }
}
