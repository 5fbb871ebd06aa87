/**
 * Administers a cluster: every call of Java's interface `Admin`.
 *
 * Calls about several things take one of them or a list. One resolves with one result, a list with a list. If some fail, the call rejects with an
 * `AdminError` that tells which; the changes of the others have taken effect.
 */
import { type CallLimits, limited } from '../cluster/call-limits.ts';
import type { ClientContext } from '../cluster/client-context.ts';
import { ClientLife } from '../cluster/client-life.ts';
import type { TopicPartition } from '../core/consumer/assignment.ts';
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
import type { BrokerLogDirs, Replica, ReplicaLocation, ReplicaMove } from './log-dirs.ts';
import type { DeletedRecords, DeletionPoint, IsolationOptions, ListedOffset, OffsetQuery } from './log-offsets.ts';
import type { Outcomes } from './outcomes.ts';
import type { NewVoter, QuorumDescription, Voter } from './quorum.ts';
import type { DescribedQuota, QuotaChange, QuotaFilter } from './quotas.ts';
import type { ElectionType, OngoingReassignment, Reassignment, ReassignmentOptions } from './reassignments.ts';
import type { QuotaOptions } from './routes.ts';
import type { ScramChange, ScramUser } from './scram-credentials.ts';
import type { ListedShareGroupOffsets, ShareGroupDescription } from './share-groups.ts';
import type { StreamsGroupDescription } from './streams-groups.ts';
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
/** Loads them with the first call, because applications that only read and write records never need them. */
const loadRequests = (): Promise<Requests> => import('./index.ts');

export type OneOrMany<Item> = Item | readonly Item[];
/** One result for one item, and a list for a list. */
export type ResultFor<Asked, Result> = Asked extends readonly unknown[] ? Result[] : Result;

export interface AdminConfig {
  /** How long a call may take, with all retries. */
  readonly timeoutMs: number;
  readonly usesControllers: boolean;
}

export class Admin implements AsyncDisposable {
  readonly #context: ClientContext;
  readonly #life: ClientLife;
  readonly #cluster: AdminCluster;
  readonly #timeoutMs: number;

  /** Use `Kafka.admin()` instead. */
  constructor(context: ClientContext, config: AdminConfig) {
    const { cluster, settings } = context;
    this.#context = context;
    this.#life = new ClientLife('admin client', context.clock);
    // Otherwise, metadata requests would include every topic that was ever named.
    cluster.topicMaxIdleMs = settings.metadataMaxAgeMs;
    this.#cluster = new AdminCluster({ cluster, ...config });
    this.#timeoutMs = config.timeoutMs;
  }

  // Topics

  createTopics<Topics extends OneOrMany<NewTopic>>(
    topics: Topics,
    options: ChangeOptions & CallLimits = {},
  ): Promise<ResultFor<Topics, CreatedTopic>> {
    return this.#each('cannot create topic', topics, options, ({ createTopics }) => createTopics);
  }

  /**
   * Describes the topic, and creates it first if it is missing, as services do with the topics that hold their state. An existing topic is not changed.
   * Default of `replicationFactor`: 3, or the number of brokers if it is lower.
   */
  ensureTopic(topic: NewTopic, options: CallLimits = {}): Promise<TopicDescription> {
    return this.#one(`cannot open topic ${topic.name}`, options, ({ ensureTopic }, cluster) =>
      ensureTopic(cluster, topic),
    );
  }

  async deleteTopics(topics: OneOrMany<TopicReference>, options: QuotaOptions & CallLimits = {}): Promise<void> {
    await this.#each('cannot delete topic', topics, options, ({ deleteTopics }) => deleteTopics);
  }

  /** Returns the topics that the principal may describe, without internal ones such as `__consumer_offsets`. */
  listTopics(options: { readonly includeInternal?: boolean | undefined } & CallLimits = {}): Promise<TopicListing[]> {
    return this.#one('cannot list topics', options, ({ listTopics }, cluster) => listTopics(cluster, options));
  }

  describeTopics<Topics extends OneOrMany<TopicReference>>(
    topics: Topics,
    options: DescribeOptions & CallLimits = {},
  ): Promise<ResultFor<Topics, TopicDescription>> {
    return this.#each('cannot describe topic', topics, options, ({ describeTopics }) => describeTopics);
  }

  /** Adds partitions to topics. Records with keys may go to other partitions than before. */
  async createPartitions(topics: OneOrMany<NewPartitions>, options: ChangeOptions & CallLimits = {}): Promise<void> {
    await this.#each('cannot add partitions to', topics, options, ({ createPartitions }) => createPartitions);
  }

  /** Looks up the ends of partitions, or the offsets of times. */
  listOffsets<Partitions extends OneOrMany<OffsetQuery>>(
    partitions: Partitions,
    options: IsolationOptions & CallLimits = {},
  ): Promise<ResultFor<Partitions, ListedOffset>> {
    return this.#each('cannot look up an offset of', partitions, options, ({ listOffsets }) => listOffsets);
  }

  /** Deletes the records before an offset. */
  deleteRecords<Partitions extends OneOrMany<DeletionPoint>>(
    partitions: Partitions,
    options: CallLimits = {},
  ): Promise<ResultFor<Partitions, DeletedRecords>> {
    return this.#each('cannot delete records of', partitions, options, ({ deleteRecords }) => deleteRecords);
  }

  // Configurations

  describeConfigs<Resources extends OneOrMany<ConfigQuery>>(
    resources: Resources,
    options: DescribeConfigsOptions & CallLimits = {},
  ): Promise<ResultFor<Resources, DescribedResource>> {
    return this.#each(
      'cannot describe the configurations of',
      resources,
      options,
      ({ describeConfigs }) => describeConfigs,
    );
  }

  /** Changes some configurations of resources, and keeps the others. */
  async alterConfigs(
    changes: OneOrMany<ConfigChange>,
    options: { readonly validateOnly?: boolean | undefined } & CallLimits = {},
  ): Promise<void> {
    await this.#each('cannot change the configurations of', changes, options, ({ alterConfigs }) => alterConfigs);
  }

  /** Returns the groups, subscriptions to client metrics and other resources that have configurations. */
  listConfigResources(types: OneOrMany<ConfigType> = [], options: CallLimits = {}): Promise<ConfigResource[]> {
    return this.#one('cannot list resources', options, ({ listConfigResources }, cluster) =>
      listConfigResources(cluster, listOf(types)),
    );
  }

  // Groups

  listGroups(filter: GroupFilter & CallLimits = {}): Promise<GroupListing[]> {
    return this.#one('cannot list groups', filter, ({ listGroups }, cluster) => listGroups(cluster, filter));
  }

  /** Describes groups of consumers, of both protocols. */
  describeConsumerGroups<Groups extends OneOrMany<string>>(
    groupIds: Groups,
    options: DescribeOptions & CallLimits = {},
  ): Promise<ResultFor<Groups, ConsumerGroupDescription>> {
    return this.#each(
      'cannot describe group',
      groupIds,
      options,
      ({ describeConsumerGroups }) => describeConsumerGroups,
    );
  }

  /** Describes groups of the classic protocol, whose members may be consumers, workers of Kafka Connect or others. */
  describeClassicGroups<Groups extends OneOrMany<string>>(
    groupIds: Groups,
    options: DescribeOptions & CallLimits = {},
  ): Promise<ResultFor<Groups, ClassicGroupDescription>> {
    return this.#each('cannot describe group', groupIds, options, ({ describeClassicGroups }) => describeClassicGroups);
  }

  describeShareGroups<Groups extends OneOrMany<string>>(
    groupIds: Groups,
    options: DescribeOptions & CallLimits = {},
  ): Promise<ResultFor<Groups, ShareGroupDescription>> {
    return this.#each('cannot describe group', groupIds, options, ({ describeShareGroups }) => describeShareGroups);
  }

  describeStreamsGroups<Groups extends OneOrMany<string>>(
    groupIds: Groups,
    options: DescribeOptions & CallLimits = {},
  ): Promise<ResultFor<Groups, StreamsGroupDescription>> {
    return this.#each('cannot describe group', groupIds, options, ({ describeStreamsGroups }) => describeStreamsGroups);
  }

  /** Deletes groups of any type, with their offsets. They must not have members. */
  async deleteGroups(groupIds: OneOrMany<string>, options: CallLimits = {}): Promise<void> {
    await this.#each('cannot delete group', groupIds, options, ({ deleteGroups }) => deleteGroups);
  }

  /** Removes members of a consumer group. Dynamic members join again. */
  async removeGroupMembers(groupId: string, options: MemberRemoval & CallLimits = {}): Promise<void> {
    const what = `cannot remove a member of group ${groupId}`;
    resultsOf(
      what,
      await this.#one(what, options, ({ removeMembers }, cluster) => removeMembers(cluster, groupId, options)),
    );
  }

  /** Returns the committed offsets of consumer groups and streams groups. */
  listGroupOffsets<Groups extends OneOrMany<string | GroupOffsetsQuery>>(
    groups: Groups,
    options: { readonly requireStable?: boolean | undefined } & CallLimits = {},
  ): Promise<ResultFor<Groups, ListedGroupOffsets>> {
    return this.#each(
      'cannot list the offsets of group',
      groups,
      options,
      ({ listGroupOffsets }) =>
        (cluster, those) =>
          listGroupOffsets(cluster, those.map(queryOf), options),
    );
  }

  /** Commits offsets for a consumer group or streams group without members. */
  async alterGroupOffsets(
    groupId: string,
    offsets: OneOrMany<OffsetToCommit>,
    options: CallLimits = {},
  ): Promise<void> {
    await this.#each(
      `cannot change the offset of group ${groupId} in`,
      offsets,
      options,
      ({ alterGroupOffsets }) =>
        (cluster, those) =>
          alterGroupOffsets(cluster, groupId, those),
    );
  }

  /** Deletes offsets of a consumer group or streams group that is not subscribed to the topics. */
  async deleteGroupOffsets(
    groupId: string,
    partitions: OneOrMany<TopicPartition>,
    options: CallLimits = {},
  ): Promise<void> {
    await this.#each(
      `cannot delete the offset of group ${groupId} in`,
      partitions,
      options,
      ({ deleteGroupOffsets }) =>
        (cluster, those) =>
          deleteGroupOffsets(cluster, groupId, those),
    );
  }

  listShareGroupOffsets<Groups extends OneOrMany<string | GroupOffsetsQuery>>(
    groups: Groups,
    options: CallLimits = {},
  ): Promise<ResultFor<Groups, ListedShareGroupOffsets>> {
    return this.#each(
      'cannot list the offsets of group',
      groups,
      options,
      ({ listShareGroupOffsets }) =>
        (cluster, those) =>
          listShareGroupOffsets(cluster, those.map(queryOf)),
    );
  }

  /** Sets where a share group without members continues. */
  async alterShareGroupOffsets(
    groupId: string,
    offsets: OneOrMany<TopicPartition & { readonly offset: number }>,
    options: CallLimits = {},
  ): Promise<void> {
    await this.#each(
      `cannot change the offset of group ${groupId} in`,
      offsets,
      options,
      ({ alterShareGroupOffsets }) =>
        (cluster, those) =>
          alterShareGroupOffsets(cluster, groupId, those),
    );
  }

  async deleteShareGroupOffsets(groupId: string, topics: OneOrMany<string>, options: CallLimits = {}): Promise<void> {
    await this.#each(
      `cannot delete the offsets of group ${groupId} in`,
      topics,
      options,
      ({ deleteShareGroupOffsets }) =>
        (cluster, those) =>
          deleteShareGroupOffsets(cluster, groupId, those),
    );
  }

  // Transactions

  listTransactions(filter: TransactionFilter & CallLimits = {}): Promise<TransactionListing[]> {
    return this.#one('cannot list transactions', filter, ({ listTransactions }, cluster) =>
      listTransactions(cluster, filter),
    );
  }

  describeTransactions<Ids extends OneOrMany<string>>(
    transactionalIds: Ids,
    options: CallLimits = {},
  ): Promise<ResultFor<Ids, TransactionDescription>> {
    return this.#each(
      'cannot describe transaction',
      transactionalIds,
      options,
      ({ describeTransactions }) => describeTransactions,
    );
  }

  /** Returns the producers that have written to partitions recently, and where their open transactions start. */
  describeProducers<Partitions extends OneOrMany<TopicPartition>>(
    partitions: Partitions,
    options: { readonly brokerId?: number | undefined } & CallLimits = {},
  ): Promise<ResultFor<Partitions, PartitionProducers>> {
    return this.#each(
      'cannot describe the producers of',
      partitions,
      options,
      ({ describeProducers }) => describeProducers,
    );
  }

  /** Aborts the open transactions of transactional IDs. Their producers can't write any more. */
  fenceProducers<Ids extends OneOrMany<string>>(
    transactionalIds: Ids,
    options: CallLimits = {},
  ): Promise<ResultFor<Ids, FencedProducer>> {
    return this.#each('cannot fence producer', transactionalIds, options, ({ fenceProducers }) => fenceProducers);
  }

  /** Aborts a transaction in one partition, though its coordinator does not know it any more. */
  abortTransaction(transaction: HangingTransaction, options: CallLimits = {}): Promise<void> {
    return this.#one('cannot abort the transaction', options, ({ abortTransaction }, cluster) =>
      abortTransaction(cluster, transaction),
    );
  }

  // Security

  describeAcls(filter: AclFilter & CallLimits = {}): Promise<AclBinding[]> {
    return this.#one('cannot describe ACLs', filter, ({ describeAcls }, cluster) => describeAcls(cluster, filter));
  }

  async createAcls(acls: OneOrMany<Acl>, options: CallLimits = {}): Promise<void> {
    await this.#each('cannot create the ACL', acls, options, ({ createAcls }) => createAcls);
  }

  /** Deletes all ACLs that match one of the filters, and returns them. */
  async deleteAcls(filters: OneOrMany<AclFilter>, options: CallLimits = {}): Promise<AclBinding[]> {
    return (await this.#each('cannot delete ACLs', listOf(filters), options, ({ deleteAcls }) => deleteAcls)).flat();
  }

  /** Without `users`, returns all that have credentials. */
  async describeScramCredentials(users?: OneOrMany<string>, options: CallLimits = {}): Promise<ScramUser[]> {
    const what = 'cannot describe the credentials of';
    const wanted = users === undefined ? undefined : listOf(users);
    return resultsOf(
      what,
      await this.#one(what, options, ({ describeScramCredentials }, cluster) =>
        describeScramCredentials(cluster, wanted),
      ),
    );
  }

  async alterScramCredentials(changes: OneOrMany<ScramChange>, options: CallLimits = {}): Promise<void> {
    await this.#each(
      'cannot change the credentials of',
      changes,
      options,
      ({ alterScramCredentials }) => alterScramCredentials,
    );
  }

  createDelegationToken(options: NewDelegationToken & CallLimits = {}): Promise<DelegationToken> {
    return this.#one('cannot create a delegation token', options, ({ createDelegationToken }, cluster) =>
      createDelegationToken(cluster, options),
    );
  }

  /** Returns when the token expires now, in milliseconds since the epoch. Default of `periodMs`: that of the broker. */
  renewDelegationToken(
    hmac: Uint8Array,
    options: { readonly periodMs?: number | undefined } & CallLimits = {},
  ): Promise<number> {
    return this.#one('cannot renew the delegation token', options, ({ renewDelegationToken }, cluster) =>
      renewDelegationToken(cluster, hmac, options.periodMs),
    );
  }

  /** Returns when the token expires now, in milliseconds since the epoch. Default of `periodMs`: the token ends immediately. */
  expireDelegationToken(
    hmac: Uint8Array,
    options: { readonly periodMs?: number | undefined } & CallLimits = {},
  ): Promise<number> {
    return this.#one('cannot expire the delegation token', options, ({ expireDelegationToken }, cluster) =>
      expireDelegationToken(cluster, hmac, options.periodMs),
    );
  }

  /** Returns the tokens that this client may describe. Owners have the form `User:alice`; default: all. */
  describeDelegationTokens(owners?: OneOrMany<string>, options: CallLimits = {}): Promise<DelegationToken[]> {
    return this.#one('cannot describe delegation tokens', options, ({ describeDelegationTokens }, cluster) =>
      describeDelegationTokens(cluster, owners === undefined ? undefined : listOf(owners)),
    );
  }

  describeQuotas(filter: QuotaFilter & CallLimits = {}): Promise<DescribedQuota[]> {
    return this.#one('cannot describe quotas', filter, ({ describeQuotas }, cluster) =>
      describeQuotas(cluster, filter),
    );
  }

  async alterQuotas(
    changes: OneOrMany<QuotaChange>,
    options: { readonly validateOnly?: boolean | undefined } & CallLimits = {},
  ): Promise<void> {
    await this.#each('cannot change the quotas of', changes, options, ({ alterQuotas }) => alterQuotas);
  }

  // Cluster

  describeCluster(
    options: DescribeOptions & { readonly includeFencedBrokers?: boolean | undefined } & CallLimits = {},
  ): Promise<ClusterDescription> {
    return this.#one('cannot describe the cluster', options, ({ describeCluster }, cluster) =>
      describeCluster(cluster, options),
    );
  }

  /** Removes a broker that has been shut down for good. */
  unregisterBroker(brokerId: number, options: CallLimits = {}): Promise<void> {
    return this.#one(`cannot unregister broker ${brokerId}`, options, ({ unregisterBroker }, cluster) =>
      unregisterBroker(cluster, brokerId),
    );
  }

  describeLogDirs<Brokers extends OneOrMany<number>>(
    brokerIds: Brokers,
    options: CallLimits = {},
  ): Promise<ResultFor<Brokers, BrokerLogDirs>> {
    return this.#each(
      'cannot describe the log directories of broker',
      brokerIds,
      options,
      ({ describeLogDirs }) =>
        (cluster, those) =>
          describeLogDirs(cluster, those),
    );
  }

  describeReplicaLogDirs<Replicas extends OneOrMany<Replica>>(
    replicas: Replicas,
    options: CallLimits = {},
  ): Promise<ResultFor<Replicas, ReplicaLocation>> {
    return this.#each('cannot find replica', replicas, options, ({ describeReplicaLogDirs }) => describeReplicaLogDirs);
  }

  /** Starts to move replicas to other log directories of their brokers. */
  async alterReplicaLogDirs(moves: OneOrMany<ReplicaMove>, options: CallLimits = {}): Promise<void> {
    await this.#each('cannot move replica', moves, options, ({ alterReplicaLogDirs }) => alterReplicaLogDirs);
  }

  /** Starts to move partitions to other brokers, or cancels that. */
  async alterPartitionReassignments(
    reassignments: OneOrMany<Reassignment>,
    options: ReassignmentOptions & CallLimits = {},
  ): Promise<void> {
    await this.#each('cannot reassign', reassignments, options, ({ alterReassignments }) => alterReassignments);
  }

  listPartitionReassignments(
    partitions?: OneOrMany<TopicPartition>,
    options: CallLimits = {},
  ): Promise<OngoingReassignment[]> {
    return this.#one('cannot list reassignments', options, ({ listReassignments }, cluster) =>
      listReassignments(cluster, partitions === undefined ? undefined : listOf(partitions)),
    );
  }

  /** Default: all partitions that need an election. Partitions that have the right leader already are no error. */
  async electLeaders(
    type: ElectionType,
    partitions?: OneOrMany<TopicPartition>,
    options: CallLimits = {},
  ): Promise<void> {
    const what = 'cannot elect a leader of';
    const wanted = partitions === undefined ? undefined : listOf(partitions);
    resultsOf(what, await this.#one(what, options, ({ electLeaders }, cluster) => electLeaders(cluster, type, wanted)));
  }

  /** Describes the features as one node knows them. Default: any node. */
  describeFeatures(options: { readonly nodeId?: number | undefined } & CallLimits = {}): Promise<FeatureSet> {
    return this.#one('cannot describe features', options, ({ describeFeatures }, cluster) =>
      describeFeatures(cluster, options),
    );
  }

  /** Changes the levels of features, such as `metadata.version` after an upgrade. */
  async updateFeatures(
    updates: OneOrMany<FeatureUpdate>,
    options: { readonly validateOnly?: boolean | undefined } & CallLimits = {},
  ): Promise<void> {
    await this.#each('cannot update feature', updates, options, ({ updateFeatures }) => updateFeatures);
  }

  describeMetadataQuorum(options: CallLimits = {}): Promise<QuorumDescription> {
    return this.#one('cannot describe the quorum', options, ({ describeQuorum }, cluster) => describeQuorum(cluster));
  }

  /** Adds a controller to the voters of the quorum. */
  addRaftVoter(voter: NewVoter, options: CallLimits = {}): Promise<void> {
    return this.#one(`cannot add voter ${voter.nodeId}`, options, ({ addVoter }, cluster) => addVoter(cluster, voter));
  }

  removeRaftVoter(voter: Voter, options: CallLimits = {}): Promise<void> {
    return this.#one(`cannot remove voter ${voter.nodeId}`, options, ({ removeVoter }, cluster) =>
      removeVoter(cluster, voter),
    );
  }

  /**
   * Returns the ID by which the brokers know the metrics of this client. It never changes. Errors: ClientError; StateError without `metricsPush`.
   */
  async clientInstanceId({ timeoutMs = this.#timeoutMs, signal }: CallLimits = {}): Promise<string> {
    this.#life.checkOpen();
    return await this.#context.clientInstanceId({ timeoutMs, signal });
  }

  /** The current metrics of this client, with the names of Java's clients. */
  metrics(): ClientMetric[] {
    return this.#context.metrics.read();
  }

  /** Pushes a metric of the application to brokers that request it (KIP-1076). */
  registerMetricForSubscription(metric: ApplicationMetric): void {
    this.#life.checkOpen();
    this.#context.metrics.register(metric);
  }

  /** Takes the object that was registered. */
  unregisterMetricFromSubscription(metric: ApplicationMetric): void {
    this.#context.metrics.unregister(metric);
  }

  /** Closes the connections. Calls in progress fail, and later ones throw a StateError. */
  close(): Promise<void> {
    return this.#life.close(0, { finish: async () => {}, end: () => this.#context.close() });
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #each<Item, Asked extends OneOrMany<Item>, Options extends CallLimits, Result>(
    what: string,
    asked: Asked & OneOrMany<Item>,
    options: Options,
    choose: (
      requests: Requests,
    ) => (cluster: AdminCluster, items: readonly Item[], options: Options) => Promise<Outcomes<Result>>,
  ): Promise<ResultFor<Asked, Result>> {
    const outcomes = await this.#one(what, options, (requests, cluster) =>
      choose(requests)(cluster, listOf<Item>(asked), options),
    );
    const results = resultsOf(what, outcomes);
    return (Array.isArray(asked) ? results : results[0]) as ResultFor<Asked, Result>;
  }

  /** Errors: `ClientError`; the reason of the signal. */
  async #one<Result>(
    what: string,
    limits: CallLimits,
    request: (requests: Requests, cluster: AdminCluster) => Promise<Result>,
  ): Promise<Result> {
    this.#life.checkOpen();
    const cluster = this.#cluster.limited(limits);
    const timeoutMs = Math.ceil(cluster.remainingMs);
    const call = { what, timeoutMs, signal: limits.signal, clock: this.#context.clock };
    return limited({ ...call, lastError: () => cluster.lastError }, async () => request(await loadRequests(), cluster));
  }
}

function listOf<Item>(items: OneOrMany<Item>): readonly Item[] {
  return Array.isArray(items) ? items : [items as Item];
}

const queryOf = (group: string | GroupOffsetsQuery): GroupOffsetsQuery =>
  typeof group === 'string' ? { groupId: group } : group;
