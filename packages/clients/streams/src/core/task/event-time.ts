/**
 * The stream time of one operator, which waits for records that are still on their way.
 *
 * For example, tasks A and B write to a repartition topic. A has come to 10:30, and B only to 10:05. If the window
 * behind the topic took the highest timestamp as its time, as in Java, all further records of B would be late. So the
 * window counts A's records, but its time stays at the *watermark* 10:05 until B has come further.
 *
 * The watermark of an operator is the lowest of two things: the watermarks of the inputs that lead to it, and the
 * oldest timestamp that an operator before it still holds back, such as that of a window that has not closed.
 * Watermarks advance only when the caches before the operator are empty, which is at each commit.
 */

const NEVER = Number.POSITIVE_INFINITY;
/** The interval at which the time of an idle operator advances, unless `closeIdleAfter` is shorter. */
const IDLE_TICK_MS = 1000;

/** A time that is saved in the commit metadata. It is -1 until there is one. */
export interface CommittedTime {
  ms: number;
}

/** What an `EventTime` needs of its task. */
interface TimeContext {
  readonly isStarved: boolean;
  time(name: string): CommittedTime;
}

/** How far a task's inputs had come at one moment. It passes through the stages behind the records up to then. */
export interface Progress {
  readonly nowMs: number;
  /** The watermark of each input topic. */
  readonly watermarks: ReadonlyMap<string, number>;
  /** Likewise, but an idle input is also assumed to have come as far as the tables that are only looked up. */
  readonly assumed: ReadonlyMap<string, number>;
  /** The input topics in which no record is left, nor in the tasks that write to them. */
  readonly caughtUp: ReadonlySet<string>;
  /** The oldest timestamp that each operator holds back. An operator adds its entry when this has passed it. */
  readonly holds: Map<EventTime, number>;
}

/** What lies upstream of an operator in its task. */
export interface Lineage {
  readonly topics: readonly string[];
  readonly times: readonly EventTime[];
  /**
   * When the time waits for the watermark. With several input topics, the task takes their records in the order of
   * time, so waiting is needed only while one of them is empty (`if-starved`).
   */
  readonly waits: 'never' | 'if-starved' | 'always';
  /** Whether the time follows the watermark even without records, so that a quiet task holds back no later step. */
  readonly followsWatermark: boolean;
}

export class EventTime {
  /** The names of the nodes that share this time, such as the two sides of a join. */
  readonly nodes: string[] = [];
  /** The task sets this once all operators are initialized. */
  lineage: Lineage = { topics: [], times: [], waits: 'never', followsWatermark: false };
  /** Set by an operator that needs the watermark even if its records come in order. */
  alwaysWaits = false;
  /** The operator's `closeIdleAfter`. */
  idleMs: number | undefined;
  /** Called when the time has advanced without a record. */
  onAdvanced: (() => void) | undefined;
  /** Called at each advance of the watermarks. */
  onProgress: ((progress: Progress) => void) | undefined;
  /** An operator that emits records later sets this. It returns a lower bound on their timestamps, or Infinity. */
  findOldestHeld: (() => number) | undefined;
  /** The wall-clock time at which the time advances because the operator is idle. */
  idleDeadlineMs = NEVER;
  readonly #task: TimeContext;
  readonly #time: CommittedTime;
  /** The highest timestamp so far, if it is beyond the time. Otherwise -1. */
  readonly #ahead: CommittedTime;
  #watermarkMs = -1;
  #idle: { readonly sinceMs: number; readonly startMs: number } | undefined;

  constructor(task: TimeContext, name: string) {
    this.#task = task;
    this.#time = task.time(name);
    this.#ahead = task.time(`${name}#ahead`);
  }

  /** The stream time, or -1 before the first record. */
  get ms(): number {
    return this.#time.ms;
  }

  /** The watermark at the last advance, or -1. */
  get watermarkMs(): number {
    return this.#watermarkMs;
  }

  /** The time up to which the operator's stores may expire entries. */
  get limitMs(): number {
    return this.lineage.waits === 'never' ? NEVER : Math.max(this.#watermarkMs, this.#time.ms);
  }

  /**
   * Returns the oldest timestamp that the operators before this one hold back, or Infinity. With `closesOnIdle`, only
   * those count that have `closeIdleAfter`.
   */
  findHeldUpstream({ holds }: Progress, closesOnIdle = false): number {
    const times = this.lineage.times.filter(({ idleMs }) => !closesOnIdle || idleMs !== undefined);
    return Math.min(...times.map((time) => holds.get(time) ?? NEVER));
  }

  /** Notes the timestamp of a record, and returns the stream time. */
  observe(timestamp: number): number {
    const time = this.#time;
    this.#idle = undefined;
    if (timestamp <= time.ms) return time.ms;
    const { waits } = this.lineage;
    if (waits === 'never' || (waits === 'if-starved' && !this.#task.isStarved)) this.raise(timestamp);
    else {
      this.#ahead.ms = Math.max(this.#ahead.ms, timestamp);
      this.raise(Math.min(timestamp, this.#watermarkMs));
    }
    return time.ms;
  }

  /** Sets the time to at least `timeMs`, whatever the watermark. */
  raise(timeMs: number): void {
    if (timeMs > this.#time.ms) this.#time.ms = timeMs;
    if (this.#ahead.ms <= this.#time.ms) this.#ahead.ms = -1;
  }

  /** Notes a timestamp that an earlier owner of the task has seen. Java does not commit the time of an operator. */
  recover(timestamp: number): void {
    if (timestamp > this.#time.ms) this.#ahead.ms = Math.max(this.#ahead.ms, timestamp);
  }

  /** Takes the operator's place in the task into account. Call it before the first record. */
  connect(lineage: Lineage): void {
    this.lineage = lineage;
    if (lineage.waits === 'never') this.raise(this.#ahead.ms);
  }

  /**
   * Starts the idle period if the operator has had a record since the last call. While the brokers cannot be reached
   * (`isKnown` is false), there is no idle period, because producers may be cut off, too.
   */
  watchIdling(nowMs: number, isKnown: boolean): void {
    if (this.idleMs === undefined || (isKnown && this.#idle !== undefined)) return;
    const startMs = Math.max(this.#time.ms, this.#ahead.ms);
    this.#idle = isKnown && startMs >= 0 ? { sinceMs: nowMs, startMs } : undefined;
    this.idleDeadlineMs = this.#idle === undefined ? NEVER : nowMs + this.idleMs;
  }

  /** Returns true, once for each tick, if the operator is idle and its time should advance now. */
  takeIdleTick(nowMs: number): boolean {
    if (nowMs < this.idleDeadlineMs || this.#idle === undefined) return false;
    this.idleDeadlineMs = nowMs + Math.min(this.idleMs!, IDLE_TICK_MS);
    return true;
  }

  /** Advances to the new watermark. All records from before `progress` must have reached the operator. */
  advance(progress: Progress): void {
    const { topics, followsWatermark } = this.lineage;
    const inputMs = Math.min(...topics.map((topic) => progress.watermarks.get(topic)!));
    this.#watermarkMs = Math.max(this.#watermarkMs, Math.min(inputMs, this.findHeldUpstream(progress)));
    this.onProgress?.(progress);

    const beforeMs = this.#time.ms;
    this.raise(followsWatermark ? this.#watermarkMs : Math.min(this.#ahead.ms, this.#watermarkMs));
    this.raise(this.#idleTime(progress));
    if (this.#time.ms > beforeMs) this.onAdvanced?.();
  }

  /** Call this once the operator has emitted what `advance` has released. */
  measureHeld({ holds }: Progress): void {
    if (this.findOldestHeld !== undefined) holds.set(this, this.findOldestHeld());
  }

  /**
   * The time by the wall clock. It trails by `idleMs`, so that the next records are not late. While the inputs still
   * have records, which a filter may keep from this operator, it does not pass the watermark.
   */
  #idleTime({ nowMs, caughtUp, holds }: Progress): number {
    if (this.#idle === undefined) return -1;
    const elapsedMs = Math.floor(nowMs - this.#idle.sinceMs) - this.idleMs!;
    if (elapsedMs <= 0) return -1;
    // An earlier operator that also closes on idle input must do so first.
    const limits = this.lineage.times
      .filter(({ idleMs, ms }) => idleMs !== undefined && ms >= 0)
      .map((time) => holds.get(time) ?? time.ms);
    // Other inputs do not count, because they may be waiting for this operator's results.
    const isCaughtUp = this.lineage.topics.every((topic) => caughtUp.has(topic));
    return Math.min(this.#idle.startMs + elapsedMs, isCaughtUp ? NEVER : this.#watermarkMs, ...limits);
  }
}
