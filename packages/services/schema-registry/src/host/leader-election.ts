/**
 * Takes part in the election of the registry's leader, as a member of a Kafka group.
 *
 * A node leads only while the coordinator acknowledges its heartbeats. It stops early enough that its last append ends before the group can elect another
 * leader.
 */
import { type Clock, type KafkaError, type Logger, ZERO_UUID } from '@skarab/base';
import type { Kafka } from '@skarab/client';
import { Attempts, CoordinatorChannel, CoordinatorType } from '@skarab/connections';
import {
  ApiError,
  ErrorCode,
  heartbeatApi,
  initProducerIdApi,
  joinGroupApi,
  leaveGroupApi,
  newHeartbeatRequest,
  newInitProducerIdRequest,
  newJoinGroupRequest,
  newLeaveGroupRequest,
  newMemberIdentity,
  newOffsetCommitRequest,
  newOffsetCommitRequestPartition,
  newOffsetFetchRequest,
  newOffsetFetchRequestGroup,
  newSyncGroupRequest,
  offsetCommitApi,
  offsetFetchApi,
  syncGroupApi,
  withVersions,
} from '@skarab/protocol';
import { assignLeader, decodeAssignment, encodeIdentity, type NodeIdentity } from '../core/leader-assignment.ts';
import { encodeEpoch, epochAfter, type WriterEpoch } from '../core/writer-epoch.ts';
import { WRITE_TIMEOUT_MS } from './schema-log.ts';

export interface LeaderElectionOptions {
  readonly kafka: Kafka;
  readonly groupId: string;
  /** The topic that stores the schemas. The leader's epoch is committed with an offset of this topic. */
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

const PROTOCOL_TYPE = 'sr';
const PROTOCOL = 'v0';
const SESSION_TIMEOUT_MS = 10_000;
const HEARTBEAT_INTERVAL_MS = 2000;
const REBALANCE_TIMEOUT_MS = 10_000;
const LEAVE_TIMEOUT_MS = 2000;
/** Later versions of these APIs identify topics by ID instead of by name. */
const commitByName = withVersions(offsetCommitApi, { max: 9 });
const fetchByName = withVersions(offsetFetchApi, { min: 8, max: 9 });
const MAX_INT = 0x7fffffff;
/** How long after its last proof of leadership the node may still begin an append. */
const LEASE_MS = SESSION_TIMEOUT_MS - WRITE_TIMEOUT_MS;

export class LeaderElection {
  readonly #options: LeaderElectionOptions;
  readonly #context: ReturnType<Kafka['open']>;
  readonly #clock: Clock;
  readonly #coordinator: CoordinatorChannel;
  readonly #attempts: Attempts;
  readonly #ended: Promise<void>;
  readonly #listeners = new Set<() => void>();
  #memberId = '';
  #generationId = -1;
  #leader: ElectedLeader | undefined;
  #term = 0;
  /** The monotonic time at which this node sent the last successful SyncGroup or Heartbeat request. A leader's lease runs from this time. */
  #contactMs = 0;
  #isClosed = false;
  #isLeaving = false;
  #endPause = (): void => {};

  constructor(options: LeaderElectionOptions) {
    this.#options = options;
    this.#context = options.kafka.open({}, false);
    const { cluster, settings, clock, random } = this.#context;
    this.#clock = clock;
    this.#coordinator = new CoordinatorChannel(cluster, CoordinatorType.GROUP, options.groupId);
    const backoff = { initialMs: settings.retryBackoffMs, maxMs: settings.retryBackoffMaxMs };
    this.#attempts = new Attempts(backoff, { clock, random });
    this.#ended = this.#run();
  }

  /** The current leader. It is undefined during an election, and while this node is the leader but its lease has expired. */
  get leader(): ElectedLeader | undefined {
    const isSilent = this.#clock.monotonicMs() - this.#contactMs > LEASE_MS;
    return this.#leader?.writer && isSilent ? undefined : this.#leader;
  }

  /** Waits for a leader whose term is later than `afterTerm`. Resolves with undefined after `timeoutMs`. */
  async elected(timeoutMs: number, afterTerm = 0): Promise<ElectedLeader | undefined> {
    const endMs = this.#clock.monotonicMs() + timeoutMs;
    // Send the next heartbeat now, because its response shows whether the group is rebalancing.
    if (afterTerm > 0) this.#endPause();
    for (;;) {
      const { leader } = this;
      if (leader !== undefined && leader.term > afterTerm) return leader;
      const leftMs = endMs - this.#clock.monotonicMs();
      if (leftMs <= 0 || this.#isClosed) return undefined;
      const { promise, resolve } = Promise.withResolvers<void>();
      const timer = this.#clock.after(leftMs, resolve);
      this.#listeners.add(resolve);
      await promise;
      timer.cancel();
      this.#listeners.delete(resolve);
    }
  }

  /** Gives up the leadership: leaves the group and joins it again, so that it elects a leader with a new epoch. */
  leave(): void {
    this.#leader = undefined;
    this.#isLeaving = true;
    this.#endPause();
  }

  /** Leaves the group, so that another node leads at once. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#endPause();
    this.#attempts.cancel();
    this.#notify();
    await this.#resign();
    await this.#leaveGroup('the node is shutting down');
    await this.#context.close();
    await this.#ended;
  }

  async #run(): Promise<void> {
    while (!this.#isClosed) {
      try {
        await this.#join();
        this.#attempts.reset();
        await this.#stay();
      } catch (error) {
        if (!this.#isClosed) await this.#recover(error as Error);
      }
    }
  }

  /** Joins the group, or joins again when members have come or gone. Errors: KafkaError. */
  async #join(): Promise<void> {
    await this.#resign();
    // Rejoining gives the leader a new epoch anyway, so a pending request to leave is no longer needed.
    this.#isLeaving = false;
    const { groupId, identity, logger } = this.#options;
    const joined = await this.#coordinator.send(
      joinGroupApi,
      newJoinGroupRequest({
        groupId,
        memberId: this.#memberId,
        protocolType: PROTOCOL_TYPE,
        sessionTimeoutMs: SESSION_TIMEOUT_MS,
        rebalanceTimeoutMs: REBALANCE_TIMEOUT_MS,
        protocols: [{ name: PROTOCOL, metadata: encodeIdentity(identity) }],
      }),
      REBALANCE_TIMEOUT_MS + SESSION_TIMEOUT_MS,
    );
    if (joined.errorCode === ErrorCode.MEMBER_ID_REQUIRED) this.#memberId = joined.memberId;
    check(joined.errorCode);
    const { memberId, generationId, leader, members } = joined;
    this.#memberId = memberId;
    this.#generationId = generationId;
    const assignment = leader === memberId ? assignLeader(members) : undefined;
    const sentMs = this.#clock.monotonicMs();
    const synced = await this.#coordinator.send(
      syncGroupApi,
      newSyncGroupRequest({
        groupId,
        memberId,
        generationId,
        protocolType: PROTOCOL_TYPE,
        protocolName: PROTOCOL,
        assignments:
          assignment === undefined ? [] : members.map((member) => ({ memberId: member.memberId, assignment })),
      }),
      REBALANCE_TIMEOUT_MS + SESSION_TIMEOUT_MS,
    );
    check(synced.errorCode);
    const elected = decodeAssignment(synced.assignment);
    const writer = elected?.memberId === memberId ? await this.#nextEpoch() : undefined;
    if (writer !== undefined) await this.#proveLeadership(writer);
    this.#contactMs = sentMs;
    this.#leader = elected && { writer, url: elected.url, term: ++this.#term };
    logger.info({ leader: elected?.url, isSelf: writer !== undefined, epoch: writer?.epoch }, 'leader elected');
    this.#notify();
  }

  /** Ignores failures, because the group also drops this member when its session times out. */
  async #leaveGroup(reason: string): Promise<void> {
    if (this.#memberId === '') return;
    const members = [newMemberIdentity({ memberId: this.#memberId, reason })];
    const request = newLeaveGroupRequest({ groupId: this.#options.groupId, members });
    await this.#coordinator.send(leaveGroupApi, request, LEAVE_TIMEOUT_MS).catch(() => {});
  }

  /** Sends heartbeats until the group rebalances, or this node leaves or closes. Errors: KafkaError. */
  async #stay(): Promise<void> {
    const { groupId } = this.#options;
    for (;;) {
      await this.#pause(HEARTBEAT_INTERVAL_MS);
      if (this.#isClosed) return;
      if (this.#isLeaving) {
        this.#isLeaving = false;
        await this.#leaveGroup('the partition refuses the epoch of the leader');
        this.#memberId = '';
        return;
      }
      const sentMs = this.#clock.monotonicMs();
      const request = newHeartbeatRequest({ groupId, memberId: this.#memberId, generationId: this.#generationId });
      const { errorCode } = await this.#coordinator.send(heartbeatApi, request, SESSION_TIMEOUT_MS);
      if (errorCode === ErrorCode.REBALANCE_IN_PROGRESS) return;
      check(errorCode);
      if (this.#leader?.writer !== undefined) await this.#proveLeadership(this.#leader.writer);
      this.#contactMs = sentMs;
      this.#notify();
    }
  }

  /** Returns the epoch that follows the previous leader's epoch. Errors: KafkaError. */
  async #nextEpoch(): Promise<WriterEpoch> {
    const { groupId, topic: name } = this.#options;
    const topics = [{ name, topicId: ZERO_UUID, partitionIndexes: [0] }];
    const request = newOffsetFetchRequest({ groups: [newOffsetFetchRequestGroup({ groupId, topics })] });
    const { groups } = await this.#coordinator.send(fetchByName, request, SESSION_TIMEOUT_MS);
    const [group] = groups;
    const committed = group?.topics[0]?.partitions[0];
    check(group?.errorCode || committed?.errorCode || ErrorCode.NONE);
    return epochAfter(committed?.metadata ?? null) ?? { producerId: await this.#newProducerId(), epoch: 0 };
  }

  async #newProducerId(): Promise<number> {
    const request = newInitProducerIdRequest({ transactionalId: null, transactionTimeoutMs: MAX_INT });
    const { errorCode, producerId } = await this.#context.cluster.sendToAny(initProducerIdApi, request);
    check(errorCode);
    return Number(producerId);
  }

  /**
   * Proves the leadership by committing an offset, which only the group's real coordinator can do. A heartbeat is not enough: a broker that is cut off from the
   * cluster may still respond to it while another broker has taken over the group and elects another leader. The commit also stores the epoch for the next
   * leader. Errors: KafkaError.
   */
  async #proveLeadership(writer: WriterEpoch): Promise<void> {
    const { groupId, topic: name } = this.#options;
    const partitions = [
      newOffsetCommitRequestPartition({ committedOffset: 0n, committedMetadata: encodeEpoch(writer) }),
    ];
    const request = newOffsetCommitRequest({
      groupId,
      memberId: this.#memberId,
      generationIdOrMemberEpoch: this.#generationId,
      topics: [{ name, topicId: ZERO_UUID, partitions }],
    });
    const { topics } = await this.#coordinator.send(commitByName, request, SESSION_TIMEOUT_MS);
    check(topics[0]?.partitions[0]?.errorCode ?? ErrorCode.UNKNOWN_SERVER_ERROR);
  }

  async #recover(error: Error): Promise<void> {
    const { code } = error as Partial<KafkaError>;
    if (code === 'MEMBER_ID_REQUIRED' || code === 'REBALANCE_IN_PROGRESS') return;
    if (code === 'UNKNOWN_MEMBER_ID') this.#memberId = '';
    this.#coordinator.forget();
    this.#options.logger.warn({ error: error.message }, 'cannot take part in the election of a leader, retrying');
    this.#attempts.failed();
    await this.#attempts.next();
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

  #pause(delayMs: number): Promise<void> {
    return new Promise((resolve) => {
      const timer = this.#clock.after(delayMs, resolve);
      this.#endPause = () => {
        timer.cancel();
        resolve();
      };
    });
  }
}

function check(errorCode: ErrorCode): void {
  if (errorCode !== ErrorCode.NONE) throw new ApiError(errorCode);
}
