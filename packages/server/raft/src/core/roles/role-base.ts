/** What all roles of a replica have in common. */

import type { ReplicaKey } from '../replica-key.ts';
import type { VoterEndpoint } from '../voter-set.ts';

export interface RoleBase {
  readonly epoch: number;
  /** The leader of this epoch, possibly this replica; null if unknown. */
  readonly leaderId: number | null;
  readonly leaderEndpoints: readonly VoterEndpoint[];
  /** The replica that this replica voted for in this epoch, if the vote must survive a restart; otherwise null. */
  readonly votedKey: ReplicaKey | null;
  /** Whether to grant `replica` a vote; `isUpToDate` tells whether its log is at least as long as the local one. */
  canGrantVote(replica: ReplicaKey, isUpToDate: boolean, isPreVote: boolean): boolean;
}
