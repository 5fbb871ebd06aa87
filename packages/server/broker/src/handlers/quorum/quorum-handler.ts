/**
 * Creates the handlers of the Raft quorum APIs, which pass each request to this node's replica of the metadata log.
 * Source: kafka.server.ControllerApis.handleRaftRequest.
 */
import { ApiError, ErrorCode } from '@skarab/protocol';
import {
  errorResponse,
  type RaftApiKey,
  type RaftApis,
  type RequestContext as RaftRequestContext,
  raftApis,
} from '@skarab/raft';
import type { AnyApiHandler } from '../../dispatch/api-handler.ts';

/** The replica of the metadata log on this node; a `MetadataNode`. */
export interface QuorumReplica {
  handleRaft<K extends RaftApiKey>(
    apiKey: K,
    message: RaftApis[K]['request'],
    context: RaftRequestContext,
  ): Promise<RaftApis[K]['response']>;
}

/** Returns a handler that requires CLUSTER_ACTION on the cluster. */
export function quorumHandler<K extends RaftApiKey>(apiKey: K, replica: QuorumReplica): AnyApiHandler {
  return {
    api: raftApis[apiKey],
    handle: (context, request) => {
      if (!context.isAuthorizedForCluster('CLUSTER_ACTION')) throw new ApiError(ErrorCode.CLUSTER_AUTHORIZATION_FAILED);
      const { listenerName: listener, apiVersion } = context;
      return replica.handleRaft(apiKey, request as RaftApis[K]['request'], { listener, apiVersion });
    },
    failure: (_request, errorCode) => errorResponse(apiKey, errorCode).message,
  };
}
