import type { DescribedNode } from '@skarab/client';
import { json } from '@skarab/http';
import { remainingResults } from '../remaining-results.ts';
import { RestError } from '../../requests/rest-error.ts';
import { replicaResource } from './partition-routes.ts';
import type { Resource, Resources } from './resources.ts';
import type { V3Call, V3Routes } from './v3-route.ts';

export function addClusterRoutes(routes: V3Routes): void {
  routes.addRaw('GET', '/clusters', 'Lists the cluster of this gateway', async (call) => {
    const cluster = await clusterResource(call);
    const self = (cluster['metadata'] as { readonly self: string }).self.replace(/\/[^/]*$/, '');
    return json(200, { kind: 'KafkaClusterList', metadata: { self, next: null }, data: [cluster] });
  });
  routes.add('GET', '', 'Describes the cluster', clusterResource);
  routes.add('GET', '/brokers', 'Lists brokers', async ({ admin, resources }) => {
    const { nodes } = await admin.describeCluster();
    const brokers = nodes.map((node) => brokerResource(resources, node));
    return resources.list('KafkaBrokerList', ['brokers'], brokers);
  });
  routes.add('GET', '/brokers/:broker', 'Describes a broker', async (call) =>
    brokerResource(call.resources, await findBroker(call)),
  );
  routes.add('GET', '/brokers/:broker/partition-replicas', 'Lists the replicas of a broker', async (call) => {
    const { nodeId } = await findBroker(call);
    const { admin, resources } = call;
    const names = (await admin.listTopics({ includeInternal: true })).map(({ name }) => name);
    const replicas = (await remainingResults(admin.describeTopics(names))).flatMap(({ name, partitions }) =>
      partitions
        .filter((partition) => partition.replicas.includes(nodeId))
        .map((partition) => replicaResource(resources, name, partition, nodeId)),
    );
    return resources.list('KafkaReplicaList', ['brokers', nodeId, 'partition-replicas'], replicas);
  });
}

async function clusterResource({ admin, resources }: V3Call): Promise<Resource> {
  const { controllerId } = await admin.describeCluster();
  return resources.one('KafkaCluster', [], {
    controller: resources.related('brokers', controllerId),
    acls: resources.related('acls'),
    brokers: resources.related('brokers'),
    broker_configs: resources.related('broker-configs'),
    consumer_groups: resources.related('consumer-groups'),
    topics: resources.related('topics'),
    partition_reassignments: resources.related('topics', '-', 'partitions', '-', 'reassignment'),
  });
}

/** Errors: RestError 404. */
export async function findBroker(call: V3Call): Promise<DescribedNode> {
  const wanted = call.param('broker');
  const { nodes } = await call.admin.describeCluster();
  const found = nodes.find(({ nodeId }) => String(nodeId) === wanted);
  if (found === undefined) throw new RestError(404, `Broker ${wanted} cannot be found.`);
  return found;
}

function brokerResource(resources: Resources, { nodeId, host, port, rack }: DescribedNode): Resource {
  return resources.one('KafkaBroker', ['brokers', nodeId], {
    broker_id: nodeId,
    host,
    port,
    rack,
    configs: resources.related('brokers', nodeId, 'configs'),
    partition_replicas: resources.related('brokers', nodeId, 'partition-replicas'),
  });
}
