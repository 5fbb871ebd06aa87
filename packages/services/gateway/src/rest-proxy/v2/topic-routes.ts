import type { PartitionDescription } from '@skarab/client';
import type { Route } from '@skarab/http';
import { COUNT, INTEGER, noted, type Shape, titled } from '@skarab/http/api';
import * as v from 'valibot';
import type { GatewayContext } from '../../context/gateway-context.ts';
import { RestError } from '../../requests/rest-error.ts';
import { pathNumber } from '../lenient-fields.ts';
import type { RecordFormats } from '../record-format.ts';
import { type ClientCall, PRODUCE, produce } from './produce.ts';
import { v2Routes } from './v2-route.ts';

const PARTITION = titled(
  'PartitionV2',
  v.object({
    partition: COUNT,
    leader: noted('The ID of a broker, or -1', INTEGER),
    replicas: v.array(v.object({ broker: INTEGER, leader: v.boolean(), in_sync: v.boolean() })),
  }),
);
const PARTITIONS = v.array(PARTITION);
const TOPIC = titled(
  'TopicV2',
  v.object({ name: v.string(), configs: v.record(v.string(), v.nullable(v.string())), partitions: PARTITIONS }),
);
const OFFSETS = v.object({ beginning_offset: COUNT, end_offset: COUNT });
const BROKERS = v.object({ brokers: v.array(INTEGER) });
const EMPTY = v.object({});
const ONE = '/topics/:topic/partitions/:partition';

export function topicRoutes({ clients, clock }: GatewayContext, formats: RecordFormats): Route[] {
  const root = v2Routes<undefined>(clock, '/', (_, respond) => respond(undefined));
  const route = v2Routes<ClientCall>(clock, '', (request, respond) =>
    respond({ client: clients.of(request.caller), request }),
  );

  return [
    // These routes exist because health checks call the root path.
    root('GET', 'Returns an empty object', { returns: EMPTY }, async () => ({})),
    root('POST', 'Returns an empty object', { body: EMPTY, returns: EMPTY }, async () => ({})),
    route('GET /topics', 'Lists topics', { returns: v.array(v.string()) }, async ({ client }) =>
      (await client.admin().listTopics()).map(({ name }) => name),
    ),
    route('GET /topics/:topic', 'Describes a topic', { returns: TOPIC }, async ({ client, request }) => {
      const name = request.params['topic']!;
      const [{ partitions }, { configs }] = await Promise.all([
        client.admin().describeTopics(name),
        client.admin().describeConfigs({ type: 'TOPIC', name }),
      ]);
      return {
        name,
        configs: Object.fromEntries(configs.map((config) => [config.name, config.value])),
        partitions: partitions.map(partitionView),
      };
    }),
    route('POST /topics/:topic', 'Writes records', PRODUCE, (call, { body }) => produce(call, body, formats, clock)),
    route('GET /topics/:topic/partitions', 'Lists partitions', { returns: PARTITIONS }, async ({ client, request }) =>
      (await client.admin().describeTopics(request.params['topic']!)).partitions.map(partitionView),
    ),
    route(`GET ${ONE}`, 'Describes a partition', { returns: PARTITION }, (call) =>
      findPartition(call).then(partitionView),
    ),
    route(`POST ${ONE}`, 'Writes to a partition', PRODUCE, (call, { body }) => produce(call, body, formats, clock)),
    route(`GET ${ONE}/offsets`, 'Returns the first and the next offset', { returns: OFFSETS }, async (call) => {
      const { partition } = await findPartition(call);
      const topic = call.request.params['topic']!;
      const offsetAt = async (at: 'earliest' | 'latest'): Promise<number> =>
        (await call.client.admin().listOffsets({ topic, partition, at })).offset;
      const [beginning, end] = await Promise.all([offsetAt('earliest'), offsetAt('latest')]);
      return { beginning_offset: beginning, end_offset: end };
    }),
    route('GET /brokers', 'Lists the IDs of brokers', { returns: BROKERS }, async ({ client }) => {
      const { nodes } = await client.admin().describeCluster();
      return { brokers: nodes.map(({ nodeId }) => nodeId) };
    }),
  ];
}

/** @throws RestError 40402 if the topic has no such partition. */
async function findPartition({ client, request: { params } }: ClientCall): Promise<PartitionDescription> {
  const wanted = pathNumber(params['partition']!);
  const { partitions } = await client.admin().describeTopics(params['topic']!);
  const found = partitions.find(({ partition }) => partition === wanted);
  if (found === undefined) throw new RestError(40402, 'Partition not found.');
  return found;
}

function partitionView({ partition, leader, replicas, inSyncReplicas }: PartitionDescription): Shape<typeof PARTITION> {
  return {
    partition,
    leader: leader ?? -1,
    replicas: replicas.map((broker) => {
      return { broker, leader: broker === leader, in_sync: inSyncReplicas.includes(broker) };
    }),
  };
}
