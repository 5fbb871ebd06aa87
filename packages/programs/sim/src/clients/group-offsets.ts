/**
 * Commits and fetches the offsets of one group in one topic.
 */
import {
  ErrorCode,
  newOffsetCommitRequest,
  newOffsetCommitRequestPartition,
  newOffsetCommitRequestTopic,
  newOffsetFetchRequest,
  newOffsetFetchRequestGroup,
  newOffsetFetchRequestTopics,
  type OffsetCommitResponse,
  type OffsetFetchResponse,
  offsetCommitApi,
  offsetFetchApi,
  withVersions,
} from '@skarab/protocol';
import type { CoordinatorClient } from './coordinator-client.ts';

// Limit the versions, because later ones identify topics by ID.
const commitApi = withVersions(offsetCommitApi, { max: 9 });
const fetchApi = withVersions(offsetFetchApi, { max: 9 });

/** Identity that a group member sends with its requests. */
export interface MemberIdentity {
  readonly memberId: string;
  readonly memberEpoch: number;
  readonly instanceId: string | null;
}

export interface CommittedOffset {
  readonly errorCode: ErrorCode;
  /** The committed offset, or -1 if there is none. */
  readonly offset: number;
}

export class GroupOffsets {
  readonly #coordinator: CoordinatorClient;
  readonly #topic: string;
  readonly #member: () => MemberIdentity | undefined;

  /** `member` returns the identity to send; undefined for a client without membership. */
  constructor(coordinator: CoordinatorClient, topic: string, member = (): MemberIdentity | undefined => undefined) {
    this.#coordinator = coordinator;
    this.#topic = topic;
    this.#member = member;
  }

  /** Repeats a commit until there is a final response; resolves with its error. */
  async commit(partition: number, offset: number): Promise<ErrorCode> {
    const request = this.#commitRequest(partition, offset);
    return (await this.#coordinator.untilFinal(commitApi, request, committedIn)).errorCode;
  }

  /** Sends a commit once; resolves with its error, or undefined when there is no response. */
  async commitOnce(partition: number, offset: number): Promise<ErrorCode | undefined> {
    const response = await this.#coordinator.send(commitApi, this.#commitRequest(partition, offset));
    const errorCode = response && committedIn(response)?.errorCode;
    if (errorCode !== ErrorCode.NONE) this.#coordinator.forget();
    return errorCode;
  }

  /**
   * Fetches the committed offset. If an open transaction changes that offset, this waits until the transaction has
   * ended.
   */
  committed(partition: number): Promise<CommittedOffset> {
    return this.#coordinator.untilFinal(fetchApi, this.#fetchRequest(partition), committedOffsetIn);
  }

  /** Sends one request; resolves with undefined when there is no response. */
  async committedOnce(partition: number): Promise<CommittedOffset | undefined> {
    const response = await this.#coordinator.send(fetchApi, this.#fetchRequest(partition));
    const committed = response && committedOffsetIn(response);
    if (committed?.errorCode !== ErrorCode.NONE) this.#coordinator.forget();
    return committed;
  }

  #fetchRequest(partition: number) {
    const topics = [newOffsetFetchRequestTopics({ name: this.#topic, partitionIndexes: [partition] })];
    const { memberId = null, memberEpoch = -1 } = this.#member() ?? {};
    const groups = [newOffsetFetchRequestGroup({ groupId: this.#coordinator.key, memberId, memberEpoch, topics })];
    return newOffsetFetchRequest({ groups, requireStable: true });
  }

  #commitRequest(partitionIndex: number, offset: number) {
    const partition = newOffsetCommitRequestPartition({ partitionIndex, committedOffset: BigInt(offset) });
    const { memberId = '', memberEpoch = -1, instanceId = null } = this.#member() ?? {};
    return newOffsetCommitRequest({
      groupId: this.#coordinator.key,
      memberId,
      groupInstanceId: instanceId,
      generationIdOrMemberEpoch: memberEpoch,
      topics: [newOffsetCommitRequestTopic({ name: this.#topic, partitions: [partition] })],
    });
  }
}

function committedIn({ topics }: OffsetCommitResponse) {
  return topics[0]?.partitions[0];
}

function committedOffsetIn({ groups: [group] }: OffsetFetchResponse): CommittedOffset | undefined {
  const partition = group?.topics[0]?.partitions[0];
  const errorCode = group?.errorCode || partition?.errorCode || ErrorCode.NONE;
  return group && { errorCode, offset: Number(partition?.committedOffset ?? -1n) };
}
