/**
 * The transactional IDs of a shard. Requests are decided on the committed state; an ID with an uncommitted change is
 * pending.
 *
 * The state changes only when records are replayed, with one exception that JVM Kafka has too. Before transaction
 * version 2, an epoch that fences a producer stays in memory even if its write fails. The producer then remains fenced,
 * and the next attempt to abort uses the same epoch.
 */
import type { Timeline } from '../runtime/timeline.ts';
import { TimelineMap } from '../runtime/timeline-map.ts';
import { NO_PRODUCER_EPOCH, type TransactionMetadata } from './transaction-metadata.ts';
import { isPrepared } from './transaction-state.ts';

/** The state of a transactional ID as requests see it. */
export interface TransactionView {
  readonly metadata: TransactionMetadata;
  /** True while a change is uncommitted or markers are being written. */
  readonly isPending: boolean;
  /** True if the write of a fencing epoch failed; `metadata` has that epoch. */
  readonly hasFailedFence: boolean;
}

export class TransactionStore {
  readonly #byId: TimelineMap<string, TransactionMetadata>;
  /** By transactional ID, the producer epochs that fence a producer but could not be written. */
  readonly #failedFences = new Map<string, number>();

  constructor(timeline: Timeline) {
    this.#byId = new TimelineMap(timeline);
  }

  /** For replay: sets the state; null for a tombstone. */
  put(transactionalId: string, metadata: TransactionMetadata | null): void {
    if (metadata === null) this.#byId.delete(transactionalId);
    else this.#byId.set(transactionalId, metadata);
  }

  /** Returns the state that requests see; undefined if the ID is unknown. */
  get(transactionalId: string): TransactionView | undefined {
    const newest = this.#byId.get(transactionalId);
    const committed = this.#byId.getCommitted(transactionalId);
    const metadata = committed ?? newest;
    if (metadata === undefined) return undefined;
    const isPending = newest !== committed || isPrepared(metadata.state);
    const fence = this.#failedFences.get(transactionalId);
    if (fence === undefined) return { metadata, isPending, hasFailedFence: false };
    const fenced = { ...metadata, producerEpoch: fence, lastProducerEpoch: NO_PRODUCER_EPOCH };
    return { metadata: fenced, isPending, hasFailedFence: true };
  }

  /**
   * Returns the state including uncommitted changes; undefined if the ID is unknown or its tombstone is uncommitted.
   */
  getNewest(transactionalId: string): TransactionMetadata | undefined {
    return this.#byId.get(transactionalId);
  }

  /** Returns the state as of the last commit, ignoring fences that could not be written. */
  getCommitted(transactionalId: string): TransactionMetadata | undefined {
    return this.#byId.getCommitted(transactionalId);
  }

  /** Returns all IDs except those with an uncommitted tombstone. */
  *entries(): Generator<[transactionalId: string, view: TransactionView]> {
    for (const transactionalId of this.#byId.keys()) yield [transactionalId, this.get(transactionalId)!];
  }

  /** Called when the write of a fencing epoch failed. */
  keepFailedFence(transactionalId: string, producerEpoch: number): void {
    this.#failedFences.set(transactionalId, producerEpoch);
  }

  /** Called when a fencing epoch was written. */
  dropFailedFence(transactionalId: string): void {
    this.#failedFences.delete(transactionalId);
  }
}
