/** Decides which partitions of a task are fetched, and from where: at the start, after a blockage, and after a gap. */
import { messageOf, partitionName } from '@skarab/base';
import type { Admin } from '@skarab/client';
import type { BatchReader, Discontinuity } from '@skarab/client/batches';
import type { SourceItem, SourcePosition, SourceTaskContext } from '@skarab/connector';
import { fetchTopicIds } from '../clients.ts';
import type { Gap } from '../core/gap.ts';
import { FROM_START } from '../core/offset-runs.ts';
import type { sourceSettings } from '../core/settings.ts';
import type { GapReporter } from './gap-reporter.ts';
import type { LagWatch } from './lag-watch.ts';
import type { MapWriter } from './map-writer.ts';
import type { MirroredPartition } from './mirrored-partition.ts';
import type { Rejections } from './rejections.ts';
import { findStarts, type Start } from './start-lookups.ts';
import type { TargetProbe } from './target-probe.ts';

interface PositionDependencies {
  readonly context: SourceTaskContext<typeof sourceSettings>;
  readonly partitions: readonly MirroredPartition[];
  readonly reader: BatchReader;
  readonly source: Admin;
  readonly target: TargetProbe;
  readonly gaps: GapReporter;
  readonly rejections: Rejections;
  readonly map: MapWriter | undefined;
  readonly lag: LagWatch;
  /** Passes a position to store to the task's main loop. */
  notify(position: SourcePosition): void;
  /** Whether the worker has not taken any items for a while. */
  isWorkerBlocked(): boolean;
}

export class FetchPositions {
  readonly #dependencies: PositionDependencies;
  /** Why a remote partition accepts no records, by its name. */
  #unwritable = new Map<string, string>();

  constructor(dependencies: PositionDependencies) {
    this.#dependencies = dependencies;
  }

  /** Starts the partitions that wait, retries the blocked ones, and notices a deleted remote topic. */
  async check(): Promise<void> {
    const { signal, logger } = this.#dependencies.context;
    const copied = this.#dependencies.partitions.filter(({ targetTopicId }) => targetTopicId !== undefined);
    const ids =
      copied.length === 0
        ? undefined
        : await fetchTopicIds(
            this.#dependencies.target.admin,
            copied.map(({ remoteTopic }) => remoteTopic),
            { signal },
          );
    const deleted = copied.find(({ remoteTopic, targetTopicId }) => ids!.get(remoteTopic) !== targetTopicId);
    if (deleted !== undefined)
      return this.#dependencies.context.restart(`The remote topic ${deleted.remoteTopic} was deleted.`);
    await this.#blockUnwritable();

    const idle = this.#dependencies.partitions.filter(
      ({ hasStarted, blockage }) => !hasStarted || blockage !== undefined,
    );
    if (idle.length === 0) return;
    await this.#dependencies.target.readConfigs(idle.map(({ remoteTopic }) => remoteTopic));
    for (const partition of idle)
      if (
        partition.hasStarted &&
        (partition.blockage?.cause !== 'rejected' || this.#dependencies.rejections.limitOf(partition) === undefined)
      )
        this.#fetchFrom(partition);

    const waiting = idle.filter(({ hasStarted }) => !hasStarted);
    if (waiting.length === 0) return;
    let count = 0;
    try {
      for await (const start of findStarts(
        this.#dependencies.context,
        { source: this.#dependencies.source, target: this.#dependencies.target.admin },
        waiting,
      )) {
        this.#start(start);
        count++;
      }
    } catch (error) {
      const reason = `The task cannot find where to start: ${messageOf(error)}`;
      for (const partition of waiting) if (!partition.hasStarted) partition.blockage = { cause: 'start', reason };
    }
    if (count > 0) logger.info({ count }, 'copying partitions');
    if (!signal.aborted) this.#dependencies.lag.report();
  }

  #start({ partition, facts: { sourceId, target, stored }, plan }: Start): void {
    const { isExactlyOnce, logger } = this.#dependencies.context;
    partition.hasStarted = true;
    partition.targetTopicId = target?.topicId;

    if (plan.kind === 'resume') {
      const { offset, topicId, leaderEpoch, copyOffset = 0, truncatedEnd, isExact, lastRecord } = plan.position;
      if (truncatedEnd !== undefined) partition.truncated = [offset, truncatedEnd];
      Object.assign(partition, { topicId, lastRecord, isExact: isExact && isExactlyOnce });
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
        this.#dependencies.map?.addAnchor(
          partition,
          { sourceId, targetId: target.topicId },
          plan.isAtStart ? FROM_START : plan.offset,
          target.endOffset,
        );
      // Store the position at once, or a restart could choose a later one.
      const position = partition.moveTo(plan.offset);
      if (!plan.isAtStart) this.#dependencies.notify(position);
    }
    this.#fetchFrom(partition);
  }

  /**
   * Stops fetching the partitions whose copies accept no records, before they fill the producer's buffer. If they have
   * filled it already, only a restart frees it for the other partitions. A restart does not help with exactly-once,
   * because a transaction cannot end while one of its partitions is offline.
   */
  async #blockUnwritable(): Promise<void> {
    const { context, partitions, reader, target, isWorkerBlocked } = this.#dependencies;
    const before = this.#unwritable;
    this.#unwritable = await target.findUnwritable(partitions.map(({ remoteTopic }) => remoteTopic));
    const blocked = partitions.filter((partition) => partition.hasStarted && this.#block(partition));
    for (const partition of blocked) reader.stop(partition);

    const stuck = blocked.find((one) => one.copiedOffset < one.passedOffset && before.has(partitionName(one.remote)));
    const hasOthers = blocked.length < partitions.filter(({ hasStarted }) => hasStarted).length;
    if (stuck !== undefined && hasOthers && isWorkerBlocked() && !context.isExactlyOnce)
      context.restart(`${partitionName(stuck.remote)} accepts no records, and has stopped the other partitions.`);
  }

  /** Sets the blockage of a partition whose copy accepts no records, and returns whether it is such a partition. */
  #block(partition: MirroredPartition): boolean {
    const remote = partitionName(partition.remote);
    const problem = this.#unwritable.get(remote);
    if (problem !== undefined)
      partition.blockage = {
        cause: 'unwritable',
        reason: `${partitionName(partition)} is not replicated, because ${remote} ${problem} in the target.`,
      };
    return problem !== undefined;
  }

  #fetchFrom(partition: MirroredPartition): void {
    if (this.#block(partition)) return;
    if (partition.blockage?.cause !== 'unreadable') partition.blockage = undefined;
    const { passedOffset, topicId, leaderEpoch, lastRecord } = partition;
    this.#dependencies.reader.seek(partition, passedOffset, topicId, leaderEpoch, lastRecord);
  }

  blockUnreadable(partition: MirroredPartition, { message }: Error): void {
    partition.blockage = { cause: 'unreadable', reason: `${partitionName(partition)} cannot be read: ${message}` };
    this.#dependencies.reader.stop(partition);
  }

  /**
   * Handles an invalid fetch position: reports the gap, and seeks to an offset that skips no available record. Returns
   * the new position.
   */
  async recover(partition: MirroredPartition, { kind, offset, truncatedTo }: Discontinuity): Promise<SourceItem> {
    const { topic, partition: index, topicId = null } = partition;
    const report = (reason: Gap['reason'], firstOffset: number, lastOffset: number | null): Promise<void> =>
      this.#dependencies.gaps.report({ topic, partition: index, reason, firstOffset, lastOffset, topicId });
    const offsetAt = async (end: 'earliest' | 'latest'): Promise<number> =>
      (await this.#dependencies.reader.offsetsAt(end, [partition], { signal: this.#dependencies.context.signal }))[0]!;

    let next = 0;
    if (kind === 'recreated') {
      await report('recreated', offset, null);
      partition.topicId = undefined;
      partition.truncated = undefined;
      partition.isAtStart = true;
    } else if (kind === 'replaced') {
      await report('truncated', partition.lastRecord?.offset ?? offset - 1, offset - 1);
      next = await offsetAt('earliest');
      partition.isAtStart = true;
    } else if (truncatedTo !== undefined) {
      await report('truncated', truncatedTo, offset - 1);
      next = truncatedTo;
      partition.truncated = [truncatedTo, Math.max(offset, partition.truncated?.[1] ?? 0)];
    } else {
      const start = await offsetAt('earliest');
      const end = await offsetAt('latest');
      next = offset >= start && offset <= end ? offset : start;
      if (offset < start) await report('retention', offset, start - 1);
      // The log was truncated at an unknown offset, so any record may be new. Replicate the partition from its start
      // again.
      if (offset > end) await report('truncated', end, offset - 1);
      partition.isAtStart ||= offset > end;
    }

    partition.lastRecord = undefined;
    const position = partition.moveTo(next);
    this.#fetchFrom(partition);
    this.#dependencies.context.requestCommit();
    return position;
  }
}
