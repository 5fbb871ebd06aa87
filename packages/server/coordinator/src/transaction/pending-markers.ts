/**
 * The transactions of a shard that are prepared and whose markers are being written.
 *
 * 1. Once the prepared state is committed, a 'writeMarkers' effect asks the host to write the markers.
 * 2. Markers that failed are retried after `MARKER_RETRY_MS`.
 * 3. When all markers are written, the transaction completes.
 *
 * This progress is not persisted. After a load, all prepared transactions start again, so markers may be written twice.
 * Source: kafka.coordinator.transaction.TransactionMarkerChannelManager.
 */
import type { TopicPartition } from '@skarab/base';
import type { PartitionSet } from './partition-set.ts';
import type { WriteMarkersEffect } from './transaction-effects.ts';
import type { TransactionMetadata } from './transaction-metadata.ts';

export const MARKER_RETRY_MS = 100;

interface PendingTransaction {
  readonly metadata: TransactionMetadata;
  attempt: number;
  remaining: PartitionSet;
  /** True if a partition has rejected the marker as fenced. The next coordinator then completes the transaction. */
  isGivenUp: boolean;
}

export interface PendingMarkersOptions {
  readonly partition: number;
  readonly leaderEpoch: () => number;
  /**
   * Returns an attempt number that is unique in this process, even if the partition moves to another broker and back.
   * That way, a late result of an old attempt cannot be mistaken for the result of a new attempt.
   */
  readonly nextAttempt: () => number;
  readonly emit: (effect: WriteMarkersEffect) => void;
}

export class PendingMarkers {
  readonly #options: PendingMarkersOptions;
  readonly #byId = new Map<string, PendingTransaction>();

  constructor(options: PendingMarkersOptions) {
    this.#options = options;
  }

  /**
   * Returns true if the markers of this transaction are being written. Markers of an earlier transaction with the same
   * transactional ID do not count.
   */
  has(transactionalId: string, metadata: TransactionMetadata): boolean {
    return this.#byId.get(transactionalId)?.metadata === metadata;
  }

  /**
   * Returns the partitions that have no marker yet. If the writing of markers has not started, returns all partitions.
   */
  remaining(transactionalId: string, metadata: TransactionMetadata): PartitionSet {
    const markers = this.#byId.get(transactionalId);
    return markers?.metadata === metadata ? markers.remaining : metadata.partitions;
  }

  /** Registers a prepared transaction. */
  begin(transactionalId: string, metadata: TransactionMetadata): void {
    this.#byId.set(transactionalId, { metadata, attempt: 0, remaining: metadata.partitions, isGivenUp: false });
  }

  /** Emits a 'writeMarkers' effect for the partitions that have no marker yet. */
  send(transactionalId: string): void {
    const markers = this.#byId.get(transactionalId);
    if (markers === undefined || markers.isGivenUp) return;
    const { metadata, remaining } = markers;
    markers.attempt = this.#options.nextAttempt();

    this.#options.emit({
      type: 'writeMarkers',
      partition: this.#options.partition,
      transactionalId,
      attempt: markers.attempt,
      end: {
        producerId: metadata.producerId,
        producerEpoch: metadata.producerEpoch,
        coordinatorEpoch: this.#options.leaderEpoch(),
        isCommit: metadata.state === 'PrepareCommit',
        transactionVersion: metadata.clientTransactionVersion,
      },
      partitions: [...remaining],
    });
  }

  /**
   * Records that the partitions in `done` need no further marker. Returns the transaction's metadata, or null if a
   * newer attempt has started.
   */
  onWritten(transactionalId: string, attempt: number, done: readonly TopicPartition[]): TransactionMetadata | null {
    const markers = this.#byId.get(transactionalId);
    if (markers === undefined || markers.attempt !== attempt) return null;
    markers.remaining = markers.remaining.without(done);
    return markers.metadata;
  }

  giveUp(transactionalId: string): void {
    const markers = this.#byId.get(transactionalId);
    if (markers !== undefined) markers.isGivenUp = true;
  }

  /** Removes the transaction when it is complete. */
  end(transactionalId: string, metadata: TransactionMetadata): void {
    if (this.has(transactionalId, metadata)) this.#byId.delete(transactionalId);
  }
}
