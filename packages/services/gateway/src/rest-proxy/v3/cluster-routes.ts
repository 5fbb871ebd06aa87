import type { DescribedNode } from '@skarab/client';
import { INTEGER } from '@skarab/http/api';
import * as v from 'valibot';
import { RestError } from '../../requests/rest-error.ts';
import { remainingResults } from '../remaining-results.ts';
import { REPLICA, replicaResource } from './partition-routes.ts';
import { LINK, type Resources, resourceKind } from './resources.ts';
import type { V3Call, V3Routes } from './v3-route.ts';

const CLUSTER = resourceKind('KafkaCluster', {
  controller: LINK,
  acls: LINK,
  brokers: LINK,
  broker_configs: LINK,
  consumer_groups: LINK,
  topics: LINK,
  partition_reassignments: LINK,
});
const BROKER = resourceKind('KafkaBroker', {
  broker_id: INTEGER,
  host: v.string(),
  port: INTEGER,
  rack: v.nullable(v.string()),
  configs: LINK,
  partition_replicas: LINK,
});

export function addClusterRoutes(routes: V3Routes): void {
  routes.addAtRoot('GET /clusters', 'Lists the cluster of this gateway', CLUSTER.list, async (call) => {
    const cluster = await clusterResource(call);
    const self = cluster.metadata.self.replace(/\/[^/]*$/, '');
    return { kind: 'KafkaClusterList', metadata: { self, next: null }, data: [cluster] };
  });

  routes.add('GET', 'Describes the cluster', CLUSTER.one, clusterResource);
  routes.add('GET /brokers', 'Lists brokers', BROKER.list, async ({ admin, resources }) => {
    const { nodes } = await admin.describeCluster();
    const brokers = nodes.map((node) => brokerResource(resources, node));
    return resources.list(BROKER, ['brokers'], brokers);
  });
  routes.add('GET /brokers/:broker', 'Describes a broker', BROKER.one, async (call) =>
    brokerResource(call.resources, await findBroker(call)),
  );

  routes.add(
    'GET /brokers/:broker/partition-replicas',
    'Lists the replicas of a broker',
    REPLICA.list,
    async (call) => {
      const { nodeId } = await findBroker(call);
      const { admin, resources } = call;
      const names = (await admin.listTopics({ includeInternal: true })).map(({ name }) => name);
      const replicas = (await remainingResults(admin.describeTopics(names))).flatMap(({ name, partitions }) =>
        partitions
          .filter((partition) => partition.replicas.includes(nodeId))
          .map((partition) => replicaResource(resources, name, partition, nodeId)),
      );
      return resources.list(REPLICA, ['brokers', nodeId, 'partition-replicas'], replicas);
    },
  );
}

async function clusterResource({ admin, resources }: V3Call) {
  const { controllerId } = await admin.describeCluster();
  return resources.one(CLUSTER, [], {
    controller: resources.related('brokers', controllerId),
    acls: resources.related('acls'),
    brokers: resources.related('brokers'),
    broker_configs: resources.related('broker-configs'),
    consumer_groups: resources.related('consumer-groups'),
    topics: resources.related('topics'),
    partition_reassignments: resources.related('topics', '-', 'partitions', '-', 'reassignment'),
  });
}

/** @throws RestError 404 if the broker in the path does not exist. */
export async function findBroker(call: V3Call): Promise<DescribedNode> {
  const wanted = call.param('broker');
  const { nodes } = await call.admin.describeCluster();
  const found = nodes.find(({ nodeId }) => String(nodeId) === wanted);
  if (found === undefined) throw new RestError(404, `Broker ${wanted} cannot be found.`);
  return found;
}

function brokerResource(resources: Resources, { nodeId, host, port, rack }: DescribedNode) {
  return resources.one(BROKER, ['brokers', nodeId], {
    broker_id: nodeId,
    host,
    port,
    rack,
    configs: resources.related('brokers', nodeId, 'configs'),
    partition_replicas: resources.related('brokers', nodeId, 'partition-replicas'),
  });
}
