/**
 * A client's view of a cluster: the addresses of its brokers, and the leaders of the partitions of the topics in use.
 *
 * Brokers learn of changes at different times, so a metadata response may be older than the previous response. A lower
 * leader epoch therefore never replaces a higher one, unless the topic was created again. An error for one topic leaves
 * the other topics unchanged.
 * This class does no I/O. Source: org.apache.kafka.clients.Metadata.
 */
import type { Uuid } from '@skarab/base';
import { ErrorCode, type MetadataResponse, type MetadataResponseTopic } from '@skarab/protocol';
import type { Address } from '../ports.ts';

export interface PartitionLeader {
  readonly nodeId: number;
  readonly leaderEpoch: number;
  readonly topicId: Uuid;
}

/** The current leader as a response reports it. The fields are -1 if the broker does not know it. */
interface NamedLeader {
  readonly leaderId: number;
  readonly leaderEpoch: number;
}

type NodeEndpoint = Required<Address>;

interface KnownTopic {
  readonly errorCode: ErrorCode;
  /** The leaders, by partition index. */
  readonly leaders: Map<number, PartitionLeader>;
}

export class ClusterMetadata {
  #clusterId: string | null = null;
  #brokers: ReadonlyMap<number, Address> = new Map();
  #racks: ReadonlyMap<number, string | null> = new Map();
  readonly #topics = new Map<string, KnownTopic>();
  /** Leaders that have refused a request, and that no metadata response has confirmed since. */
  readonly #stale = new WeakSet<PartitionLeader>();
  /** Brokers for which a request has failed since the last metadata response. */
  readonly #unavailable = new Set<number>();
  #version = 0;

  /** A number that grows whenever the result of `leaderOf` or `addressOf` may have changed. */
  get version(): number {
    return this.#version;
  }

  /** Null until the first metadata response. */
  get clusterId(): string | null {
    return this.#clusterId;
  }

  get brokerIds(): number[] {
    return [...this.#brokers.keys()];
  }

  addressOf(nodeId: number): Address | undefined {
    return this.#brokers.get(nodeId);
  }

  /** Returns the rack of a partition's leader; undefined if the leader is unknown or has no rack. */
  leaderRackOf(topic: string, partition: number): string | undefined {
    const leader = this.leaderOf(topic, partition);
    return (leader && this.#racks.get(leader.nodeId)) ?? undefined;
  }

  /** Returns the topic's error code from the last metadata response that included the topic, or NONE. */
  errorOf(topic: string): ErrorCode {
    return this.#topics.get(topic)?.errorCode ?? ErrorCode.NONE;
  }

  /** Returns undefined while the leader is unknown, stale or unavailable. */
  leaderOf(topic: string, partition: number): PartitionLeader | undefined {
    const known = this.#topics.get(topic);
    if (known?.errorCode !== ErrorCode.NONE) return undefined;
    const leader = known.leaders.get(partition);
    if (leader === undefined || this.#stale.has(leader)) return undefined;
    return this.#unavailable.has(leader.nodeId) || !this.#brokers.has(leader.nodeId) ? undefined : leader;
  }

  /** Returns the partitions that a broker is known to lead, as TOPIC-PARTITION. */
  partitionsLedBy(nodeId: number): Set<string> {
    const names = new Set<string>();
    for (const [topic, { leaders }] of this.#topics)
      for (const [partition, leader] of leaders) if (leader.nodeId === nodeId) names.add(`${topic}-${partition}`);
    return names;
  }

  /** Returns the number of partitions; 0 while the topic is unknown. */
  partitionCountOf(topic: string): number {
    return this.#topics.get(topic)?.leaders.size ?? 0;
  }

  /** Call this when a broker has refused a request because it does not lead the partition. */
  markStale(leader: PartitionLeader): void {
    this.#stale.add(leader);
    this.#version++;
  }

  /**
   * Call this when a broker has not responded to a request. It then counts as unavailable until the next metadata
   * response.
   */
  markUnavailable(nodeId: number): void {
    this.#unavailable.add(nodeId);
    this.#version++;
  }

  /**
   * Applies the new leader that a broker has named in an error response (KIP-951). `endpoints` are the broker addresses
   * in the same response. Returns false if the leader is not newer than the known one.
   */
  applyLeader(topic: string, partition: number, named: NamedLeader, endpoints: readonly NodeEndpoint[]): boolean {
    const known = this.#topics.get(topic)?.leaders;
    const before = known?.get(partition);
    const { leaderId: nodeId, leaderEpoch } = named;
    if (known === undefined || before === undefined || leaderEpoch <= before.leaderEpoch) return false;
    const endpoint = endpoints.find((candidate) => candidate.nodeId === nodeId);
    if (endpoint !== undefined) this.#brokers = new Map([...this.#brokers, [nodeId, endpoint]]);
    known.set(partition, { nodeId, leaderEpoch, topicId: before.topicId });
    this.#version++;
    return true;
  }

  /**
   * Forgets the addresses of all brokers, so that requests go to the bootstrap servers. Leaders and epochs stay known.
   */
  forgetBrokers(): void {
    this.#brokers = new Map();
    this.#version++;
  }

  /** Applies a metadata response. Returns true if the response names a broker or a leader that was unknown before. */
  apply({ clusterId, brokers, topics }: MetadataResponse): boolean {
    // A broker that has just started knows no brokers yet.
    if (brokers.length === 0) return false;
    let isNews = brokers.some(({ nodeId }) => !this.#brokers.has(nodeId));
    this.#unavailable.clear();
    this.#version++;
    this.#clusterId = clusterId;
    this.#racks = new Map(brokers.map(({ nodeId, rack }) => [nodeId, rack]));
    this.#brokers = new Map(brokers.map(({ nodeId, host, port }) => [nodeId, { nodeId, host, port }]));
    for (const topic of topics) isNews = this.#applyTopic(topic) || isNews;
    return isNews;
  }

  #applyTopic({ name, topicId, errorCode, partitions }: MetadataResponseTopic): boolean {
    const known = this.#topics.get(name!)?.leaders;
    if (errorCode !== ErrorCode.NONE) {
      this.#topics.set(name!, { errorCode, leaders: known ?? new Map() });
      return false;
    }
    let isNews = false;
    const leaders = new Map<number, PartitionLeader>();
    for (const { partitionIndex, leaderId: nodeId, leaderEpoch } of partitions) {
      const before = known?.get(partitionIndex);
      const isOld = before?.topicId === topicId && leaderEpoch < before.leaderEpoch;
      const isSame = before?.topicId === topicId && leaderEpoch === before.leaderEpoch && nodeId === before.nodeId;
      if (isSame) this.#stale.delete(before);
      else if (!isOld) isNews = true;
      leaders.set(partitionIndex, isOld || isSame ? before : { nodeId, leaderEpoch, topicId });
    }
    this.#topics.set(name!, { errorCode, leaders });
    return isNews;
  }
}
