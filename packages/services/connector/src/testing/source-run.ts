/** Runs a source task without a worker and without Kafka. */

import { StateError } from '@skarab/base';
import { RetriableError } from '../contract/errors.ts';
import type { SourceConnector, SourceItem, SourceTask, TopicState } from '../contract/source.ts';
import { stringifyJson } from '../data/json.ts';
import type { SourcePosition, SourceRecord } from '../data/record.ts';
import type { PluginSettings, Properties } from '../settings/setting.ts';
import { connectorContext, type KitOptions, type MetricReaders, type ReportedStalls } from './contexts.ts';

/** The options of `SourceRun.start`. */
export interface SourceRunOptions extends KitOptions {
  /** The stored offsets, such as the `offsets` of an earlier run. Default: none. */
  readonly offsets?: readonly SourcePosition[];
  /** Whether the task is told that the worker uses transactions. Default: false. */
  readonly isExactlyOnce?: boolean;
  /** Whether the task is told that it may yield whole batches. Default: false. */
  readonly acceptsBatches?: boolean;
  /** Returns what the task is told about a topic. Default: no topic exists. */
  readonly describeTopic?: (topic: string) => TopicState | undefined;
}

const byPartition = (positions: readonly SourcePosition[]): Map<string, SourcePosition> =>
  new Map(positions.map((position) => [stringifyJson(position.sourcePartition), position]));

/**
 * A source task under test. The test decides how many records it takes and when their offsets are stored, and so it can
 * stop the task after any record.
 *
 * @example
 * await using first = await SourceRun.start(counter, { topic: 'numbers' });
 * await first.take(2);
 * await first.commit();
 * await using second = await SourceRun.start(counter, { topic: 'numbers' }, { offsets: first.offsets });
 * assert.equal((await second.take(1))[0].value, 3);
 */
export class SourceRun implements AsyncDisposable {
  /** The functions that read the task's metrics, by name. */
  readonly metrics: MetricReaders = new Map();
  /** The current stalls that the task has reported, by cause. */
  readonly stalls: ReportedStalls = new Map();
  readonly #stop = new AbortController();
  readonly #stored: Map<string, SourcePosition>;
  #task!: SourceTask;
  #batches!: AsyncIterator<readonly SourceItem[]>;
  /** The remaining items of the current batch, in reverse order. */
  #rest: SourceItem[] = [];
  #taken = new Map<string, SourcePosition>();
  #closing: Promise<void> | undefined;

  private constructor(offsets: readonly SourcePosition[]) {
    this.#stored = byPartition(offsets);
  }

  /**
   * Starts a task from a task configuration.
   *
   * @throws ConfigError
   * @throws the errors of the connector's `start`.
   */
  static async start<Table extends PluginSettings>(
    connector: SourceConnector<Table>,
    properties: Properties,
    options: SourceRunOptions = {},
  ): Promise<SourceRun> {
    const run = new SourceRun(options.offsets ?? []);
    run.#task = await connector.start({
      ...connectorContext(connector, properties, options, run.#stop.signal, run.metrics, run.stalls),
      taskId: 0,
      isExactlyOnce: options.isExactlyOnce ?? false,
      acceptsBatches: options.acceptsBatches ?? false,
      storedOffsets: async (partitions) => partitions.map((key) => run.#stored.get(stringifyJson(key))?.sourceOffset),
      describeTopics: async (topics) => topics.map((topic) => options.describeTopic?.(topic)),
      requestCommit: () => {},
      restart: (reason) => run.#stop.abort(new RetriableError(reason)),
    });
    run.#batches = run.#task.batches()[Symbol.asyncIterator]();
    return run;
  }

  /** The offsets that have been stored. */
  get offsets(): SourcePosition[] {
    return [...this.#stored.values()];
  }

  /**
   * Waits for the next item, which may also be a position or the end of a transaction.
   *
   * @throws the errors of the task.
   * @throws StateError if its batches have ended.
   */
  async next(): Promise<SourceItem> {
    while (this.#rest.length === 0) {
      const batch = await this.#batches.next();
      if (batch.done) throw new StateError('the task has no more batches');
      this.#rest = batch.value.toReversed();
    }
    const item = this.#rest.pop()!;
    const { sourcePartition, sourceOffset } = item as Partial<SourcePosition>;
    if (sourcePartition !== undefined && sourceOffset !== undefined)
      this.#taken.set(stringifyJson(sourcePartition), { sourcePartition, sourceOffset });
    return item;
  }

  /**
   * Waits for the next `count` records.
   *
   * @throws the errors of `next`.
   */
  async take(count: number): Promise<SourceRecord[]> {
    const records: SourceRecord[] = [];
    while (records.length < count) {
      const item = await this.next();
      if ('topic' in item) records.push(item);
    }
    return records;
  }

  /** Stores the offsets of all items that were taken, and notifies the task. */
  async commit(): Promise<void> {
    const taken = this.#taken;
    this.#taken = new Map();
    for (const [key, position] of taken) this.#stored.set(key, position);
    if (taken.size === 0) return;
    await this.#task.beforeCommit?.(undefined);
    await this.#task.onCommitted?.([...taken.values()]);
  }

  /** Stops the task without storing any more offsets. */
  close(): Promise<void> {
    this.#stop.abort();
    this.#closing ??= Promise.resolve(this.#batches.return?.()).then(
      () => this.#task.close?.(),
      () => this.#task.close?.(),
    );
    return this.#closing;
  }

  /** Calls `close`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}
