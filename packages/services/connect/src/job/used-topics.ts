import type { JobScope } from './job-scope.ts';

/** Topics are reported again at this interval, because a user may reset a connector's active topics at any time. */
const REPORT_INTERVAL_MS = 1000;

/** Reports a task's active topics to the worker, for topic tracking, with almost no cost per record. */
export class UsedTopics {
  /** The topic of the last record. A caller need not call `add` again for this topic. */
  last: string | undefined;
  readonly #scope: JobScope;
  readonly #reported = new Set<string>();
  #sinceMs = 0;

  constructor(scope: JobScope) {
    this.#scope = scope;
  }

  /** Forgets the reported topics once the interval has passed. Call it before each batch. */
  refresh(): void {
    const nowMs = this.#scope.clock.monotonicMs();
    if (nowMs - this.#sinceMs < REPORT_INTERVAL_MS) return;
    this.#sinceMs = nowMs;
    this.#reported.clear();
    this.last = undefined;
  }

  add(topic: string): void {
    this.last = topic;
    if (this.#reported.has(topic)) return;
    this.#reported.add(topic);
    this.#scope.link.onTopic(topic);
  }
}
