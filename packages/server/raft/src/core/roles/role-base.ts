/** What all roles of a replica have in common. */

import type { ReplicaKey } from '../replica-key.ts';
import type { VoterEndpoint } from '../voter-set.ts';

export interface RoleBase {
  readonly epoch: number;
  /** The leader of this epoch, possibly this replica; null if unknown. */
  readonly leaderId: number | null;
  readonly leaderEndpoints: readonly VoterEndpoint[];
  /** The replica that this one voted for in this epoch, where that must survive a restart. */
  readonly votedKey: ReplicaKey | null;
  /** Whether to grant `replica` a vote; `isUpToDate` tells whether its log is at least as long as the local one. */
  canGrantVote(replica: ReplicaKey, isUpToDate: boolean, isPreVote: boolean): boolean;
}
