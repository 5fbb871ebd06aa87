import { getOrInsert } from '@skarab/base';
import { readCommitMetadata, writeCommitMetadata } from '../formats/commit-metadata.ts';
import { PAGE_LENGTH } from '../state/state-store.ts';
import { fullNameOf, type GraphNode } from '../topology/graph-node.ts';
import type { Plan } from '../topology/plan.ts';
import { ProcessorNode } from './processor-node.ts';
import { RecordQueue } from './record-queue.ts';
import { type RecordHandler, TIMER_CONTEXT } from './stream-record.ts';
import { TaskContext } from './task-context.ts';
import type { InputRecord, TaskId, TaskOffset, TaskPorts, TaskSettings } from './task-ports.ts';
import { TimerSchedule } from './timer-schedule.ts';

const RECORDS_PER_SWEEP = 64;
/** The number of cached updates after which `prepareCommit` returns, to yield to the event loop. */
const FLUSHES_PER_CALL = 1024;
const NEVER = Number.POSITIVE_INFINITY;

/**
 * Runs one subtopology on one partition of its input topics. Create it after its stores are restored. After an abort or
 * an error, close it and create a new one.
 *
 * It does no I/O and reads no clock. `process` and `prepareCommit` throw a `StreamsError` if the error handler returns
 * `fail`.
 */
export class Task {
  /** The task's input topics, including repartition topics. */
  readonly inputs: readonly string[];
  readonly #context: TaskContext;
  readonly #queues: RecordQueue[];
  readonly #schedule: TimerSchedule;
  /** The time at which the task stops waiting for an empty input (`max.task.idle.ms`). */
  #idleDeadlineMs = NEVER;
  /**
   * Why the last `prepareCommit` returned undefined: it has more to flush (`flushing`), or asynchronous calls are
   * pending (`waiting`).
   */
  #commit: 'none' | 'flushing' | 'waiting' = 'none';
  #sinceSweep = 0;

  /**
   * Creates the task, and recovers its stream times from `committed`. Inputs without a committed offset are absent from
   * that list.
   */
  constructor(plan: Plan, id: TaskId, committed: readonly TaskOffset[], ports: TaskPorts, settings: TaskSettings) {
    const { nodes, stores } = plan.subtopologies.find((each) => each.id === id.subtopology)!;
    const context = new TaskContext(
      plan.applicationId,
      id.partition,
      [...stores, ...plan.globalStores],
      ports,
      settings,
    );

    const metadata = committed.map((each) => readCommitMetadata(each.metadata));
    for (const [name, timeMs] of metadata.flatMap(({ times }) => times))
      context.time(name).ms = Math.max(context.time(name).ms, timeMs);
    this.#context = context;
    this.#queues = openProcessors(nodes, context);
    this.inputs = this.#queues.map(({ topic }) => topic);

    for (const [index, { topic, offset }] of committed.entries()) {
      const queue = this.#queues.find((each) => each.topic === topic);
      if (queue === undefined) continue;
      queue.position = offset;
      queue.timeMs = metadata[index]!.partitionTimeMs;
      context.streamTimeMs = Math.max(context.streamTimeMs, queue.timeMs);
    }

    this.#schedule = new TimerSchedule(context);
  }

  /**
   * Queues fetched records. The task keeps the array without copying it.
   *
   * Code path: streams-record, step 1 — adds the fetched records to the queue of their input; only the first record in
   * each queue is deserialized.
   */
  add(topic: string, records: readonly InputRecord[]): void {
    this.#queueOf(topic).add(records);
  }

  /**
   * Updates the fetch progress of an input.
   *
   * - `position` is the offset after the last added record or transaction marker. It is -1 if the topic does not have
   *   the task's partition.
   * - `lag` is the number of offsets left to fetch. It is undefined if that number is unknown, as during an outage.
   */
  setPosition(topic: string, position: number, lag: number | undefined): void {
    const queue = this.#queueOf(topic);
    if (position !== queue.position && queue.length === 0) this.#context.isDirty = true;
    queue.position = position;
    queue.lag = lag;
    if (lag !== 0) this.#schedule.endIdling();
  }

  /** Whether this input topic's queue is full, so the runtime should pause fetching it. */
  isFull(topic: string): boolean {
    return this.#queueOf(topic).length >= this.#context.settings.maxQueuedRecords;
  }

  /**
   * Fires due timers and processes up to `maxRecords` records. Returns the amount of work done. If it returns 0, call
   * it again only after new input, after `wake`, or at `deadlineMs`.
   *
   * Code path: streams-record, step 2 — takes the oldest record of all inputs, but first waits for any input that has
   * lag and an empty queue.
   */
  process(nowMs: number, maxRecords: number): number {
    return this.#working(() => this.#process(nowMs, maxRecords));
  }

  #process(nowMs: number, maxRecords: number): number {
    const context = this.#context;
    this.#commit = 'none';
    this.#idleDeadlineMs = NEVER;
    if (!this.#begin(nowMs)) return 0;
    let done = this.#advanceCalls();
    if (context.jobs.size === 0 && this.#hasRoomForCalls()) done += this.#schedule.fire('clock', nowMs);
    while (done < maxRecords) {
      const work = this.#work();
      if (context.fatal !== undefined) throw context.fatal.error;
      if (work === 0) break;
      done += work;
    }
    return done;
  }

  /** The next time at which `process` must be called even without new input, or Infinity if there is no such time. */
  get deadlineMs(): number {
    const { loads, calls, jobs } = this.#context;
    if (loads > 0) return NEVER;
    if (this.#commit === 'flushing') return 0;
    const ofCalls = Math.min(...calls.map(({ deadlineMs }) => deadlineMs));
    if (!this.#hasRoomForCalls()) return ofCalls;
    if (jobs.size > 0) return 0;
    if (this.#commit === 'waiting') return ofCalls;
    return Math.min(ofCalls, this.#idleDeadlineMs, this.#schedule.deadlineMs);
  }

  /** Whether anything has happened since the last `prepareCommit` that returned offsets. */
  get needsCommit(): boolean {
    return this.#context.isDirty;
  }

  /**
   * Flushes the caches and returns the offsets of all inputs whose position is known.
   *
   * Returns undefined if it is not finished: asynchronous calls are pending, or there is too much to flush in one call.
   * Call it again after `wake` or at `deadlineMs`, and do not call `process` in between.
   *
   * Code path: streams-record, step 6 — finishes asynchronous calls, flushes the caches from the sources to the sinks,
   * and returns offsets with the stream times of all processors.
   */
  prepareCommit(nowMs: number): TaskOffset[] | undefined {
    return this.#working(() => this.#prepareCommit(nowMs));
  }

  #prepareCommit(nowMs: number): TaskOffset[] | undefined {
    const context = this.#context;
    if (!this.#begin(nowMs)) return undefined;
    if (this.#commit === 'none') this.#sweep();
    this.#commit = 'flushing';
    for (let done = this.#advanceCalls(), work = 1; work > 0; done += work) {
      if (done >= FLUSHES_PER_CALL) return undefined;
      work = this.#hasRoomForCalls() ? this.#continueJob() || this.#flush(PAGE_LENGTH) : 0;
    }

    if (context.fatal !== undefined) throw context.fatal.error;
    this.#commit = context.calls.every(({ isEmpty }) => isEmpty) ? 'none' : 'waiting';
    if (this.#commit === 'waiting') return undefined;

    context.isDirty = false;
    const times = [...context.times].filter(([, { ms }]) => ms >= 0).map(([name, { ms }]) => [name, ms] as const);
    return this.#queues
      .filter(({ nextOffset }) => nextOffset >= 0)
      .map(({ topic, nextOffset, timeMs }) => ({
        topic,
        offset: nextOffset,
        metadata: writeCommitMetadata({ partitionTimeMs: timeMs, times }),
      }));
  }

  /** Closes the task and aborts pending asynchronous calls, without flushing the caches. */
  close(): void {
    this.#context.isClosed = true;
    for (const calls of this.#context.calls) calls.abort();
  }

  #working<Result>(work: () => Result): Result {
    this.#context.isWorking = true;
    try {
      return work();
    } finally {
      this.#context.isWorking = false;
    }
  }

  /**
   * Updates the task's wall-clock time, and returns false if schemas are still loading. If the task has failed, it
   * rethrows the fatal error.
   */
  #begin(nowMs: number): boolean {
    const context = this.#context;
    if (context.fatal !== undefined) throw context.fatal.error;
    context.nowMs = nowMs;
    return context.loads === 0;
  }

  /**
   * Does the most urgent piece of work: a cache eviction, a page of a job, or the next record. Returns the amount of
   * work done, or 0 if there is none.
   */
  #work(): number {
    const context = this.#context;
    if (context.loads > 0 || !this.#hasRoomForCalls()) return 0;

    const evicted = context.cachedBytes > context.settings.cacheBytes ? this.#flush(16) : 0;
    if (evicted > 0) return evicted;
    if (context.jobs.size > 0) return this.#continueJob();

    let oldest: RecordQueue | undefined;
    let oldestMs = NEVER;
    let hasEmpty = false;

    for (const queue of this.#queues) {
      hasEmpty ||= queue.length === 0;
      if (queue.length === 0) continue;
      const head = queue.peek();
      if (head === undefined) return context.loads > 0 ? 0 : 1;
      if (head.timestamp >= oldestMs) continue;
      oldest = queue;
      oldestMs = head.timestamp;
    }

    if (oldest === undefined) return this.#idle();
    this.#schedule.endIdling();
    if (hasEmpty && this.#waitsForEmptyInput()) return 0;

    oldest.processHead();
    if (context.timers.length > 0) {
      // Stream-time timers fire only after all results of the record have been forwarded.
      if (context.jobs.size > 0) context.jobs.add(this.#fireTimers);
      else this.#fireTimers();
    }

    if (++this.#sinceSweep >= RECORDS_PER_SWEEP) this.#sweep();
    return 1;
  }

  readonly #fireTimers = (): false => {
    this.#schedule.fire('stream-time', this.#context.streamTimeMs);
    return false;
  };

  /**
   * Whether to wait for an empty input before processing the others. An input with lag may hold an older record, so the
   * task waits for it without a time limit (KIP-695).
   */
  #waitsForEmptyInput(): boolean {
    const { nowMs, settings } = this.#context;
    if (settings.maxIdleMs < 0) return false;
    let endsMs = 0;
    for (const queue of this.#queues) {
      if (queue.length > 0) continue;
      if (queue.lag !== 0) return true;
      queue.emptySinceMs ??= nowMs;
      endsMs = Math.max(endsMs, queue.emptySinceMs + settings.maxIdleMs);
    }
    if (nowMs >= endsMs || settings.maxIdleMs === 0) return false;
    this.#idleDeadlineMs = endsMs;
    return true;
  }

  #idle(): number {
    const { idleTimes, calls, jobs } = this.#context;
    if (idleTimes.length === 0) return 0;
    if (this.#queues.some(({ lag }) => lag !== 0) || calls.some(({ isEmpty }) => !isEmpty)) {
      this.#schedule.endIdling();
      return 0;
    }
    const flushed = this.#schedule.isIdleDue ? this.#flush(PAGE_LENGTH) : 0;
    if (flushed > 0) return flushed;
    this.#schedule.idle();
    return jobs.size;
  }

  #continueJob(): number {
    const { jobs } = this.#context;
    for (const job of jobs) {
      if (!job()) jobs.delete(job);
      return PAGE_LENGTH;
    }
    return 0;
  }

  #flush(count: number): number {
    for (const cache of this.#context.caches) {
      const flushed = cache.flush(count);
      if (flushed > 0) return flushed;
    }
    return 0;
  }

  #sweep(): void {
    this.#sinceSweep = 0;
    this.#context.recordContext = TIMER_CONTEXT;
    for (const sweep of this.#context.sweeps) sweep();
  }

  #advanceCalls(): number {
    let results = 0;
    for (const calls of this.#context.calls) results += calls.advance();
    return results;
  }

  #hasRoomForCalls(): boolean {
    for (const calls of this.#context.calls) if (calls.isFull) return false;
    return true;
  }

  #queueOf(topic: string): RecordQueue {
    return this.#queues[this.inputs.indexOf(topic)]!;
  }
}

/**
 * Initializes the processors, children before parents, and returns the record queues of the sources. Table queues come
 * first, so they win ties between equal timestamps.
 */
function openProcessors(nodes: readonly GraphNode[], context: TaskContext): RecordQueue[] {
  const children = new Map<GraphNode, RecordHandler[]>();
  const queues: RecordQueue[] = [];
  for (const node of nodes.toReversed()) {
    const processor = new ProcessorNode(node.name, context, children.get(node) ?? []);
    const { source, operator } = node;
    if (source !== undefined)
      queues.unshift(
        ...source.topics.map((topic) => new RecordQueue(fullNameOf(topic, context.applicationId), source, processor)),
      );
    if (operator === undefined) continue;
    const receive = processor.guard(operator(processor));
    for (const parent of node.parents) getOrInsert(children, parent, () => []).unshift(receive);
  }
  return queues.sort((a, b) => Number(b.source.role === 'table') - Number(a.source.role === 'table'));
}
