import type { NewTopic, TopicDescription } from '@skarab/client';
import { json } from '@skarab/http';
import { isFields } from '../../requests/json-fields.ts';
import { countIn, type Fields, fieldsOf, flagIn, integerFrom, integerIn, listIn, required, textIn } from '../body.ts';
import { remainingResults } from '../remaining-results.ts';
import { RestError } from '../../requests/rest-error.ts';
import { valueIn } from './config-routes.ts';
import type { Resource, Resources } from './resources.ts';
import type { V3Call, V3Routes } from './v3-route.ts';

const TOPIC_FIELDS = [
  'topic_name',
  'partitions_count',
  'replication_factor',
  'replicas_assignments',
  'configs',
  'validate_only',
];
const TOPIC_NAME = /^(?!\.\.?$)[\w.-]{1,249}$/;
const shortIn = integerFrom(-(2 ** 15), 2 ** 15 - 1);

export function addTopicRoutes(routes: V3Routes): void {
  routes.add('GET', '/topics', 'Lists topics', async ({ admin, resources, request }) => {
    const includeAuthorizedOperations = request.query.get('includeAuthorizedOperations') === 'true';
    const names = (await admin.listTopics()).map(({ name }) => name);
    const topics = await remainingResults(admin.describeTopics(names, { includeAuthorizedOperations }));
    return resources.list(
      'KafkaTopicList',
      ['topics'],
      topics.map((topic) => topicResource(resources, topic)),
    );
  });
  routes.addRaw('POST', '/clusters/:cluster/topics', 'Creates a topic', async (call) => {
    const body = await call.body(TOPIC_FIELDS);
    const topic = newTopic(body);
    const validateOnly = flagIn('validate_only', body['validate_only']);
    const created = await call.admin.createTopics(topic, { validateOnly });
    // Kafka reports these numbers only to callers who may describe the topic.
    const { partitions = topic.partitions ?? 0, replicationFactor = topic.replicationFactor ?? 0 } = created;
    return json(
      validateOnly ? 200 : 201,
      topicResourceOf(call.resources, topic.name, partitions, replicationFactor, false),
    );
  });
  routes.add('GET', '/topics/:topic', 'Describes a topic', findTopic);
  routes.add('PATCH', '/topics/:topic', 'Adds partitions to a topic', async (call) => {
    const total = required('partitions_count', (await call.body(['partitions_count']))['partitions_count'], integerIn);
    await call.admin.createPartitions({ topic: call.param('topic'), total });
    // The broker that describes the topic may not know the new partitions yet.
    return { ...(await findTopic(call)), partitions_count: total };
  });
  routes.add('DELETE', '/topics/:topic', 'Deletes a topic', ({ admin, param }) => admin.deleteTopics(param('topic')));
}

async function findTopic({ admin, resources, param, request }: V3Call): Promise<Resource> {
  const includeAuthorizedOperations = request.query.get('include_authorized_operations') === 'true';
  return topicResource(resources, await admin.describeTopics(param('topic'), { includeAuthorizedOperations }));
}

function newTopic(body: Fields): NewTopic {
  const name = required('topic_name', body['topic_name'], textIn);
  if (!TOPIC_NAME.test(name)) throw new RestError(42206, 'Payload error. Invalid topic name.');
  const configs = (listIn('configs', body['configs']) ?? []).map((item, i) => {
    const fields = fieldsOf(`configs[${i}]`, item, ['name', 'value']);
    const config = required(`configs[${i}].name`, fields['name'], textIn);
    return [config, valueIn(config, fields['value'])] as const;
  });
  const topic = { name, configs: Object.fromEntries(configs) };
  const partitions = integerIn('partitions_count', body['partitions_count']);
  const replicationFactor = shortIn('replication_factor', body['replication_factor']);
  const assignment = assignmentIn(body['replicas_assignments'] ?? {});
  return assignment.length > 0 ? { ...topic, assignment } : { ...topic, partitions, replicationFactor };
}

/** Returns the brokers of each partition. Errors: RestError 400, 40002. */
function assignmentIn(value: unknown): number[][] {
  if (!isFields(value)) throw new RestError(400, 'replicas_assignments must be an object such as {"0":[1,2]}');
  return Object.entries(value).map(([partition, brokers], i) => {
    if (partition !== String(i))
      throw new RestError(40002, 'partitions should be a consecutive 0-based integer sequence');
    const name = `replicas_assignments.${partition}`;
    return required(name, brokers, listIn).map((id) => required(name, id, countIn));
  });
}

function topicResource(resources: Resources, topic: TopicDescription): Resource {
  const { name, partitions, isInternal, authorizedOperations } = topic;
  return {
    ...topicResourceOf(resources, name, partitions.length, partitions[0]?.replicas.length ?? 0, isInternal),
    authorized_operations: authorizedOperations ?? [],
  };
}

function topicResourceOf(
  resources: Resources,
  name: string,
  partitions: number,
  replicationFactor: number,
  isInternal: boolean,
): Resource {
  return resources.one('KafkaTopic', ['topics', name], {
    topic_name: name,
    is_internal: isInternal,
    replication_factor: replicationFactor,
    partitions_count: partitions,
    partitions: resources.related('topics', name, 'partitions'),
    configs: resources.related('topics', name, 'configs'),
    partition_reassignments: resources.related('topics', name, 'partitions', '-', 'reassignment'),
    authorized_operations: [],
  });
}
