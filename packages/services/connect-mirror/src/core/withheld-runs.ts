/**
 * Withholds a task's offset runs until it is safe to translate by them, even if all other runs are lost.
 *
 * The remote partition may already contain records that this task has not reached yet. They come from a task that
 * crashed before it stored its position, or from this task's successor. For example:
 *
 * 1. A task replicates upstream offsets 0 to 99 to downstream 0 to 99, and crashes. Its runs are lost, and its stored
 *    position is 50.
 * 2. The next task replicates upstream 50 to 59 again, to downstream 100 to 109.
 * 3. By that run, upstream offset 60 translates to 110. But the records 60 to 99 exist only at downstream 60 to 99. If
 *    the source cluster failed now, a consumer that starts at 110 would skip them.
 *
 * So the run is withheld until the task has replicated those records again. That is certain in two cases:
 *
 * - The task has appended as many records as other producers may have added.
 * - The task has reached a source end offset that was looked up after those records were appended.
 */
import { OffsetRuns, type Run } from './offset-runs.ts';

/**
 * A set of runs that accepts no more runs, and is released when the task reaches `upstreamEndOffset`. Without sealing,
 * a producer that keeps writing to the remote topic could delay a run forever.
 */
interface SealedRuns {
  readonly runs: readonly Run[];
  readonly downstreamEndOffset: number;
  upstreamEndOffset?: number;
}

export class WithheldRuns {
  /**
   * The remote partition's end offset minus this value is the maximum number of records by which the remote partition
   * can be ahead of this task.
   *
   * That remains true as the task advances, so the value is stored with the source offset, as `copyOffset`.
   */
  baseOffset = 0;
  readonly #limit: number;
  #downstreamEndOffset = 0;
  #open: OffsetRuns;
  #sealed: SealedRuns | undefined;

  /** `limit` is the maximum number of runs to keep, as in `OffsetRuns`. */
  constructor(limit: number) {
    this.#limit = limit;
    this.#open = new OffsetRuns(limit);
  }

  /** Adds the task's next run, and returns the runs that are now safe to publish. */
  add(run: Run): Run[] {
    const { downstreamOffset, length } = run;
    if (downstreamOffset < Math.max(this.baseOffset, this.#downstreamEndOffset)) {
      // The downstream offsets went backwards, so the remote partition was recreated or truncated. Discard the withheld
      // runs.
      this.baseOffset = 0;
      this.#takeAll();
    }
    const lead = Math.max(0, downstreamOffset - this.baseOffset - length);
    this.#downstreamEndOffset = downstreamOffset + length;
    this.baseOffset = this.#downstreamEndOffset - lead;
    if (lead === 0) return [...this.#takeAll(), run];
    this.#open.add(run);
    return [];
  }

  /**
   * Closes the current set of withheld runs, unless an earlier set is still waiting. Call it before each lookup of the
   * source end offset.
   */
  seal(): void {
    if (this.#open.length > 0)
      this.#sealed ??= { runs: this.#takeOpen(), downstreamEndOffset: this.#downstreamEndOffset };
  }

  /**
   * Returns the sealed runs once the task has reached the source end offset. Call it after each lookup. `copiedOffset`
   * is the upstream offset below which everything is replicated.
   */
  release(upstreamEndOffset: number, copiedOffset: number): readonly Run[] {
    const sealed = this.#sealed;
    if (sealed === undefined) return [];
    // Keep the lowest end offset seen, because the end moves back if the source partition is recreated or truncated.
    sealed.upstreamEndOffset = Math.min(sealed.upstreamEndOffset ?? upstreamEndOffset, upstreamEndOffset);
    if (copiedOffset < sealed.upstreamEndOffset) return [];
    this.baseOffset = Math.max(this.baseOffset, sealed.downstreamEndOffset);
    this.#sealed = undefined;
    return sealed.runs;
  }

  #takeAll(): Run[] {
    const sealed = this.#sealed?.runs ?? [];
    this.#sealed = undefined;
    return [...sealed, ...this.#takeOpen()];
  }

  #takeOpen(): Run[] {
    const runs = this.#open.toArray();
    if (runs.length > 0) this.#open = new OffsetRuns(this.#limit);
    return runs;
  }
}
