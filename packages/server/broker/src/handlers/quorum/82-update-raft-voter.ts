/**
 * UpdateRaftVoter (82), version 0: a voter reports its new endpoints and supported versions of kraft.version (KIP-853).
 */
import { ApiKey } from '@skarab/protocol';
import { type QuorumReplica, quorumHandler } from './quorum-handler.ts';

export const updateRaftVoterHandler = (replica: QuorumReplica) => quorumHandler(ApiKey.UPDATE_RAFT_VOTER, replica);
