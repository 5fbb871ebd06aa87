/**
 * EndQuorumEpoch (54), versions 0-1: the leader of the quorum resigns and names its preferred successors (KIP-595).
 *
 * v1 KIP-853 directory IDs.
 */
import { ApiKey } from '@skarab/protocol';
import { type QuorumReplica, quorumHandler } from './quorum-handler.ts';

export const endQuorumEpochHandler = (replica: QuorumReplica) => quorumHandler(ApiKey.END_QUORUM_EPOCH, replica);
