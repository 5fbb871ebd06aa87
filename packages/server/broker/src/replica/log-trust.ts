/**
 * Whether the leader of a tiered partition may serve its local log. The disk may have been lost or restored from a
 * backup, so that remote storage has later records. Such a log would assign their offsets again.
 *
 * ```
 *  unverified ──onLead──▶ doubted ──onRestoring──▶ restoring ──onVerified──▶ trusted
 *      │ ▲                                                                    ▲ │
 *      │ └───────────────────────────── onFollow ─────────────────────────────┼─┘
 *      └─────────────────────────────── onLead ───────────────────────────────┘
 * ```
 */
type State = 'unverified' | 'doubted' | 'restoring' | 'trusted';

interface LeaderFacts {
  /** False if the partition is not tiered, or has had no earlier leader. */
  readonly mayHaveRemoteRecords: boolean;
  readonly isSoleReplica: boolean;
  /** True if the log has a record or a leader epoch, which shows that its directory was not lost. */
  readonly hasKeptLog: boolean;
}

export class LogTrust {
  #state: State = 'unverified';

  get isInDoubt(): boolean {
    return this.#state === 'doubted' || this.#state === 'restoring';
  }

  /** Called with each registration in which this replica leads. */
  onLead({ mayHaveRemoteRecords, isSoleReplica, hasKeptLog }: LeaderFacts): void {
    if (!mayHaveRemoteRecords || (this.#state === 'restoring' && hasKeptLog)) this.#state = 'trusted';
    // No other replica would reveal that the disk of a sole replica is old. Only the object store does.
    else if (this.#state === 'unverified') this.#state = hasKeptLog && !isSoleReplica ? 'trusted' : 'doubted';
  }

  /** A leader that has committed no record has copied none to remote storage either. */
  onFollow(leaderHighWatermark: number): void {
    this.#state = leaderHighWatermark === 0 ? 'trusted' : 'unverified';
  }

  onRestoring(): void {
    this.#state = 'restoring';
  }

  onVerified(): void {
    this.#state = 'trusted';
  }
}
