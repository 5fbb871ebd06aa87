/** Notices when Kafka stops acknowledging the records of a source task, and measures the task's lag in time. */
import type { SourceTask } from '@skarab/connector';
import type { JobScope } from './job-scope.ts';
import { STALL_MS } from './stalls.ts';

export class DeliveryWatch {
  /**
   * The number of records in flight, by topic. It is counted by topic, so that a busy topic cannot hide a stuck one.
   */
  readonly #topics = new Map<string, InFlight & { checked: number; sinceMs: number }>();

  /** `onStuck` is called every few seconds for a topic whose records are not acknowledged. */
  constructor(scope: JobScope, task: SourceTask, onStuck: (topic: string, counts: InFlight) => void = () => {}) {
    const { clock } = scope;
    let waitMs = 0;

    scope.stalls.poll('produce', () => {
      const nowMs = clock.monotonicMs();
      const stuck = [] as string[];
      waitMs = 0;
      for (const [topic, counts] of this.#topics) {
        if (counts.inFlight === 0) this.#topics.delete(topic);
        else if (counts.settled !== counts.checked) [counts.checked, counts.sinceMs] = [counts.settled, nowMs];
        else {
          waitMs = Math.max(waitMs, nowMs - counts.sinceMs);
          if (nowMs - counts.sinceMs >= STALL_MS) stuck.push(topic);
        }
      }
      if (stuck.length === 0) return undefined;
      for (const topic of stuck) onStuck(topic, this.#topics.get(topic)!);
      return `Kafka does not accept the records for ${stuck.slice(0, 10).join(', ')}. Check that the topics exist, and that their partitions have leaders and enough in-sync replicas.`;
    });

    scope.addMetric(
      'gauge',
      'kafka_connect_source_task_lag_seconds',
      'The age of the oldest change not in Kafka',
      () => {
        const lagMs = task.lagMs?.();
        return lagMs === undefined && waitMs === 0 ? [] : Math.max(lagMs ?? 0, waitMs) / 1000;
      },
    );
  }

  /** Counts a record as in flight. Call `settle` with the result when it has been acknowledged or has failed. */
  add(topic: string): InFlight {
    let counts = this.#topics.get(topic);
    if (counts === undefined) {
      counts = { inFlight: 0, settled: 0, highestChosen: -1, checked: -1, sinceMs: 0 };
      this.#topics.set(topic, counts);
    }
    counts.inFlight++;
    return counts;
  }
}

export interface InFlight {
  inFlight: number;
  settled: number;
  /** The highest partition that the producer has chosen for a record without one, or -1. */
  highestChosen: number;
}

export function settle(counts: InFlight): void {
  counts.inFlight--;
  counts.settled++;
}
