/**
 * Decides whether a restarted broker has rejoined the ISRs of its partitions. Once it has, another broker can safely
 * stop.
 *
 * This class does no I/O, and gets the time as an argument.
 */
import type { PartitionRegistration } from '@skarab/metadata';

export interface LocalReplica {
  readonly topic: string;
  readonly index: number;
  readonly isOffline: boolean;
  readonly registration: Pick<PartitionRegistration, 'leader' | 'isr' | 'addingReplicas'>;
  readonly log: { readonly logEndOffset: number };
}

/**
 * A replica that receives no records for this long counts as stuck. The readiness check ignores stuck replicas.
 * Otherwise one of them would keep the broker unready, and clients could not reach its healthy partitions either.
 */
const STUCK_MS = 60_000;

export class CatchUp {
  readonly #nodeId: number;
  /** The sum of the log end offsets of the lagging replicas, and the time since which the sum has not changed. */
  #progress: { readonly offsets: number; readonly sinceMs: number } | undefined;

  constructor(nodeId: number) {
    this.#nodeId = nodeId;
  }

  /**
   * Returns a message that names the replicas that the broker waits for; undefined if every replica is either in sync
   * or stuck.
   */
  reasonToWait(replicas: Iterable<LocalReplica>, nowMs: number): string | undefined {
    const lagging = [...replicas].filter((replica) => this.#isLagging(replica));
    const [first] = lagging;
    if (first === undefined) return undefined;
    const offsets = lagging.reduce((sum, { log }) => sum + log.logEndOffset, 0);
    if (offsets !== this.#progress?.offsets) this.#progress = { offsets, sinceMs: nowMs };
    if (nowMs - this.#progress.sinceMs >= STUCK_MS) return undefined;
    const others = lagging.length > 1 ? ` and ${lagging.length - 1} more` : '';
    return `the broker is catching up: it is not yet in the ISR of ${first.topic}-${first.index}${others}`;
  }

  /**
   * Returns whether readiness must wait for a replica to catch up. Two kinds of replica are not waited for:
   * - A replica without a leader, because it cannot catch up.
   * - A replica that a reassignment is still adding, because no write depends on it.
   */
  #isLagging({ isOffline, registration: { leader, isr, addingReplicas } }: LocalReplica): boolean {
    return !isOffline && leader >= 0 && !isr.includes(this.#nodeId) && !addingReplicas.includes(this.#nodeId);
  }
}
