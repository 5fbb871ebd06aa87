import type { PartitionDescription } from '@skarab/client';
import type { HttpRequest, Route } from '@skarab/http';
import type { CallerClient } from '../../callers/caller-client.ts';
import type { GatewayContext } from '../../context/gateway-context.ts';
import { pathNumber } from '../body.ts';
import type { RecordFormats } from '../record-format.ts';
import { RestError } from '../../requests/rest-error.ts';
import { produce } from './produce.ts';
import { v2Route } from './v2-route.ts';

export function topicRoutes({ clients }: GatewayContext, formats: RecordFormats): Route[] {
  const route = (
    method: string,
    path: string,
    summary: string,
    handle: (client: CallerClient, request: HttpRequest) => Promise<unknown>,
  ) => v2Route(method, path, summary, (request) => handle(clients.of(request.caller), request));
  return [
    // Health checks use these.
    ...['GET', 'POST'].map((method) => v2Route(method, '/', 'Returns an empty object', async () => ({}))),
    route('GET', '/topics', 'Lists topics', async (client) => {
      const topics = await client.admin().listTopics();
      return topics.map(({ name }) => name);
    }),
    route('GET', '/topics/:topic', 'Describes a topic and its configurations', async (client, { params }) => {
      const name = params['topic']!;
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
    route('POST', '/topics/:topic', 'Writes records', (client, request) => produce(client, formats, request)),
    route('GET', '/topics/:topic/partitions', 'Lists the partitions of a topic', async (client, { params }) => {
      return (await client.admin().describeTopics(params['topic']!)).partitions.map(partitionView);
    }),
    route('GET', '/topics/:topic/partitions/:partition', 'Describes a partition', async (client, request) =>
      partitionView(await findPartition(client, request)),
    ),
    route('POST', '/topics/:topic/partitions/:partition', 'Writes records to a partition', (client, request) =>
      produce(client, formats, request),
    ),
    route(
      'GET',
      '/topics/:topic/partitions/:partition/offsets',
      'Returns the first and the next offset of a partition',
      async (client, request) => {
        const { partition } = await findPartition(client, request);
        const topic = request.params['topic']!;
        const offsetAt = async (at: 'earliest' | 'latest'): Promise<number> =>
          (await client.admin().listOffsets({ topic, partition, at })).offset;
        const [beginning, end] = await Promise.all([offsetAt('earliest'), offsetAt('latest')]);
        return { beginning_offset: beginning, end_offset: end };
      },
    ),
    route('GET', '/brokers', 'Lists the IDs of brokers', async (client) => {
      const { nodes } = await client.admin().describeCluster();
      return { brokers: nodes.map(({ nodeId }) => nodeId) };
    }),
  ];
}

/** Errors: RestError 40402. */
async function findPartition(client: CallerClient, { params }: HttpRequest): Promise<PartitionDescription> {
  const wanted = pathNumber(params['partition']!);
  const { partitions } = await client.admin().describeTopics(params['topic']!);
  const found = partitions.find(({ partition }) => partition === wanted);
  if (found === undefined) throw new RestError(40402, 'Partition not found.');
  return found;
}

function partitionView({ partition, leader, replicas, inSyncReplicas }: PartitionDescription): object {
  return {
    partition,
    leader: leader ?? -1,
    replicas: replicas.map((broker) => {
      return { broker, leader: broker === leader, in_sync: inSyncReplicas.includes(broker) };
    }),
  };
}
