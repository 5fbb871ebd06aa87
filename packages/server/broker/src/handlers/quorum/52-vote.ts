/**
 * Vote (52), versions 0-2: a candidate requests the vote of this voter (KIP-595).
 *
 * v1 KIP-853 directory IDs; v2 KIP-996 pre-votes.
 */
import { ApiKey } from '@skarab/protocol';
import { type QuorumReplica, quorumHandler } from './quorum-handler.ts';

export const voteHandler = (replica: QuorumReplica) => quorumHandler(ApiKey.VOTE, replica);
