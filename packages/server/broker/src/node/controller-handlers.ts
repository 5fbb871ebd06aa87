/** Lists the handlers of the APIs that a controller listener serves. Source: kafka.server.ControllerApis. */
import type { Clock, LevelledLogger } from '@skarab/base';
import type { DynamicBrokerConfig } from '@skarab/config';
import { type ControllerApi, type MetadataImage, type MetadataNode, tokenHmac } from '@skarab/metadata';
import type { Authorizer } from '@skarab/security';
import type { BrokerConnections } from '../controller/broker-connections.ts';
import type { AnyApiHandler } from '../dispatch/api-handler.ts';
import type { ServedApis } from '../dispatch/served-apis.ts';
import { saslHandshakeHandler } from '../handlers/17-sasl-handshake.ts';
import { apiVersionsHandler } from '../handlers/18-api-versions.ts';
import { createTopicsHandler } from '../handlers/19-create-topics.ts';
import { deleteTopicsHandler } from '../handlers/20-delete-topics.ts';
import { describeAclsHandler } from '../handlers/29-describe-acls.ts';
import { createAclsHandler } from '../handlers/30-create-acls.ts';
import { deleteAclsHandler } from '../handlers/31-delete-acls.ts';
import { describeConfigsHandler } from '../handlers/32-describe-configs.ts';
import { alterConfigsHandler } from '../handlers/33-alter-configs.ts';
import { saslAuthenticateHandler } from '../handlers/36-sasl-authenticate.ts';
import { createPartitionsHandler } from '../handlers/37-create-partitions.ts';
import { createDelegationTokenHandler } from '../handlers/38-create-delegation-token.ts';
import { renewDelegationTokenHandler } from '../handlers/39-renew-delegation-token.ts';
import { expireDelegationTokenHandler } from '../handlers/40-expire-delegation-token.ts';
import { describeDelegationTokenHandler } from '../handlers/41-describe-delegation-token.ts';
import { electLeadersHandler } from '../handlers/43-elect-leaders.ts';
import { incrementalAlterConfigsHandler } from '../handlers/44-incremental-alter-configs.ts';
import { alterPartitionReassignmentsHandler } from '../handlers/45-alter-partition-reassignments.ts';
import { listPartitionReassignmentsHandler } from '../handlers/46-list-partition-reassignments.ts';
import { alterClientQuotasHandler } from '../handlers/49-alter-client-quotas.ts';
import { describeUserScramCredentialsHandler } from '../handlers/50-describe-user-scram-credentials.ts';
import { alterUserScramCredentialsHandler } from '../handlers/51-alter-user-scram-credentials.ts';
import { describeQuorumHandler } from '../handlers/55-describe-quorum.ts';
import { alterPartitionHandler } from '../handlers/56-alter-partition.ts';
import { updateFeaturesHandler } from '../handlers/57-update-features.ts';
import { envelopeHandler } from '../handlers/58-envelope.ts';
import { describeClusterHandler } from '../handlers/60-describe-cluster.ts';
import { brokerRegistrationHandler } from '../handlers/62-broker-registration.ts';
import { brokerHeartbeatHandler } from '../handlers/63-broker-heartbeat.ts';
import { unregisterBrokerHandler } from '../handlers/64-unregister-broker.ts';
import { allocateProducerIdsHandler } from '../handlers/67-allocate-producer-ids.ts';
import { controllerRegistrationHandler } from '../handlers/70-controller-registration.ts';
import { assignReplicasToDirsHandler } from '../handlers/73-assign-replicas-to-dirs.ts';
import { addRaftVoterHandler } from '../handlers/80-add-raft-voter.ts';
import { removeRaftVoterHandler } from '../handlers/81-remove-raft-voter.ts';
import { unregisterControllerHandler } from '../handlers/94-unregister-controller.ts';
import { fetchMetadataHandler } from '../handlers/quorum/01-fetch.ts';
import { voteHandler } from '../handlers/quorum/52-vote.ts';
import { beginQuorumEpochHandler } from '../handlers/quorum/53-begin-quorum-epoch.ts';
import { endQuorumEpochHandler } from '../handlers/quorum/54-end-quorum-epoch.ts';
import { fetchSnapshotHandler } from '../handlers/quorum/59-fetch-snapshot.ts';
import { updateRaftVoterHandler } from '../handlers/quorum/82-update-raft-voter.ts';
import type { QuorumReplica } from '../handlers/quorum/quorum-handler.ts';
import { featureVersions } from '../metadata/feature-versions.ts';
import type { NodeEndpoint } from '../metadata/metadata-cache.ts';

export interface ControllerHandlerDependencies {
  readonly clusterId: string;
  readonly config: DynamicBrokerConfig;
  readonly metadata: MetadataNode;
  readonly controller: ControllerApi;
  readonly brokerConnections: BrokerConnections;
  /** The table that the handlers will be registered in. */
  readonly apis: ServedApis;
  readonly authorizer: Authorizer;
  readonly clock: Clock;
  readonly logger: LevelledLogger;
}

/** The quorum's own APIs, answered by the replica of the metadata log. */
const quorumHandlers: readonly ((replica: QuorumReplica) => AnyApiHandler)[] = [
  fetchMetadataHandler,
  voteHandler,
  beginQuorumEpochHandler,
  endQuorumEpochHandler,
  fetchSnapshotHandler,
  updateRaftVoterHandler,
];

export function controllerHandlers(deps: ControllerHandlerDependencies): AnyApiHandler[] {
  const { clusterId, config, metadata, controller, brokerConnections, apis, authorizer, clock, logger } = deps;
  const stored = (name: string): ReadonlyMap<string, string> =>
    name === '' ? config.clusterConfigs : config.brokerConfigs;
  const alterations = { nodeId: config.current.nodeId, isController: true, broker: config, stored };

  return [
    saslHandshakeHandler,
    saslAuthenticateHandler,
    apiVersionsHandler({
      advertised: () => apis.advertised(),
      ...featureVersions(
        config.current,
        () => metadata.image,
        () => metadata.kraftVersion,
      ),
    }),
    createTopicsHandler(controller),
    deleteTopicsHandler(controller),
    describeAclsHandler(metadata, authorizer),
    createAclsHandler(controller, authorizer),
    deleteAclsHandler(controller, authorizer),
    describeConfigsHandler({
      nodeId: config.current.nodeId,
      metadata: metadata,
      broker: config,
      logLevels: logger.levels,
      clock,
    }),
    alterConfigsHandler(alterations, controller),
    createPartitionsHandler(controller),
    createDelegationTokenHandler(controller),
    renewDelegationTokenHandler(controller),
    expireDelegationTokenHandler(controller),
    describeDelegationTokenHandler(metadata, tokenHmac(config.current.get('delegation.token.secret.key'))),
    electLeadersHandler(controller),
    incrementalAlterConfigsHandler({ ...alterations, logLevels: logger.levels }, controller),
    alterPartitionReassignmentsHandler(controller),
    listPartitionReassignmentsHandler(controller),
    alterClientQuotasHandler(controller),
    describeUserScramCredentialsHandler(metadata),
    alterUserScramCredentialsHandler(controller),
    describeQuorumHandler(controller),
    alterPartitionHandler(controller),
    updateFeaturesHandler(controller),
    envelopeHandler({ apis, authorizer, clock, logger }),
    describeClusterHandler({
      clusterId,
      describes: 'controllers',
      endpoints: (listener) => endpointsOf(metadata.image, listener),
      controllerId: () => metadata.leader.leaderId ?? -1,
    }),
    brokerRegistrationHandler(controller),
    brokerHeartbeatHandler(controller, brokerConnections),
    unregisterBrokerHandler(controller),
    unregisterControllerHandler(controller),
    allocateProducerIdsHandler(controller),
    controllerRegistrationHandler(controller),
    assignReplicasToDirsHandler(controller),
    addRaftVoterHandler(controller),
    removeRaftVoterHandler(controller),
    ...quorumHandlers.map((handler) => handler(metadata)),
  ];
}

/** Returns the address of each registered controller on the given listener. */
function endpointsOf({ cluster }: MetadataImage, listener: string): NodeEndpoint[] {
  const found: NodeEndpoint[] = [];
  for (const registration of cluster.controllers.values()) {
    const endpoint = registration.listeners.get(listener);
    if (endpoint === undefined) continue;
    found.push({ nodeId: registration.id, host: endpoint.host, port: endpoint.port, rack: null, isFenced: false });
  }
  return found;
}
