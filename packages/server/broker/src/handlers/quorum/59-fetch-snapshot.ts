/**
 * FetchSnapshot (59), versions 0-1: returns a part of the metadata snapshot to a replica that is too far behind for
 * Fetch (KIP-630).
 *
 * v1 KIP-853 directory IDs.
 */
import { ApiKey } from '@skarab/protocol';
import { type QuorumReplica, quorumHandler } from './quorum-handler.ts';

export const fetchSnapshotHandler = (replica: QuorumReplica) => quorumHandler(ApiKey.FETCH_SNAPSHOT, replica);
