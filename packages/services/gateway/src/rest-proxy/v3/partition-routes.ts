/** The routes for partitions, their replicas and their reassignments. */

import type { OngoingReassignment, PartitionDescription } from '@skarab/client';
import { COUNT, INTEGER } from '@skarab/http/api';
import * as v from 'valibot';
import { RestError } from '../../requests/rest-error.ts';
import { LINK, type Resources, resourceKind } from './resources.ts';
import type { V3Call, V3Routes } from './v3-route.ts';

const ONE = '/topics/:topic/partitions/:partition';

/** The fields that name a partition. */
export const PARTITION_FIELDS = { topic_name: v.string(), partition_id: COUNT };
const PARTITION = resourceKind('KafkaPartition', {
  ...PARTITION_FIELDS,
  leader: v.nullable(LINK),
  replicas: LINK,
  reassignment: LINK,
});
const OFFSETS = resourceKind('KafkaPartitionWithOffsets', {
  ...PARTITION_FIELDS,
  earliest_offset: COUNT,
  latest_offset: COUNT,
});
export const REPLICA = resourceKind('KafkaReplica', {
  ...PARTITION_FIELDS,
  broker_id: INTEGER,
  is_leader: v.boolean(),
  is_in_sync: v.boolean(),
  broker: LINK,
});
const REASSIGNMENT = resourceKind('KafkaReassignment', {
  ...PARTITION_FIELDS,
  adding_replicas: v.array(INTEGER),
  removing_replicas: v.array(INTEGER),
  replicas: LINK,
});

export function addPartitionRoutes(routes: V3Routes): void {
  // These routes must come before the routes for single partitions, whose patterns match these paths too.
  routes.add('GET /topics/-/partitions/-/reassignment', 'Lists all reassignments', REASSIGNMENT.list, (call) =>
    listReassignments(call),
  );
  routes.add('GET /topics/:topic/partitions/-/reassignment', 'Lists reassignments', REASSIGNMENT.list, (call) =>
    listReassignments(call, call.param('topic')),
  );

  routes.add('GET /topics/:topic/partitions', 'Lists partitions', PARTITION.list, async (call) => {
    const { name, partitions } = await call.admin.describeTopics(call.param('topic'));
    const all = partitions.map((partition) => partitionResource(call.resources, name, partition));
    return call.resources.list(PARTITION, ['topics', name, 'partitions'], all);
  });
  routes.add(`GET ${ONE}`, 'Describes a partition', PARTITION.one, async (call) =>
    partitionResource(call.resources, call.param('topic'), await findPartition(call)),
  );

  routes.add(`GET ${ONE}/offset`, 'Returns the first and the next offset', OFFSETS.one, async (call) => {
    const topic = call.param('topic');
    const { partition } = await findPartition(call, 40402);
    const offsetAt = async (at: 'earliest' | 'latest'): Promise<number> =>
      (await call.admin.listOffsets({ topic, partition, at })).offset;
    const [earliest, latest] = await Promise.all([offsetAt('earliest'), offsetAt('latest')]);
    return call.resources.one(OFFSETS, ['topics', topic, 'partitions', partition, 'offset'], {
      topic_name: topic,
      partition_id: partition,
      earliest_offset: earliest,
      latest_offset: latest,
    });
  });

  routes.add(`GET ${ONE}/replicas`, 'Lists the replicas of a partition', REPLICA.list, async (call) => {
    const { resources } = call;
    const topic = call.param('topic');
    const found = await findPartition(call);
    return resources.list(
      REPLICA,
      ['topics', topic, 'partitions', found.partition, 'replicas'],
      found.replicas.map((broker) => replicaResource(resources, topic, found, broker)),
    );
  });

  routes.add(`GET ${ONE}/replicas/:broker`, 'Describes a replica', REPLICA.one, async (call) => {
    const found = await findPartition(call);
    const broker = found.replicas.find((id) => String(id) === call.param('broker'));
    if (broker === undefined) throw new RestError(404, `Replica ${call.param('broker')} cannot be found.`);
    return replicaResource(call.resources, call.param('topic'), found, broker);
  });

  routes.add(`GET ${ONE}/reassignment`, 'Describes a reassignment', REASSIGNMENT.one, async (call) => {
    const topic = call.param('topic');
    const partition = call.param('partition');
    const all = await call.admin.listPartitionReassignments();
    const ongoing = all.find((one) => one.topic === topic && String(one.partition) === partition);
    if (ongoing === undefined) throw new RestError(404, `Partition ${partition} of ${topic} is not being reassigned.`);
    return reassignmentResource(call.resources, ongoing);
  });
}

async function listReassignments({ admin, resources }: V3Call, topic?: string) {
  const ongoing = await admin.listPartitionReassignments();
  return resources.list(
    REASSIGNMENT,
    ['topics', topic ?? '-', 'partitions', '-', 'reassignment'],
    ongoing
      .filter((one) => topic === undefined || one.topic === topic)
      .map((one) => reassignmentResource(resources, one)),
  );
}

/**
 * @throws RestError with `errorCode` for a missing partition.
 * @throws AdminError for a missing topic.
 */
async function findPartition({ admin, param }: V3Call, errorCode = 404): Promise<PartitionDescription> {
  const { partitions } = await admin.describeTopics(param('topic'));
  const found = partitions.find(({ partition }) => String(partition) === param('partition'));
  if (found === undefined) throw new RestError(errorCode, 'Partition not found.');
  return found;
}

function partitionResource(resources: Resources, topic: string, { partition, leader }: PartitionDescription) {
  const path = ['topics', topic, 'partitions', partition] as const;
  return resources.one(PARTITION, path, {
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
) {
  return resources.one(REPLICA, ['topics', topic, 'partitions', partition, 'replicas', broker], {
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
) {
  const path = ['topics', topic, 'partitions', partition] as const;
  return resources.one(REASSIGNMENT, [...path, 'reassignment'], {
    topic_name: topic,
    partition_id: partition,
    adding_replicas: addingReplicas,
    removing_replicas: removingReplicas,
    replicas: resources.related(...path, 'replicas'),
  });
}
