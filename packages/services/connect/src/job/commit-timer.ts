import { sleep } from '@skarab/base';
import type { JobScope } from './job-scope.ts';

/**
 * The delay between a commit request and the commit. Requests within the delay share one commit. The commit also covers
 * the records that a source yields right after its request.
 */
const REQUEST_DELAY_MS = 10;

/** Commits a task's offsets periodically, and shortly after the task requests it. */
export class CommitTimer {
  readonly #scope: JobScope;
  #wake = new AbortController();

  constructor(scope: JobScope) {
    this.#scope = scope;
    scope.signal.addEventListener('abort', this.request);
  }

  readonly request = (): void => this.#wake.abort(null);

  /**
   * Calls `commit` every `intervalMs` and after each request, one call at a time, until the job stops. An error fails
   * the job.
   */
  async run(intervalMs: number, commit: () => Promise<void>): Promise<void> {
    const { clock, signal, fail } = this.#scope;
    while (!signal.aborted) {
      await sleep(clock, intervalMs, this.#wake.signal);
      if (this.#wake.signal.aborted) await sleep(clock, REQUEST_DELAY_MS, signal);
      if (signal.aborted) return;
      this.#wake = new AbortController();
      await commit().catch(fail);
    }
  }
}
