/**
 * BeginQuorumEpoch (53), versions 0-1: the new leader of the quorum announces itself (KIP-595).
 *
 * v1 KIP-853 directory IDs and endpoints.
 */
import { ApiKey } from '@skarab/protocol';
import { type QuorumReplica, quorumHandler } from './quorum-handler.ts';

export const beginQuorumEpochHandler = (replica: QuorumReplica) => quorumHandler(ApiKey.BEGIN_QUORUM_EPOCH, replica);
