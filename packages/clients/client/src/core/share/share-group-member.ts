/**
 * The membership of a share consumer. The coordinator assigns partitions, and several members may read the same
 * partition at the same time. So a member never has to revoke a partition or acknowledge an assignment.
 *
 * Source: KIP-932, org.apache.kafka.clients.consumer.internals.ShareMembershipManager.
 */

import { type KafkaError, randomUuid, type TopicPartition } from '@skarab/base';
import { type Call, isCoordinatorGone, type MemberCall, type MemberStep } from '@skarab/connections';
import {
  ApiError,
  ErrorCode,
  newShareGroupHeartbeatRequest,
  type ShareGroupHeartbeatRequest,
  type ShareGroupHeartbeatResponse,
  shareGroupHeartbeatApi,
} from '@skarab/protocol';
import { type ClientError, clientError } from '../../client-error.ts';
import type { MemberPorts } from '../consumer/group-member.ts';
import { TopicNames } from '../consumer/topic-names.ts';

export interface ShareGroupSettings {
  readonly groupId: string;
  readonly clientRack: string;
}

type Target = NonNullable<ShareGroupHeartbeatResponse['assignment']>['topicPartitions'];

const LEAVE_EPOCH = -1;
/**
 * The time until the second heartbeat. Coordinators assign partitions with a delay, of one second by default. The
 * member learns of its partitions only from a heartbeat response, so this time is short.
 */
const FIRST_PAUSE_MS = 300;

export class ShareGroupMember {
  readonly memberId: string;
  error: ClientError | undefined;
  lastHeartbeatMs: number | undefined;
  readonly #settings: ShareGroupSettings;
  readonly #topics: readonly string[];
  readonly #ports: MemberPorts;
  readonly #topicNames: TopicNames;
  #epoch = 0;
  #target: Target = [];
  #partitions: readonly TopicPartition[] = [];
  #isBusy = false;
  #sendsAll = true;
  #heartbeatAtMs = 0;
  #pauseMs = FIRST_PAUSE_MS;
  #failures = 0;

  constructor(settings: ShareGroupSettings, topics: readonly string[], ports: MemberPorts) {
    this.#settings = settings;
    this.#topics = topics;
    this.#ports = ports;
    this.#topicNames = new TopicNames(ports.backoff, () => this.#update());
    this.memberId = randomUuid((length) => ports.random.bytes(length));
  }

  /** The partitions to fetch from. The array is replaced, never modified. */
  get partitions(): readonly TopicPartition[] {
    return this.#partitions;
  }

  step(nowMs: number): MemberStep {
    if (this.error !== undefined) return { calls: [], wakeAtMs: Number.POSITIVE_INFINITY };
    const topicIds = this.#target.map(({ topicId }) => topicId);
    const { calls, wakeAtMs } = this.#topicNames.step(topicIds, nowMs);
    if (this.#isBusy) return { calls, wakeAtMs };
    if (nowMs < this.#heartbeatAtMs) return { calls, wakeAtMs: Math.min(wakeAtMs, this.#heartbeatAtMs) };
    return { calls: [...calls, this.#heartbeat()], wakeAtMs };
  }

  /** Returns the call that ends the membership; see `GroupMember.leave`. */
  leave(hasCoordinator: boolean): MemberCall | undefined {
    const isJoining = this.#isBusy && hasCoordinator;
    if (this.#epoch === 0 && !isJoining) return undefined;
    const request = newShareGroupHeartbeatRequest({ ...this.#identity, memberEpoch: LEAVE_EPOCH });
    return { to: 'coordinator', api: shareGroupHeartbeatApi, request, onResponse: () => {}, onFailure: () => {} };
  }

  get #identity(): Pick<ShareGroupHeartbeatRequest, 'groupId' | 'memberId'> {
    return { groupId: this.#settings.groupId, memberId: this.memberId };
  }

  #heartbeat(): MemberCall {
    const { clientRack } = this.#settings;
    const request = newShareGroupHeartbeatRequest({
      ...this.#identity,
      memberEpoch: this.#epoch,
      ...(this.#sendsAll && { subscribedTopicNames: [...this.#topics], rackId: clientRack === '' ? null : clientRack }),
    });
    this.#isBusy = true;
    this.#sendsAll = false;
    const call: Call<ShareGroupHeartbeatRequest, ShareGroupHeartbeatResponse> = {
      api: shareGroupHeartbeatApi,
      request,
      onResponse: (response, nowMs) => this.#onResponse(response, nowMs),
      onFailure: (error, nowMs) => this.#onFailure(error, nowMs),
    };
    return { to: 'coordinator', ...call };
  }

  #onResponse(response: ShareGroupHeartbeatResponse, nowMs: number): void {
    const { errorCode, errorMessage, memberEpoch, heartbeatIntervalMs, assignment } = response;
    if (isCoordinatorGone(errorCode)) this.#ports.forgetCoordinator();

    // For a join, GROUP_ID_NOT_FOUND means that the group has another type. Later, it means that the group is gone.
    const isGroupGone = errorCode === ErrorCode.GROUP_ID_NOT_FOUND && this.#epoch !== 0;
    if (isGroupGone || errorCode === ErrorCode.FENCED_MEMBER_EPOCH || errorCode === ErrorCode.UNKNOWN_MEMBER_ID) {
      this.#isBusy = false;
      this.#epoch = 0;
      this.#sendsAll = true;
      this.#heartbeatAtMs = nowMs;
    } else if (errorCode !== ErrorCode.NONE) this.#onFailure(new ApiError(errorCode, errorMessage), nowMs);
    else {
      this.#isBusy = false;
      this.#failures = 0;
      this.#epoch = memberEpoch;
      this.lastHeartbeatMs = nowMs;
      if (assignment !== null) this.#target = assignment.topicPartitions;
      this.#update();
      this.#pauseMs =
        this.#target.length === 0 ? Math.min(2 * this.#pauseMs, heartbeatIntervalMs) : heartbeatIntervalMs;
      this.#heartbeatAtMs = nowMs + this.#pauseMs;
    }
  }

  #onFailure(error: KafkaError, nowMs: number): void {
    this.#isBusy = false;
    this.#sendsAll = true;
    this.#heartbeatAtMs = nowMs + this.#ports.backoff.delayMs(this.#failures++);
    if (error.retriable) return;
    this.error = clientError(`cannot join the share group ${this.#settings.groupId}`, error, { fatal: true });
  }

  #update(): void {
    this.#partitions = this.#target.flatMap(({ topicId, partitions }) => {
      const topic = this.#topicNames.of(topicId);
      return topic === undefined ? [] : partitions.map((partition) => ({ topic, partition }));
    });
  }
}
