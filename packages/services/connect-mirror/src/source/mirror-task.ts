/**
 * The task of MirrorSourceConnector, which replicates its assigned partitions. It prefetches only one response, so its
 * memory use stays bounded even if the target is slow.
 */
import { isUuid, KafkaError, TimeSlice } from '@skarab/base';
import type { Admin } from '@skarab/client';
import { BatchReader, type Discontinuity, type FetchedBatches } from '@skarab/client/batches';
import {
  type PartitionOffset,
  RetriableError,
  type SourceItem,
  type SourceRecord,
  type SourceTask,
  type SourceTaskContext,
} from '@skarab/connector';
import { createAdmin, createKafka, repeat } from '../clients.ts';
import { nameOf } from '../core/checkpoint-plan.ts';
import { clientProperties } from '../core/client-properties.ts';
import { fetchBytes, mergeSizes } from '../core/copy-plan.ts';
import type { Gap } from '../core/gap.ts';
import { createRun, FROM_START, type Run } from '../core/offset-runs.ts';
import { createReplicationPolicy, createTopicClassifier } from '../core/selection.ts';
import type { sourceSettings } from '../core/settings.ts';
import { readAssignedNames } from '../task-configs.ts';
import { GapReporter } from './gap-reporter.ts';
import { toBatches, toRecords } from './items.ts';
import { type MirroredItem, MirroredPartition, type WriteContext } from './mirrored-partition.ts';
import { RoundTrip } from './round-trip.ts';
import { RunWriter } from './run-writer.ts';
import { TargetProbe } from './target-probe.ts';
import { PARTITIONS_PROPERTY } from './topic-sync.ts';

type Context = SourceTaskContext<typeof sourceSettings>;

/** How many decoded records are passed to the worker at a time. */
const MAX_RECORDS = 1000;
/**
 * How often the source end offsets are looked up. The lookups keep the lag metric current, even while a blocked target
 * stops all fetches. They are also needed to release withheld runs.
 */
const END_INTERVAL_MS = 1000;

export class MirrorTask implements SourceTask {
  readonly #context: Context;
  readonly #partitions = new Map<string, MirroredPartition>();
  readonly #reader: BatchReader;
  readonly #admin: Admin;
  readonly #roundTrip: RoundTrip;
  readonly #target: TargetProbe;
  readonly #gaps: GapReporter;
  readonly #runs: RunWriter | undefined;
  readonly #slice: TimeSlice;

  /**
   * Creates the clients.
   *
   * @throws ConfigError
   */
  constructor(context: Context) {
    const { settings, properties, signal, clock } = context;
    const [policy, classify] = [createReplicationPolicy(settings), createTopicClassifier(settings)];

    for (const name of readAssignedNames(properties, PARTITIONS_PROPERTY)) {
      const dash = name.lastIndexOf('-');
      const [topic, partition] = [name.slice(0, dash), Number(name.slice(dash + 1))];
      // Check the topic's region again. The task configuration may come from older settings, or from a JVM worker, and
      // JVM workers ignore regions.
      if (classify(topic) === 'confined') {
        context.logger.warn(
          { topic, partition },
          'the task leaves out a partition that topics.confined keeps in another region',
        );
        continue;
      }

      const cluster = settings['source.cluster.alias'];
      this.#partitions.set(
        name,
        new MirroredPartition(cluster, { topic, partition }, policy.remote(topic), settings['offset.runs.max']),
      );
    }

    this.#context = context;
    this.#slice = new TimeSlice(clock);
    this.#reader = new BatchReader(createKafka(context, 'source', 'consumer', 'replication-consumer'));
    this.#admin = createAdmin(context, 'source', 'replication-task');
    this.#roundTrip = new RoundTrip(context, this.#admin);
    this.#target = new TargetProbe(context);
    this.#gaps = new GapReporter(context);
    this.#runs = settings['emit.offset-syncs.enabled'] ? new RunWriter(context) : undefined;
    signal.addEventListener('abort', () => void this.#reader.close());
    this.#addMetrics();
  }

  async *batches(): AsyncGenerator<readonly SourceItem[]> {
    const context = this.#context;
    try {
      const topics = new Set([...this.#partitions.values()].map(({ remoteTopic }) => remoteTopic));
      await Promise.all([this.#roundTrip.start(), context.acceptsBatches && this.#target.start(topics)]);
      this.#sizeFetches();
      const positions = await this.#findPositions();
      if (positions.length > 0) yield positions;
      context.logger.info({ count: this.#partitions.size }, 'replicating partitions');
      void repeat(context, END_INTERVAL_MS, 'cannot look up the source end offsets', () => this.#findEnds());
      while (await this.#reader.ready()) yield* this.#copy(this.#reader.take());
    } catch (error) {
      if (context.signal.aborted) return;
      throw error instanceof KafkaError && error.retriable
        ? new RetriableError(error.message, { cause: error })
        : error;
    }
  }

  onWritten(record: SourceRecord, place: PartitionOffset | undefined): void {
    const { writeContext } = record as MirroredItem;
    const { partition, ranges, isFirst } = writeContext;
    partition.onDone(writeContext, place !== undefined, this.#context.clock.nowMs());
    // The downstream offset is unknown with acks=0, and when the broker deduplicates a batch that is too old for its
    // cache.
    if (place === undefined || place.offset < 0) return;
    if (place.topic === partition.remoteTopic) this.#checkDownstreamOffset(writeContext, place.offset);
    let downstreamOffset = place.offset;
    if (isFirst) this.#report(partition, partition.withheldRuns.add(createRun(FROM_START, downstreamOffset, 0)));
    for (const { offset: upstreamOffset, length } of ranges) {
      this.#report(partition, partition.withheldRuns.add(createRun(upstreamOffset, downstreamOffset, length)));
      downstreamOffset += length;
    }
  }

  onCommitted(): void {
    this.#runs?.syncAll();
  }

  async close(): Promise<void> {
    await Promise.all([
      this.#reader.close(),
      this.#admin.close(),
      this.#target.close(),
      this.#gaps.close(),
      this.#runs?.close(),
    ]);
  }

  #report(partition: MirroredPartition, runs: readonly Run[]): void {
    for (const run of runs) this.#runs?.add(partition, run);
  }

  /**
   * Logs an error if the downstream offsets go backwards, which means that the remote topic was deleted or truncated.
   */
  #checkDownstreamOffset({ partition, ranges }: WriteContext, offset: number): void {
    const { remoteTopic: topic, downstreamEndOffset } = partition;
    partition.downstreamEndOffset = offset + 1;
    if (offset >= downstreamEndOffset) return;
    this.#context.logger.error(
      { topic, partition: partition.partition, sourceOffset: ranges[0]!.offset },
      'the remote topic was deleted or truncated; the records before sourceOffset are replicated again only if the connector offsets are reset',
    );
  }

  /**
   * Seeks each partition to its stored offset or its initial position. Returns the initial positions that must be
   * committed immediately. Without that commit, a restart could choose later positions.
   */
  async #findPositions(): Promise<SourceItem[]> {
    const all = [...this.#partitions.values()];
    const stored = await this.#context.storedOffsets(all.map(({ key }) => key));
    const fresh = all.filter((partition, index) => {
      const { offset, topicId, copyOffset } = stored[index] ?? {};
      if (typeof offset !== 'number') return true;
      partition.topicId = typeof topicId === 'string' && isUuid(topicId) ? topicId : undefined;
      if (typeof copyOffset === 'number') {
        partition.withheldRuns.baseOffset = copyOffset;
        // Assume that the remote partition has at least one record, because `copyOffset` is stored only after a fetch.
        // `copyOffset` itself may still be 0, because it was computed before the fetched records were written.
        partition.downstreamEndOffset = Math.max(1, copyOffset);
      }
      this.#seek(partition, Math.max(0, offset + 1));
      return false;
    });
    return fresh.length === 0 ? [] : this.#begin(fresh);
  }

  /**
   * Positions the partitions that have no stored offset. As on the JVM, they start at the committed offset of the
   * consumer's `group.id`, or else according to `auto.offset.reset`.
   */
  async #begin(fresh: readonly MirroredPartition[]): Promise<SourceItem[]> {
    const { properties, signal } = this.#context;
    const { 'auto.offset.reset': reset = '', 'group.id': group } = clientProperties(
      properties,
      'source',
      'consumer',
      '',
    );
    const end = /latest/i.test(reset) ? 'latest' : 'earliest';
    const starts = await this.#reader.offsetsAt(end, fresh, { signal });
    const committed = group === undefined ? [] : (await this.#admin.listGroupOffsets(group, { signal })).offsets;
    const ofGroup = new Map(committed.map((one) => [nameOf(one), one.offset]));
    const ends = await this.#target.fetchEndOffsets(fresh);

    return fresh.flatMap((partition, index) => {
      const offset = ofGroup.get(nameOf(partition)) ?? starts[index]!;
      const isAtStart = end === 'earliest' && offset === starts[index];
      const downstreamOffset = ends.get(nameOf({ topic: partition.remoteTopic, partition: partition.partition }));
      // Publish an empty run, so that offsets can be translated even if the partition stays empty.
      if (downstreamOffset !== undefined)
        this.#report(
          partition,
          partition.withheldRuns.add(createRun(isAtStart ? FROM_START : offset, downstreamOffset, 0)),
        );
      // Let the first record reset the runs only if the empty run above was not published. A second reset could be
      // delayed, and then erase the runs of a task that has taken over.
      partition.isAtStart = isAtStart && downstreamOffset === undefined;
      this.#seek(partition, offset);
      if (isAtStart) return [];
      this.#context.requestCommit();
      return [partition.moveTo(offset)];
    });
  }

  #seek(partition: MirroredPartition, offset: number): void {
    partition.moveTo(offset);
    this.#reader.seek(partition, offset, partition.topicId);
  }

  /**
   * Converts fetch results into items. All batches go into one list, because with exactly-once each list costs a
   * transaction.
   */
  async *#copy(results: readonly (FetchedBatches | Discontinuity)[]): AsyncGenerator<SourceItem[]> {
    const { acceptsBatches, settings, clock } = this.#context;
    const busyPartitions = [...this.#partitions.values()].filter(({ lag }) => lag > 0).length;
    let items: SourceItem[] = [];
    this.#sizeFetches();

    for (const fetched of results) {
      const partition = this.#partitions.get(nameOf(fetched))!;
      if (fetched.kind !== 'batches') {
        items.push(await this.#recover(partition, fetched));
        continue;
      }

      partition.topicId = fetched.topicId;
      partition.endOffset = fetched.endOffset;

      if (acceptsBatches) {
        const maxBytes = this.#target.maxBytesOf(partition.remoteTopic);
        const sizes = mergeSizes(
          { roundTripMs: this.#target.roundTrip.ms, busyPartitions, maxBytes },
          settings['batch.merge.bytes'],
        );
        for (const item of await toBatches(fetched, partition, sizes, { clock, slice: this.#slice })) items.push(item);
      } else {
        for (const item of toRecords(fetched, partition))
          if (items.push(item) >= MAX_RECORDS) {
            yield items;
            items = [];
          }
      }

      // Advance the stored offset past transaction markers and aborted records. Otherwise their deletion by retention
      // would be reported as a gap.
      if (partition.passedOffset < fetched.nextOffset) items.push(partition.moveTo(fetched.nextOffset));
    }

    if (items.length > 0) yield items;
  }

  /**
   * Handles an invalid fetch position: reports the gap, and seeks to an offset that skips no available record. Returns
   * the new position.
   */
  async #recover(partition: MirroredPartition, { kind, offset, truncatedTo }: Discontinuity): Promise<SourceItem> {
    const { topic, partition: index, topicId = null } = partition;
    const report = (reason: Gap['reason'], firstOffset: number, lastOffset: number | null): Promise<void> =>
      this.#gaps.report({ topic, partition: index, reason, firstOffset, lastOffset, topicId });
    const offsetAt = async (end: 'earliest' | 'latest'): Promise<number> =>
      (await this.#reader.offsetsAt(end, [partition], { signal: this.#context.signal }))[0]!;
    let next = 0;

    if (kind === 'recreated') {
      await report('recreated', offset, null);
      partition.topicId = undefined;
      partition.isAtStart = true;
    } else if (truncatedTo !== undefined) {
      await report('truncated', truncatedTo, offset - 1);
      next = truncatedTo;
    } else {
      const [start, end] = [await offsetAt('earliest'), await offsetAt('latest')];
      next = offset >= start && offset <= end ? offset : start;
      if (offset < start) await report('retention', offset, start - 1);
      // The log was truncated at an unknown offset, so any record may be new. Replicate the partition from its start
      // again.
      if (offset > end) await report('truncated', end, offset - 1);
      partition.isAtStart ||= offset > end;
    }

    this.#seek(partition, next);
    this.#context.requestCommit();
    return partition.moveTo(next);
  }

  #sizeFetches(): void {
    const roundTripMs = Math.max(this.#roundTrip.ms, this.#target.roundTrip.ms);
    this.#reader.setDefaultFetchBytes(fetchBytes(roundTripMs, this.#context.isExactlyOnce));
  }

  async #findEnds(): Promise<void> {
    const all = [...this.#partitions.values()];
    for (const { withheldRuns: held } of all) held.seal();
    const ends = await this.#reader.offsetsAt('latest', all, { signal: this.#context.signal });
    for (const [index, partition] of all.entries()) {
      partition.endOffset = ends[index]!;
      this.#report(partition, partition.withheldRuns.release(partition.endOffset, partition.copiedOffset));
    }
  }

  #addMetrics(): void {
    const { metrics } = this.#context;
    const read = (field: 'lag' | 'records' | 'bytes' | 'latencyMs') => () =>
      [...this.#partitions.values()].map(
        (one) => [{ topic: one.topic, partition: String(one.partition) }, one[field]] as const,
      );
    const prefix = 'kafka_connect_mirror_source_connector';
    metrics.gauge(`${prefix}_lag`, 'Upstream offsets that are not replicated yet', read('lag'));
    metrics.gauge(
      `${prefix}_replication_latency_ms`,
      'The age of the latest record when the target acknowledged it',
      read('latencyMs'),
    );
    metrics.counter(`${prefix}_records_total`, 'Records replicated to the target', read('records'));
    metrics.counter(`${prefix}_bytes_total`, 'Bytes replicated to the target', read('bytes'));
  }
}
