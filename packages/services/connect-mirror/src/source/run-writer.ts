/**
 * Publishes the mapping from upstream to downstream offsets, both as offset runs and as MirrorMaker 2's offset syncs.
 * If some runs or syncs are lost, offset translation merely becomes less exact.
 */
import { getOrInsert, sleep, withDeadline } from '@skarab/base';
import type { ConnectorContext, TopicPartition } from '@skarab/connector';
import { internalTopic } from '../clients.ts';
import { encodeRuns, encodeSync, type OffsetSync } from '../core/formats.ts';
import { downstreamEnd, OffsetRuns, type Run, upstreamEnd } from '../core/offset-runs.ts';
import { locateOffsetTopics } from '../core/selection.ts';
import type { sourceSettings } from '../core/settings.ts';
import { InternalTopicWriter } from './internal-topic-writer.ts';

type Context = ConnectorContext<typeof sourceSettings>;

const INTERVAL_MS = 500;
const CLOSE_TIMEOUT_MS = 2000;
const MIB = 1024 * 1024;
/**
 * The configuration of the offset-runs topic. Compaction keeps only the latest record of a growing run, and
 * `retention.bytes` limits the rest.
 */
const RUNS_CONFIGS = {
  'cleanup.policy': 'compact,delete',
  'retention.ms': -1,
  'retention.bytes': 128 * MIB,
  'segment.bytes': 16 * MIB,
};

interface Progress {
  readonly partition: TopicPartition;
  /** The runs to publish next. The first is the run that was published last, because it may have grown since. */
  runs: OffsetRuns;
  hasNewRuns: boolean;
  /**
   * The offset syncs that are not written yet: `first` for the first record that this task replicated, and `latest` for
   * the most recent record.
   */
  first: OffsetSync | undefined;
  latest: OffsetSync | undefined;
  /** The downstream offset of the last offset sync that was written. */
  syncedOffset: number | undefined;
}

export class RunWriter {
  readonly #context: Context;
  readonly #runsTopic: InternalTopicWriter;
  readonly #syncsTopic: InternalTopicWriter;
  readonly #partitions = new Map<TopicPartition, Progress>();
  readonly #loops: Promise<unknown>;
  readonly #closing = new AbortController();
  #syncsAll = false;

  constructor(context: Context) {
    const { side, runs, syncs } = locateOffsetTopics(context.settings);
    const replicas = context.settings['offset-syncs.topic.replication.factor'];
    this.#context = context;
    this.#runsTopic = new InternalTopicWriter(context, side, internalTopic(runs, replicas, RUNS_CONFIGS));
    this.#syncsTopic = new InternalTopicWriter(context, side, internalTopic(syncs, replicas));
    this.#loops = Promise.all([this.#loop(() => this.#writeRuns()), this.#loop(() => this.#writeSyncs())]);
  }

  /** Queues a run for publishing. Always pass the same object for a partition, because it is used as a map key. */
  add(partition: TopicPartition, run: Run): void {
    const progress = getOrInsert(this.#partitions, partition, () => this.#newProgress(partition));
    progress.runs.add(run);
    progress.hasNewRuns = true;
    const { upstreamOffset, downstreamOffset, length } = run;
    if (length === 0) return;
    const { topic, partition: index } = partition;
    if (progress.syncedOffset === undefined)
      progress.first ??= { topic, partition: index, upstreamOffset, downstreamOffset };
    progress.latest = {
      topic,
      partition: index,
      upstreamOffset: upstreamEnd(run) - 1,
      downstreamOffset: downstreamEnd(run) - 1,
    };
  }

  /** Makes the next write emit an offset sync for every partition that has advanced, regardless of `offset.lag.max`. */
  syncAll(): void {
    this.#syncsAll = true;
  }

  /** Writes the remaining runs and offset syncs, waiting at most `CLOSE_TIMEOUT_MS`. */
  async close(): Promise<void> {
    this.syncAll();
    this.#closing.abort();
    await withDeadline(this.#context.clock, CLOSE_TIMEOUT_MS, this.#loops, () => {});
    await Promise.all([this.#runsTopic.close(), this.#syncsTopic.close()]);
  }

  #newProgress(partition: TopicPartition): Progress {
    const runs = new OffsetRuns(this.#context.settings['offset.runs.max']);
    return { partition, runs, hasNewRuns: false, first: undefined, latest: undefined, syncedOffset: undefined };
  }

  async #loop(write: () => Promise<void>): Promise<void> {
    const { signal } = this.#closing;
    // The first iteration has no records to write, but creates the topic.
    while (!signal.aborted) {
      await write();
      await sleep(this.#context.clock, INTERVAL_MS, signal);
    }
    await write();
  }

  async #writeRuns(): Promise<void> {
    const changed = [...this.#partitions.values()].filter(({ hasNewRuns }) => hasNewRuns);
    const taken = changed.map(({ runs }) => runs);
    const records = changed.map((progress) => {
      const { partition, runs } = progress;
      progress.runs = this.#newProgress(partition).runs;
      progress.hasNewRuns = false;
      // Keep the last run, because the next records may extend it.
      if (runs.last!.length > 0) progress.runs.add(runs.last!);
      return encodeRuns({ topic: partition.topic, partition: partition.partition, runs: runs.toArray() });
    });
    if (await this.#runsTopic.write(records)) return;
    for (const [index, progress] of changed.entries()) {
      for (const run of progress.runs.toArray()) taken[index]!.add(run);
      progress.runs = taken[index]!;
      progress.hasNewRuns = true;
    }
  }

  async #writeSyncs(): Promise<void> {
    const minLag = this.#syncsAll ? 0 : this.#context.settings['offset.lag.max'];
    this.#syncsAll = false;
    const due = [...this.#partitions.values()].flatMap((progress) => {
      const { first, latest, syncedOffset } = progress;
      const isDue =
        latest !== undefined &&
        (syncedOffset === undefined || Math.abs(latest.downstreamOffset - syncedOffset) >= minLag);
      return isDue ? [{ progress, latest, syncs: first === undefined ? [latest] : [first, latest] }] : [];
    });
    if (!(await this.#syncsTopic.write(due.flatMap(({ syncs }) => syncs.map(encodeSync))))) return this.syncAll();
    for (const { progress, latest } of due) {
      progress.first = undefined;
      progress.syncedOffset = latest.downstreamOffset;
      if (progress.latest === latest) progress.latest = undefined;
    }
  }
}
