/**
 * Takes part in the election of the registry's leader, as a member of a Kafka group.
 *
 * A node leads only while the coordinator acknowledges its heartbeats. It stops early enough that its last append ends
 * before the group can elect another leader.
 */
import { type Logger, withDeadline, ZERO_UUID } from '@skarab/base';
import type { Kafka } from '@skarab/client';
import {
  ApiError,
  ErrorCode,
  initProducerIdApi,
  newInitProducerIdRequest,
  newOffsetCommitRequest,
  newOffsetCommitRequestPartition,
  newOffsetFetchRequest,
  newOffsetFetchRequestGroup,
  offsetCommitApi,
  offsetFetchApi,
  withVersions,
} from '@skarab/protocol';
import { GroupWorker } from '@skarab/service';
import { assignLeader, decodeAssignment, encodeIdentity, type NodeIdentity } from '../core/leader-assignment.ts';
import { encodeEpoch, epochAfter, type WriterEpoch } from '../core/writer-epoch.ts';
import { WRITE_TIMEOUT_MS } from './schema-log.ts';

export interface LeaderElectionOptions {
  readonly kafka: Kafka;
  readonly groupId: string;
  /**
   * The topic that stores the schemas. The leader stores its epoch in the metadata of an offset that it commits for
   * this topic.
   */
  readonly topic: string;
  readonly identity: NodeIdentity;
  readonly logger: Logger;
  /** Called before the group may elect another leader. Resolves when this node has finished writing. */
  readonly onResign: () => Promise<void>;
}

export interface ElectedLeader {
  /** The producer ID and epoch with which this node appends, or undefined if another node leads. */
  readonly writer: WriterEpoch | undefined;
  readonly url: string;
  /** Counts the elections that this node has seen. Each elected leader has a higher term than the previous leader. */
  readonly term: number;
}

const PROTOCOL = 'v0';
const SESSION_TIMEOUT_MS = 10_000;
const GROUP = {
  protocolType: 'sr',
  sessionTimeoutMs: SESSION_TIMEOUT_MS,
  heartbeatIntervalMs: 2000,
  rebalanceTimeoutMs: 10_000,
};
/** Use older versions of these APIs, because later versions identify topics by ID instead of by name. */
const commitByName = withVersions(offsetCommitApi, { max: 9 });
const fetchByName = withVersions(offsetFetchApi, { min: 8, max: 9 });
const MAX_INT = 0x7fffffff;
/**
 * The duration of the leader's lease: how long it may still begin an append after the coordinator last confirmed its
 * leadership.
 */
const LEASE_MS = SESSION_TIMEOUT_MS - WRITE_TIMEOUT_MS;

export class LeaderElection {
  readonly #options: LeaderElectionOptions;
  readonly #worker: GroupWorker;
  readonly #listeners = new Set<() => void>();
  #leader: ElectedLeader | undefined;
  #term = 0;
  /**
   * The monotonic time at which this node sent the last successful SyncGroup or Heartbeat request. A leader's lease
   * runs from this time.
   */
  #contactMs = 0;
  #isClosed = false;

  constructor(options: LeaderElectionOptions) {
    const { kafka, groupId, identity, logger } = options;
    this.#options = options;
    this.#worker = new GroupWorker(
      { ...GROUP, kafka, groupId, logger },
      {
        protocols: () => [{ name: PROTOCOL, metadata: encodeIdentity(identity) }],
        assign: async (members) => {
          const assignment = assignLeader(members);
          return members.map(({ memberId }) => ({ memberId, assignment }));
        },
        onAssigned: (assignment, sentMs) => this.#onElected(assignment, sentMs),
        onHeartbeat: (sentMs) => this.#renewLease(sentMs),
        onRevoked: () => this.#resign(),
      },
    );
  }

  /**
   * The current leader. It is undefined during an election, and while this node is the leader but its lease has
   * expired.
   */
  get leader(): ElectedLeader | undefined {
    const isSilent = this.#worker.clock.monotonicMs() - this.#contactMs > LEASE_MS;
    return this.#leader?.writer && isSilent ? undefined : this.#leader;
  }

  /** Waits for a leader whose term is later than `afterTerm`. Resolves with undefined after `timeoutMs`. */
  async elected(timeoutMs: number, afterTerm = 0): Promise<ElectedLeader | undefined> {
    const { clock } = this.#worker;
    const endMs = clock.monotonicMs() + timeoutMs;
    if (afterTerm > 0) this.#worker.heartbeatNow();
    for (;;) {
      const { leader } = this;
      if (leader !== undefined && leader.term > afterTerm) return leader;
      const leftMs = endMs - clock.monotonicMs();
      if (leftMs <= 0 || this.#isClosed) return undefined;
      const { promise, resolve } = Promise.withResolvers<void>();
      this.#listeners.add(resolve);
      await withDeadline(clock, leftMs, promise, () => this.#listeners.delete(resolve));
    }
  }

  /**
   * Gives up the leadership. The node leaves the group and joins it again, which makes the group elect a leader with a
   * new epoch.
   */
  leave(): void {
    this.#leader = undefined;
    this.#worker.restart('the partition refuses the epoch of the leader');
  }

  /** Leaves the group, so that another node leads at once. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#notify();
    await this.#worker.close();
  }

  /**
   * Applies the result of an election. If this node has won, it first takes the next epoch and commits it.
   *
   * @throws KafkaError
   */
  async #onElected(assignment: Uint8Array, sentMs: number): Promise<void> {
    const elected = decodeAssignment(assignment);
    const writer = elected?.memberId === this.#worker.identity.memberId ? await this.#nextEpoch() : undefined;
    if (writer !== undefined) await this.#proveLeadership(writer);
    if (this.#isClosed) return;
    this.#contactMs = sentMs;
    this.#leader = elected && { writer, url: elected.url, term: ++this.#term };
    const fields = { leader: elected?.url, isSelf: writer !== undefined, epoch: writer?.epoch };
    this.#options.logger.info(fields, 'leader elected');
    this.#notify();
  }

  /**
   * Extends the lease after a successful heartbeat. A leader must prove its leadership first.
   *
   * @throws KafkaError
   */
  async #renewLease(sentMs: number): Promise<void> {
    if (this.#leader?.writer !== undefined) await this.#proveLeadership(this.#leader.writer);
    this.#contactMs = sentMs;
    this.#notify();
  }

  /**
   * Returns the epoch that follows the previous leader's epoch.
   *
   * @throws KafkaError
   */
  async #nextEpoch(): Promise<WriterEpoch> {
    const { groupId, topic: name } = this.#options;
    const topics = [{ name, topicId: ZERO_UUID, partitionIndexes: [0] }];
    const request = newOffsetFetchRequest({ groups: [newOffsetFetchRequestGroup({ groupId, topics })] });
    const { groups } = await this.#worker.coordinator.send(fetchByName, request, SESSION_TIMEOUT_MS);
    const [group] = groups;
    const committed = group?.topics[0]?.partitions[0];
    check(group?.errorCode || committed?.errorCode || ErrorCode.NONE);
    return epochAfter(committed?.metadata ?? null) ?? { producerId: await this.#newProducerId(), epoch: 0 };
  }

  async #newProducerId(): Promise<number> {
    const request = newInitProducerIdRequest({ transactionalId: null, transactionTimeoutMs: MAX_INT });
    const { errorCode, producerId } = await this.#worker.cluster.sendToAny(initProducerIdApi, request);
    check(errorCode);
    return Number(producerId);
  }

  /**
   * Proves the leadership by committing an offset, which only the group's real coordinator can accept. The commit also
   * stores the epoch for the next leader.
   *
   * A heartbeat is not enough. A broker that is cut off from the cluster may still respond to heartbeats. Meanwhile,
   * another broker may have taken over the group and elected another leader.
   *
   * @throws KafkaError
   */
  async #proveLeadership(writer: WriterEpoch): Promise<void> {
    const { groupId, topic: name } = this.#options;
    const { memberId, generationId } = this.#worker.identity;
    const partitions = [
      newOffsetCommitRequestPartition({ committedOffset: 0n, committedMetadata: encodeEpoch(writer) }),
    ];
    const request = newOffsetCommitRequest({
      groupId,
      memberId,
      generationIdOrMemberEpoch: generationId,
      topics: [{ name, topicId: ZERO_UUID, partitions }],
    });
    const { topics } = await this.#worker.coordinator.send(commitByName, request, SESSION_TIMEOUT_MS);
    check(topics[0]?.partitions[0]?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR);
  }

  async #resign(): Promise<void> {
    const wasLeader = this.#leader?.writer !== undefined;
    this.#leader = undefined;
    if (wasLeader) await this.#options.onResign();
  }

  #notify(): void {
    for (const listener of this.#listeners) listener();
    this.#listeners.clear();
  }
}

function check(errorCode: ErrorCode): void {
  if (errorCode !== ErrorCode.NONE) throw new ApiError(errorCode);
}
