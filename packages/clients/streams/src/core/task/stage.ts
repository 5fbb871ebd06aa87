import { PAGE_LENGTH } from '../state/state-store.ts';
import type { Progress } from './event-time.ts';
import type { Barrier, Receiver, StageBuffer, StageInput } from './stage-buffer.ts';
import { TIMER_CONTEXT } from './stream-record.ts';
import type { TaskContext } from './task-context.ts';
import { TimerSchedule } from './timer-schedule.ts';

const RECORDS_PER_SWEEP = 64;
/** Each cached update before a `mapAsync` may become a call. This limits how many calls one barrier waits for. */
const MAX_CACHED_BEFORE_CALLS = 128 * 1024;

/**
 * Runs the processors of a task that lie between two `mapAsync` steps. A task without such steps has one stage. Only
 * the last stage writes to the real stores and to topics; see `StageBuffer`.
 */
export class Stage implements Receiver {
  readonly context: TaskContext;
  readonly input: StageInput;
  readonly output: StageBuffer | undefined;
  readonly #schedule: TimerSchedule;
  readonly #onAdvanced: (progress: Progress) => void;
  /** The advance of the watermarks that is in progress, with the index of the next operator to advance. */
  #advance: { readonly progress: Progress; index: number } | undefined;
  #wantsBarrier = false;
  #sinceSweep = 0;

  /** The last stage calls `onAdvanced` when the watermarks of all operators have advanced. */
  constructor(
    context: TaskContext,
    input: StageInput,
    output: StageBuffer | undefined,
    onAdvanced: (progress: Progress) => void,
  ) {
    this.context = context;
    this.input = input;
    this.output = output;
    this.#schedule = new TimerSchedule(context);
    this.#onAdvanced = onAdvanced;
  }

  get isBlocked(): boolean {
    return this.output?.isFull === true;
  }

  get isBusy(): boolean {
    return this.context.jobs.size > 0 || this.#advance !== undefined;
  }

  /** Whether the stage could be committed after a flush: a new task would do all its unfinished work again. */
  get canStop(): boolean {
    for (const job of this.context.jobs) if (!this.context.resumableJobs.has(job)) return false;
    return this.input.isAtBarrier;
  }

  get deadlineMs(): number {
    if (this.isBlocked) return Number.POSITIVE_INFINITY;
    return this.isBusy ? 0 : this.#schedule.deadlineMs;
  }

  /** The offsets and times to commit for the work so far. */
  get barrier(): Barrier {
    const { inputs, times } = this.input.barrier;
    if (this.context.times.size === 0) return { inputs, times };
    const own = [...this.context.times].filter(([, { ms }]) => ms >= 0).map(([name, { ms }]) => [name, ms] as const);
    return { inputs, times: [...times, ...own] };
  }

  fireClockTimers(): number {
    return this.isBusy || this.isBlocked ? 0 : this.#schedule.fire('clock', this.context.nowMs);
  }

  /**
   * Does the most urgent piece of work: a cache eviction, a page of a job, a step of an advance, or else the next
   * record if `takesInput` is set. Returns the amount of work done, or 0 if there is none.
   */
  work(takesInput: boolean): number {
    const { context, input, output } = this;
    if (output !== undefined) {
      const done = this.#addBarrier(output);
      if (done > 0 || output.isFull) return done;
    }

    // Between two barriers, the stores of an earlier stage may be ahead of the updates that this stage has received.
    const evicted = context.cachedBytes > context.settings.cacheBytes && input.isAtBarrier ? this.flush(16) : 0;
    if (evicted > 0) return evicted;
    if (context.jobs.size > 0) return this.#continueJob();
    if (this.#advance !== undefined) return this.#continueAdvance(this.#advance) || this.work(takesInput);
    return takesInput ? input.take(this) : 0;
  }

  /** Call this after each input record, and when the stream time has advanced without one. */
  endRecord(): void {
    const { context } = this;
    if (context.timers.length > 0) {
      // Stream-time timers fire only after all results of the record have been forwarded.
      if (context.jobs.size > 0) context.jobs.add(this.#fireTimers);
      else this.#fireTimers();
    }
    if (++this.#sinceSweep >= RECORDS_PER_SWEEP) this.#sweep();
    const { record } = context.recordContext;
    this.output?.add(endRecord, (record?.keyBytes?.length ?? 0) + (record?.valueBytes?.length ?? 0));
  }

  /** Advances the watermarks of the operators one by one, each after the results of the earlier ones. */
  beginAdvance(progress: Progress): void {
    this.#advance = { progress, index: 0 };
  }

  /** Expires keys, and makes the cached updates of an earlier stage flow on to the next. */
  beginCommit(): void {
    this.#sweep();
    this.#wantsBarrier = this.context.isDirty;
  }

  /** Flushes up to `count` updates of the first cache that has any. */
  flush(count: number): number {
    for (const cache of this.context.caches) {
      const flushed = cache.flush(count);
      if (flushed > 0) return flushed;
    }
    return 0;
  }

  readonly #fireTimers = (): false => {
    this.#schedule.fire('stream-time', this.context.streamTimeMs);
    return false;
  };

  /** Adds a barrier after each record if that is free. If it needs a flush, it waits until one is due. */
  #addBarrier(output: StageBuffer): number {
    const { context } = this;
    if (!context.isDirty || !this.canStop) return 0;
    const isDue =
      this.#wantsBarrier ||
      context.jobs.size > 0 ||
      output.needsBarrier ||
      context.cachedBytes > MAX_CACHED_BEFORE_CALLS;
    if (!context.caches.every(({ isEmpty }) => isEmpty)) {
      this.#wantsBarrier = isDue;
      return isDue ? this.flush(PAGE_LENGTH) : 0;
    }

    output.addBarrier(this.barrier);
    context.isDirty = false;
    this.#wantsBarrier = false;
    return 0;
  }

  #continueAdvance(advance: { readonly progress: Progress; index: number }): number {
    const { context, output } = this;
    const { progress } = advance;
    for (; ; advance.index++) {
      const flushed = this.flush(PAGE_LENGTH);
      if (flushed > 0) return flushed;
      if (context.jobs.size > 0) return this.#continueJob();
      context.eventTimes[advance.index - 1]?.measureHeld(progress);
      if (advance.index === context.eventTimes.length) break;
      context.recordContext = TIMER_CONTEXT;
      context.eventTimes[advance.index]!.advance(progress);
    }

    this.#advance = undefined;
    context.isStarved = false;
    if (output === undefined) this.#onAdvanced(progress);
    else output.add((next) => next.beginAdvance(progress));
    return 0;
  }

  #continueJob(): number {
    const { jobs } = this.context;
    const [job] = jobs;
    if (!job!()) jobs.delete(job!);
    return PAGE_LENGTH;
  }

  #sweep(): void {
    const { context } = this;
    const { recordContext } = context;
    this.#sinceSweep = 0;
    context.recordContext = TIMER_CONTEXT;
    for (const sweep of context.sweeps) sweep();
    context.recordContext = recordContext;
  }
}

const endRecord = (stage: Receiver): void => stage.endRecord();
