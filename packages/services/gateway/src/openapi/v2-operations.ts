/** Version 2 of the REST Proxy. */
import { FORMATS } from '../rest-proxy/record-format.ts';
import { type Components, type Content, NOTHING, type Operation, type Operations } from './operation.ts';
import {
  ANYTHING,
  anyOf,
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

const PLAIN_TYPE = 'application/vnd.kafka.v2+json';

const of = (schema: Schema): Content => ({ [PLAIN_TYPE]: schema });
const returns = (schema: Schema): Operation => ({ responses: { 200: of(schema) } });
const returnsNothing: Operation = { responses: { 204: NOTHING } };
/** Lists a schema under one content type for each format, because the content type selects the format of keys and values. */
const inEachFormat = (schema: Schema): Content =>
  Object.fromEntries(FORMATS.map((format) => [`application/vnd.kafka.${format}.v2+json`, schema]));

const place = { topic: TEXT, partition: COUNT };
const partitions = object({ partitions: listOf(object(place)) });
const produce: Operation = {
  request: inEachFormat(ref('RecordsV2')),
  responses: { 200: of(ref('WrittenRecordsV2')), 403: of(anyOf(ref('WrittenRecordsV2'), ref('Error'))) },
};

export const v2Components: Components = {
  TopicV2: object({ name: TEXT, configs: mapOf(orNull(TEXT)), partitions: listOf(ref('PartitionV2')) }),
  PartitionV2: object({
    partition: COUNT,
    leader: describe('The ID of a broker, or -1', INTEGER),
    replicas: listOf(object({ broker: INTEGER, leader: FLAG, in_sync: FLAG })),
  }),
  RecordsV2: exactly({
    records: listOf(exactly({ 'key?': ANYTHING, 'value?': ANYTHING, 'partition?': orNull(COUNT) })),
    'key_schema?': orNull(TEXT),
    'key_schema_id?': orNull(COUNT),
    'value_schema?': orNull(TEXT),
    'value_schema_id?': orNull(COUNT),
  }),
  WrittenRecordsV2: object({
    offsets: listOf(
      object({
        partition: orNull(COUNT),
        offset: orNull(INTEGER),
        error_code: describe(
          '40301 without permission, 50002 for another final error, 50003 if the client may send the record again',
          orNull(INTEGER),
        ),
        error: orNull(TEXT),
      }),
    ),
    key_schema_id: orNull(COUNT),
    value_schema_id: orNull(COUNT),
  }),
  NewConsumerV2: exactly({
    'name?': TEXT,
    'id?': describe('An older form of name', TEXT),
    'format?': oneOfTexts(...FORMATS),
    'auto.offset.reset?': TEXT,
    'auto.commit.enable?': anyOf(FLAG, oneOfTexts('true', 'false')),
    'enable.auto.commit?': anyOf(FLAG, oneOfTexts('true', 'false')),
    'isolation.level?': oneOfTexts('read_committed', 'read_uncommitted'),
    'fetch.min.bytes?': anyOf(INTEGER, TEXT),
    'consumer.request.timeout.ms?': anyOf(INTEGER, TEXT),
  }),
};

const INSTANCE = '/consumers/{group}/instances/{instance}';

export const v2Operations: Operations = {
  'GET /': returns(object({})),
  'POST /': { request: of(object({})), ...returns(object({})) },
  'GET /topics': returns(listOf(TEXT)),
  'GET /topics/{topic}': returns(ref('TopicV2')),
  'POST /topics/{topic}': produce,
  'GET /topics/{topic}/partitions': returns(listOf(ref('PartitionV2'))),
  'GET /topics/{topic}/partitions/{partition}': returns(ref('PartitionV2')),
  'POST /topics/{topic}/partitions/{partition}': produce,
  'GET /topics/{topic}/partitions/{partition}/offsets': returns(object({ beginning_offset: COUNT, end_offset: COUNT })),
  'GET /brokers': returns(object({ brokers: listOf(INTEGER) })),
  'POST /consumers/{group}': {
    request: of(ref('NewConsumerV2')),
    ...returns(object({ instance_id: TEXT, base_uri: TEXT })),
  },
  [`DELETE ${INSTANCE}`]: returnsNothing,
  [`POST ${INSTANCE}/subscription`]: {
    request: of(object({ 'topics?': listOf(TEXT), 'topic_pattern?': TEXT })),
    ...returnsNothing,
  },
  [`GET ${INSTANCE}/subscription`]: returns(object({ topics: listOf(TEXT) })),
  [`DELETE ${INSTANCE}/subscription`]: returnsNothing,
  [`POST ${INSTANCE}/assignments`]: { request: of(partitions), ...returnsNothing },
  [`GET ${INSTANCE}/assignments`]: returns(partitions),
  [`GET ${INSTANCE}/records`]: {
    query: { timeout: describe('Milliseconds', INTEGER), max_bytes: INTEGER },
    responses: {
      200: inEachFormat(listOf(object({ ...place, offset: COUNT, key: ANYTHING, value: ANYTHING }))),
    },
  },
  [`POST ${INSTANCE}/offsets`]: {
    request: of(object({ 'offsets?': listOf(object({ ...place, offset: INTEGER, 'metadata?': orNull(TEXT) })) })),
    ...returns(describe('Always empty', listOf(ANYTHING))),
  },
  [`GET ${INSTANCE}/offsets`]: {
    request: of(partitions),
    ...returns(object({ offsets: listOf(object({ ...place, offset: COUNT, metadata: TEXT })) })),
  },
  [`POST ${INSTANCE}/positions`]: {
    request: of(object({ offsets: listOf(object({ ...place, offset: COUNT })) })),
    ...returnsNothing,
  },
  [`POST ${INSTANCE}/positions/beginning`]: { request: of(partitions), ...returnsNothing },
  [`POST ${INSTANCE}/positions/end`]: { request: of(partitions), ...returnsNothing },
};
