/** The routes for partitions, their replicas and their reassignments. */
import type { OngoingReassignment, PartitionDescription } from '@skarab/client';
import { RestError } from '../../requests/rest-error.ts';
import type { Resource, Resources } from './resources.ts';
import type { V3Call, V3Routes } from './v3-route.ts';

const PARTITION = '/topics/:topic/partitions/:partition';

export function addPartitionRoutes(routes: V3Routes): void {
  // These routes must come before the routes for single partitions, whose patterns match these paths too.
  routes.add('GET', '/topics/-/partitions/-/reassignment', 'Lists the reassignments in progress', (call) =>
    listReassignments(call),
  );
  routes.add('GET', '/topics/:topic/partitions/-/reassignment', 'Lists the reassignments of a topic', (call) =>
    listReassignments(call, call.param('topic')),
  );
  routes.add(
    'GET',
    '/topics/:topic/partitions',
    'Lists the partitions of a topic',
    async ({ admin, resources, param }) => {
      const { name, partitions } = await admin.describeTopics(param('topic'));
      return resources.list(
        'KafkaPartitionList',
        ['topics', name, 'partitions'],
        partitions.map((partition) => partitionResource(resources, name, partition)),
      );
    },
  );
  routes.add('GET', PARTITION, 'Describes a partition', async (call) =>
    partitionResource(call.resources, call.param('topic'), await findPartition(call)),
  );
  routes.add('GET', `${PARTITION}/offset`, 'Returns the first and the next offset of a partition', async (call) => {
    const [topic, { partition }] = [call.param('topic'), await findPartition(call, 40402)];
    const offsetAt = async (at: 'earliest' | 'latest'): Promise<number> =>
      (await call.admin.listOffsets({ topic, partition, at })).offset;
    const [earliest, latest] = await Promise.all([offsetAt('earliest'), offsetAt('latest')]);
    return call.resources.one('KafkaPartitionWithOffsets', ['topics', topic, 'partitions', partition, 'offset'], {
      topic_name: topic,
      partition_id: partition,
      earliest_offset: earliest,
      latest_offset: latest,
    });
  });
  routes.add('GET', `${PARTITION}/replicas`, 'Lists the replicas of a partition', async (call) => {
    const [{ resources }, topic, found] = [call, call.param('topic'), await findPartition(call)];
    return resources.list(
      'KafkaReplicaList',
      ['topics', topic, 'partitions', found.partition, 'replicas'],
      found.replicas.map((broker) => replicaResource(resources, topic, found, broker)),
    );
  });
  routes.add('GET', `${PARTITION}/replicas/:broker`, 'Describes a replica', async (call) => {
    const found = await findPartition(call);
    const broker = found.replicas.find((id) => String(id) === call.param('broker'));
    if (broker === undefined) throw new RestError(404, `Replica ${call.param('broker')} cannot be found.`);
    return replicaResource(call.resources, call.param('topic'), found, broker);
  });
  routes.add('GET', `${PARTITION}/reassignment`, 'Describes the reassignment of a partition', async (call) => {
    const topic = call.param('topic');
    const partition = call.param('partition');
    const all = await call.admin.listPartitionReassignments();
    const ongoing = all.find((one) => one.topic === topic && String(one.partition) === partition);
    if (ongoing === undefined) throw new RestError(404, `Partition ${partition} of ${topic} is not being reassigned.`);
    return reassignmentResource(call.resources, ongoing);
  });
}

async function listReassignments({ admin, resources }: V3Call, topic?: string): Promise<Resource> {
  const ongoing = await admin.listPartitionReassignments();
  return resources.list(
    'KafkaReassignmentList',
    ['topics', topic ?? '-', 'partitions', '-', 'reassignment'],
    ongoing
      .filter((one) => topic === undefined || one.topic === topic)
      .map((one) => reassignmentResource(resources, one)),
  );
}

/** Errors: RestError with `errorCode` for a missing partition; AdminError for a missing topic. */
async function findPartition({ admin, param }: V3Call, errorCode = 404): Promise<PartitionDescription> {
  const { partitions } = await admin.describeTopics(param('topic'));
  const found = partitions.find(({ partition }) => String(partition) === param('partition'));
  if (found === undefined) throw new RestError(errorCode, 'Partition not found.');
  return found;
}

function partitionResource(resources: Resources, topic: string, { partition, leader }: PartitionDescription): Resource {
  const path = ['topics', topic, 'partitions', partition] as const;
  return resources.one('KafkaPartition', path, {
    topic_name: topic,
    partition_id: partition,
    leader: leader === null ? null : resources.related(...path, 'replicas', leader),
    replicas: resources.related(...path, 'replicas'),
    reassignment: resources.related(...path, 'reassignment'),
  });
}

export function replicaResource(
  resources: Resources,
  topic: string,
  { partition, leader, inSyncReplicas }: PartitionDescription,
  broker: number,
): Resource {
  return resources.one('KafkaReplica', ['topics', topic, 'partitions', partition, 'replicas', broker], {
    topic_name: topic,
    partition_id: partition,
    broker_id: broker,
    is_leader: broker === leader,
    is_in_sync: inSyncReplicas.includes(broker),
    broker: resources.related('brokers', broker),
  });
}

function reassignmentResource(
  resources: Resources,
  { topic, partition, addingReplicas, removingReplicas }: OngoingReassignment,
): Resource {
  const path = ['topics', topic, 'partitions', partition] as const;
  return resources.one('KafkaReassignment', [...path, 'reassignment'], {
    topic_name: topic,
    partition_id: partition,
    adding_replicas: addingReplicas,
    removing_replicas: removingReplicas,
    replicas: resources.related(...path, 'replicas'),
  });
}
