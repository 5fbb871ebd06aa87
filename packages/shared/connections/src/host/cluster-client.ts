/**
 * Sends requests to the brokers of one cluster: to a given broker, to any broker, or to the leader of a partition.
 *
 * The first metadata comes from a bootstrap server, and later metadata from any broker. Concurrent callers share one
 * metadata request. The client backs off while the metadata responses contain nothing new. The metadata itself is kept
 * in `ClusterMetadata`. Source: org.apache.kafka.clients.NetworkClient, KIP-899 (rebootstrap), KIP-1242 (cluster
 * check).
 */
import {
  type BackoffSettings,
  ConfigError,
  KafkaError,
  StateError,
  systemClock,
  systemRandom,
  TransportError,
} from '@skarab/base';
import {
  type Api,
  ApiError,
  type ApiVersionsResponse,
  ErrorCode,
  isRetriable,
  type MetadataResponse,
  metadataApi,
  newMetadataRequest,
  newMetadataRequestTopic,
} from '@skarab/protocol';
import { ClusterMetadata, type PartitionLeader } from '../core/cluster-metadata.ts';
import { hasErrorCode } from '../core/error-codes.ts';
import { FinalizedFeatures } from '../core/finalized-features.ts';
import { ResolveDeadline } from '../core/resolve-deadline.ts';
import type { Address, NodeIdentity } from '../ports.ts';
import { Attempts } from './attempts.ts';
import { type Bootstrap, BootstrapServers, type SeenBrokers } from './bootstrap-servers.ts';
import type { ChannelSettings, NodeChannel } from './node-channel.ts';
import { NodeChannels } from './node-channels.ts';
import { tcpDialer } from './tcp-dialer.ts';

export interface ClusterClientSettings extends ChannelSettings {
  /** The retry backoff, which grows from `retry.backoff.ms` to `retry.backoff.max.ms`. */
  readonly retry: BackoffSettings;
  /**
   * Whether brokers may auto-create a missing topic when this client requests its metadata
   * (`allow.auto.create.topics`).
   */
  readonly createsTopics: boolean;
  /** The age after which metadata is refreshed (`metadata.max.age.ms`). */
  readonly metadataMaxAgeMs: number;
  /**
   * How long metadata requests may fail before the client goes back to the bootstrap servers
   * (`metadata.recovery.rebootstrap.trigger.ms`). If undefined, the client never goes back to them, even if no known
   * broker is reachable.
   */
  readonly rebootstrapAfterMs: number | undefined;
  /**
   * Whether a new connection names the cluster and the broker that it is meant for (`metadata.cluster.check.enable`).
   * If another node has that address by now, the client goes back to the bootstrap servers. Requires
   * `rebootstrapAfterMs`.
   */
  readonly checksCluster: boolean;
  /** How long to wait until a bootstrap server's name resolves (`bootstrap.resolve.timeout.ms`). Default: forever. */
  readonly resolveTimeoutMs?: number | undefined;
}

/** Omitted settings have the defaults of Kafka's own clients. */
export interface ClusterClientOptions extends Partial<ClusterClientSettings> {
  readonly bootstrap: Bootstrap;
  /** The known broker addresses, to share with other clients of the cluster. By default, they are not shared. */
  readonly seen?: SeenBrokers;
  readonly clientId: string;
}

/** How long `lookForBrokers` caches the broker addresses. Replacing all brokers of a cluster takes longer than this. */
const SEEN_MAX_AGE_MS = 10_000;

const DEFAULTS: Omit<ClusterClientSettings, 'clientId'> = {
  dialer: tcpDialer,
  // This limit is higher than the number of batches that a producer keeps in flight, so that its metadata requests are
  // not blocked.
  maxInFlight: 100,
  // This limit also detects a port that speaks HTTP or TLS. Read as a frame size, the first bytes of such a response
  // exceed the limit.
  maxResponseBytes: 256 << 20,
  setupTimeout: { initialMs: 10_000, maxMs: 30_000 },
  reconnect: { initialMs: 50, maxMs: 1000 },
  retry: { initialMs: 100, maxMs: 1000 },
  createsTopics: false,
  metadataMaxAgeMs: 300_000,
  rebootstrapAfterMs: 300_000,
  checksCluster: true,
  requestTimeoutMs: 30_000,
  clock: systemClock,
  random: systemRandom,
};

export class ClusterClient {
  readonly metadata: ClusterMetadata = new ClusterMetadata();
  readonly settings: ClusterClientSettings;
  readonly #bootstrap: BootstrapServers;
  readonly #resolveDeadline: ResolveDeadline | undefined;
  readonly #seen: SeenBrokers;
  /** `lookForBrokers` sends no request before this time. */
  #seenUntilMs = Number.NEGATIVE_INFINITY;
  readonly #brokers: NodeChannels;
  readonly #urgent: NodeChannels;
  readonly #longPoll: NodeChannels;
  /** The levels of the cluster's features, such as `transaction.version`. */
  readonly features: FinalizedFeatures = new FinalizedFeatures();
  /** Channels that `sendToAny` has used since the metadata last changed. */
  readonly #used = new Set<NodeChannel>();
  /**
   * Whether metadata requests allow brokers to create missing topics. It starts with the configured value, and a
   * consumer updates it when its subscription changes.
   */
  createsTopics: boolean;
  /** For how long after the last `useTopic` call a topic stays in metadata requests. Default: forever. */
  topicMaxIdleMs: number = Number.POSITIVE_INFINITY;
  /** Maps each topic that metadata requests include to the time when it was last used. */
  readonly #topics = new Map<string, number>();
  readonly #refreshes: Attempts;
  #refreshing: Promise<KafkaError | undefined> | undefined;
  /** When the last metadata arrived. */
  #updatedAtMs: number;

  /** @throws ConfigError without bootstrap servers. */
  constructor({ bootstrap, seen = { addresses: [] }, ...settings }: ClusterClientOptions) {
    if (typeof bootstrap !== 'function' && bootstrap.length === 0)
      throw new ConfigError('bootstrap', '[]', 'at least one address is required');
    const onVersions = (response: ApiVersionsResponse): void => this.features.apply(response);
    this.settings = { ...DEFAULTS, onVersions, ...settings };
    this.createsTopics = this.settings.createsTopics;
    this.#seen = seen;
    this.#bootstrap = new BootstrapServers(bootstrap, seen, this.settings);
    const { resolveTimeoutMs } = this.settings;
    this.#resolveDeadline = resolveTimeoutMs === undefined ? undefined : new ResolveDeadline(resolveTimeoutMs);
    this.#updatedAtMs = this.settings.clock.monotonicMs();
    const addressOf = (nodeId: number): Address | undefined => this.metadata.addressOf(nodeId);
    const expectedNode = (nodeId: number) => this.#identityOf(this.metadata.clusterId, nodeId);
    const checked = { ...this.settings, onWrongNode: () => this.metadata.forgetBrokers() };
    this.#brokers = new NodeChannels(checked, addressOf, {
      expectedNode,
      // A Produce request with acks=0 has no response, so a broker reports an error by closing the connection.
      onLost: (nodeId) => this.metadata.markUnavailable(nodeId),
      onAttempt: (nodeId) => this.#watchLeader(nodeId),
    });
    this.#urgent = new NodeChannels(checked, addressOf, { expectedNode });
    this.#longPoll = new NodeChannels(checked, addressOf, { expectedNode });
    this.#refreshes = new Attempts(this.settings.retry, this.settings);
  }

  /**
   * Sends a request to one broker, after finding its address if necessary.
   *
   * @throws the same errors as `NodeChannel.send`.
   */
  send<Request, Response>(
    nodeId: number,
    api: Api<Request, Response>,
    request: NoInfer<Request>,
    timeoutMs?: number,
  ): Promise<Response> {
    return this.#sendThrough(this.#brokers, nodeId, api, request, timeoutMs);
  }

  /**
   * As `send`, but over another connection, so that heartbeats, commits and lookups do not wait for fetches from the
   * same broker.
   */
  sendUrgent<Request, Response>(
    nodeId: number,
    api: Api<Request, Response>,
    request: NoInfer<Request>,
    timeoutMs?: number,
  ): Promise<Response> {
    return this.#sendThrough(this.#urgent, nodeId, api, request, timeoutMs);
  }

  /**
   * Like `send`, but over a third connection, for requests such as JoinGroup whose response waits for other clients.
   * The broker reads nothing else from that connection in the meantime.
   */
  sendLongPoll<Request, Response>(
    nodeId: number,
    api: Api<Request, Response>,
    request: NoInfer<Request>,
    timeoutMs?: number,
  ): Promise<Response> {
    return this.#sendThrough(this.#longPoll, nodeId, api, request, timeoutMs);
  }

  /**
   * Sends a request to any broker that accepts connections. Successive calls use different brokers until the metadata
   * changes, because a broker that is cut off from the cluster may return outdated responses.
   *
   * @throws the same errors as `NodeChannel.send`.
   * @throws TransportError BOOTSTRAP_UNRESOLVED after `resolveTimeoutMs`.
   */
  async sendToAny<Request, Response>(
    api: Api<Request, Response>,
    request: NoInfer<Request>,
    timeoutMs?: number,
  ): Promise<Response> {
    const lookingUp = this.#bootstrap.lookUp();
    if (lookingUp !== undefined) await lookingUp;
    const { clock } = this.settings;
    const startMs = clock.monotonicMs();
    let failure: TransportError | undefined;

    for (const channel of this.#candidates(api.forwardable)) {
      this.#used.add(channel);
      try {
        const response = await channel.send(api, request, timeoutMs);
        this.#resolveDeadline?.onAttempt(channel, undefined, startMs);
        if (this.#bootstrap.includes(channel) && hasErrorCode(api, response, isRetriable))
          this.#bootstrap.moveToEnd(channel);
        if (api.key === metadataApi.key) this.#onBrokers(channel, response as MetadataResponse);
        return response;
      } catch (error) {
        this.#resolveDeadline?.onAttempt(channel, error, startMs);
        if (error instanceof TransportError && error.code === 'TIMEOUT') this.#bootstrap.moveToEnd(channel);
        if (!isUnreachable(error)) throw error;
        failure = error;
      }
    }

    this.#bootstrap.onUnreachable();
    if (failure === undefined) throw new StateError('the client is closed');
    this.#resolveDeadline?.check(this.#bootstrap.channels(), failure, clock.monotonicMs());
    throw failure;
  }

  /**
   * Refreshes the broker addresses, unless they are recent. Callers that request no other metadata call this so that
   * they keep working after the bootstrap servers have left the cluster. It never rejects.
   */
  async lookForBrokers(): Promise<void> {
    const { clock, requestTimeoutMs } = this.settings;
    if (clock.monotonicMs() < this.#seenUntilMs) return;
    this.#seenUntilMs = clock.monotonicMs() + requestTimeoutMs;
    await this.sendToAny(metadataApi, newMetadataRequest({ topics: [] })).catch(() => {
      this.#seenUntilMs = Number.NEGATIVE_INFINITY;
    });
  }

  /**
   * Sends a request to a broker or bootstrap server that is connected already. Resolves with undefined if there is
   * none.
   *
   * @throws the same errors as `NodeChannel.send`.
   */
  async sendToConnected<Request, Response>(
    api: Api<Request, Response>,
    request: NoInfer<Request>,
    timeoutMs?: number,
  ): Promise<Response | undefined> {
    // A client that has only requested metadata is connected only to a bootstrap server.
    const bootstrap = this.#bootstrap.connected;
    return (this.#urgent.connected() ?? this.#brokers.connected() ?? bootstrap)?.send(api, request, timeoutMs);
  }

  /**
   * Sends a request that has no response: Produce with acks=0. Resolves once the bytes have left this process.
   *
   * @throws the same errors as `NodeChannel.send`.
   */
  async post<Request>(nodeId: number, api: Api<Request, unknown>, request: NoInfer<Request>): Promise<void> {
    try {
      await this.#brokers.to(nodeId).post(api, request);
    } catch (error) {
      this.metadata.markUnavailable(nodeId);
      throw explained(error, nodeId);
    }
  }

  /** True if metadata should be requested again even without an error, to find new partitions. */
  get isMetadataOld(): boolean {
    const { clock, metadataMaxAgeMs } = this.settings;
    return clock.monotonicMs() - this.#updatedAtMs >= metadataMaxAgeMs;
  }

  /** Includes a topic in metadata requests for the next `topicMaxIdleMs`. */
  useTopic(topic: string): void {
    if (!this.#topics.has(topic)) this.#refreshes.reset();
    this.#topics.set(topic, this.settings.clock.monotonicMs());
  }

  /**
   * Resolves with the leader of a partition, and requests metadata until the leader is known. If the previous leader
   * has rejected a request, call `metadata.markStale` first.
   *
   * @throws ApiError or TransportError at once, if the error is not retriable.
   * @throws ApiError or TransportError from the last attempt, once `timeoutMs` has passed.
   */
  async leaderOf(
    topic: string,
    partition: number,
    timeoutMs: number = this.settings.requestTimeoutMs,
  ): Promise<PartitionLeader> {
    const { clock } = this.settings;
    const deadlineMs = clock.monotonicMs() + timeoutMs;
    this.useTopic(topic);
    for (;;) {
      const leader = this.metadata.leaderOf(topic, partition);
      if (leader !== undefined) return leader;
      const failure = await this.refreshMetadata();
      if (this.metadata.leaderOf(topic, partition) !== undefined) continue;
      const error = failure ?? new ApiError(this.metadata.errorOf(topic) || ErrorCode.LEADER_NOT_AVAILABLE);
      if (!error.retriable || clock.monotonicMs() >= deadlineMs) throw error;
    }
  }

  /**
   * Requests metadata for the topics in use, unless such a request is already in flight. It backs off first if the last
   * requests have failed or found nothing new. Resolves with the request's error, if there is one.
   */
  refreshMetadata(): Promise<KafkaError | undefined> {
    this.#refreshing ??= this.#requestMetadata().finally(() => {
      this.#refreshing = undefined;
    });
    return this.#refreshing;
  }

  /** Closes all connections. Requests in flight and all later ones fail. */
  close(): void {
    this.#refreshes.cancel();
    this.#bootstrap.close();
    this.#brokers.close();
    this.#urgent.close();
    this.#longPoll.close();
  }

  async #requestMetadata(): Promise<KafkaError | undefined> {
    await this.#refreshes.next();
    const { createsTopics: allowAutoTopicCreation } = this;
    const topics = this.#topicsInUse().map((name) => newMetadataRequestTopic({ name }));

    try {
      const response = await this.sendToAny(metadataApi, newMetadataRequest({ topics, allowAutoTopicCreation }));
      if (response.errorCode !== ErrorCode.NONE) throw new ApiError(response.errorCode);
      this.#updatedAtMs = this.settings.clock.monotonicMs();
      // A response without changes counts as a failed attempt: the broker may receive newer metadata soon.
      if (this.metadata.apply(response)) {
        this.#refreshes.reset();
        this.#used.clear();
      } else this.#refreshes.failed();
      return undefined;
    } catch (error) {
      this.#refreshes.failed();
      if (!(error instanceof KafkaError)) throw error;
      this.#considerRebootstrap(error);
      return error;
    }
  }

  /**
   * Returns a check that tells whether a broker has lost partition leaderships since `#watchLeader` was called.
   *
   * The check is used to abort a connection attempt that cannot succeed. For example, the old address of a restarted
   * pod drops all packets. Without a connection, the client has no other way to notice the restart.
   */
  #watchLeader(nodeId: number): () => Promise<boolean> {
    const led = this.metadata.partitionsLedBy(nodeId);
    return async () => {
      // `refreshMetadata` rejects only after the client has been closed, so the error can be ignored.
      if (led.size > 0) await this.refreshMetadata().catch(() => {});
      return !led.isSubsetOf(this.metadata.partitionsLedBy(nodeId));
    };
  }

  #onBrokers(channel: NodeChannel, { clusterId, brokers }: MetadataResponse): void {
    if (brokers.length === 0) {
      this.#bootstrap.moveToEnd(channel);
      return;
    }
    this.#seen.addresses = brokers.map(({ nodeId, host, port }) => ({
      host,
      port,
      identity: this.#identityOf(clusterId, nodeId),
    }));
    this.#seenUntilMs = this.settings.clock.monotonicMs() + SEEN_MAX_AGE_MS;
  }

  /** Returns undefined if the client does not check the identity of brokers. */
  #identityOf(clusterId: string | null, nodeId: number): NodeIdentity | undefined {
    const { checksCluster, rebootstrapAfterMs } = this.settings;
    return checksCluster && rebootstrapAfterMs !== undefined && clusterId !== null ? { clusterId, nodeId } : undefined;
  }

  /** Forgets idle topics, because a metadata request that names a deleted topic can create it again. */
  #topicsInUse(): string[] {
    const idleSinceMs = this.settings.clock.monotonicMs() - this.topicMaxIdleMs;
    for (const [topic, usedAtMs] of this.#topics) if (usedAtMs <= idleSinceMs) this.#topics.delete(topic);
    return [...this.#topics.keys()];
  }

  /**
   * Falls back to the bootstrap servers if a broker asks for that, or if metadata requests have been failing for
   * `rebootstrapAfterMs` (KIP-1102).
   */
  #considerRebootstrap(error: KafkaError): void {
    const { clock, rebootstrapAfterMs } = this.settings;
    if (rebootstrapAfterMs === undefined) return;
    const nowMs = clock.monotonicMs();
    const isRequired = error instanceof ApiError && error.errorCode === ErrorCode.REBOOTSTRAP_REQUIRED;
    if (!isRequired && nowMs - this.#updatedAtMs < rebootstrapAfterMs) return;
    this.#updatedAtMs = nowMs;
    this.metadata.forgetBrokers();
  }

  async #sendThrough<Request, Response>(
    channels: NodeChannels,
    nodeId: number,
    api: Api<Request, Response>,
    request: NoInfer<Request>,
    timeoutMs?: number,
  ): Promise<Response> {
    if (this.metadata.addressOf(nodeId) === undefined) await this.refreshMetadata();
    try {
      return await channels.send(nodeId, api, request, timeoutMs);
    } catch (error) {
      this.metadata.markUnavailable(nodeId);
      throw explained(error, nodeId);
    }
  }

  /**
   * Returns whichever open channel to the broker has the fewest requests in flight, because a consumer's fetches can
   * block a channel for seconds.
   */
  #leastBusy(nodeId: number): NodeChannel {
    const usual = this.#brokers.to(nodeId);
    const urgent = this.#urgent.to(nodeId);
    const { maxInFlight } = this.settings;
    return (urgent.inFlight ?? maxInFlight) < (usual.inFlight ?? maxInFlight) ? urgent : usual;
  }

  /**
   * Returns the channels that may connect now, in this order:
   * 1. Brokers that `sendToAny` has not used yet, sorted by their number of requests in flight.
   * 2. The other brokers.
   * 3. The bootstrap servers.
   *
   * If no channel may connect now, returns the channel that may connect soonest.
   *
   * A forwarded request waits for the controller, and the broker reads nothing else from that connection meanwhile. So
   * it takes the channel for long polls. Otherwise, a cluster without a quorum would seem not to respond at all.
   */
  #candidates(isForwarded: boolean): NodeChannel[] {
    const { maxInFlight, random } = this.settings;
    const brokers = this.metadata.brokerIds.map((id) => (isForwarded ? this.#longPoll.to(id) : this.#leastBusy(id)));
    if (brokers.every((channel) => this.#used.has(channel))) this.#used.clear();
    const rankOf = (channel: NodeChannel): number =>
      (this.#used.has(channel) ? 2 * maxInFlight : 0) + (channel.inFlight ?? maxInFlight);
    const first = random.int(brokers.length);
    const ranked = [...brokers.slice(first), ...brokers.slice(0, first)].sort((a, b) => rankOf(a) - rankOf(b));
    const isBound = this.settings.rebootstrapAfterMs === undefined && ranked.length > 0;
    const all = isBound ? ranked : [...ranked, ...this.#bootstrap.channels()];
    const ready = all.filter(({ reconnectDelayMs }) => reconnectDelayMs === 0);
    return ready.length > 0 ? ready : all.sort((a, b) => a.reconnectDelayMs - b.reconnectDelayMs).slice(0, 1);
  }
}

/** Returns whether no connection could be opened, so that the request was not sent. */
function isUnreachable(error: unknown): error is TransportError {
  return error instanceof TransportError && (error.code === 'REFUSED' || error.code === 'CONNECT');
}

/**
 * Extends the message of a connection error to say where the broker's address came from. Without this hint, users would
 * look for the address in their own settings.
 */
function explained(error: unknown, nodeId: number): unknown {
  if (!isUnreachable(error)) return error;
  const text = `broker ${nodeId} cannot be reached at the address that it advertises (advertised.listeners): ${error.message}`;
  return new TransportError(error.code, text, { retriable: error.retriable, cause: error });
}
