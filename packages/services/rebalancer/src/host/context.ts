/** The dependencies that all I/O code of a rebalancer shares. */
import { type Clock, type Logger, type Random, type Steps, TimeSlice } from '@skarab/base';
import type { Kafka } from '@skarab/client';
import type { AdminCluster } from '@skarab/client/admin';
import type { Capacities } from '../core/cluster/capacities.ts';

export interface HostContext {
  readonly kafka: Kafka;
  /**
   * Returns an Admin API client for one operation. The operation's requests and retries together take at most
   * `timeoutMs`.
   */
  readonly call: (timeoutMs?: number) => AdminCluster;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly capacities: Capacities | undefined;
  readonly diskCapacityThreshold: number;
  /** Called before this rebalancer waits up to `waitMs` for the lease of another one. */
  readonly onLeaseWait?: ((waitMs: number) => void) | undefined;
}

/**
 * Runs a generator to its end, and yields to the event loop every few milliseconds.
 *
 * @throws the errors of `work`.
 * @throws the signal's abort reason.
 */
export async function finishInSlices<Result>(work: Steps<Result>, clock: Clock, signal?: AbortSignal): Promise<Result> {
  const slice = new TimeSlice(clock);
  for (;;) {
    const step = work.next();
    if (step.done) return step.value;
    if (!slice.isOver) continue;
    await slice.renew();
    signal?.throwIfAborted();
  }
}

/** Splits a list into lists of at most `length` items. */
export function chunksOf<Item>(items: readonly Item[], length: number): Item[][] {
  return Array.from({ length: Math.ceil(items.length / length) }, (_, at) =>
    items.slice(at * length, (at + 1) * length),
  );
}
