/**
 * The requests that the group coordinator serves, by kind, and their context.
 */
import type {
  ConsumerGroupDescribeRequest,
  ConsumerGroupDescribeResponse,
  ConsumerGroupHeartbeatRequest,
  ConsumerGroupHeartbeatResponse,
  CreatableTopic,
  DeleteGroupsRequest,
  DeleteGroupsResponse,
  DescribeGroupsRequest,
  DescribeGroupsResponse,
  HeartbeatRequest,
  HeartbeatResponse,
  JoinGroupRequest,
  JoinGroupResponse,
  LeaveGroupRequest,
  LeaveGroupResponse,
  ListGroupsRequest,
  ListGroupsResponse,
  OffsetCommitRequest,
  OffsetCommitResponse,
  OffsetDeleteRequest,
  OffsetDeleteResponse,
  OffsetFetchRequestGroup,
  OffsetFetchResponseGroup,
  ShareGroupDescribeRequest,
  ShareGroupDescribeResponse,
  ShareGroupHeartbeatRequest,
  ShareGroupHeartbeatResponse,
  StreamsGroupDescribeRequest,
  StreamsGroupDescribeResponse,
  StreamsGroupHeartbeatRequest,
  StreamsGroupHeartbeatResponse,
  SyncGroupRequest,
  SyncGroupResponse,
  TxnOffsetCommitRequest,
  TxnOffsetCommitResponse,
} from '@skarab/protocol';
import type { DeferredTopicPermission } from './request/topics-view.ts';

/** The client that sends a request, and the version of the API. */
export interface GroupRequestContext {
  readonly apiVersion: number;
  readonly clientId: string;
  /** The address as `clientHostOf` formats it. */
  readonly clientHost: string;
  /** Whether the client may describe a topic; regular expressions match only such topics. */
  readonly mayDescribe: DeferredTopicPermission;
}

/** One group of an OffsetFetch request. */
export interface GroupOffsetFetch {
  readonly group: OffsetFetchRequestGroup;
  /** Whether to read and wait for uncommitted writes, and to refuse offsets of open transactions. */
  readonly requireStable: boolean;
}

/** A TxnOffsetCommit from `planTxnOffsetCommit`. */
interface TransactionalCommit {
  readonly commit: TxnOffsetCommitRequest;
  /** Proof that the group's partition is part of the transaction (KIP-890), for the log; null if none is needed. */
  readonly verificationGuard: object | null;
}

/** The response to a member of a streams group, and the missing internal topics of its topology. */
export interface StreamsHeartbeatResult {
  readonly response: StreamsGroupHeartbeatResponse;
  readonly topicsToCreate: readonly CreatableTopic[];
}

/** Request and response of every kind. */
interface GroupRequests {
  joinGroup: { request: JoinGroupRequest; response: JoinGroupResponse };
  syncGroup: { request: SyncGroupRequest; response: SyncGroupResponse };
  heartbeat: { request: HeartbeatRequest; response: HeartbeatResponse };
  leaveGroup: { request: LeaveGroupRequest; response: LeaveGroupResponse };
  offsetCommit: { request: OffsetCommitRequest; response: OffsetCommitResponse };
  txnOffsetCommit: { request: TransactionalCommit; response: TxnOffsetCommitResponse };
  offsetFetch: { request: GroupOffsetFetch; response: OffsetFetchResponseGroup };
  offsetDelete: { request: OffsetDeleteRequest; response: OffsetDeleteResponse };
  describeGroups: { request: DescribeGroupsRequest; response: DescribeGroupsResponse };
  listGroups: { request: ListGroupsRequest; response: ListGroupsResponse };
  consumerGroupHeartbeat: { request: ConsumerGroupHeartbeatRequest; response: ConsumerGroupHeartbeatResponse };
  consumerGroupDescribe: { request: ConsumerGroupDescribeRequest; response: ConsumerGroupDescribeResponse };
  shareGroupHeartbeat: { request: ShareGroupHeartbeatRequest; response: ShareGroupHeartbeatResponse };
  shareGroupDescribe: { request: ShareGroupDescribeRequest; response: ShareGroupDescribeResponse };
  streamsGroupHeartbeat: { request: StreamsGroupHeartbeatRequest; response: StreamsHeartbeatResult };
  streamsGroupDescribe: { request: StreamsGroupDescribeRequest; response: StreamsGroupDescribeResponse };
  deleteGroups: { request: DeleteGroupsRequest; response: DeleteGroupsResponse };
}

export type GroupRequestKind = keyof GroupRequests;

export type GroupRequest<K extends GroupRequestKind> = GroupRequests[K]['request'];

export type GroupResponse<K extends GroupRequestKind> = GroupRequests[K]['response'];
