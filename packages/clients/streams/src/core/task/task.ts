import type { NamedTime } from '../formats/commit-metadata.ts';
import { PAGE_LENGTH } from '../state/state-store.ts';
import { findTimedRepartitions } from '../topology/lineage.ts';
import type { Plan } from '../topology/plan.ts';
import type { CommittedTime, EventTime, Progress } from './event-time.ts';
import { connectEventTimes, openStages } from './open-stages.ts';
import type { RecordQueue } from './record-queue.ts';
import { Stage } from './stage.ts';
import type { Barrier, PendingCalls } from './stage-buffer.ts';
import { TaskInputs, toOffsets } from './task-inputs.ts';
import type { InputRecord, TaskId, TaskOffset, TaskPorts, TaskSettings, UpstreamReport } from './task-ports.ts';

/** The amount of work after which `prepareCommit` returns, to yield to the event loop. */
const WORK_PER_CALL = 1024;
/** The amount of work after which a commit no longer waits for work that can also be done after it. */
const WORK_PER_COMMIT = 16_384;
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
  /** The inputs that need `setUpstream`. */
  readonly timedInputs: readonly string[];
  readonly #inputs: TaskInputs;
  readonly #stages: readonly Stage[];
  readonly #first: Stage;
  readonly #last: Stage;
  readonly #calls: readonly PendingCalls[];
  readonly #keepsPastValues: boolean;
  readonly #times: readonly EventTime[];
  /** For each repartition topic that the task writes, the oldest timestamp that has yet to be written to it. */
  readonly #held: readonly {
    readonly time: EventTime;
    readonly held: CommittedTime;
    readonly closing: CommittedTime;
  }[];
  /** The watermarks of the inputs at the last advance, if they are committed. */
  #watermarks: ReadonlyMap<string, number> = new Map();
  /** `needed` means that the watermarks advance with the next commit, and `due` that they advance at once. */
  #advance: 'none' | 'needed' | 'due' = 'none';
  /** The work of the commit that is being prepared, if there is one. */
  #commitWork: number | undefined;
  #takesInput = true;

  /**
   * Creates the task, and recovers its stream times from `committed`. Inputs without a committed offset are absent from
   * that list.
   */
  constructor(plan: Plan, id: TaskId, committed: readonly TaskOffset[], ports: TaskPorts, settings: TaskSettings) {
    const { nodes } = plan.subtopologies.find((each) => each.id === id.subtopology)!;
    const repartitions = settings.isSequential ? [] : findTimedRepartitions(plan);
    const cacheBytes = nodes.some((node) => plan.lookups.uncached.has(node)) ? 0 : settings.cacheBytes;
    const { contexts, queues } = openStages(plan, id, committed, ports, { ...settings, cacheBytes }, repartitions);
    const last = contexts.at(-1)!;
    this.#held = repartitions
      .filter(({ sink }) => nodes.includes(sink))
      .map(({ sink, heldName, closingName }) => ({
        time: last.addSinkTime(sink.name),
        held: last.time(heldName),
        closing: last.time(closingName),
      }));
    connectEventTimes(nodes, contexts, repartitions);

    this.#keepsPastValues = nodes.some((node) => plan.lookups.trailing.has(node));
    this.#times = contexts.flatMap(({ eventTimes }) => eventTimes);
    const timedTopics = new Set(this.#times.flatMap(({ lineage }) => lineage.topics));
    this.#inputs = new TaskInputs(contexts[0]!, queues, committed, repartitions, timedTopics);
    this.inputs = queues.map(({ topic }) => topic);
    this.timedInputs = queues.filter(({ upstream }) => upstream !== undefined).map(({ topic }) => topic);
    this.#stages = contexts.map(
      (context, index) =>
        new Stage(context, context.inbox ?? this.#inputs, contexts[index + 1]?.inbox, (progress) =>
          this.#publish(progress),
        ),
    );
    for (const stage of this.#stages) if (stage.output !== undefined) stage.output.barrier = stage.barrier;

    [this.#first, this.#last] = [this.#stages[0]!, this.#stages.at(-1)!];
    this.#calls = contexts.flatMap(({ inbox }) => inbox?.calls ?? []);
    if (this.#commitsWatermarks) this.#advance = 'due';
  }

  /**
   * Queues fetched records. The task keeps the array without copying it.
   *
   * Code path: streams-record, step 1 — adds the fetched records to the queue of their input; only the first record in
   * each queue is deserialized.
   */
  add(topic: string, records: readonly InputRecord[]): void {
    const queue = this.#queueOf(topic);
    // Commit where the input starts, even if the call of its first record takes long.
    if (queue.fetched.position < 0) this.#first.context.isDirty = true;
    queue.add(records);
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
    if (position !== queue.fetched.position && queue.length === 0) this.#first.context.isDirty = true;
    if (lag === 0 && queue.lag !== 0 && (this.inputs.length > 1 || queue.time.jumpMs >= 0)) this.#needAdvance();
    queue.mark.checkPosition(position);
    queue.fetched.position = position;
    queue.lag = lag;
  }

  /** Call this before the upstream tasks are observed for `setUpstream`. The task notes which records exist by now. */
  expectUpstream(): void {
    this.#inputs.expectUpstream();
  }

  /** Reports how far the tasks that write to one of `timedInputs` have come, or undefined if that is unknown. */
  setUpstream(topic: string, report: UpstreamReport | undefined): void {
    this.#inputs.setUpstream(this.#queueOf(topic), report);
  }

  /** Whether this input topic's queue is full, so the runtime should pause fetching it. */
  isFull(topic: string): boolean {
    return this.#queueOf(topic).fetched.length >= this.#first.context.settings.maxQueuedRecords;
  }

  /** The offset before which all records of an input are finished, including their calls, or -1 if it is unknown. */
  finishedOffsetOf(topic: string): number {
    return this.#last.input.barrier.inputs.find((input) => input.topic === topic)?.offset ?? -1;
  }

  /**
   * The stream times and watermarks of the steps that use event time, and of the repartition topics. Each is -1 until
   * it is known.
   */
  get eventTimes(): readonly Pick<EventTime, 'ms' | 'watermarkMs'>[] {
    // A writer's time knows nothing of the idle rule, which only the readers of its topic can apply.
    const own = this.#times.filter((time) => !this.#held.some((held) => held.time === time));
    return [...own, ...this.#inputs.queues.map(({ upstream }) => ({ ms: -1, watermarkMs: upstream?.ms ?? -1 }))];
  }

  /**
   * Makes the task take no further input, so that `process` only finishes what it has begun. With `closesGaps`, that
   * includes the records in its sort buffers, so that the committed offsets alone say what is processed.
   */
  stopInput(closesGaps = false): void {
    this.#takesInput = false;
    this.#inputs.closesGaps = closesGaps;
  }

  /** Whether records after the committed offset of an input may be processed; see `SortBuffer`. */
  get hasGaps(): boolean {
    return this.#inputs.hasGaps;
  }

  /** Whether a record that the task has taken is not finished, for example because it waits for a call. */
  get hasPendingWork(): boolean {
    if (this.#inputs.closesGaps && this.hasGaps) return true;
    return this.#stages.some(({ context, output, isBusy }) => isBusy || context.loads > 0 || output?.isEmpty === false);
  }

  /**
   * Fires due timers and does up to `maxWork` pieces of work, such as records. Returns the amount of work done. If it
   * returns 0, call it again only after new input, after `wake`, or at `deadlineMs`.
   */
  process(nowMs: number, maxWork: number): number {
    return this.#working(nowMs, 0, () => {
      this.#commitWork = undefined;
      this.#inputs.waitDeadlineMs = NEVER;
      this.#watchTime(nowMs);
      let done = 0;
      if (this.#takesInput) for (const stage of this.#stages) done += stage.fireClockTimers();
      while (done < maxWork) {
        const work = this.#work(this.#takesInput || this.#inputs.closesGaps);
        if (work === 0) break;
        done += work;
      }
      if (this.#inputs.hasMoved) this.#needAdvance();
      return done;
    });
  }

  /** The next time at which `process` must be called even without new input, or Infinity if there is no such time. */
  get deadlineMs(): number {
    if (this.#isLoading) return NEVER;
    if (this.#commitWork !== undefined) return 0;
    const ofCalls = Math.min(...this.#calls.map(({ deadlineMs }) => deadlineMs));
    if (!this.#takesInput) return ofCalls;
    return Math.min(
      ofCalls,
      this.#inputs.waitDeadlineMs,
      this.#advance === 'none' && this.#times.length > 0 ? this.#inputs.idleDeadlineMs : NEVER,
      ...this.#stages.map(({ deadlineMs }) => deadlineMs),
      ...this.#times.map(({ idleDeadlineMs }) => idleDeadlineMs),
    );
  }

  /** Whether `prepareCommit` has anything to do. */
  get needsCommit(): boolean {
    if (this.#last.context.isDirty || (this.#advance === 'needed' && this.#takesInput)) return true;
    return this.#stages.some(({ context, isBlocked }) => context.isDirty && !isBlocked);
  }

  /**
   * Advances the watermarks, flushes the caches and returns the offsets of all inputs whose position is known. It does
   * not wait for asynchronous calls: the offsets end before the first record that has one pending. Their
   * metadata also gets the entries `extra`.
   *
   * Returns undefined if it is not finished, because there is too much work for one call or a schema is loading. Call
   * it again after `wake` or at `deadlineMs`, and do not call `process` in between.
   *
   * Code path: streams-record, step 6 — advances the watermarks, flushes the caches from the sources to the sinks, and
   * returns offsets with the stream times of all processors.
   */
  prepareCommit(nowMs: number, extra: readonly NamedTime[] = []): TaskOffset[] | undefined {
    return this.#working(nowMs, undefined, () => {
      const last = this.#last;
      if (this.#commitWork === undefined) {
        for (const stage of this.#stages) stage.beginCommit();
        this.#watchTime(nowMs);
        if (this.#advance === 'needed') this.#advance = 'due';
        this.#commitWork = 0;
      }

      for (let done = 0, work = 1; work > 0; done += work) {
        if (done >= WORK_PER_CALL) return undefined;
        if (this.#commitWork < WORK_PER_COMMIT) work = this.#work(false) || last.flush(PAGE_LENGTH);
        else work = last.canStop ? last.flush(PAGE_LENGTH) : last.work(!last.input.isAtBarrier);
        this.#commitWork += work;
      }

      this.#throwIfFailed();
      last.context.awaitConfirmations();
      if (this.#isLoading) return undefined;
      this.#commitWork = undefined;
      last.context.isDirty = false;
      const { inputs, times } = last.barrier;
      return toOffsets({ inputs, times: [...times, ...extra] }, this.#watermarks, this.#keepsPastValues);
    });
  }

  /** The offsets and times of the commit that `prepareCommit` has just prepared. */
  get barrier(): Barrier {
    return this.#last.barrier;
  }

  /** Closes the task and aborts pending asynchronous calls, without flushing the caches. */
  close(): void {
    for (const { context } of this.#stages) context.isClosed = true;
    for (const calls of this.#calls) calls.abort();
  }

  get #isLoading(): boolean {
    for (const { context } of this.#stages) if (context.loads > 0) return true;
    return false;
  }

  get #commitsWatermarks(): boolean {
    return this.#held.length > 0 || this.timedInputs.length > 0;
  }

  /** Runs `work` at the wall-clock time `nowMs`, or returns `otherwise` while schemas are loading. */
  #working<Result>(nowMs: number, otherwise: Result, work: () => Result): Result {
    this.#throwIfFailed();
    if (this.#isLoading) return otherwise;
    for (const { context, output } of this.#stages) {
      context.nowMs = nowMs;
      context.isWorking = true;
      if (output !== undefined) context.refreshStores();
    }

    try {
      this.#last.context.sendConfirmed();
      for (const calls of this.#calls) calls.checkDeadlines();
      return work();
    } finally {
      this.#last.context.awaitConfirmations();
      for (const { context } of this.#stages) context.isWorking = false;
      for (const time of this.#times) time.watchIdling(nowMs, this.#inputs.isKnown);
    }
  }

  #throwIfFailed(): void {
    for (const { context } of this.#stages) if (context.fatal !== undefined) throw context.fatal.error;
  }

  /** Does one piece of work in each stage. Returns the amount of work done, or 0 if there is none. */
  #work(takesInput: boolean): number {
    const first = this.#first;
    if (this.#advance === 'due' && !first.isBusy && !first.isBlocked) {
      this.#advance = 'none';
      first.beginAdvance(this.#inputs.measure(first.context.nowMs));
    }

    let done = 0;
    for (const stage of this.#stages) {
      const { context } = stage;
      if (context.loads > 0) return done;
      done += stage.work(takesInput || stage !== first);
      if (context.fatal !== undefined) throw context.fatal.error;
    }
    return done;
  }

  /** Checks whether the watermarks may have changed, or an idle operator's time should advance. */
  #watchTime(nowMs: number): void {
    const inputs = this.#inputs;
    const first = this.#first;
    const beforeMs = first.context.streamTimeMs;
    if (inputs.updateWatermarks() || inputs.idleDeadlineMs <= nowMs) this.#needAdvance();
    if (first.context.streamTimeMs > beforeMs) first.endRecord();

    for (const time of this.#times) {
      time.watchIdling(nowMs, this.#inputs.isKnown);
      if (time.takeIdleTick(nowMs)) this.#advance = 'due';
    }
  }

  #needAdvance(): void {
    if (this.#advance === 'none' && (this.#times.length > 0 || this.#commitsWatermarks)) this.#advance = 'needed';
  }

  /** Notes what the next commit tells the downstream tasks. Both parts must come from the same advance. */
  #publish(progress: Progress): void {
    if (!this.#commitsWatermarks) return;
    const { watermarks } = progress;
    const { context } = this.#last;
    for (const [topic, watermarkMs] of watermarks) context.isDirty ||= this.#watermarks.get(topic) !== watermarkMs;
    this.#watermarks = watermarks;

    const set = (committed: CommittedTime, oldestMs: number): void => {
      const timeMs = oldestMs === NEVER ? -1 : oldestMs;
      context.isDirty ||= committed.ms !== timeMs;
      committed.ms = timeMs;
    };
    for (const { time, held, closing } of this.#held) {
      set(held, time.findHeldUpstream(progress));
      set(closing, time.findHeldUpstream(progress, true));
    }
  }

  #queueOf(topic: string): RecordQueue {
    return this.#inputs.queues[this.inputs.indexOf(topic)]!;
  }
}
