import type { UpstreamReport } from './task-ports.ts';

const MAX_PENDING = 1024;

interface Report extends UpstreamReport {
  /** By topic, the offsets before which the task's inputs were written before the upstream tasks were observed. */
  readonly written: ReadonlyMap<string, number>;
}

/**
 * The watermark of one partition of a repartition topic. A report on the writing tasks counts only once the records
 * that they had written by then are processed.
 */
export class UpstreamWatermark {
  ms = -1;
  /** Whether the writing tasks have no input left, and all their records are processed. */
  isCaughtUp = false;
  /** Whether, in addition, their inputs are idle and they hold back no result. */
  isIdle = false;
  /** False before the first report, and while no report can be obtained. */
  isKnown = false;
  #pending: Report[] = [];
  #applied: Report | undefined;
  /** The last applied report in which the writing tasks had no input left. */
  #caughtUp: Report | undefined;

  /**
   * Whether the writing tasks have had no input left since a record was written. Every update from before that record
   * has then arrived, even if the watermark stays behind because the table is quiet.
   */
  wasCaughtUpAfter(topic: string, offset: number): boolean {
    return offset < (this.#caughtUp?.written.get(topic) ?? -1);
  }

  add(report: Report | undefined): void {
    this.isKnown = report !== undefined;
    if (report === undefined) return;
    // A task that is far behind keeps every second report, so its watermark advances in larger steps.
    if (this.#pending.length >= MAX_PENDING) this.#pending = this.#pending.filter((_, index) => index % 2 === 1);
    this.#pending.push(report);
  }

  /** Applies the reports that end at or before `nextOffset`. Returns true if anything has changed. */
  update(nextOffset: number): boolean {
    const beforeMs = this.ms;
    const wasIdle = this.isIdle;
    while (this.#pending.length > 0 && this.#pending[0]!.endOffset <= nextOffset) {
      this.#applied = this.#pending.shift()!;
      this.ms = Math.max(this.ms, this.#applied.watermarkMs);
      if (this.#applied.isCaughtUp) this.#caughtUp = this.#applied;
    }

    const isCurrent = this.isKnown && this.#pending.length === 0 && this.#applied?.endOffset === nextOffset;
    this.isCaughtUp = isCurrent && this.#applied!.isCaughtUp;
    this.isIdle = isCurrent && this.#applied!.isIdle;
    return this.ms !== beforeMs || this.isIdle !== wasIdle;
  }
}
