/**
 * The task of MirrorSourceConnector, which replicates its assigned partitions. It prefetches only one response, so its
 * memory use stays bounded even if the target is slow.
 *
 * When its flow is stopped, or a remote topic is deleted, the task has itself restarted,
 * so that all decisions about positions are made at the start, while nothing is in flight.
 */
import { CorruptDataError, KafkaError, sleep, TimeSlice } from '@skarab/base';
import type { Admin } from '@skarab/client';
import { BatchReader, type Discontinuity, type FetchedBatches } from '@skarab/client/batches';
import {
  type PartitionOffset,
  RetriableError,
  type SourceItem,
  type SourcePosition,
  type SourceRecord,
  type SourceTask,
  type SourceTaskContext,
  type SourceTransaction,
  type TopicPartition,
} from '@skarab/connector';
import { createAdmin, createKafka, fetchTopicIds, repeat } from '../clients.ts';
import { nameOf } from '../core/checkpoint-plan.ts';
import { fetchBytes, mergeSizes } from '../core/copy-plan.ts';
import type { Gap } from '../core/gap.ts';
import { FROM_START } from '../core/offset-runs.ts';
import { createReplicationPolicy, createTopicClassifier } from '../core/selection.ts';
import type { sourceSettings } from '../core/settings.ts';
import { FlowStateReader, STATE_INTERVAL_MS } from '../flow-state.ts';
import { readAssignedNames } from '../task-configs.ts';
import { GapReporter } from './gap-reporter.ts';
import { addBatches, toRecords } from './items.ts';
import { LagWatch } from './lag-watch.ts';
import { MapWriter } from './map-writer.ts';
import { type MirroredItem, MirroredPartition } from './mirrored-partition.ts';
import { Rejections } from './rejections.ts';
import { RoundTrip } from './round-trip.ts';
import { findStarts, type Start } from './start-lookups.ts';
import { TargetProbe } from './target-probe.ts';
import { PARTITIONS_PROPERTY } from './topic-sync.ts';

type Context = SourceTaskContext<typeof sourceSettings>;

/** How many decoded records are passed to the worker at a time. */
const MAX_RECORDS = 1000;
const END_INTERVAL_MS = 1000;
/** How often the IDs of the remote topics are checked, and blocked partitions are tried again. */
const CHECK_INTERVAL_MS = 5000;

function assignedPartitions({ settings, properties, logger }: Context): MirroredPartition[] {
  const [policy, classify] = [createReplicationPolicy(settings), createTopicClassifier(settings)];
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
  readonly #slice: TimeSlice;
  /** What the background work has found for the main loop: positions to store, and gaps to report. */
  readonly #found: (SourcePosition | Gap)[] = [];

  /**
   * Creates the clients.
   *
   * @throws ConfigError
   */
  constructor(context: Context) {
    this.#context = context;
    this.#partitions = assignedPartitions(context);
    this.#byName = new Map(this.#partitions.map((partition) => [nameOf(partition), partition]));
    this.#slice = new TimeSlice(context.clock);
    const kafka = createKafka(context, 'source', 'consumer', 'replication-consumer');
    this.#reader = new BatchReader(kafka, {}, (partition, error) => this.#blockUnreadable(partition, error));
    this.#admin = createAdmin(context, 'source', 'replication-task');
    this.#roundTrip = new RoundTrip(context, this.#admin);
    this.#target = new TargetProbe(context);
    this.#state = new FlowStateReader(context);
    this.#gaps = new GapReporter(context);
    this.#rejections = new Rejections(context, this.#target);
    this.#map = context.settings['emit.offset-syncs.enabled'] ? new MapWriter(context) : undefined;
    this.#lag = new LagWatch(context, this.#partitions);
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
      void repeat(context, CHECK_INTERVAL_MS, 'cannot check the partitions', () => this.#check());
      void repeat(context, END_INTERVAL_MS, 'cannot look up the source end offsets', () =>
        this.#lag.update(this.#admin, this.#map),
      );
      void repeat(context, STATE_INTERVAL_MS, 'cannot read the state of the flow', () => this.#checkState());
      while (await this.#reader.ready()) yield* this.#copy();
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

  /** Starts the partitions that wait, retries the blocked ones, and notices a deleted remote topic. */
  async #check(): Promise<void> {
    const { signal, logger } = this.#context;
    const copied = this.#partitions.filter(({ targetTopicId }) => targetTopicId !== undefined);
    const ids =
      copied.length === 0
        ? undefined
        : await fetchTopicIds(
            this.#target.admin,
            copied.map(({ remoteTopic }) => remoteTopic),
            { signal },
          );
    const deleted = copied.find(({ remoteTopic, targetTopicId }) => ids!.get(remoteTopic) !== targetTopicId);
    if (deleted !== undefined) return this.#context.restart(`The remote topic ${deleted.remoteTopic} was deleted.`);

    const idle = this.#partitions.filter(({ hasStarted, blockage }) => !hasStarted || blockage !== undefined);
    if (idle.length === 0) return;
    await this.#target.readConfigs(idle.map(({ remoteTopic }) => remoteTopic));
    for (const partition of idle)
      if (
        partition.hasStarted &&
        (partition.blockage?.cause !== 'rejected' || this.#rejections.limitOf(partition) === undefined)
      )
        this.#fetchFrom(partition);

    const waiting = idle.filter(({ hasStarted }) => !hasStarted);
    if (waiting.length === 0) return;
    let count = 0;
    try {
      for await (const start of findStarts(
        this.#context,
        { source: this.#admin, target: this.#target.admin },
        waiting,
      )) {
        this.#start(start);
        count++;
      }
    } catch (error) {
      const reason = `The task cannot find where to start: ${(error as Error).message}`;
      for (const partition of waiting) if (!partition.hasStarted) partition.blockage = { cause: 'start', reason };
    }
    if (count > 0) logger.info({ count }, 'copying partitions');
    if (!signal.aborted) this.#lag.report();
  }

  #start({ partition, facts: { sourceId, target, stored }, plan }: Start): void {
    const { isExactlyOnce, logger } = this.#context;
    partition.hasStarted = true;
    partition.targetTopicId = target?.topicId;

    if (plan.kind === 'resume') {
      const { offset, topicId, leaderEpoch, copyOffset = 0, truncatedEnd, isExact } = plan.position;
      if (truncatedEnd !== undefined) partition.truncated = [offset, truncatedEnd];
      Object.assign(partition, { topicId, isExact: isExact && isExactlyOnce });
      partition.withheldRuns.baseOffset = copyOffset;
      partition.moveTo(offset, leaderEpoch);
      partition.downstreamEndOffset = copyOffset;
    } else {
      if (plan.isRecopy)
        logger.warn({ ...partition.remote }, 'the remote topic was deleted, so it is replicated from its start again');
      partition.topicId = sourceId;
      partition.isExact = isExactlyOnce && stored?.isExact === true && !plan.isRecopy;
      // Publish an empty run, so that offsets can be translated even if the partition stays empty.
      if (target !== undefined)
        this.#map?.addAnchor(
          partition,
          { sourceId, targetId: target.topicId },
          plan.isAtStart ? FROM_START : plan.offset,
          target.endOffset,
        );
      // Store the position at once, or a restart could choose a later one.
      const position = partition.moveTo(plan.offset);
      if (!plan.isAtStart) this.#notify(position);
    }
    this.#fetchFrom(partition);
  }

  #fetchFrom(partition: MirroredPartition): void {
    if (partition.blockage?.cause !== 'unreadable') partition.blockage = undefined;
    this.#reader.seek(partition, partition.passedOffset, partition.topicId, partition.leaderEpoch);
  }

  #blockUnreadable(source: TopicPartition, { message }: Error): void {
    const partition = this.#byName.get(nameOf(source))!;
    partition.blockage = { cause: 'unreadable', reason: `${nameOf(source)} cannot be read: ${message}` };
    this.#reader.stop(source);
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
      const partition = this.#byName.get(nameOf(result))!;
      if (result.kind !== 'batches') items.push(await this.#recover(partition, result));
      // Skip what was prefetched before the partition was blocked or moved.
      if (result.kind !== 'batches' || result.offset !== partition.passedOffset) continue;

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
        this.#blockUnreadable(partition, error);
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
      partition.truncated = undefined;
      partition.isAtStart = true;
    } else if (truncatedTo !== undefined) {
      await report('truncated', truncatedTo, offset - 1);
      next = truncatedTo;
      partition.truncated = [truncatedTo, Math.max(offset, partition.truncated?.[1] ?? 0)];
    } else {
      const [start, end] = [await offsetAt('earliest'), await offsetAt('latest')];
      next = offset >= start && offset <= end ? offset : start;
      if (offset < start) await report('retention', offset, start - 1);
      // The log was truncated at an unknown offset, so any record may be new. Replicate the partition from its start
      // again.
      if (offset > end) await report('truncated', end, offset - 1);
      partition.isAtStart ||= offset > end;
    }

    const position = partition.moveTo(next);
    this.#fetchFrom(partition);
    this.#context.requestCommit();
    return position;
  }

  #sizeFetches(): void {
    const roundTripMs = Math.max(this.#roundTrip.ms, this.#target.roundTrip.ms);
    this.#reader.setDefaultFetchBytes(fetchBytes(roundTripMs, this.#context.isExactlyOnce));
  }
}
