/** Version 3 of the REST Proxy. */
import { aclNames } from '@skarab/security';
import {
  type Components,
  jsonOf,
  NOTHING,
  type Operation,
  type Operations,
  RETURNS_NOTHING,
  returns,
} from './operation.ts';
import {
  ANYTHING,
  anyOf,
  BASE64,
  COUNT,
  describe,
  exactly,
  FLAG,
  INTEGER,
  listOf,
  mapOf,
  object,
  oneOfTexts,
  orNull,
  ref,
  type Schema,
  TEXT,
} from './schema.ts';

const LINK = ref('Relationship');
const partition = { topic_name: TEXT, partition_id: COUNT };
const member = { consumer_id: TEXT, instance_id: orNull(TEXT), client_id: TEXT };
const config = {
  name: TEXT,
  value: orNull(TEXT),
  is_default: FLAG,
  is_read_only: FLAG,
  is_sensitive: FLAG,
  source: TEXT,
  synonyms: listOf(object({ name: TEXT, value: orNull(TEXT), source: TEXT })),
};
const acl = {
  resource_type: oneOfTexts(...aclNames.RESOURCE_TYPES),
  resource_name: TEXT,
  pattern_type: oneOfTexts(...aclNames.PATTERN_TYPES),
  principal: TEXT,
  host: TEXT,
  operation: oneOfTexts(...aclNames.OPERATIONS),
  permission: oneOfTexts(...aclNames.PERMISSION_TYPES),
};

/** The fields of each kind of resource, besides `kind`, `metadata` and `cluster_id`. */
const KINDS: Readonly<Record<string, Readonly<Record<string, Schema>>>> = {
  KafkaCluster: {
    controller: LINK,
    acls: LINK,
    brokers: LINK,
    broker_configs: LINK,
    consumer_groups: LINK,
    topics: LINK,
    partition_reassignments: LINK,
  },
  KafkaBroker: {
    broker_id: INTEGER,
    host: TEXT,
    port: INTEGER,
    rack: orNull(TEXT),
    configs: LINK,
    partition_replicas: LINK,
  },
  KafkaTopic: {
    topic_name: TEXT,
    is_internal: FLAG,
    replication_factor: COUNT,
    partitions_count: COUNT,
    partitions: LINK,
    configs: LINK,
    partition_reassignments: LINK,
    authorized_operations: listOf(TEXT),
  },
  KafkaPartition: { ...partition, leader: orNull(LINK), replicas: LINK, reassignment: LINK },
  KafkaPartitionWithOffsets: { ...partition, earliest_offset: COUNT, latest_offset: COUNT },
  KafkaReplica: { ...partition, broker_id: INTEGER, is_leader: FLAG, is_in_sync: FLAG, broker: LINK },
  KafkaReassignment: {
    ...partition,
    adding_replicas: listOf(INTEGER),
    removing_replicas: listOf(INTEGER),
    replicas: LINK,
  },
  KafkaTopicConfig: { topic_name: TEXT, ...config },
  KafkaBrokerConfig: { broker_id: INTEGER, ...config },
  KafkaClusterConfig: { config_type: TEXT, ...config },
  KafkaAcl: acl,
  KafkaConsumerGroup: {
    consumer_group_id: TEXT,
    is_simple: FLAG,
    partition_assignor: TEXT,
    state: TEXT,
    type: TEXT,
    is_mixed_consumer_group: FLAG,
    coordinator: LINK,
    consumers: LINK,
    lag_summary: LINK,
  },
  KafkaConsumer: { consumer_group_id: TEXT, ...member, assignments: LINK },
  KafkaConsumerAssignment: { consumer_group_id: TEXT, consumer_id: TEXT, ...partition, partition: LINK, lag: LINK },
  KafkaConsumerLag: {
    consumer_group_id: TEXT,
    ...partition,
    ...member,
    current_offset: COUNT,
    log_end_offset: COUNT,
    lag: COUNT,
  },
  KafkaConsumerGroupLagSummary: {
    consumer_group_id: TEXT,
    max_lag_consumer_id: TEXT,
    max_lag_instance_id: orNull(TEXT),
    max_lag_client_id: TEXT,
    max_lag_topic_name: TEXT,
    max_lag_partition_id: COUNT,
    max_lag: COUNT,
    total_lag: COUNT,
    max_lag_consumer: LINK,
    max_lag_partition: LINK,
  },
};

const resource = (kind: string): Schema =>
  object({ kind: { const: kind }, metadata: ref('ResourceMetadata'), cluster_id: TEXT, ...KINDS[kind] });

const listed = (kind: string): Schema =>
  object({ kind: { const: `${kind}List` }, metadata: ref('ListMetadata'), data: listOf(ref(kind)) });

const newField = exactly({
  'type?': oneOfTexts('STRING', 'BINARY', 'JSON', 'AVRO', 'JSONSCHEMA', 'PROTOBUF'),
  data: ANYTHING,
  'schema?': TEXT,
  'schema_id?': COUNT,
  'schema_version?': COUNT,
  'subject?': TEXT,
  'subject_name_strategy?': oneOfTexts('TOPIC_NAME', 'RECORD_NAME', 'TOPIC_RECORD_NAME'),
});
const writtenField = object({
  type: TEXT,
  size: describe('-1 for null', INTEGER),
  'subject?': TEXT,
  'schema_id?': COUNT,
  'schema_version?': orNull(COUNT),
});
const newRecord = {
  'partition_id?': orNull(COUNT),
  'headers?': orNull(listOf(object({ name: TEXT, 'value?': orNull(BASE64) }))),
  'key?': orNull(newField),
  'value?': orNull(newField),
  'timestamp?': describe('In ISO 8601', orNull(TEXT)),
};
const writtenRecord = {
  cluster_id: TEXT,
  ...partition,
  offset: INTEGER,
  timestamp: TEXT,
  'key?': writtenField,
  'value?': writtenField,
};

export const v3Components: Components = {
  Relationship: object({ related: TEXT }),
  ResourceMetadata: object({ self: TEXT, 'resource_name?': TEXT }),
  ListMetadata: object({ self: TEXT, next: orNull(TEXT) }),
  ...Object.fromEntries(Object.keys(KINDS).map((kind) => [kind, resource(kind)])),
  NewTopic: object({
    topic_name: TEXT,
    'partitions_count?': COUNT,
    'replication_factor?': COUNT,
    'validate_only?': FLAG,
    'replicas_assignments?': describe('The brokers of each partition', mapOf(listOf(COUNT))),
    'configs?': listOf(object({ name: TEXT, value: ref('ConfigValue') })),
  }),
  ConfigValue: { type: ['string', 'number', 'boolean'] },
  NewAcl: object(acl),
  NewRecordV3: exactly(newRecord),
  WrittenRecordV3: object({ error_code: { const: 200 }, ...writtenRecord }),
};

const one = (kind: string): Operation => returns(ref(kind));
const list = (kind: string): Operation => returns(listed(kind));
const takes = (schema: Schema): Pick<Operation, 'request'> => ({ request: jsonOf(schema) });

const CLUSTER = '/v3/clusters/{cluster}';
const PARTITION = `${CLUSTER}/topics/{topic}/partitions/{partition}`;
const GROUP = `${CLUSTER}/consumer-groups/{group}`;
const ASSIGNMENTS = `${GROUP}/consumers/{consumer}/assignments`;

function configOperations(path: string, kind: string): Operations {
  return {
    [`GET ${path}`]: list(kind),
    [`POST ${path}:alter`]: {
      ...takes(
        object({
          data: listOf(
            object({
              name: TEXT,
              'value?': orNull(ref('ConfigValue')),
              'operation?': orNull(oneOfTexts('SET', 'DELETE')),
            }),
          ),
          'validate_only?': FLAG,
        }),
      ),
      ...RETURNS_NOTHING,
    },
    [`GET ${path}/{name}`]: one(kind),
    [`PUT ${path}/{name}`]: { ...takes(object({ value: ref('ConfigValue') })), ...RETURNS_NOTHING },
    [`DELETE ${path}/{name}`]: RETURNS_NOTHING,
  };
}

export const v3Operations: Operations = {
  'GET /v3/clusters': list('KafkaCluster'),
  [`GET ${CLUSTER}`]: one('KafkaCluster'),
  [`GET ${CLUSTER}/brokers`]: list('KafkaBroker'),
  [`GET ${CLUSTER}/brokers/{broker}`]: one('KafkaBroker'),
  [`GET ${CLUSTER}/brokers/{broker}/partition-replicas`]: list('KafkaReplica'),
  [`GET ${CLUSTER}/topics/-/configs`]: list('KafkaTopicConfig'),
  [`GET ${CLUSTER}/brokers/-/configs`]: list('KafkaBrokerConfig'),
  ...configOperations(`${CLUSTER}/topics/{topic}/configs`, 'KafkaTopicConfig'),
  ...configOperations(`${CLUSTER}/brokers/{broker}/configs`, 'KafkaBrokerConfig'),
  ...configOperations(`${CLUSTER}/broker-configs`, 'KafkaClusterConfig'),
  [`GET ${CLUSTER}/topics/-/partitions/-/reassignment`]: list('KafkaReassignment'),
  [`GET ${CLUSTER}/topics/{topic}/partitions/-/reassignment`]: list('KafkaReassignment'),
  [`GET ${CLUSTER}/topics/{topic}/partitions`]: list('KafkaPartition'),
  [`GET ${PARTITION}`]: one('KafkaPartition'),
  [`GET ${PARTITION}/offset`]: one('KafkaPartitionWithOffsets'),
  [`GET ${PARTITION}/replicas`]: list('KafkaReplica'),
  [`GET ${PARTITION}/replicas/{broker}`]: one('KafkaReplica'),
  [`GET ${PARTITION}/reassignment`]: one('KafkaReassignment'),
  [`GET ${CLUSTER}/topics`]: { query: { includeAuthorizedOperations: FLAG }, ...list('KafkaTopic') },
  [`POST ${CLUSTER}/topics`]: {
    ...takes(ref('NewTopic')),
    responses: { 200: jsonOf(ref('KafkaTopic')), 201: jsonOf(ref('KafkaTopic')) },
  },
  [`GET ${CLUSTER}/topics/{topic}`]: { query: { include_authorized_operations: FLAG }, ...one('KafkaTopic') },
  [`PATCH ${CLUSTER}/topics/{topic}`]: { ...takes(object({ partitions_count: COUNT })), ...one('KafkaTopic') },
  [`DELETE ${CLUSTER}/topics/{topic}`]: RETURNS_NOTHING,
  [`GET ${CLUSTER}/acls`]: { query: acl, ...list('KafkaAcl') },
  [`POST ${CLUSTER}/acls`]: { ...takes(ref('NewAcl')), responses: { 201: NOTHING } },
  [`DELETE ${CLUSTER}/acls`]: { query: acl, ...returns(object({ data: listOf(ref('KafkaAcl')) })) },
  [`POST ${CLUSTER}/acls:batch`]: { ...takes(object({ data: listOf(ref('NewAcl')) })), ...RETURNS_NOTHING },
  [`GET ${CLUSTER}/consumer-groups`]: list('KafkaConsumerGroup'),
  [`GET ${GROUP}`]: one('KafkaConsumerGroup'),
  [`GET ${GROUP}/consumers`]: list('KafkaConsumer'),
  [`GET ${GROUP}/consumers/{consumer}`]: one('KafkaConsumer'),
  [`GET ${ASSIGNMENTS}`]: list('KafkaConsumerAssignment'),
  [`GET ${ASSIGNMENTS}/{topic}/partitions/{partition}`]: one('KafkaConsumerAssignment'),
  [`GET ${GROUP}/lags`]: list('KafkaConsumerLag'),
  [`GET ${GROUP}/lags/{topic}/partitions/{partition}`]: one('KafkaConsumerLag'),
  [`GET ${GROUP}/lag-summary`]: one('KafkaConsumerGroupLagSummary'),
  [`POST ${CLUSTER}/topics/{topic}/records`]: {
    request: jsonOf(describe('The body may be a stream of such objects', ref('NewRecordV3'))),
    ...returns(describe('A line for each record', anyOf(ref('WrittenRecordV3'), ref('Error')))),
  },
  [`POST ${CLUSTER}/topics/{topic}/records:batch`]: {
    ...takes(exactly({ entries: listOf(exactly({ id: TEXT, ...newRecord })) })),
    ...returns(
      object({
        successes: listOf(object({ id: TEXT, ...writtenRecord })),
        failures: listOf(object({ id: TEXT, error_code: INTEGER, message: TEXT })),
      }),
      207,
    ),
  },
};
