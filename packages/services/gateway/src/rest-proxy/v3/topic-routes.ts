import type { NewTopic, TopicDescription } from '@skarab/client';
import { json } from '@skarab/http';
import { asIs, COUNT, longList, mapOf, maybe, noted, object, type Shape, titled } from '@skarab/http/api';
import * as v from 'valibot';
import { RestError } from '../../requests/rest-error.ts';
import { FLAG, INT16, INT32, NATURAL, SCALAR, TEXT } from '../lenient-fields.ts';
import { remainingResults } from '../remaining-results.ts';
import { givenValue } from './config-routes.ts';
import { LINK, type Resources, resourceKind } from './resources.ts';
import type { V3Call, V3Routes } from './v3-route.ts';

const TOPIC_NAME = /^(?!\.\.?$)[\w.-]{1,249}$/;

const TOPIC = resourceKind('KafkaTopic', {
  topic_name: v.string(),
  is_internal: v.boolean(),
  replication_factor: COUNT,
  partitions_count: COUNT,
  partitions: LINK,
  configs: LINK,
  partition_reassignments: LINK,
  authorized_operations: v.array(v.string()),
});
const NEW_TOPIC = object({
  topic_name: TEXT,
  partitions_count: maybe(INT32),
  replication_factor: maybe(INT16),
  replicas_assignments: maybe(noted('The brokers of each partition', mapOf(v.array(NATURAL)))),
  configs: maybe(longList(object({ name: TEXT, value: maybe(SCALAR) }))),
  validate_only: maybe(FLAG),
});
/** A query parameter that is false unless it is `true`. */
const SWITCH = v.pipe(
  v.unknown(),
  v.transform((text) => text === 'true'),
  v.boolean(),
);

const LIST = { ...TOPIC.list, query: { includeAuthorizedOperations: SWITCH } };
const CREATE = { ...TOPIC.one, body: titled('NewTopic', NEW_TOPIC), statuses: [201, 200] };
const DESCRIBE = { ...TOPIC.one, query: { include_authorized_operations: SWITCH } };
const GROW = { ...DESCRIBE, body: object({ partitions_count: INT32 }) };

export function addTopicRoutes(routes: V3Routes): void {
  routes.add('GET /topics', 'Lists topics', LIST, async ({ admin, resources }, { query }) => {
    const names = (await admin.listTopics()).map(({ name }) => name);
    const topics = await remainingResults(admin.describeTopics(names, query));
    return resources.list(
      TOPIC,
      ['topics'],
      topics.map((topic) => topicResource(resources, topic)),
    );
  });

  routes.add('POST /topics', 'Creates a topic', CREATE, async (call, { body }) => {
    const fields = await body();
    const topic = newTopic(fields);
    const validateOnly = fields.validate_only;
    const created = await call.admin.createTopics(topic, { validateOnly });
    // Kafka reports the partition count and the replication factor only to callers who may describe the topic.
    const { partitions = topic.partitions ?? 0, replicationFactor = topic.replicationFactor ?? 0 } = created;
    const resource = topicResourceOf(call.resources, topic.name, partitions, replicationFactor, false);
    return validateOnly ? asIs(json(200, resource)) : resource;
  });

  routes.add('GET /topics/:topic', 'Describes a topic', DESCRIBE, (call, { query }) =>
    findTopic(call, query.include_authorized_operations),
  );

  routes.add('PATCH /topics/:topic', 'Adds partitions to a topic', GROW, async (call, { query, body }) => {
    const total = (await body()).partitions_count;
    await call.admin.createPartitions({ topic: call.param('topic'), total });
    // Report the requested partition count, because the broker that describes the topic may not know the new partitions
    // yet.
    return { ...(await findTopic(call, query.include_authorized_operations)), partitions_count: total };
  });
  routes.add('DELETE /topics/:topic', 'Deletes a topic', {}, ({ admin, param }) => admin.deleteTopics(param('topic')));
}

async function findTopic({ admin, resources, param }: V3Call, includeAuthorizedOperations: boolean) {
  return topicResource(resources, await admin.describeTopics(param('topic'), { includeAuthorizedOperations }));
}

/**
 * Validates a request to create a topic.
 *
 * @throws RestError 40002, 42206.
 */
function newTopic(fields: Shape<typeof NEW_TOPIC>): NewTopic {
  const { topic_name: name, configs = [], replicas_assignments: brokers = {} } = fields;
  if (!TOPIC_NAME.test(name)) throw new RestError(42206, 'Payload error. Invalid topic name.');
  const topic = {
    name,
    configs: Object.fromEntries(configs.map((one) => [one.name, givenValue(one.name, one.value)])),
  };
  if (Object.keys(brokers).some((partition, i) => partition !== String(i)))
    throw new RestError(40002, 'partitions should be a consecutive 0-based integer sequence');
  const assignment = Object.values(brokers);
  if (assignment.length > 0) return { ...topic, assignment };
  return { ...topic, partitions: fields.partitions_count, replicationFactor: fields.replication_factor };
}

function topicResource(resources: Resources, topic: TopicDescription) {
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
) {
  return resources.one(TOPIC, ['topics', name], {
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
