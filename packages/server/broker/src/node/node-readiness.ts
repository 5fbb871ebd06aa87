/** Connects the readiness checks to the components of a started node. */
import type { LocalReplica, MetadataNode } from '@skarab/metadata';
import { AdvertisedNameCheck, type NameService, systemNameService } from '../readiness/advertised-name-check.ts';
import { rejoining } from '../readiness/rejoining.ts';
import type { BrokerServer } from './broker-server.ts';
import type { NodeEnvironment } from './node-environment.ts';

/** Returns a function that says why the node is not ready, or undefined if it is. */
export function nodeReadiness(
  { config, storage, clock, logger }: NodeEnvironment,
  metadata: MetadataNode,
  broker: BrokerServer | undefined,
  nameService: NameService = systemNameService,
): () => string | undefined {
  const { nodeId, metadataLogDir } = config.current;
  const asVoter = metadata.voterAddresses.filter((voter) => voter.nodeId === nodeId);
  const names = new AdvertisedNameCheck({
    hosts: [...asVoter, ...(broker?.listeners.advertised() ?? [])].map(({ host }) => host),
    isNewCluster: metadata.image.topics.byId.size === 0,
    directory: metadataLogDir,
    storage,
    nameService,
    clock,
    logger,
  });

  const reasonToWait = rejoining({
    nodeId,
    isAlone: () => [...metadata.voterIds, ...metadata.image.cluster.brokers.keys()].every((id) => id === nodeId),
    names,
    replicas: () => (broker === undefined ? [] : [...broker.replicas.all(), ...broker.missingReplicas.map(asLagging)]),
    clock,
  });
  return () => broker?.reasonNotReady ?? reasonToWait();
}

/**
 * Represents a replica that has lost its records as an empty replica. The readiness check then sees a lagging replica,
 * which cannot become the leader.
 */
function asLagging({ topic, partition, registration }: LocalReplica) {
  return { topic, index: partition, registration, isOffline: false, log: { logEndOffset: 0 } };
}
