/** How far one input partition has been processed. */
export interface InputProgress {
  readonly name: string;
  /** The event time that the partition has reached, or -1. */
  readonly timeMs: number;
  /** The offset after the last record with a valid timestamp. */
  readonly offset: number;
  /** Whether all its records are processed. */
  readonly isCaughtUp: boolean;
}

/** The number of entries to which the history of one idle period is limited. */
const MAX_HISTORY_LENGTH = 32;

/**
 * Keeps idle partitions from holding back event time for ever.
 *
 * A partition is idle if it is fully processed and has had no valid record for `idleMs`. It is then assumed to have
 * reached the highest time that any partition had `idleMs` ago. So when records arrive again after a pause of all
 * partitions, the partition that gets them first does not make those of the others late.
 */
export class IdleRule {
  /** The wall-clock time at which `apply` may give other results even if no partition has changed. */
  deadlineMs = Number.POSITIVE_INFINITY;
  readonly #idleMs: number;
  readonly #quiet = new Map<string, { readonly offset: number; readonly sinceMs: number }>();
  readonly #history: { readonly firstMs: number; lastMs: number; timeMs: number }[] = [];
  #assumedMs = -1;

  constructor(idleMs: number) {
    this.#idleMs = idleMs;
  }

  /** Returns the watermark of each partition, and whether the partition is idle. */
  apply(nowMs: number, inputs: readonly InputProgress[]): { watermarkMs: number; isIdle: boolean }[] {
    const history = this.#history;
    this.#remember(
      nowMs,
      inputs.reduce((highest, { timeMs }) => Math.max(highest, timeMs), -1),
    );
    while (history.length > 0 && history[0]!.lastMs + this.#idleMs <= nowMs) this.#assumedMs = history.shift()!.timeMs;
    this.deadlineMs = (history[0]?.lastMs ?? Number.POSITIVE_INFINITY) + this.#idleMs;

    return inputs.map(({ name, timeMs, offset, isCaughtUp }) => {
      if (this.#quiet.get(name)?.offset !== offset) this.#quiet.set(name, { offset, sinceMs: nowMs });
      const idleAtMs = this.#quiet.get(name)!.sinceMs + this.#idleMs;
      if (idleAtMs > nowMs) this.deadlineMs = Math.min(this.deadlineMs, idleAtMs);
      const isIdle = isCaughtUp && idleAtMs <= nowMs;
      return { watermarkMs: isIdle ? Math.max(timeMs, this.#assumedMs) : timeMs, isIdle };
    });
  }

  #remember(nowMs: number, timeMs: number): void {
    const last = this.#history.at(-1);
    if (timeMs <= (last?.timeMs ?? this.#assumedMs)) return;
    if (last !== undefined && nowMs - last.firstMs < this.#idleMs / MAX_HISTORY_LENGTH)
      Object.assign(last, { lastMs: nowMs, timeMs });
    else this.#history.push({ firstMs: nowMs, lastMs: nowMs, timeMs });
  }
}
