/**
 * Decides whether a started broker is back in the ISR of its partitions, so that another broker can stop.
 *
 * Shape: pure; the time is an argument.
 */
import type { PartitionRegistration } from '@skarab/metadata';

export interface LocalReplica {
  readonly topic: string;
  readonly index: number;
  readonly isOffline: boolean;
  readonly registration: Pick<PartitionRegistration, 'leader' | 'isr' | 'addingReplicas'>;
  readonly log: { readonly logEndOffset: number };
}

/** Replicas that receive nothing for this long are stuck, and must not keep clients from the broker's other partitions. */
const STUCK_MS = 60_000;

export class CatchUp {
  readonly #nodeId: number;
  /** The sum of the log end offsets of the lagging replicas, and since when it has been the same. */
  #progress: { readonly offsets: number; readonly sinceMs: number } | undefined;

  constructor(nodeId: number) {
    this.#nodeId = nodeId;
  }

  /** Returns which replicas the broker waits for; undefined if all are in sync or the others are stuck. */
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

  /** Whether readiness waits for a replica. One without a leader cannot catch up, and no write depends on one that a reassignment is still adding. */
  #isLagging({ isOffline, registration: { leader, isr, addingReplicas } }: LocalReplica): boolean {
    return !isOffline && leader >= 0 && !isr.includes(this.#nodeId) && !addingReplicas.includes(this.#nodeId);
  }
}
