/**
 * A member of a classic group, with its JoinGroup and SyncGroup requests that are waiting for a response.
 *
 * Protocol metadata and assignments are copied from the request, because request buffers are reused.
 * Source: org.apache.kafka.coordinator.group.classic.ClassicGroupMember.
 */
import { assert } from '@skarab/base';
import {
  type DescribedGroupMember,
  EMPTY_BYTES,
  type JoinGroupResponse,
  newDescribedGroupMember,
  type SyncGroupResponse,
} from '@skarab/protocol';
import type { PersistedMember } from '../records/group-record.ts';
import type { Reply } from '../reply.ts';
import { areSameProtocols, type MemberProtocol } from './member-protocol.ts';

/** The fields of a member that never change. */
interface MemberIdentityFields {
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  readonly protocolType: string;
}

export class ClassicMember {
  readonly memberId: string;
  readonly groupInstanceId: string | null;
  readonly clientId: string;
  readonly clientHost: string;
  readonly protocolType: string;
  rebalanceTimeoutMs: number;
  sessionTimeoutMs: number;
  /** The protocols that the member supports, in its order of preference. */
  protocols: readonly MemberProtocol[];
  assignment: Uint8Array = EMPTY_BYTES;
  /** Sends the response to the member's pending JoinGroup; null if no JoinGroup is pending. */
  awaitingJoin: Reply<JoinGroupResponse> | null = null;
  /** Sends the response to the member's pending SyncGroup; null if no SyncGroup is pending. */
  awaitingSync: Reply<SyncGroupResponse> | null = null;
  /** True until the member's first JoinGroup has received its response. */
  isNew = false;

  constructor(
    identity: MemberIdentityFields,
    rebalanceTimeoutMs: number,
    sessionTimeoutMs: number,
    protocols: readonly MemberProtocol[],
  ) {
    this.memberId = identity.memberId;
    this.groupInstanceId = identity.groupInstanceId;
    this.clientId = identity.clientId;
    this.clientHost = identity.clientHost;
    this.protocolType = identity.protocolType;
    this.rebalanceTimeoutMs = rebalanceTimeoutMs;
    this.sessionTimeoutMs = sessionTimeoutMs;
    this.protocols = protocols;
  }

  /** Returns the member's metadata for a protocol that it supports. */
  metadata(protocolName: string): Uint8Array {
    const protocol = this.protocols.find(({ name }) => name === protocolName);
    assert(protocol !== undefined, `member ${this.memberId} does not support protocol ${protocolName}`);
    return protocol.metadata;
  }

  /**
   * True if the member need not send heartbeats, because it is waiting for a JoinGroup or SyncGroup response. Always
   * false for a new member, which can expire even while its first JoinGroup is pending.
   */
  get hasSatisfiedHeartbeat(): boolean {
    return !this.isNew && (this.awaitingJoin !== null || this.awaitingSync !== null);
  }

  /** Whether a request offers the same protocols as the member. */
  matches(protocols: readonly MemberProtocol[]): boolean {
    return areSameProtocols(this.protocols, protocols);
  }

  /** Returns the protocol that the member prefers among `candidates`. */
  vote(candidates: ReadonlySet<string>): string {
    const choice = this.protocols.find(({ name }) => candidates.has(name));
    assert(choice !== undefined, `member ${this.memberId} supports no candidate protocol`);
    return choice.name;
  }

  /** Converts the member to the format of the group's checkpoint record. */
  persisted(protocolName: string, assignment: Uint8Array): PersistedMember {
    const { memberId, groupInstanceId, clientId, clientHost, rebalanceTimeoutMs, sessionTimeoutMs } = this;
    const identity = { memberId, groupInstanceId, clientId, clientHost };
    const subscription = this.metadata(protocolName);
    return { ...identity, rebalanceTimeoutMs, sessionTimeoutMs, subscription, assignment };
  }

  /** Returns the member for DescribeGroups, without metadata if the group has no protocol. */
  describe(protocolName: string | null): DescribedGroupMember {
    const { memberId, groupInstanceId, clientId, clientHost } = this;
    return newDescribedGroupMember({
      memberId,
      groupInstanceId,
      clientId,
      clientHost,
      memberMetadata: protocolName === null ? EMPTY_BYTES : this.metadata(protocolName),
      memberAssignment: this.assignment,
    });
  }
}
