/** The admin client, which has every call of Java's interface `Admin`. */
import type { TopicPartition } from '@skarab/base';
import { type CallLimits, limited } from '../cluster/call-limits.ts';
import type { ClientContext } from '../cluster/client-context.ts';
import { ClientLifecycle } from '../cluster/client-lifecycle.ts';
import type { OffsetToCommit } from '../producer/transaction.ts';
import type { ApplicationMetric, ClientMetric } from '../telemetry/client-metrics.ts';
import type { Acl, AclBinding, AclFilter } from './acls.ts';
import { AdminCluster } from './admin-cluster.ts';
import { resultsOf } from './admin-error.ts';
import type { ClusterDescription } from './cluster-nodes.ts';
import type {
  ConfigChange,
  ConfigQuery,
  ConfigResource,
  ConfigType,
  DescribeConfigsOptions,
  DescribedResource,
} from './configs.ts';
import type { ClassicGroupDescription, ConsumerGroupDescription } from './consumer-groups.ts';
import type { DelegationToken, NewDelegationToken } from './delegation-tokens.ts';
import type { FeatureSet, FeatureUpdate } from './features.ts';
import type { GroupOffsetsQuery, ListedGroupOffsets } from './group-offsets.ts';
import type { GroupFilter, GroupListing, MemberRemoval } from './groups.ts';
import { checkFields } from './known-fields.ts';
import type { BrokerLogDirs, Replica, ReplicaLocation, ReplicaMove } from './log-dirs.ts';
import type { DeletedRecords, DeletionPoint, IsolationOptions, ListedOffset, OffsetQuery } from './log-offsets.ts';
import type { Outcomes } from './outcomes.ts';
import type { NewVoter, QuorumDescription, Voter } from './quorum.ts';
import type { DescribedQuota, QuotaChange, QuotaFilter } from './quotas.ts';
import type { ElectionType, OngoingReassignment, Reassignment, ReassignmentOptions } from './reassignments.ts';
import type { QuotaOptions } from './routes.ts';
import type { ScramChange, ScramUser } from './scram-credentials.ts';
import type { ListedShareGroupOffsets, ShareGroupDescription } from './share-groups.ts';
import type { DescribeStreamsOptions, StreamsGroupDescription } from './streams-groups.ts';
import type {
  ChangeOptions,
  CreatedTopic,
  DescribeOptions,
  NewPartitions,
  NewTopic,
  TopicDescription,
  TopicListing,
  TopicReference,
} from './topics.ts';
import type {
  FencedProducer,
  HangingTransaction,
  PartitionProducers,
  TransactionDescription,
  TransactionFilter,
  TransactionListing,
} from './transactions.ts';

type Requests = typeof import('./index.ts');
/**
 * Loads the request functions on the first call, because applications that only produce and consume never need them.
 */
const loadRequests = (): Promise<Requests> => import('./index.ts');

/**
 * The names of the functions in `Requests` that are admin calls. The types below derive the argument and result types
 * from these functions.
 */
type CallName = { [Name in keyof Requests]: Requests[Name] extends AnyCall ? Name : never }[keyof Requests];
type AnyCall = (cluster: AdminCluster, ...args: never[]) => Promise<unknown>;
type ArgumentsOf<Name extends CallName> = Requests[Name] extends (cluster: AdminCluster, ...args: infer Rest) => unknown
  ? Rest
  : never;
type ResultOf<Name extends CallName> = Awaited<ReturnType<Requests[Name]>>;

/** The type of one item in a batch call. A batch call takes a list of items and returns an outcome for each item. */
type ItemOf<Name extends CallName> = ArgumentsOf<Name>[0] extends readonly (infer Item)[] ? Item : never;
type OptionsOf<Name extends CallName> = ArgumentsOf<Name> extends [unknown] ? unknown : ArgumentsOf<Name>[1];
type OutcomeOf<Name extends CallName> = ResultOf<Name> extends Outcomes<infer Result> ? Result : never;

/** A single item or a list of items. Most calls of `Admin` accept both. */
export type OneOrMany<Item> = Item | readonly Item[];
/** The result type of a call: one result if the caller passed one item, and a list if the caller passed a list. */
export type ResultFor<Asked, Result> = Asked extends readonly unknown[] ? Result[] : Result;

export interface AdminConfig {
  /** How long a call may take, with all retries. */
  readonly timeoutMs: number;
  readonly usesControllers: boolean;
}

/**
 * Administers a cluster. Create an instance with `Kafka.admin()`.
 *
 * Most calls take one item or a list, and resolve with one result or a list accordingly. If any item fails, the call
 * rejects with an `AdminError` that names the failed items; the changes to the other items have taken effect. A call
 * that fails as a whole rejects with a `ClientError`.
 *
 * @example
 * const admin = kafka.admin();
 * await admin.createTopics({ name: 'orders', partitions: 6 });
 * await admin.close();
 */
export class Admin implements AsyncDisposable {
  readonly #context: ClientContext;
  readonly #lifecycle: ClientLifecycle;
  readonly #cluster: AdminCluster;
  readonly #timeoutMs: number;

  /** Use `Kafka.admin()` instead. */
  constructor(context: ClientContext, config: AdminConfig) {
    const { cluster, settings } = context;
    this.#context = context;
    this.#lifecycle = new ClientLifecycle('admin client', context.clock);
    // Remove idle topics from the metadata cache. Otherwise, metadata requests would include every topic that was ever
    // used.
    cluster.topicMaxIdleMs = settings.metadataMaxAgeMs;
    this.#cluster = new AdminCluster({ cluster, ...config });
    this.#timeoutMs = config.timeoutMs;
  }

  // Topics

  /** Creates topics. A topic that already exists fails with TOPIC_ALREADY_EXISTS; see also `ensureTopic`. */
  async createTopics<Topics extends OneOrMany<NewTopic>>(
    topics: Topics,
    options: ChangeOptions & CallLimits = {},
  ): Promise<ResultFor<Topics, CreatedTopic>> {
    checkFields('createTopics', options, topics);
    return await this.#each('cannot create topic', topics, options, 'createTopics');
  }

  /**
   * Describes the topic, and creates it first if it is missing. Services use this for the topics that store their
   * state. An existing topic is not changed. `replicationFactor` defaults to 3, or to the number of brokers if there
   * are fewer.
   */
  async ensureTopic(topic: NewTopic, options: CallLimits = {}): Promise<TopicDescription> {
    checkFields('ensureTopic', options, topic);
    return await this.#one(`cannot open topic ${topic.name}`, options, 'ensureTopic', topic);
  }

  /** Deletes topics, given by name or ID, with all their records. */
  async deleteTopics(topics: OneOrMany<TopicReference>, options: QuotaOptions & CallLimits = {}): Promise<void> {
    checkFields('deleteTopics', options);
    await this.#each('cannot delete topic', topics, options, 'deleteTopics');
  }

  /**
   * Returns the topics that the principal may describe. Internal topics such as `__consumer_offsets` are listed only
   * with `includeInternal`.
   */
  listTopics(options: { readonly includeInternal?: boolean | undefined } & CallLimits = {}): Promise<TopicListing[]> {
    return this.#one('cannot list topics', options, 'listTopics', options);
  }

  /** Returns the partitions, leaders and replicas of topics that are given by name or ID. */
  describeTopics<Topics extends OneOrMany<TopicReference>>(
    topics: Topics,
    options: DescribeOptions & CallLimits = {},
  ): Promise<ResultFor<Topics, TopicDescription>> {
    return this.#each('cannot describe topic', topics, options, 'describeTopics');
  }

  /**
   * Describes all topics that the principal may describe, including internal ones, sorted by name. It takes one
   * request, so it is cheaper than `listTopics` followed by `describeTopics`.
   *
   * @throws AdminError if the broker reports an error for a topic.
   */
  async describeAllTopics(options: CallLimits = {}): Promise<TopicDescription[]> {
    return resultsOf('cannot describe topic', await this.#one('cannot list topics', options, 'describeAllTopics'));
  }

  /** Adds partitions to topics. Afterwards, a record key may map to a different partition than before. */
  async createPartitions(topics: OneOrMany<NewPartitions>, options: ChangeOptions & CallLimits = {}): Promise<void> {
    checkFields('createPartitions', options, topics);
    await this.#each('cannot add partitions to', topics, options, 'createPartitions');
  }

  /**
   * Looks up an offset in each partition: the earliest offset, the latest offset, or the first offset at or after a
   * given time. See `OffsetSpec`.
   */
  listOffsets<Partitions extends OneOrMany<OffsetQuery>>(
    partitions: Partitions,
    options: IsolationOptions & CallLimits = {},
  ): Promise<ResultFor<Partitions, ListedOffset>> {
    return this.#each('cannot look up an offset of', partitions, options, 'listOffsets');
  }

  /** Deletes the records before an offset. */
  deleteRecords<Partitions extends OneOrMany<DeletionPoint>>(
    partitions: Partitions,
    options: CallLimits = {},
  ): Promise<ResultFor<Partitions, DeletedRecords>> {
    return this.#each('cannot delete records of', partitions, options, 'deleteRecords');
  }

  // Configurations

  /** Returns the configurations of topics, brokers or other resources, with the source of each value. */
  describeConfigs<Resources extends OneOrMany<ConfigQuery>>(
    resources: Resources,
    options: DescribeConfigsOptions & CallLimits = {},
  ): Promise<ResultFor<Resources, DescribedResource>> {
    return this.#each('cannot describe the configurations of', resources, options, 'describeConfigs');
  }

  /** Changes the given configurations of each resource, and leaves its other configurations as they are. */
  async alterConfigs(
    changes: OneOrMany<ConfigChange>,
    options: { readonly validateOnly?: boolean | undefined } & CallLimits = {},
  ): Promise<void> {
    checkFields('alterConfigs', options, changes);
    await this.#each('cannot change the configurations of', changes, options, 'alterConfigs');
  }

  /** Returns the groups, client metrics subscriptions and other resources that have configurations. */
  listConfigResources(types: OneOrMany<ConfigType> = [], options: CallLimits = {}): Promise<ConfigResource[]> {
    return this.#one('cannot list resources', options, 'listConfigResources', listOf(types));
  }

  // Groups

  /** Returns the groups of all types that match the filter, sorted by ID. */
  listGroups(filter: GroupFilter & CallLimits = {}): Promise<GroupListing[]> {
    return this.#one('cannot list groups', filter, 'listGroups', filter);
  }

  /** Describes consumer groups, whether they use the classic protocol or the consumer protocol. */
  describeConsumerGroups<Groups extends OneOrMany<string>>(
    groupIds: Groups,
    options: DescribeOptions & CallLimits = {},
  ): Promise<ResultFor<Groups, ConsumerGroupDescription>> {
    return this.#each('cannot describe group', groupIds, options, 'describeConsumerGroups');
  }

  /** Describes groups of the classic protocol, whose members may be consumers, Kafka Connect workers or others. */
  describeClassicGroups<Groups extends OneOrMany<string>>(
    groupIds: Groups,
    options: DescribeOptions & CallLimits = {},
  ): Promise<ResultFor<Groups, ClassicGroupDescription>> {
    return this.#each('cannot describe group', groupIds, options, 'describeClassicGroups');
  }

  /** Returns the state, members and assignments of share groups. */
  describeShareGroups<Groups extends OneOrMany<string>>(
    groupIds: Groups,
    options: DescribeOptions & CallLimits = {},
  ): Promise<ResultFor<Groups, ShareGroupDescription>> {
    return this.#each('cannot describe group', groupIds, options, 'describeShareGroups');
  }

  /** Returns the state, topology and members of Kafka Streams groups. */
  describeStreamsGroups<Groups extends OneOrMany<string>>(
    groupIds: Groups,
    options: DescribeStreamsOptions & CallLimits = {},
  ): Promise<ResultFor<Groups, StreamsGroupDescription>> {
    return this.#each('cannot describe group', groupIds, options, 'describeStreamsGroups');
  }

  /** Deletes groups of any type, with their offsets. They must not have members. */
  async deleteGroups(groupIds: OneOrMany<string>, options: CallLimits = {}): Promise<void> {
    await this.#each('cannot delete group', groupIds, options, 'deleteGroups');
  }

  /** Removes members from a consumer group. A dynamic member that is still running will rejoin the group. */
  async removeGroupMembers(groupId: string, options: MemberRemoval & CallLimits = {}): Promise<void> {
    checkFields('removeGroupMembers', options);
    const what = `cannot remove a member of group ${groupId}`;
    resultsOf(what, await this.#one(what, options, 'removeMembers', groupId, options));
  }

  /** Returns the committed offsets of consumer groups and streams groups. */
  async listGroupOffsets<Groups extends OneOrMany<string | GroupOffsetsQuery>>(
    groups: Groups,
    options: { readonly requireStable?: boolean | undefined } & CallLimits = {},
  ): Promise<ResultFor<Groups, ListedGroupOffsets>> {
    const what = 'cannot list the offsets of group';
    const outcomes = await this.#one(what, options, 'listGroupOffsets', listOf(groups).map(queryOf), options);
    return resultFor(groups, resultsOf(what, outcomes));
  }

  /** Commits offsets for a consumer group or streams group. The group must have no members. */
  async alterGroupOffsets(
    groupId: string,
    offsets: OneOrMany<OffsetToCommit>,
    options: CallLimits = {},
  ): Promise<void> {
    const what = `cannot change the offset of group ${groupId} in`;
    resultsOf(what, await this.#one(what, options, 'alterGroupOffsets', groupId, listOf(offsets)));
  }

  /**
   * Deletes committed offsets of a consumer group or streams group. The group must not be subscribed to the affected
   * topics.
   */
  async deleteGroupOffsets(
    groupId: string,
    partitions: OneOrMany<TopicPartition>,
    options: CallLimits = {},
  ): Promise<void> {
    const what = `cannot delete the offset of group ${groupId} in`;
    resultsOf(what, await this.#one(what, options, 'deleteGroupOffsets', groupId, listOf(partitions)));
  }

  /** Returns the start offset and the lag of share groups in each partition. */
  async listShareGroupOffsets<Groups extends OneOrMany<string | GroupOffsetsQuery>>(
    groups: Groups,
    options: CallLimits = {},
  ): Promise<ResultFor<Groups, ListedShareGroupOffsets>> {
    const what = 'cannot list the offsets of group';
    const outcomes = await this.#one(what, options, 'listShareGroupOffsets', listOf(groups).map(queryOf));
    return resultFor(groups, resultsOf(what, outcomes));
  }

  /** Sets the start offsets of a share group. The group must have no members. */
  async alterShareGroupOffsets(
    groupId: string,
    offsets: OneOrMany<TopicPartition & { readonly offset: number }>,
    options: CallLimits = {},
  ): Promise<void> {
    const what = `cannot change the offset of group ${groupId} in`;
    resultsOf(what, await this.#one(what, options, 'alterShareGroupOffsets', groupId, listOf(offsets)));
  }

  /** Deletes the offsets of a share group in all partitions of the given topics. The group must have no members. */
  async deleteShareGroupOffsets(groupId: string, topics: OneOrMany<string>, options: CallLimits = {}): Promise<void> {
    const what = `cannot delete the offsets of group ${groupId} in`;
    resultsOf(what, await this.#one(what, options, 'deleteShareGroupOffsets', groupId, listOf(topics)));
  }

  // Transactions

  /** Returns the matching transactions of all coordinators, sorted by transactional ID. */
  listTransactions(filter: TransactionFilter & CallLimits = {}): Promise<TransactionListing[]> {
    return this.#one('cannot list transactions', filter, 'listTransactions', filter);
  }

  /** Returns the state, producer and partitions of the transaction of each transactional ID. */
  describeTransactions<Ids extends OneOrMany<string>>(
    transactionalIds: Ids,
    options: CallLimits = {},
  ): Promise<ResultFor<Ids, TransactionDescription>> {
    return this.#each('cannot describe transaction', transactionalIds, options, 'describeTransactions');
  }

  /** Returns the producers that have written to partitions recently, and where their open transactions start. */
  describeProducers<Partitions extends OneOrMany<TopicPartition>>(
    partitions: Partitions,
    options: { readonly brokerId?: number | undefined } & CallLimits = {},
  ): Promise<ResultFor<Partitions, PartitionProducers>> {
    return this.#each('cannot describe the producers of', partitions, options, 'describeProducers');
  }

  /** Aborts the open transactions of transactional IDs. Their producers can't write any more. */
  fenceProducers<Ids extends OneOrMany<string>>(
    transactionalIds: Ids,
    options: CallLimits = {},
  ): Promise<ResultFor<Ids, FencedProducer>> {
    return this.#each('cannot fence producer', transactionalIds, options, 'fenceProducers');
  }

  /**
   * Aborts a hanging transaction: a transaction that is still open in one partition although its coordinator no longer
   * knows it.
   */
  abortTransaction(transaction: HangingTransaction, options: CallLimits = {}): Promise<void> {
    return this.#one('cannot abort the transaction', options, 'abortTransaction', transaction);
  }

  // Security

  /** Returns the ACLs that match the filter. Without a filter, returns all ACLs. */
  describeAcls(filter: AclFilter & CallLimits = {}): Promise<AclBinding[]> {
    return this.#one('cannot describe ACLs', filter, 'describeAcls', filter);
  }

  /** Creates ACLs. They take effect only in clusters that have an authorizer. */
  async createAcls(acls: OneOrMany<Acl>, options: CallLimits = {}): Promise<void> {
    checkFields('createAcls', options, acls);
    await this.#each('cannot create the ACL', acls, options, 'createAcls');
  }

  /** Deletes all ACLs that match one of the filters, and returns them. */
  async deleteAcls(filters: OneOrMany<AclFilter>, options: CallLimits = {}): Promise<AclBinding[]> {
    checkFields('deleteAcls', options, filters);
    return (await this.#each('cannot delete ACLs', listOf(filters), options, 'deleteAcls')).flat();
  }

  /**
   * Returns the SCRAM mechanisms and iteration counts of the given users. Without `users`, describes every user who has
   * credentials.
   */
  async describeScramCredentials(users?: OneOrMany<string>, options: CallLimits = {}): Promise<ScramUser[]> {
    const what = 'cannot describe the credentials of';
    return resultsOf(what, await this.#one(what, options, 'describeScramCredentials', listOrAll(users)));
  }

  /** Sets or deletes the SCRAM passwords of users. */
  async alterScramCredentials(changes: OneOrMany<ScramChange>, options: CallLimits = {}): Promise<void> {
    await this.#each('cannot change the credentials of', changes, options, 'alterScramCredentials');
  }

  /**
   * Creates a delegation token, which lets other clients authenticate as the token's owner; see `DelegationTokenAuth`.
   */
  async createDelegationToken(options: NewDelegationToken & CallLimits = {}): Promise<DelegationToken> {
    checkFields('createDelegationToken', options);
    return await this.#one('cannot create a delegation token', options, 'createDelegationToken', options);
  }

  /**
   * Renews a token for `periodMs` (default: the broker's setting). Returns the new expiry time, in milliseconds since
   * the epoch.
   */
  async renewDelegationToken(
    hmac: Uint8Array,
    options: { readonly periodMs?: number | undefined } & CallLimits = {},
  ): Promise<number> {
    checkFields('changeDelegationToken', options);
    return await this.#one(
      'cannot renew the delegation token',
      options,
      'renewDelegationToken',
      hmac,
      options.periodMs,
    );
  }

  /**
   * Makes a token expire after `periodMs` (default: immediately). Returns the new expiry time, in milliseconds since
   * the epoch.
   */
  async expireDelegationToken(
    hmac: Uint8Array,
    options: { readonly periodMs?: number | undefined } & CallLimits = {},
  ): Promise<number> {
    checkFields('changeDelegationToken', options);
    return await this.#one(
      'cannot expire the delegation token',
      options,
      'expireDelegationToken',
      hmac,
      options.periodMs,
    );
  }

  /**
   * Returns the tokens that this client may describe. If `owners` is given, such as `User:alice`, returns only the
   * tokens of these owners.
   */
  describeDelegationTokens(owners?: OneOrMany<string>, options: CallLimits = {}): Promise<DelegationToken[]> {
    return this.#one('cannot describe delegation tokens', options, 'describeDelegationTokens', listOrAll(owners));
  }

  /** Returns the quotas of the users, client IDs and IP addresses that match the filter. */
  describeQuotas(filter: QuotaFilter & CallLimits = {}): Promise<DescribedQuota[]> {
    return this.#one('cannot describe quotas', filter, 'describeQuotas', filter);
  }

  /** Sets or deletes quotas. With `validateOnly`, the cluster only checks the changes. */
  async alterQuotas(
    changes: OneOrMany<QuotaChange>,
    options: { readonly validateOnly?: boolean | undefined } & CallLimits = {},
  ): Promise<void> {
    checkFields('alterQuotas', options, changes);
    await this.#each('cannot change the quotas of', changes, options, 'alterQuotas');
  }

  // Cluster

  /** Returns the ID of the cluster and its brokers, or its controllers if this client uses `bootstrapControllers`. */
  describeCluster(
    options: DescribeOptions & {
      readonly includeFencedBrokers?: boolean | 'if-supported' | undefined;
    } & CallLimits = {},
  ): Promise<ClusterDescription> {
    return this.#one('cannot describe the cluster', options, 'describeCluster', options);
  }

  /** Removes a broker that has been shut down for good. */
  unregisterBroker(brokerId: number, options: CallLimits = {}): Promise<void> {
    return this.#one(`cannot unregister broker ${brokerId}`, options, 'unregisterBroker', brokerId);
  }

  /**
   * Removes a controller that has been shut down for good, so that it no longer limits the feature levels. It needs
   * `metadata.version` 4.4-IV2, and does not change the voters: call `removeRaftVoter` first.
   */
  unregisterController(controllerId: number, options: CallLimits = {}): Promise<void> {
    return this.#one(`cannot unregister controller ${controllerId}`, options, 'unregisterController', controllerId);
  }

  /** Returns the log directories of brokers, with their free space and the size of each replica. */
  async describeLogDirs<Brokers extends OneOrMany<number>>(
    brokerIds: Brokers,
    options: CallLimits = {},
  ): Promise<ResultFor<Brokers, BrokerLogDirs>> {
    const what = 'cannot describe the log directories of broker';
    return resultFor(brokerIds, resultsOf(what, await this.#one(what, options, 'describeLogDirs', listOf(brokerIds))));
  }

  /** Finds the log directory of each replica, and the directory to which it is being moved. */
  describeReplicaLogDirs<Replicas extends OneOrMany<Replica>>(
    replicas: Replicas,
    options: CallLimits = {},
  ): Promise<ResultFor<Replicas, ReplicaLocation>> {
    return this.#each('cannot find replica', replicas, options, 'describeReplicaLogDirs');
  }

  /** Starts to move replicas to other log directories of their brokers. */
  async alterReplicaLogDirs(moves: OneOrMany<ReplicaMove>, options: CallLimits = {}): Promise<void> {
    await this.#each('cannot move replica', moves, options, 'alterReplicaLogDirs');
  }

  /** Starts to move partitions to other brokers, or cancels such moves. */
  async alterPartitionReassignments(
    reassignments: OneOrMany<Reassignment>,
    options: ReassignmentOptions & CallLimits = {},
  ): Promise<void> {
    checkFields('alterPartitionReassignments', options);
    await this.#each('cannot reassign', reassignments, options, 'alterReassignments');
  }

  /** Returns the reassignments in progress. `partitions` limits the result to these partitions. */
  listPartitionReassignments(
    partitions?: OneOrMany<TopicPartition>,
    options: CallLimits = {},
  ): Promise<OngoingReassignment[]> {
    return this.#one('cannot list reassignments', options, 'listReassignments', listOrAll(partitions));
  }

  /**
   * Elects leaders for the given partitions, or for all that need an election. It is not an error if a partition
   * already has the right leader.
   */
  async electLeaders(
    type: ElectionType,
    partitions?: OneOrMany<TopicPartition>,
    options: CallLimits = {},
  ): Promise<void> {
    const what = 'cannot elect a leader of';
    resultsOf(what, await this.#one(what, options, 'electLeaders', type, listOrAll(partitions)));
  }

  /**
   * Returns the supported and finalized feature levels, as the node `nodeId` knows them. Without `nodeId`, any node
   * responds.
   */
  describeFeatures(options: { readonly nodeId?: number | undefined } & CallLimits = {}): Promise<FeatureSet> {
    return this.#one('cannot describe features', options, 'describeFeatures', options);
  }

  /** Changes the levels of features, such as `metadata.version` after an upgrade. */
  async updateFeatures(
    updates: OneOrMany<FeatureUpdate>,
    options: { readonly validateOnly?: boolean | undefined } & CallLimits = {},
  ): Promise<void> {
    checkFields('updateFeatures', options, updates);
    await this.#each('cannot update feature', updates, options, 'updateFeatures');
  }

  /** Returns the leader, voters and observers of the metadata quorum, and how far each has replicated. */
  describeMetadataQuorum(options: CallLimits = {}): Promise<QuorumDescription> {
    return this.#one('cannot describe the quorum', options, 'describeQuorum');
  }

  /** Adds a controller to the voters of the quorum. */
  addRaftVoter(voter: NewVoter, options: CallLimits = {}): Promise<void> {
    return this.#one(`cannot add voter ${voter.nodeId}`, options, 'addVoter', voter);
  }

  /** Removes a controller from the voters of the quorum. */
  removeRaftVoter(voter: Voter, options: CallLimits = {}): Promise<void> {
    return this.#one(`cannot remove voter ${voter.nodeId}`, options, 'removeVoter', voter);
  }

  /**
   * Returns the ID that identifies this client when it pushes metrics to brokers. The ID never changes.
   *
   * @throws ClientError
   * @throws StateError if `metricsPush` is disabled.
   */
  async clientInstanceId({ timeoutMs = this.#timeoutMs, signal }: CallLimits = {}): Promise<string> {
    this.#lifecycle.checkOpen();
    return await this.#context.clientInstanceId({ timeoutMs, signal });
  }

  /** Returns the current metrics of this client. The metric names are the same as in the Java clients. */
  metrics(): ClientMetric[] {
    return this.#context.metrics.read();
  }

  /** Pushes a metric of the application to brokers that request it (KIP-1076). */
  registerMetricForSubscription(metric: ApplicationMetric): void {
    this.#lifecycle.checkOpen();
    this.#context.metrics.register(metric);
  }

  /** Stops pushing a metric. Pass the same object that was registered. */
  unregisterMetricFromSubscription(metric: ApplicationMetric): void {
    this.#context.metrics.unregister(metric);
  }

  /** Closes the connections. Calls in progress fail, and later ones throw a StateError. */
  close(): Promise<void> {
    return this.#lifecycle.close(0, { finish: async () => {}, end: () => this.#context.close() });
  }

  /** Calls `close` at the end of a block with `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /**
   * Runs a call that has an outcome for each item.
   *
   * @throws AdminError if any item has failed.
   */
  async #each<Name extends CallName, Asked extends OneOrMany<ItemOf<Name>>>(
    what: string,
    asked: Asked,
    options: CallLimits & OptionsOf<Name>,
    name: Name,
  ): Promise<ResultFor<Asked, OutcomeOf<Name>>> {
    const args = [listOf(asked), options] as unknown as ArgumentsOf<Name>;
    // `what` is followed by an item's name in the error of that item. If the whole call fails, no name follows.
    const whole = what.replace(/ (of|to|from)$/, '');
    const outcomes = (await this.#one(whole, options, name, ...args)) as Outcomes<OutcomeOf<Name>>;
    return resultFor(asked, resultsOf(what, outcomes));
  }

  /**
   * Runs one call within its time limit.
   *
   * @throws ClientError
   * @throws the signal's abort reason if it aborts.
   */
  async #one<Name extends CallName>(
    what: string,
    limits: CallLimits,
    name: Name,
    ...args: ArgumentsOf<Name>
  ): Promise<ResultOf<Name>> {
    this.#lifecycle.checkOpen();
    const cluster = this.#cluster.limited(limits);
    const timeoutMs = Math.ceil(cluster.remainingMs);
    const call = { what, timeoutMs, signal: limits.signal, clock: this.#context.clock };
    return limited({ ...call, lastError: () => cluster.lastError }, async () =>
      Reflect.apply((await loadRequests())[name], undefined, [cluster, ...args]),
    );
  }
}

function listOf<Item>(items: OneOrMany<Item>): readonly Item[] {
  return Array.isArray(items) ? items : [items as Item];
}

/** Wraps a single item in a list. Undefined stays undefined, because it stands for all items. */
function listOrAll<Item>(items: OneOrMany<Item> | undefined): readonly Item[] | undefined {
  return items === undefined ? undefined : listOf(items);
}

const queryOf = (group: string | GroupOffsetsQuery): GroupOffsetsQuery =>
  typeof group === 'string' ? { groupId: group } : group;

function resultFor<Asked, Result>(asked: Asked, results: Result[]): ResultFor<Asked, Result> {
  return (Array.isArray(asked) ? results : results[0]) as ResultFor<Asked, Result>;
}
