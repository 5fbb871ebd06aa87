/**
 * The task of MirrorSourceConnector, which replicates its assigned partitions. It prefetches only one response, so its
 * memory use stays bounded even if the target is slow.
 *
 * When its flow is stopped, or a remote topic is deleted, the task has itself restarted,
 * so that all decisions about positions are made at the start, while nothing is in flight.
 */
import { CorruptDataError, KafkaError, NewerFormatError, partitionName, sleep, TimeSlice } from '@skarab/base';
import type { Admin } from '@skarab/client';
import { BatchReader, type FetchedBatches } from '@skarab/client/batches';
import {
  type PartitionOffset,
  RetriableError,
  type SourceItem,
  type SourcePosition,
  type SourceRecord,
  type SourceTask,
  type SourceTaskContext,
  type SourceTransaction,
} from '@skarab/connector';
import { createAdmin, createKafka, repeat } from '../clients.ts';
import { fetchBytes, mergeSizes } from '../core/copy-plan.ts';
import type { Gap } from '../core/gap.ts';
import { createReplicationPolicy, createTopicClassifier } from '../core/selection.ts';
import type { sourceSettings } from '../core/settings.ts';
import { FlowStateReader, STATE_INTERVAL_MS } from '../flow-state.ts';
import { readAssignedNames } from '../task-configs.ts';
import { FetchPositions } from './fetch-positions.ts';
import { GapReporter } from './gap-reporter.ts';
import { addBatches, toRecords } from './items.ts';
import { LagWatch } from './lag-watch.ts';
import { MapWriter } from './map-writer.ts';
import { type MirroredItem, MirroredPartition } from './mirrored-partition.ts';
import { Rejections } from './rejections.ts';
import { RoundTrip } from './round-trip.ts';
import { TargetProbe } from './target-probe.ts';
import { PARTITIONS_PROPERTY } from './topic-sync.ts';

type Context = SourceTaskContext<typeof sourceSettings>;

/** How many decoded records are passed to the worker at a time. */
const MAX_RECORDS = 1000;
const END_INTERVAL_MS = 1000;
/** How often the IDs of the remote topics are checked, and blocked partitions are tried again. */
const CHECK_INTERVAL_MS = 5000;

function assignedPartitions({ settings, properties, logger }: Context): MirroredPartition[] {
  const policy = createReplicationPolicy(settings);
  const classify = createTopicClassifier(settings);
  return readAssignedNames(properties, PARTITIONS_PROPERTY).flatMap((name) => {
    const dash = name.lastIndexOf('-');
    const source = { topic: name.slice(0, dash), partition: Number(name.slice(dash + 1)) };
    // Check the topic's region again. The task configuration may come from older settings, or from a JVM worker, and
    // JVM workers ignore regions.
    if (classify(source.topic) !== 'confined')
      return new MirroredPartition(
        settings['source.cluster.alias'],
        source,
        policy.remote(source.topic),
        settings['offset.runs.max'],
      );
    logger.warn(source, 'the task leaves out a partition that topics.confined keeps in another region');
    return [];
  });
}

export class MirrorTask implements SourceTask {
  readonly #context: Context;
  readonly #partitions: readonly MirroredPartition[];
  readonly #byName: ReadonlyMap<string, MirroredPartition>;
  readonly #reader: BatchReader;
  readonly #admin: Admin;
  readonly #roundTrip: RoundTrip;
  readonly #target: TargetProbe;
  readonly #state: FlowStateReader;
  readonly #gaps: GapReporter;
  readonly #rejections: Rejections;
  readonly #map: MapWriter | undefined;
  readonly #lag: LagWatch;
  readonly #positions: FetchPositions;
  readonly #slice: TimeSlice;
  /** What the background work has found for the main loop: positions to store, and gaps to report. */
  readonly #found: (SourcePosition | Gap)[] = [];
  /** Since when the worker has been busy with the latest items. It is infinite while the worker waits for more. */
  #busySinceMs = Number.POSITIVE_INFINITY;
  #failure: NewerFormatError | undefined;

  /**
   * Creates the clients.
   *
   * @throws ConfigError
   */
  constructor(context: Context) {
    this.#context = context;
    this.#partitions = assignedPartitions(context);
    this.#byName = new Map(this.#partitions.map((partition) => [partitionName(partition), partition]));
    this.#slice = new TimeSlice(context.clock);
    const kafka = createKafka(context, 'source', 'consumer', 'replication-consumer');
    this.#reader = new BatchReader(kafka, {}, (source, error) =>
      this.#positions.blockUnreadable(this.#byName.get(partitionName(source))!, error),
    );
    this.#admin = createAdmin(context, 'source', 'replication-task');
    this.#roundTrip = new RoundTrip(context, this.#admin);
    this.#target = new TargetProbe(context);
    this.#state = new FlowStateReader(context);
    this.#gaps = new GapReporter(context);
    this.#rejections = new Rejections(context, this.#target);
    this.#map = context.settings['emit.offset-syncs.enabled'] ? new MapWriter(context) : undefined;
    this.#lag = new LagWatch(context, this.#partitions);
    this.#positions = new FetchPositions({
      context,
      partitions: this.#partitions,
      reader: this.#reader,
      source: this.#admin,
      target: this.#target,
      gaps: this.#gaps,
      rejections: this.#rejections,
      map: this.#map,
      lag: this.#lag,
      notify: (position) => this.#notify(position),
      isWorkerBlocked: () => context.clock.monotonicMs() - this.#busySinceMs > CHECK_INTERVAL_MS,
    });
    context.signal.addEventListener('abort', () => void this.#reader.close());
  }

  async *batches(): AsyncGenerator<readonly SourceItem[]> {
    const context = this.#context;
    try {
      await this.#untilRunning();
      await Promise.all([
        this.#roundTrip.start(),
        context.acceptsBatches && this.#target.roundTrip.start(),
        this.#rejections.restore(this.#partitions),
        context.isExactlyOnce && this.#map?.ready(),
      ]);
      this.#sizeFetches();
      this.#watch(CHECK_INTERVAL_MS, 'cannot check the partitions', () => this.#positions.check());
      void repeat(context, END_INTERVAL_MS, 'cannot look up the source end offsets', () =>
        this.#lag.update(this.#admin, this.#map),
      );
      this.#watch(STATE_INTERVAL_MS, 'cannot read the state of the flow', () => this.#checkState());
      while (await this.#reader.ready()) {
        if (this.#failure !== undefined) throw this.#failure;
        this.#busySinceMs = context.clock.monotonicMs();
        yield* this.#copy();
        this.#busySinceMs = Number.POSITIVE_INFINITY;
      }
    } catch (error) {
      if (context.signal.aborted) return;
      throw error instanceof KafkaError && error.retriable
        ? new RetriableError(error.message, { cause: error })
        : error;
    }
  }

  onWritten(record: SourceRecord, place: PartitionOffset | undefined): void {
    const { writeContext } = record as MirroredItem;
    writeContext.partition.onDone(writeContext, place !== undefined, this.#context.clock.nowMs());
    if (!this.#context.isExactlyOnce) this.#addToMap(record, place);
  }

  onRejected(record: SourceRecord, error: Error): SourcePosition {
    return this.#rejections.record((record as MirroredItem).writeContext, error);
  }

  async beforeCommit(transaction: SourceTransaction | undefined): Promise<void> {
    const addWritten = (): void => {
      for (const [record, place] of transaction?.written ?? []) this.#addToMap(record, place);
    };
    if (this.#map === undefined) addWritten();
    else await this.#map.beforeCommit(transaction, addWritten);
  }

  lagMs(): number | undefined {
    return this.#lag.lagMs;
  }

  async close(): Promise<void> {
    const clients = [this.#reader, this.#admin, this.#target.admin, this.#gaps, this.#map];
    await Promise.all([...clients.map((client) => client?.close()), this.#state[Symbol.asyncDispose]()]);
  }

  #notify(found: SourcePosition | Gap): void {
    this.#found.push(found);
    this.#reader.wake();
  }

  /**
   * Repeats a check in the background. Data of a newer version fails the task, because it may have stopped the flow.
   */
  #watch(intervalMs: number, what: string, check: () => Promise<void>): void {
    void repeat(this.#context, intervalMs, what, () =>
      check().catch((error: unknown) => {
        if (!(error instanceof NewerFormatError)) throw error;
        this.#failure = error;
        this.#reader.wake();
      }),
    );
  }

  async #untilRunning(): Promise<void> {
    const { clock, signal, reportStall } = this.#context;
    while ((await this.#state.read(this.#target.admin)).phase !== 'running') {
      reportStall('stopped', 'A failover or a recopy has stopped this flow. Run skarab replicate status.');
      await sleep(clock, STATE_INTERVAL_MS, signal);
      signal.throwIfAborted();
    }
    reportStall('stopped', undefined);
  }

  async #checkState(): Promise<void> {
    const { phase } = await this.#state.read(this.#target.admin);
    if (phase !== 'running') this.#context.restart('The flow was stopped.');
  }

  #addToMap(record: SourceRecord, place: PartitionOffset | undefined): void {
    const { writeContext } = record as MirroredItem;
    const { partition, ranges } = writeContext;
    // The downstream offset is unknown with acks=0, and when the broker deduplicates a batch that is too old for its
    // cache.
    if (place === undefined || place.offset < 0 || place.topic !== partition.remoteTopic) return;

    const lastOffset = partition.downstreamEndOffset - 1;
    if (place.offset <= lastOffset) {
      const { topic, topicId = null } = partition;
      this.#notify({
        topic,
        partition: partition.partition,
        reason: 'copyTruncated',
        firstOffset: place.offset,
        lastOffset,
        topicId,
      });
    }
    partition.downstreamEndOffset = ranges.reduce((end, { length }) => end + length, place.offset);
    this.#map?.addItem(writeContext, place.offset);
  }

  /**
   * Converts fetch results into items. All batches go into one list, because with exactly-once each list costs a
   * transaction.
   */
  async *#copy(): AsyncGenerator<SourceItem[]> {
    const { acceptsBatches, settings, clock, requestCommit } = this.#context;
    const busyPartitions = this.#partitions.filter(({ lag }) => lag > 0).length;
    let items: SourceItem[] = [];
    for (const found of this.#found.splice(0)) {
      if ('reason' in found) await this.#gaps.report(found);
      else if (items.push(found) === 1) requestCommit();
    }

    this.#sizeFetches();
    for (const result of this.#reader.take()) {
      const partition = this.#byName.get(partitionName(result))!;
      if (result.kind !== 'batches') items.push(await this.#positions.recover(partition, result));
      // Skip what was prefetched before the partition was blocked or moved.
      if (result.kind !== 'batches' || result.offset !== partition.passedOffset) continue;
      if (partition.blockage?.cause === 'unwritable') continue;

      partition.topicId = result.topicId;
      partition.endOffset = Math.max(partition.endOffset ?? 0, result.endOffset);
      partition.blockage = undefined;
      const fetched = this.#beforeRejected(partition, result);
      try {
        if (acceptsBatches) {
          const link = {
            roundTripMs: this.#target.roundTrip.ms,
            busyPartitions,
            maxBytes: this.#target.maxBytesOf(partition.remoteTopic),
          };
          await addBatches(items, fetched, partition, mergeSizes(link, settings['batch.merge.bytes']), {
            clock,
            slice: this.#slice,
          });
        } else
          for (const item of toRecords(fetched, partition))
            if (items.push(item) >= MAX_RECORDS) {
              yield items;
              items = [];
            }
      } catch (error) {
        if (!(error instanceof CorruptDataError)) throw error;
        this.#positions.blockUnreadable(partition, error);
      }

      // Advance the stored offset past transaction markers and aborted records. Otherwise their deletion by retention
      // would be reported as a gap.
      if (partition.blockage === undefined && partition.passedOffset < fetched.nextOffset)
        items.push(partition.moveTo(fetched.nextOffset, fetched.nextEpoch));
    }
    if (items.length > 0) yield items;
  }

  /** If the response has a batch that the target has rejected, blocks the partition and returns the earlier batches. */
  #beforeRejected(partition: MirroredPartition, fetched: FetchedBatches): FetchedBatches {
    const limit = this.#rejections.limitOf(partition);
    if (limit === undefined || fetched.nextOffset <= limit) return fetched;
    partition.blockage = this.#rejections.blockageOf(partition);
    this.#reader.stop(partition);
    return { ...fetched, batches: Iterator.from(fetched.batches).filter(({ lastOffset }) => lastOffset < limit) };
  }

  #sizeFetches(): void {
    const roundTripMs = Math.max(this.#roundTrip.ms, this.#target.roundTrip.ms);
    this.#reader.setDefaultFetchBytes(fetchBytes(roundTripMs, this.#context.isExactlyOnce));
  }
}
