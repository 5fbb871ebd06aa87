/**
 * Counts the votes for one replica in one election. Source: org.apache.kafka.raft.internals.EpochElection.
 */
import type { ReplicaKey } from './replica-key.ts';
import type { VoterSet } from './voter-set.ts';

export class EpochElection {
  readonly #voters: ReadonlyMap<number, ReplicaKey>;
  readonly #votes = new Map<number, boolean>();

  /** Starts an election in which the local candidate has already voted for itself. */
  constructor(voters: VoterSet, localId: number) {
    this.#voters = new Map([...voters].map(({ key }) => [key.id, key]));
    this.record(localId, true);
  }

  /** Records a vote; votes of non-voters are ignored. */
  record(voterId: number, isGranted: boolean): void {
    if (this.#voters.has(voterId)) this.#votes.set(voterId, isGranted);
  }

  get isGranted(): boolean {
    return this.#count(true) >= this.#majority;
  }

  /** True once the candidate cannot reach a majority any more, even with all the outstanding votes. */
  get isRejected(): boolean {
    return this.#voters.size - this.#count(false) < this.#majority;
  }

  /** The IDs of the voters that have granted their vote, in ascending order. */
  get grantingVoterIds(): readonly number[] {
    return [...this.#votes]
      .filter(([, isGranted]) => isGranted)
      .map(([id]) => id)
      .sort((a, b) => a - b);
  }

  /** Voters without a response so far. */
  get unrecordedVoters(): readonly ReplicaKey[] {
    return [...this.#voters.values()].filter(({ id }) => !this.#votes.has(id));
  }

  get #majority(): number {
    return Math.floor(this.#voters.size / 2) + 1;
  }

  #count(isGranted: boolean): number {
    let count = 0;
    for (const vote of this.#votes.values()) if (vote === isGranted) count++;
    return count;
  }
}
