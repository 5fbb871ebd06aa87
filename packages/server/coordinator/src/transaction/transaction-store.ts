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
  /**
   * True if the coordinator raised the epoch to fence the producer, but could not write that epoch. `metadata` then has
   * the raised epoch.
   */
  readonly hasFailedFence: boolean;
}

export class TransactionStore {
  readonly #byId: TimelineMap<string, TransactionMetadata>;
  /** Maps a transactional ID to the epoch that was raised to fence its producer, if that epoch could not be written. */
  readonly #failedFences = new Map<string, number>();

  constructor(timeline: Timeline) {
    this.#byId = new TimelineMap(timeline);
  }

  /**
   * Sets the state of a transactional ID, or deletes it if `metadata` is null. Call this only when a record is
   * replayed.
   */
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

  /** Returns the committed state. Unlike `get`, it ignores a raised epoch that could not be written. */
  getCommitted(transactionalId: string): TransactionMetadata | undefined {
    return this.#byId.getCommitted(transactionalId);
  }

  /** Returns all IDs except those with an uncommitted tombstone. */
  *entries(): Generator<[transactionalId: string, view: TransactionView]> {
    for (const transactionalId of this.#byId.keys()) yield [transactionalId, this.get(transactionalId)!];
  }

  /** Remembers the epoch that fences a producer. Call this when the write of that epoch has failed. */
  keepFailedFence(transactionalId: string, producerEpoch: number): void {
    this.#failedFences.set(transactionalId, producerEpoch);
  }

  /** Forgets the epoch that `keepFailedFence` has stored. Call this once that epoch has been written. */
  dropFailedFence(transactionalId: string): void {
    this.#failedFences.delete(transactionalId);
  }
}
