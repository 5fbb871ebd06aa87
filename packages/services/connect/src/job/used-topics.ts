import type { JobScope } from './job-scope.ts';

/** A user may clear the topics of a connector at any time, so they are reported again after this time. */
const REPORT_INTERVAL_MS = 1000;

/** Reports the topics that a task uses to the worker, at almost no cost for each record. */
export class UsedTopics {
  /** The topic of the last record. A caller can skip `add` for it. */
  last: string | undefined;
  readonly #scope: JobScope;
  readonly #reported = new Set<string>();
  #sinceMs = 0;

  constructor(scope: JobScope) {
    this.#scope = scope;
  }

  /** Call this before each batch. */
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
