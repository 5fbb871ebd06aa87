/**
 * Proves that the transaction coordinator knows a transaction before its first record is written to a partition (KIP-890).
 *
 * A guard is created when verification starts, and must still be the current one when the records are appended. Otherwise the transaction may have
 * been aborted, and another one started, during the verification.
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

  /** Keeps the lowest sequence received in the latest epoch: until it is written, higher ones are rejected. */
  onSequence(sequence: number, epoch: number): void {
    if (epoch === this.epoch && sequence < this.lowestSequence) this.lowestSequence = sequence;
    if (epoch > this.epoch) {
      this.epoch = epoch;
      this.lowestSequence = sequence;
    }
  }
}
