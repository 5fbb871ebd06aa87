/**
 * The messages between replicas, tagged with their API key, and the addresses of nodes.
 *
 * Source: org.apache.kafka.raft.RaftRequest, RaftResponse, RaftUtil (errorResponse).
 */
import {
  ApiKey,
  addRaftVoterApi,
  apiVersionsApi,
  beginQuorumEpochApi,
  type ErrorCode,
  endQuorumEpochApi,
  fetchApi,
  fetchSnapshotApi,
  newAddRaftVoterResponse,
  newApiVersionsResponse,
  newBeginQuorumEpochResponse,
  newEndQuorumEpochResponse,
  newFetchResponse,
  newFetchSnapshotResponse,
  newRemoveRaftVoterResponse,
  newUpdateRaftVoterResponse,
  newVoteResponse,
  type RequestOf,
  type ResponseOf,
  removeRaftVoterApi,
  updateRaftVoterApi,
  voteApi,
} from '@skarab/protocol';

/** The APIs that replicas use, by key. */
export const raftApis = {
  [ApiKey.FETCH]: fetchApi,
  [ApiKey.API_VERSIONS]: apiVersionsApi,
  [ApiKey.VOTE]: voteApi,
  [ApiKey.BEGIN_QUORUM_EPOCH]: beginQuorumEpochApi,
  [ApiKey.END_QUORUM_EPOCH]: endQuorumEpochApi,
  [ApiKey.FETCH_SNAPSHOT]: fetchSnapshotApi,
  [ApiKey.ADD_RAFT_VOTER]: addRaftVoterApi,
  [ApiKey.REMOVE_RAFT_VOTER]: removeRaftVoterApi,
  [ApiKey.UPDATE_RAFT_VOTER]: updateRaftVoterApi,
} as const;

export type RaftApiKey = keyof typeof raftApis;

const NEW_RESPONSES = {
  [ApiKey.FETCH]: newFetchResponse,
  [ApiKey.API_VERSIONS]: newApiVersionsResponse,
  [ApiKey.VOTE]: newVoteResponse,
  [ApiKey.BEGIN_QUORUM_EPOCH]: newBeginQuorumEpochResponse,
  [ApiKey.END_QUORUM_EPOCH]: newEndQuorumEpochResponse,
  [ApiKey.FETCH_SNAPSHOT]: newFetchSnapshotResponse,
  [ApiKey.ADD_RAFT_VOTER]: newAddRaftVoterResponse,
  [ApiKey.REMOVE_RAFT_VOTER]: newRemoveRaftVoterResponse,
  [ApiKey.UPDATE_RAFT_VOTER]: newUpdateRaftVoterResponse,
} satisfies { [K in RaftApiKey]: () => RaftApis[K]['response'] };

/** Request and response types by API key. */
export type RaftApis = {
  [K in RaftApiKey]: { request: RequestOf<(typeof raftApis)[K]>; response: ResponseOf<(typeof raftApis)[K]> };
};

export type RaftRequest = {
  [K in RaftApiKey]: { readonly apiKey: K; readonly message: RaftApis[K]['request'] };
}[RaftApiKey];

export type RaftResponse = {
  [K in RaftApiKey]: { readonly apiKey: K; readonly message: RaftApis[K]['response'] };
}[RaftApiKey];

/** Address of a node. Bootstrap servers, whose IDs are unknown, have IDs of -2 and below. */
export interface NodeAddress {
  readonly nodeId: number;
  readonly host: string;
  readonly port: number;
}

export interface RequestContext {
  /** The listener that received the request. */
  readonly listener: string;
  readonly apiVersion: number;
}

/** Returns a response that contains only a top-level error. */
export function errorResponse(apiKey: RaftApiKey, errorCode: ErrorCode): RaftResponse {
  return { apiKey, message: NEW_RESPONSES[apiKey]({ errorCode }) } as RaftResponse;
}
