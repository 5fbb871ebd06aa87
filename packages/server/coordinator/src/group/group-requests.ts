/**
 * The requests that the group coordinator serves, by kind, and their context.
 */
import type * as protocol from '@skarab/protocol';
import type { DeferredTopicPermission } from './request/topics-view.ts';

/** The client that sends a request, and the version of the API. */
export interface GroupRequestContext {
  readonly apiVersion: number;
  readonly clientId: string;
  /** The address as `clientHostOf` formats it. */
  readonly clientHost: string;
  /**
   * Whether the client may describe a topic. A regular expression can only match topics that the client may describe.
   */
  readonly mayDescribe: DeferredTopicPermission;
}

/** One group of an OffsetFetch request. */
export interface GroupOffsetFetch {
  readonly group: protocol.OffsetFetchRequestGroup;
  /**
   * If true, the fetch also sees uncommitted writes and waits until they are committed. It also rejects partitions that
   * have offsets in an open transaction.
   */
  readonly requireStable: boolean;
}

/** A TxnOffsetCommit request, as `planTxnOffsetCommit` has prepared it. */
interface TransactionalCommit {
  readonly commit: protocol.TxnOffsetCommitRequest;
  /**
   * The verification guard, which proves to the log that the group's partition was added to the transaction (KIP-890).
   * Null if no verification is needed.
   */
  readonly verificationGuard: object | null;
}

/** The response to a member of a streams group, and the missing internal topics of its topology. */
export interface StreamsHeartbeatResult {
  readonly response: protocol.StreamsGroupHeartbeatResponse;
  readonly topicsToCreate: readonly protocol.CreatableTopic[];
}

/** Maps each kind of request to its request and response types. */
interface GroupRequests {
  joinGroup: { request: protocol.JoinGroupRequest; response: protocol.JoinGroupResponse };
  syncGroup: { request: protocol.SyncGroupRequest; response: protocol.SyncGroupResponse };
  heartbeat: { request: protocol.HeartbeatRequest; response: protocol.HeartbeatResponse };
  leaveGroup: { request: protocol.LeaveGroupRequest; response: protocol.LeaveGroupResponse };
  offsetCommit: { request: protocol.OffsetCommitRequest; response: protocol.OffsetCommitResponse };
  txnOffsetCommit: { request: TransactionalCommit; response: protocol.TxnOffsetCommitResponse };
  offsetFetch: { request: GroupOffsetFetch; response: protocol.OffsetFetchResponseGroup };
  offsetDelete: { request: protocol.OffsetDeleteRequest; response: protocol.OffsetDeleteResponse };
  describeGroups: { request: protocol.DescribeGroupsRequest; response: protocol.DescribeGroupsResponse };
  listGroups: { request: protocol.ListGroupsRequest; response: protocol.ListGroupsResponse };
  consumerGroupHeartbeat: {
    request: protocol.ConsumerGroupHeartbeatRequest;
    response: protocol.ConsumerGroupHeartbeatResponse;
  };
  consumerGroupDescribe: {
    request: protocol.ConsumerGroupDescribeRequest;
    response: protocol.ConsumerGroupDescribeResponse;
  };
  shareGroupHeartbeat: { request: protocol.ShareGroupHeartbeatRequest; response: protocol.ShareGroupHeartbeatResponse };
  shareGroupDescribe: { request: protocol.ShareGroupDescribeRequest; response: protocol.ShareGroupDescribeResponse };
  streamsGroupHeartbeat: { request: protocol.StreamsGroupHeartbeatRequest; response: StreamsHeartbeatResult };
  streamsGroupDescribe: {
    request: protocol.StreamsGroupDescribeRequest;
    response: protocol.StreamsGroupDescribeResponse;
  };
  streamsDescriptionUpdate: {
    request: protocol.StreamsGroupTopologyDescriptionUpdateRequest;
    response: protocol.StreamsGroupTopologyDescriptionUpdateResponse;
  };
  deleteGroups: { request: protocol.DeleteGroupsRequest; response: protocol.DeleteGroupsResponse };
}

export type GroupRequestKind = keyof GroupRequests;

export type GroupRequest<K extends GroupRequestKind> = GroupRequests[K]['request'];

export type GroupResponse<K extends GroupRequestKind> = GroupRequests[K]['response'];
