/**
 * Holds the proof that the transaction coordinator knows a transaction (KIP-890). That proof is required before the
 * transaction's first record is written to a partition.
 *
 * A guard is created when the verification starts, and must still be the producer's current guard when the records are
 * appended. Otherwise the transaction may have been aborted, and another transaction started, during the verification.
 * Source: org.apache.kafka.storage.internals.log.VerificationStateEntry and VerificationGuard.
 */

/** Identifies one verification. */
export class VerificationGuard {
  /** The guard of an append without verification. It never matches a pending verification. */
  static readonly none = new VerificationGuard();
}

export class VerificationState {
  readonly guard = new VerificationGuard();
  readonly createdMs: number;
  readonly supportsEpochBump: boolean;
  lowestSequence: number;
  epoch: number;

  constructor(createdMs: number, sequence: number, epoch: number, supportsEpochBump: boolean) {
    this.createdMs = createdMs;
    this.lowestSequence = sequence;
    this.epoch = epoch;
    this.supportsEpochBump = supportsEpochBump;
  }

  /**
   * Remembers the lowest sequence number received in the latest epoch. Until the batch with that sequence number is
   * written, batches with higher numbers are rejected.
   */
  onSequence(sequence: number, epoch: number): void {
    if (epoch === this.epoch && sequence < this.lowestSequence) this.lowestSequence = sequence;
    if (epoch > this.epoch) {
      this.epoch = epoch;
      this.lowestSequence = sequence;
    }
  }
}
