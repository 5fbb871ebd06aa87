/**
 * Resigned leader: announces the end of its epoch until all voters have acknowledged it or the election timeout has
 * passed.
 *
 * Source: org.apache.kafka.raft.ResignedState.
 */
import type { ReplicaKey } from '../replica-key.ts';
import type { VoterEndpoint, VoterNode } from '../voter-set.ts';
import type { RoleBase } from './role-base.ts';

export class ResignedRole implements RoleBase {
  readonly kind = 'resigned';
  readonly votedKey = null;
  readonly epoch: number;
  readonly leaderId: number;
  readonly leaderEndpoints: readonly VoterEndpoint[];
  /** Voters in order of preference for the next election. */
  readonly preferredSuccessors: readonly ReplicaKey[];
  readonly electionDeadlineMs: number;
  readonly #unacknowledged: Set<number>;

  constructor(
    epoch: number,
    local: VoterNode,
    voterIds: readonly number[],
    preferredSuccessors: readonly ReplicaKey[],
    electionDeadlineMs: number,
  ) {
    this.epoch = epoch;
    this.leaderId = local.key.id;
    this.leaderEndpoints = local.endpoints;
    this.preferredSuccessors = preferredSuccessors;
    this.electionDeadlineMs = electionDeadlineMs;
    this.#unacknowledged = new Set(voterIds.filter((id) => id !== local.key.id));
  }

  /** Voters that have not acknowledged the resignation. */
  get unacknowledgedVoterIds(): readonly number[] {
    return [...this.#unacknowledged];
  }

  onAcknowledged(voterId: number): void {
    this.#unacknowledged.delete(voterId);
  }

  canGrantVote(_replica: ReplicaKey, isUpToDate: boolean, isPreVote: boolean): boolean {
    return isPreVote && isUpToDate;
  }
}
