/**
 * The membership of a consumer in its group, whichever protocol the group uses.
 *
 * A member does no I/O, and gets the time as an argument. Its caller sends the requests that `step` returns. The caller
 * also carries out each `rebalance`, and then calls `onRebalanced`.
 */

import type { Random, TopicPartition } from '@skarab/base';
import type { MemberCall, MemberStep } from '@skarab/connections';
import type { MembershipPorts } from '@skarab/connections/classic-membership';
import type { ClientError } from '../../client-error.ts';
import type { Topics } from './topic-selection.ts';

/** The fields that identify a member in its commits, so that the coordinator can reject commits of former members. */
export interface MemberIdentity {
  readonly memberId: string;
  /** The member epoch, or the generation with the classic protocol. */
  readonly epoch: number;
  readonly instanceId: string | null;
  /** Whether the member is joining, in which case the coordinator may already be at the next generation. */
  readonly isJoining?: boolean;
}

/** A change in the assignment that this consumer must apply. */
export interface Rebalance {
  /** All partitions that the consumer owns after the rebalance. */
  readonly partitions: readonly TopicPartition[];
  /**
   * Whether the partitions that the consumer gives up already belong to another member. Their offsets must not be
   * committed then.
   */
  readonly isLost: boolean;
}

export interface GroupMember {
  readonly identity: MemberIdentity;
  /** The rebalance that the consumer must carry out. It stays set until `onRebalanced` is called. */
  readonly rebalance: Rebalance | undefined;
  /** The error that prevents the consumer from being a group member, if there is one. */
  readonly error: ClientError | undefined;
  /** When the last heartbeat got a response. Undefined while the consumer is not a member. */
  readonly lastHeartbeatMs: number | undefined;
  /**
   * The current generation. Undefined before the member has joined, and always undefined if the group uses the
   * `consumer` protocol.
   */
  readonly generation?: ClassicGeneration | undefined;
  step(nowMs: number): MemberStep;
  /**
   * Call this once the consumer has the partitions of `rebalance`. `hasRevoked` says whether it gave up any partitions.
   */
  onRebalanced(rebalance: Rebalance, hasRevoked: boolean): void;
  subscribe(topics: Topics): void;
  /**
   * Returns the call that ends the membership, or undefined if no call is needed.
   *
   * `hasCoordinator` says whether a pending join may have reached the coordinator. If so, the member must leave
   * explicitly. Otherwise, the coordinator would keep partitions for a member that is gone.
   */
  leave(hasCoordinator: boolean): MemberCall | undefined;
}

/** The leader and the assignor of one generation of a classic group. */
export interface ClassicGeneration {
  /** The member ID of the group leader that assigned the partitions. */
  readonly leaderId: string;
  /** The name of the assignor that all members have in common. */
  readonly assignor: string;
}

/** The dependencies of a group member. */
export interface MemberPorts extends MembershipPorts {
  readonly random: Random;
}

/**
 * Converts a pattern to the syntax of RE2. It adds `.*` on both sides, because brokers match whole names, while
 * JavaScript matches any part.
 */
export function expressionOf({ source, flags }: RegExp): string {
  return `${flags.includes('i') ? '(?i)' : ''}.*(?:${source}).*`;
}
