/**
 * Runs the timed actions of a replica, which depend on its role.
 *
 * Each role has a polling function, which performs the actions that are due and returns the time of the next poll.
 * Polling earlier is harmless, and every input triggers a poll.
 * Source: KafkaRaftClient (pollCurrentState).
 */
import type { Quorum } from '../quorum.ts';
import { pollElection } from './poll-election.ts';
import { pollFollower } from './poll-follower.ts';
import { pollLeader } from './poll-leader.ts';
import { pollResigned } from './poll-resigned.ts';
import { pollUnattached } from './poll-unattached.ts';

/** Performs the timed actions that are due in the replica's current role. Returns the time of the next poll. */
export function poll(quorum: Quorum): number {
  const { role } = quorum;
  switch (role.kind) {
    case 'unattached':
      return pollUnattached(quorum, role);
    case 'prospective':
    case 'candidate':
      return pollElection(quorum, role);
    case 'follower':
      return pollFollower(quorum, role);
    case 'leader':
      return pollLeader(quorum, role);
    case 'resigned':
      return pollResigned(quorum, role);
  }
}
