/**
 * Fetch (1), versions 4-18 on a controller listener: returns the metadata log to its replicas, voters and observers
 * (KIP-595).
 *
 * v17 KIP-853 directory IDs; v18 high watermark.
 */
import { ApiKey } from '@skarab/protocol';
import { type QuorumReplica, quorumHandler } from './quorum-handler.ts';

export const fetchMetadataHandler = (replica: QuorumReplica) => quorumHandler(ApiKey.FETCH, replica);
