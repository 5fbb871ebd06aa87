/** Lists the handlers of the APIs that a broker listener serves. */
import type { DynamicBrokerConfig } from '@skarab/config';
import { BatchInspector } from '@skarab/log';
import { tokenHmac } from '@skarab/metadata';
import type { Authorizer } from '@skarab/security';
import { createGroupConfigs } from '../coordinator/group-configs.ts';
import type { AnyApiHandler } from '../dispatch/api-handler.ts';
import type { ServedApis } from '../dispatch/served-apis.ts';
import type { FetchSessionCache } from '../fetch/fetch-session-cache.ts';
import { produceHandler } from '../handlers/00-produce.ts';
import { fetchHandler } from '../handlers/01-fetch.ts';
import { listOffsetsHandler } from '../handlers/02-list-offsets.ts';
import { metadataHandler } from '../handlers/03-metadata.ts';
import { offsetCommitHandler } from '../handlers/08-offset-commit.ts';
import { offsetFetchHandler } from '../handlers/09-offset-fetch.ts';
import { findCoordinatorHandler } from '../handlers/10-find-coordinator.ts';
import { joinGroupHandler } from '../handlers/11-join-group.ts';
import { heartbeatHandler } from '../handlers/12-heartbeat.ts';
import { leaveGroupHandler } from '../handlers/13-leave-group.ts';
import { syncGroupHandler } from '../handlers/14-sync-group.ts';
import { describeGroupsHandler } from '../handlers/15-describe-groups.ts';
import { listGroupsHandler } from '../handlers/16-list-groups.ts';
import { saslHandshakeHandler } from '../handlers/17-sasl-handshake.ts';
import { apiVersionsHandler } from '../handlers/18-api-versions.ts';
import { createTopicsHandler } from '../handlers/19-create-topics.ts';
import { deleteTopicsHandler } from '../handlers/20-delete-topics.ts';
import { deleteRecordsHandler } from '../handlers/21-delete-records.ts';
import { initProducerIdHandler } from '../handlers/22-init-producer-id.ts';
import { offsetForLeaderEpochHandler } from '../handlers/23-offset-for-leader-epoch.ts';
import { addPartitionsToTxnHandler } from '../handlers/24-add-partitions-to-txn.ts';
import { addOffsetsToTxnHandler } from '../handlers/25-add-offsets-to-txn.ts';
import { endTxnHandler } from '../handlers/26-end-txn.ts';
import { writeTxnMarkersHandler } from '../handlers/27-write-txn-markers.ts';
import { txnOffsetCommitHandler } from '../handlers/28-txn-offset-commit.ts';
import { describeAclsHandler } from '../handlers/29-describe-acls.ts';
import { createAclsHandler } from '../handlers/30-create-acls.ts';
import { deleteAclsHandler } from '../handlers/31-delete-acls.ts';
import { describeConfigsHandler } from '../handlers/32-describe-configs.ts';
import { alterConfigsHandler } from '../handlers/33-alter-configs.ts';
import { alterReplicaLogDirsHandler } from '../handlers/34-alter-replica-log-dirs.ts';
import { describeLogDirsHandler } from '../handlers/35-describe-log-dirs.ts';
import { saslAuthenticateHandler } from '../handlers/36-sasl-authenticate.ts';
import { createPartitionsHandler } from '../handlers/37-create-partitions.ts';
import { createDelegationTokenHandler } from '../handlers/38-create-delegation-token.ts';
import { renewDelegationTokenHandler } from '../handlers/39-renew-delegation-token.ts';
import { expireDelegationTokenHandler } from '../handlers/40-expire-delegation-token.ts';
import { describeDelegationTokenHandler } from '../handlers/41-describe-delegation-token.ts';
import { deleteGroupsHandler } from '../handlers/42-delete-groups.ts';
import { electLeadersHandler } from '../handlers/43-elect-leaders.ts';
import { incrementalAlterConfigsHandler } from '../handlers/44-incremental-alter-configs.ts';
import { alterPartitionReassignmentsHandler } from '../handlers/45-alter-partition-reassignments.ts';
import { listPartitionReassignmentsHandler } from '../handlers/46-list-partition-reassignments.ts';
import { offsetDeleteHandler } from '../handlers/47-offset-delete.ts';
import { describeClientQuotasHandler } from '../handlers/48-describe-client-quotas.ts';
import { alterClientQuotasHandler } from '../handlers/49-alter-client-quotas.ts';
import { describeUserScramCredentialsHandler } from '../handlers/50-describe-user-scram-credentials.ts';
import { alterUserScramCredentialsHandler } from '../handlers/51-alter-user-scram-credentials.ts';
import { describeQuorumHandler } from '../handlers/55-describe-quorum.ts';
import { updateFeaturesHandler } from '../handlers/57-update-features.ts';
import { describeClusterHandler } from '../handlers/60-describe-cluster.ts';
import { describeProducersHandler } from '../handlers/61-describe-producers.ts';
import { unregisterBrokerHandler } from '../handlers/64-unregister-broker.ts';
import { describeTransactionsHandler } from '../handlers/65-describe-transactions.ts';
import { listTransactionsHandler } from '../handlers/66-list-transactions.ts';
import { consumerGroupHeartbeatHandler } from '../handlers/68-consumer-group-heartbeat.ts';
import { consumerGroupDescribeHandler } from '../handlers/69-consumer-group-describe.ts';
import { getTelemetrySubscriptionsHandler } from '../handlers/71-get-telemetry-subscriptions.ts';
import { pushTelemetryHandler } from '../handlers/72-push-telemetry.ts';
import { listConfigResourcesHandler } from '../handlers/74-list-config-resources.ts';
import { describeTopicPartitionsHandler } from '../handlers/75-describe-topic-partitions.ts';
import { shareGroupHeartbeatHandler } from '../handlers/76-share-group-heartbeat.ts';
import { shareGroupDescribeHandler } from '../handlers/77-share-group-describe.ts';
import { shareFetchHandler } from '../handlers/78-share-fetch.ts';
import { shareAcknowledgeHandler } from '../handlers/79-share-acknowledge.ts';
import { addRaftVoterHandler } from '../handlers/80-add-raft-voter.ts';
import { removeRaftVoterHandler } from '../handlers/81-remove-raft-voter.ts';
import { initializeShareGroupStateHandler } from '../handlers/83-initialize-share-group-state.ts';
import { readShareGroupStateHandler } from '../handlers/84-read-share-group-state.ts';
import { writeShareGroupStateHandler } from '../handlers/85-write-share-group-state.ts';
import { deleteShareGroupStateHandler } from '../handlers/86-delete-share-group-state.ts';
import { readShareGroupStateSummaryHandler } from '../handlers/87-read-share-group-state-summary.ts';
import { streamsGroupHeartbeatHandler } from '../handlers/88-streams-group-heartbeat.ts';
import { streamsGroupDescribeHandler } from '../handlers/89-streams-group-describe.ts';
import { describeShareGroupOffsetsHandler } from '../handlers/90-describe-share-group-offsets.ts';
import { alterShareGroupOffsetsHandler } from '../handlers/91-alter-share-group-offsets.ts';
import { deleteShareGroupOffsetsHandler } from '../handlers/92-delete-share-group-offsets.ts';
import { streamsDescriptionUpdateHandler } from '../handlers/93-streams-group-topology-description-update.ts';
import { unregisterControllerHandler } from '../handlers/94-unregister-controller.ts';
import { cacheTopicsView } from '../metadata/cache-topics-view.ts';
import { featureVersions } from '../metadata/feature-versions.ts';
import type { StreamsTopicCreation } from '../metadata/streams-topic-creation.ts';
import { loadCounters } from '../metrics/load-counters.ts';
import type { ClientQuotas } from '../quota/client-quotas.ts';
import { discardQuarantined, listQuarantined } from '../repair/quarantined-files.ts';
import { createReplicaSelector } from '../replica/replica-selector.ts';
import type { BrokerOptions, CoordinatorDependencies } from './broker-stages.ts';

interface BrokerHandlerDependencies extends BrokerOptions, CoordinatorDependencies {
  readonly sessions: FetchSessionCache;
  readonly quotas: ClientQuotas;
  readonly authorizer: Authorizer;
  readonly streamsTopicCreation: StreamsTopicCreation;
  /** The table in which the caller registers the handlers. */
  readonly apis: ServedApis;
}

// biome-ignore lint/complexity/noExcessiveLinesPerFunction: it is a list with one entry for each API
export function brokerHandlers(deps: BrokerHandlerDependencies): AnyApiHandler[] {
  const { clusterId, config, metadata, purgatory, sessions, logs, controller, autoTopicCreation, clock } = deps;
  const { quotas, clientMetrics, replication } = deps;
  const { replicas, mover } = replication;
  const { nodeId } = config.current;
  const logLevels = deps.logger.levels;
  const { groups, transactions, markers, verification } = deps.coordinators;
  const { shares, shareConsumers, sharePersister, endOffsets } = deps.coordinators;
  const partitionForGroup = (group: string): number => groups.partitionFor(group);
  const topics = cacheTopicsView(metadata);
  const stored = (name: string): ReadonlyMap<string, string> =>
    name === '' ? config.clusterConfigs : config.brokerConfigs;
  const isCordonedDirectory = (directory: string): boolean => isCordoned(config, directory);

  const isConsumerProtocolEnabled = (): boolean =>
    config.current.get('group.coordinator.rebalance.protocols').includes('consumer') &&
    (metadata.image.features.finalizedVersions.get('group.version') ?? 0) >= 1;

  const isStreamsProtocolEnabled = (): boolean =>
    config.current.get('group.coordinator.rebalance.protocols').includes('streams') &&
    (metadata.image.features.finalizedVersions.get('streams.version') ?? 0) >= 1;
  const inspector = new BatchInspector(clock, deps.threads?.inspectors);
  const alterations = { nodeId, broker: config, stored };

  return [
    produceHandler({ metadata, replicas, purgatory, verification, quotas, inspector, clock }),
    fetchHandler({
      metadata,
      replicas,
      purgatory,
      sessions,
      clock,
      nodeId,
      quota: replication.quotas.leader,
      quotas,
      selectReplica: createReplicaSelector(config.current.get('replica.selector.class')),
      maxBytes: () => config.current.get('fetch.max.bytes'),
      remoteWaitMs: () => config.current.get('remote.fetch.max.wait.ms'),
    }),
    listOffsetsHandler({
      metadata,
      replicas,
      inspector,
      clock,
      remoteTimeoutMs: () => config.current.get('remote.list.offsets.request.timeout.ms'),
    }),
    metadataHandler({ clusterId, metadata, autoTopicCreation }),
    offsetCommitHandler(groups, topics),
    offsetFetchHandler(groups, topics),
    findCoordinatorHandler({
      metadata,
      autoTopicCreation,
      partitionForGroup,
      partitionForTransaction: (transactionalId) => transactions.partitionFor(transactionalId),
      partitionForShare: (key) => shares.partitionFor(key),
    }),
    joinGroupHandler(groups),
    heartbeatHandler(groups),
    leaveGroupHandler(groups),
    syncGroupHandler(groups),
    describeGroupsHandler(groups),
    listGroupsHandler(groups),
    saslHandshakeHandler,
    saslAuthenticateHandler,
    apiVersionsHandler({
      identity: { clusterId, nodeId },
      advertised: () => deps.apis.advertised(),
      ...featureVersions(config.current, () => metadata.image, deps.kraftVersion),
    }),
    createTopicsHandler(controller),
    deleteTopicsHandler(controller),
    deleteRecordsHandler({ logs, metadata, replicas, purgatory }),
    initProducerIdHandler(deps.producerIds, transactions),
    offsetForLeaderEpochHandler(metadata, replicas),
    addPartitionsToTxnHandler({ transactions, metadata }),
    addOffsetsToTxnHandler(transactions, partitionForGroup),
    endTxnHandler(transactions),
    writeTxnMarkersHandler(markers),
    txnOffsetCommitHandler({ groups, partitionFor: partitionForGroup, topics, verification }),
    describeAclsHandler(metadata, deps.authorizer),
    createAclsHandler(controller, deps.authorizer),
    deleteAclsHandler(controller, deps.authorizer),
    describeConfigsHandler({ nodeId, metadata, broker: config, logLevels, clock }),
    alterConfigsHandler(alterations, controller),
    alterReplicaLogDirsHandler({
      logs,
      metadata,
      replicas,
      mover,
      isCordoned: isCordonedDirectory,
      discard: (path) => discardQuarantined(deps, replication, path),
    }),
    describeLogDirsHandler({
      logs,
      replicas,
      isCordoned: isCordonedDirectory,
      counters: loadCounters(deps),
      repairReport: () => ({ replicas: replication.repair.reports(), quarantined: listQuarantined(deps) }),
    }),
    createPartitionsHandler(controller),
    createDelegationTokenHandler(controller),
    renewDelegationTokenHandler(controller),
    expireDelegationTokenHandler(controller),
    describeDelegationTokenHandler(metadata, tokenHmac(config.current.get('delegation.token.secret.key'))),
    deleteGroupsHandler(groups, sharePersister),
    electLeadersHandler(controller),
    incrementalAlterConfigsHandler({ ...alterations, logLevels }, controller),
    alterPartitionReassignmentsHandler(controller),
    listPartitionReassignmentsHandler(controller),
    offsetDeleteHandler(groups, topics),
    describeClientQuotasHandler(metadata),
    alterClientQuotasHandler(controller),
    describeUserScramCredentialsHandler(metadata),
    alterUserScramCredentialsHandler(controller),
    describeQuorumHandler(controller),
    updateFeaturesHandler(controller),
    describeClusterHandler({
      clusterId,
      describes: 'brokers',
      endpoints: (listener, includeFenced) => metadata.endpoints(listener, includeFenced),
      controllerId: () => metadata.anyAliveBrokerId(),
    }),
    describeProducersHandler(metadata, replicas),
    unregisterBrokerHandler(controller),
    unregisterControllerHandler(controller),
    describeTransactionsHandler(transactions),
    listTransactionsHandler(transactions),
    consumerGroupHeartbeatHandler(groups, isConsumerProtocolEnabled),
    consumerGroupDescribeHandler(groups, isConsumerProtocolEnabled),
    streamsGroupHeartbeatHandler({
      groups,
      isEnabled: isStreamsProtocolEnabled,
      topicCreation: deps.streamsTopicCreation,
      heartbeatIntervalMs: (groupId) =>
        createGroupConfigs(config, () => metadata.image).streams(groupId).heartbeatIntervalMs,
    }),
    streamsGroupDescribeHandler(groups, isStreamsProtocolEnabled),
    streamsDescriptionUpdateHandler(groups, isStreamsProtocolEnabled),
    ...(clientMetrics === undefined
      ? []
      : [getTelemetrySubscriptionsHandler(clientMetrics, deps.random), pushTelemetryHandler(clientMetrics)]),
    listConfigResourcesHandler(metadata),
    shareGroupHeartbeatHandler(groups, shareConsumers),
    shareGroupDescribeHandler(groups, shareConsumers),
    shareFetchHandler(shareConsumers, quotas),
    shareAcknowledgeHandler(shareConsumers),
    initializeShareGroupStateHandler(shares),
    readShareGroupStateHandler(shares),
    writeShareGroupStateHandler(shares),
    deleteShareGroupStateHandler(shares),
    readShareGroupStateSummaryHandler(shares),
    describeShareGroupOffsetsHandler({ groups, consumers: shareConsumers, persister: sharePersister, endOffsets }),
    alterShareGroupOffsetsHandler({ groups, consumers: shareConsumers, persister: sharePersister }),
    deleteShareGroupOffsetsHandler({ groups, consumers: shareConsumers, persister: sharePersister }),
    addRaftVoterHandler(controller),
    removeRaftVoterHandler(controller),
    describeTopicPartitionsHandler(metadata, () => config.current.get('max.request.partition.size.limit')),
  ];
}

function isCordoned(config: DynamicBrokerConfig, directory: string): boolean {
  const cordoned = config.current.cordonedLogDirs;
  return cordoned.includes('*') || cordoned.includes(directory);
}
