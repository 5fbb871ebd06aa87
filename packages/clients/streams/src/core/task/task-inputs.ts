import {
  OWN_OFFSET,
  readCommitMetadata,
  TIMED_OFFSET,
  WATERMARK,
  writeCommitMetadata,
} from '../formats/commit-metadata.ts';
import type { TimedRepartition } from '../topology/lineage.ts';
import type { Progress } from './event-time.ts';
import { IdleRule } from './idle-rule.ts';
import { MAX_STEP_MS } from './partition-time.ts';
import { isFarAhead, type RecordQueue } from './record-queue.ts';
import type { Barrier, Receiver, StageInput } from './stage-buffer.ts';
import type { TaskContext } from './task-context.ts';
import type { TaskOffset, UpstreamReport } from './task-ports.ts';
import { UpstreamWatermark } from './upstream-watermark.ts';

const NEVER = Number.POSITIVE_INFINITY;
/** The interval at which a watermark follows the clock towards a last record from the future. */
const FUTURE_TICK_MS = 1000;

/** The input queues of a task. They yield their records in the order of time, and say how far event time has come. */
export class TaskInputs implements StageInput {
  readonly isAtBarrier = true;
  readonly queues: readonly RecordQueue[];
  /** The time at which the task stops waiting for an empty input (`max.task.idle.ms`). */
  waitDeadlineMs = NEVER;
  readonly #context: TaskContext;
  readonly #repartitions: readonly RecordQueue[];
  /** The repartition topics for which the tables wait, because their records may look the tables up. */
  readonly #awaitedByTables: readonly RecordQueue[];
  readonly #sorted: readonly RecordQueue[];
  readonly #idleRule: IdleRule;
  /**
   * The inputs whose records reach a step with event time, and their own rule, if other inputs are only looked up. A
   * table that was written just now says nothing about how far an idle stream has come.
   */
  readonly #timed: { readonly topics: ReadonlySet<string>; readonly rule: IdleRule } | undefined;
  /** The highest timestamp so far. The task's stream time is this, but at most the repartitions' watermark. */
  #highestMs = -1;
  #limitMs = NEVER;
  /** The highest timestamp that was taken while an input was empty. Records before it come out of order. */
  #starvedMs = -1;
  /** The lowest watermark of the repartition topics at the last `measure`, with the idle rule applied. */
  #assumedMs = -1;
  #futureDeadlineMs = NEVER;
  /** The end offsets of the inputs when the next upstream report was requested. */
  #written: (readonly [topic: string, offset: number])[] = [];
  /** If set, `take` only processes the records that lie in gaps, without waiting for a watermark. */
  closesGaps = false;
  /** Whether a record was taken since the last `measure`. */
  hasMoved = false;

  constructor(
    context: TaskContext,
    queues: readonly RecordQueue[],
    committed: readonly TaskOffset[],
    repartitions: readonly TimedRepartition[],
    timedTopics: ReadonlySet<string>,
  ) {
    const repartitionOf = (queue: RecordQueue) => repartitions.find(({ topic }) => topic === queue.topic);
    this.#context = context;
    this.queues = queues;
    this.#repartitions = queues.filter(repartitionOf);
    this.#awaitedByTables = this.#repartitions.filter((queue) => !repartitionOf(queue)!.isCyclic && !queue.sorted);
    this.#sorted = queues.filter(({ sorted }) => sorted !== undefined);
    this.#idleRule = new IdleRule(context.settings.partitionIdleMs);
    if (timedTopics.size < queues.length)
      this.#timed = { topics: timedTopics, rule: new IdleRule(context.settings.partitionIdleMs) };
    for (const queue of this.#repartitions) queue.upstream = new UpstreamWatermark();

    for (const { topic, offset, metadata } of committed) {
      const queue = queues.find((each) => each.topic === topic);
      if (queue === undefined) continue;
      const { partitionTimeMs, times } = readCommitMetadata(metadata);
      const watermarkMs = new Map(times).get(WATERMARK);
      queue.fetched.position = offset;
      queue.mark.restore(offset, new Map(times));
      queue.timeMs = queue.time.confirmedMs = partitionTimeMs;
      if (queue.upstream !== undefined) queue.upstream.ms = watermarkMs ?? -1;
      this.#highestMs = Math.max(this.#highestMs, partitionTimeMs);
    }
    this.#starvedMs = this.#highestMs;
    this.updateWatermarks();
  }

  get barrier(): Barrier {
    return {
      inputs: this.queues.map(
        ({ topic, nextOffset: offset, timedOffset, eventTimeMs: timeMs, hasGaps, mark, fetched }) => ({
          topic,
          offset,
          timedOffset,
          timeMs,
          mark: hasGaps ? mark.save(fetched.nextOffset) : undefined,
        }),
      ),
      times: [],
    };
  }

  /** Whether the lag of all inputs is known, and so is the progress of the tasks that write to them. */
  get isKnown(): boolean {
    return this.queues.every(({ lag, upstream }) => lag !== undefined && upstream?.isKnown !== false);
  }

  /** The wall-clock time at which a watermark may advance without a record, as when an input becomes idle. */
  get idleDeadlineMs(): number {
    if (this.queues.length === 1) return this.#futureDeadlineMs;
    return Math.min(this.#futureDeadlineMs, this.#idleRule.deadlineMs, this.#timed?.rule.deadlineMs ?? NEVER);
  }

  /** Whether records after a committed offset may be processed. Java would process those again. */
  get hasGaps(): boolean {
    return this.queues.some(({ hasGaps }) => hasGaps);
  }

  /** See `Task.expectUpstream`. */
  expectUpstream(): void {
    this.#written = this.queues.map(({ topic, fetched, lag }) => [topic, fetched.position + (lag ?? 0)]);
  }

  setUpstream({ topic, upstream }: RecordQueue, report: UpstreamReport | undefined): void {
    upstream?.add(report && { ...report, written: new Map([...this.#written, [topic, report.endOffset]]) });
  }

  /** Applies the reports of upstream tasks whose records are processed. Returns true if anything has changed. */
  updateWatermarks(): boolean {
    let hasChanged = false;
    this.#limitMs = NEVER;
    for (const queue of this.#repartitions) {
      hasChanged = queue.upstream!.update(queue.fetched.nextOffset) || hasChanged;
      this.#limitMs = Math.min(this.#limitMs, Math.max(queue.watermarkMs, this.#assumedMs));
    }
    this.#raiseStreamTime();
    return hasChanged;
  }

  measure(nowMs: number): Progress {
    const { queues } = this;
    this.hasMoved = false;
    const followsClock = queues.some(({ time, eventTimeMs }) => time.futureMs > eventTimeMs);
    this.#futureDeadlineMs = followsClock ? nowMs + FUTURE_TICK_MS : NEVER;
    const isEmpty = ({ length, lag }: RecordQueue): boolean => length === 0 && lag === 0;
    const inputs = queues.map((queue) => ({
      name: queue.topic,
      timeMs: queue.upstream === undefined ? queue.eventTimeMs : queue.watermarkMs,
      offset: queue.timedOffset,
      isCaughtUp: isEmpty(queue) && queue.upstream?.isIdle !== false,
    }));

    const watermarks = new Map<string, number>();
    const apply = (rule: IdleRule, some: typeof inputs): void => {
      for (const [index, { watermarkMs }] of rule.apply(nowMs, some).entries())
        watermarks.set(some[index]!.name, watermarkMs);
    };
    apply(this.#idleRule, inputs);
    this.#assumedMs = Math.min(...this.#repartitions.map(({ topic }) => watermarks.get(topic)!));
    const timed = this.#timed;
    const assumed = timed === undefined ? watermarks : new Map(watermarks);
    if (timed !== undefined)
      apply(
        timed.rule,
        inputs.filter(({ name }) => timed.topics.has(name)),
      );

    const done = queues.filter((queue) => isEmpty(queue) && queue.upstream?.isCaughtUp !== false);
    return { nowMs, watermarks, assumed, caughtUp: new Set(done.map(({ topic }) => topic)), holds: new Map() };
  }

  /**
   * Processes the oldest record of all inputs.
   *
   * Code path: streams-record, step 2 — takes the oldest record of all inputs, but first waits for any input that has
   * lag and an empty queue.
   */
  take(stage: Receiver): number {
    if (this.closesGaps) return this.#closeGap(stage);
    for (const queue of this.#sorted) {
      const { sorted, fetched } = queue;
      if (sorted!.hasLate) return this.#process(queue, stage);
      if (sorted!.length === 0 && fetched.length > 0) return this.#sort(queue);
    }
    return this.#takeOldest(this.queues, stage);
  }

  #takeOldest(queues: readonly RecordQueue[], stage: Receiver): number {
    const context = this.#context;
    let oldest: RecordQueue | undefined;
    let oldestMs = NEVER;
    let hasEmpty = false;
    let outlier: RecordQueue | undefined;
    const futureMs = context.settings.isSequential ? NEVER : context.nowMs + MAX_STEP_MS;

    for (const queue of queues) {
      const isEmpty = queue.length === 0;
      hasEmpty ||= isEmpty;
      if (isEmpty) continue;
      const headMs = queue.sorted === undefined ? queue.peek()?.timestamp : queue.sorted.firstMs;
      if (headMs === undefined) return context.loads > 0 ? 0 : 1;
      if (headMs > futureMs && headMs > queue.time.confirmedMs + MAX_STEP_MS) outlier = queue;
      if (headMs >= oldestMs) continue;
      oldest = queue;
      oldestMs = headMs;
    }

    if (oldest === undefined) return 0;
    // A record from the future would block its partition until then. It takes the turn of its predecessor instead,
    // unless all inputs are in the future.
    if (outlier !== undefined && (oldestMs <= futureMs || oldest === outlier))
      [oldest, oldestMs] = [outlier, outlier.time.confirmedMs];

    for (const table of oldest.awaited) {
      // An older update from a slow upstream task may lie behind the table's next record, or may not be written yet.
      const { sorted, upstream, fetched } = table;
      const hasPassed = upstream!.ms > oldestMs || upstream!.wasCaughtUpAfter(oldest.topic, oldest.first!.offset);
      if (hasPassed && sorted!.isComplete) continue;
      if (fetched.length > 0) return this.#sort(table);
      const leading = queues.filter(({ awaited }) => !awaited.includes(table));
      return this.#takeOldest(leading, stage);
    }

    if (hasEmpty && this.#waitsForEmptyInput(oldest, oldestMs)) return 0;
    if (hasEmpty && oldestMs > this.#starvedMs) this.#starvedMs = oldestMs;
    context.isStarved ||= hasEmpty || oldestMs < this.#starvedMs;
    return this.#process(oldest, stage);
  }

  #closeGap(stage: Receiver): number {
    const queue = this.queues.find(({ hasGaps }) => hasGaps);
    if (queue === undefined) return 0;
    const { sorted, fetched } = queue;
    if (sorted?.isComplete) return this.#process(queue, stage);
    if (fetched.length === 0) return 0;
    return sorted === undefined || sorted.hasLate ? this.#process(queue, stage) : this.#sort(queue);
  }

  #sort({ sorted }: RecordQueue): number {
    const work = sorted!.fill();
    // Only a commit lets the buffer's store write to the disk.
    this.#context.isDirty = this.hasMoved = true;
    this.updateWatermarks();
    return work;
  }

  #process(queue: RecordQueue, stage: Receiver): number {
    const context = this.#context;
    const timestamp = queue.peek()?.timestamp;
    if (timestamp === undefined) return context.loads > 0 ? 0 : 1;
    this.hasMoved = true;
    if (timestamp > this.#highestMs && !isFarAhead(context, timestamp)) {
      this.#highestMs = timestamp;
      this.#raiseStreamTime();
    }

    queue.processHead();
    stage.endRecord();
    return 1;
  }

  #raiseStreamTime(): void {
    const timeMs = Math.min(this.#highestMs, this.#limitMs);
    if (timeMs > this.#context.streamTimeMs) this.#context.streamTimeMs = timeMs;
  }

  /**
   * Whether to wait for an empty input before processing `next`. An input with lag may hold an older record, so the
   * task waits for it without a time limit (KIP-695). A table also waits for older records that upstream tasks have yet
   * to write, or those would be joined with the table's future.
   */
  #waitsForEmptyInput(next: RecordQueue, nextMs: number): boolean {
    const { nowMs, settings } = this.#context;
    if (settings.maxIdleMs < 0) return false;
    let endsMs = 0;
    for (const queue of this.queues) {
      if (queue.length > 0) continue;
      if (queue.lag !== 0) return true;
      queue.emptySinceMs ??= nowMs;
      endsMs = Math.max(endsMs, queue.emptySinceMs + settings.maxIdleMs);
    }

    if (next.source.role === 'table')
      for (const { length, upstream } of this.#awaitedByTables)
        if (length === 0 && !upstream!.isCaughtUp && upstream!.ms < nextMs) return true;
    if (nowMs >= endsMs || settings.maxIdleMs === 0) return false;
    this.waitDeadlineMs = endsMs;
    return true;
  }
}

/**
 * Returns the offsets to commit. `watermarks` are committed only if other tasks or a later owner need them, and
 * `OWN_OFFSET` only with `repeatsOffsets`.
 */
export function toOffsets(
  { inputs, times }: Barrier,
  watermarks: ReadonlyMap<string, number>,
  repeatsOffsets: boolean,
): TaskOffset[] {
  return inputs
    .filter(({ offset }) => offset >= 0)
    .map(({ topic, offset, timedOffset, timeMs: partitionTimeMs, mark = [] }) => {
      const watermarkMs = watermarks.get(topic) ?? -1;
      const all = [...times, ...mark];
      if (watermarkMs >= 0) all.push([WATERMARK, watermarkMs]);
      if (watermarks.has(topic) && timedOffset !== offset) all.push([TIMED_OFFSET, timedOffset]);
      if (repeatsOffsets) all.push([OWN_OFFSET, offset]);
      return { topic, offset, metadata: writeCommitMetadata({ partitionTimeMs, times: all }) };
    });
}
