/**
 * DescribeConfigs, AlterConfigs, IncrementalAlterConfigs: of topics and of the broker.
 */
import {
  ApiKey,
  type DescribeConfigsResponse,
  newAlterConfigsRequest,
  newAlterConfigsRequestAlterableConfig,
  newAlterConfigsRequestAlterConfigsResource,
  newDescribeConfigsRequest,
  newDescribeConfigsResource,
  newIncrementalAlterConfigsRequest,
  newIncrementalAlterConfigsRequestAlterableConfig,
  newIncrementalAlterConfigsRequestAlterConfigsResource,
  newListConfigResourcesRequest,
} from '@skarab/protocol';
import type { Recorder } from '../transcript/recorder.ts';
import type { Script } from '../transcript/script.ts';
import { makeTopic } from './messages.ts';

const TOPIC = 2;
const BROKER = 4;
const BROKER_LOGGER = 8;
const CLIENT_METRICS = 16;
const GROUP = 32;
const [SET, DELETE, APPEND, SUBTRACT] = [0, 1, 2, 3];

const name = 'configs-a';

function describe(
  resourceType: number,
  resourceName: string,
  keys: string[] | null,
  synonyms = true,
  documentation = false,
) {
  return newDescribeConfigsRequest({
    includeSynonyms: synonyms,
    includeDocumentation: documentation,
    resources: [newDescribeConfigsResource({ resourceType, resourceName, configurationKeys: keys })],
  });
}

type Change = readonly [operation: number, key: string, value: string | null];

function incremental(resourceType: number, resourceName: string, changes: readonly Change[], validateOnly = false) {
  return newIncrementalAlterConfigsRequest({
    validateOnly,
    resources: [
      newIncrementalAlterConfigsRequestAlterConfigsResource({
        resourceType,
        resourceName,
        configs: changes.map(([configOperation, key, value]) =>
          newIncrementalAlterConfigsRequestAlterableConfig({ name: key, configOperation, value }),
        ),
      }),
    ],
  });
}

function alter(
  resourceType: number,
  resourceName: string,
  configs: Readonly<Record<string, string | null>>,
  validateOnly = false,
) {
  return newAlterConfigsRequest({
    validateOnly,
    resources: [
      newAlterConfigsRequestAlterConfigsResource({
        resourceType,
        resourceName,
        configs: Object.entries(configs).map(([key, value]) =>
          newAlterConfigsRequestAlterableConfig({ name: key, value }),
        ),
      }),
    ],
  });
}

async function topicConfigs(r: Recorder): Promise<void> {
  await makeTopic(r, name, { configs: { 'retention.ms': '5000', 'cleanup.policy': 'compact' } });
  const api = ApiKey.DESCRIBE_CONFIGS;
  await r.call('configurations of a topic', api, 4, describe(TOPIC, name, null));
  await r.call(
    'configurations of a topic with documentation',
    api,
    4,
    describe(TOPIC, name, ['retention.ms', 'retention.bytes'], false, true),
  );

  await r.call(
    'some configurations of a topic',
    api,
    [1, 4],
    describe(TOPIC, name, ['retention.ms', 'max.message.bytes']),
  );

  await r.call(
    'configurations without synonyms',
    api,
    4,
    describe(TOPIC, name, ['retention.ms', 'max.message.bytes'], false),
  );

  await r.call('unknown keys of a topic', api, 4, describe(TOPIC, name, ['no.such']));
  await r.call('no keys of a topic', api, 4, describe(TOPIC, name, []), {
    show: ({ results }: DescribeConfigsResponse) => results.map(({ configs }) => configs.length),
  });
  await r.call('an unknown topic', api, 4, describe(TOPIC, 'configs-none', null));
  await r.call('a bad topic name', api, 4, describe(TOPIC, 'configs/none', null));
  await r.call('an empty topic name', api, 4, describe(TOPIC, '', null));
  await r.call('an unknown resource type', api, 4, describe(99, 'x', null));
}

async function brokerConfigs(r: Recorder): Promise<void> {
  const api = ApiKey.DESCRIBE_CONFIGS;
  const keys = [
    'log.retention.hours',
    'log.retention.ms',
    'num.io.threads',
    'log.cleaner.threads',
    'compression.type',
    'message.max.bytes',
    'node.id',
    'ssl.keystore.password',
    'log.dirs',
    'advertised.listeners',
  ];

  await r.call('some configurations of the broker', api, [1, 4], describe(BROKER, '1', keys));
  await r.call('dynamic defaults', api, 4, describe(BROKER, '', null));
  await r.call('another broker', api, 4, describe(BROKER, '7', null));
  await r.call('a broker with a non-numeric name', api, 4, describe(BROKER, 'one', null));
  await r.call('a group', api, 4, describe(GROUP, 'configs-group', null));
  await r.call('a group without a name', api, 4, describe(GROUP, '', null));
  await r.call('client metrics', api, 4, describe(CLIENT_METRICS, 'configs-metrics', null));
  await r.call('client metrics without a name', api, 4, describe(CLIENT_METRICS, '', null));
  await r.call('loggers of another broker', api, 4, describe(BROKER_LOGGER, '7', null));
}

const settledValue =
  (key: string, value: string | null) =>
  ({ results }: DescribeConfigsResponse): boolean =>
    results[0]?.configs.find((config) => config.name === key)?.value === value;

async function incrementally(r: Recorder): Promise<void> {
  const api = ApiKey.INCREMENTAL_ALTER_CONFIGS;
  const change = (
    title: string,
    changes: readonly Change[],
    versions: number | readonly [number, number] = 1,
  ): Promise<unknown> => r.call(title, api, versions, incremental(TOPIC, name, changes));

  await change('set', [[SET, 'retention.ms', '7000']], [0, 1]);
  await change('append to a list', [[APPEND, 'cleanup.policy', 'delete']]);
  await change('append an existing item', [[APPEND, 'cleanup.policy', 'delete']]);

  await r.call(
    'after setting and appending',
    ApiKey.DESCRIBE_CONFIGS,
    4,
    describe(TOPIC, name, ['retention.ms', 'cleanup.policy']),
    {
      until: settledValue('cleanup.policy', 'compact,delete'),
    },
  );

  await change('subtract from a list', [[SUBTRACT, 'cleanup.policy', 'compact']]);
  await change('subtract a missing item', [[SUBTRACT, 'cleanup.policy', 'compact']]);
  await change('delete', [[DELETE, 'retention.ms', null]]);
  await change('delete a configuration that is not set', [[DELETE, 'segment.bytes', null]]);

  await r.call(
    'after subtracting and deleting',
    ApiKey.DESCRIBE_CONFIGS,
    4,
    describe(TOPIC, name, ['retention.ms', 'cleanup.policy']),
    {
      until: settledValue('retention.ms', '604800000'),
    },
  );

  await change('append to a configuration that is not a list', [[APPEND, 'retention.ms', '5']]);
  await change('an unknown operation', [[9, 'retention.ms', '5']]);
  await change('an unknown key', [[SET, 'no.such', '5']]);
  await change('a bad value', [[SET, 'retention.ms', 'x']]);
  await change('set to null', [[SET, 'retention.ms', null]]);
  await change('subtract all items of a list', [[SUBTRACT, 'cleanup.policy', 'delete']]);
  await change('the same key twice', [
    [SET, 'retention.ms', '1'],
    [SET, 'retention.ms', '2'],
  ]);

  await change('one valid and one invalid value change nothing', [
    [SET, 'segment.bytes', '1048576'],
    [SET, 'retention.ms', 'x'],
  ]);
  await change('no changes', []);

  const of = (
    title: string,
    type: number,
    resource: string,
    changes: readonly Change[],
    validateOnly = false,
  ): Promise<unknown> => r.call(title, api, 1, incremental(type, resource, changes, validateOnly));

  await of('validate only', TOPIC, name, [[SET, 'retention.ms', '4321']], true);
  await of('validate only, a bad value', TOPIC, name, [[SET, 'retention.ms', 'x']], true);
  await of('an unknown topic to alter', TOPIC, 'configs-none', [[SET, 'retention.ms', '1']]);
  await of('an unknown resource type to alter', 77, 'x', [[SET, 'retention.ms', '1']]);
  await of('set a configuration of the broker', BROKER, '1', [[SET, 'log.cleaner.threads', '2']]);
  await of('set a default of all brokers', BROKER, '', [[SET, 'log.retention.ms', '1209600000']]);

  await r.call(
    'the broker after setting',
    ApiKey.DESCRIBE_CONFIGS,
    4,
    describe(BROKER, '1', ['log.cleaner.threads', 'log.retention.ms']),
    {
      until: settledValue('log.retention.ms', '1209600000'),
    },
  );

  await r.call(
    'a topic inherits the default of all brokers',
    ApiKey.DESCRIBE_CONFIGS,
    4,
    describe(TOPIC, name, ['retention.ms']),
    {
      until: settledValue('retention.ms', '1209600000'),
    },
  );

  await of('a read-only key of the broker', BROKER, '1', [[SET, 'node.id', '5']]);
  await of('a key of one broker only, for all', BROKER, '', [[SET, 'listeners', 'PLAINTEXT://:1']]);
  await of('an unknown key of the broker', BROKER, '1', [[SET, 'no.such', '5']]);
  await of('a bad value of the broker', BROKER, '1', [[SET, 'log.cleaner.threads', '-5']]);
  await of('alter an unknown broker', BROKER, '9', [[SET, 'log.cleaner.threads', '2']]);

  await of('a broker with a non-numeric name', BROKER, 'one', [[SET, 'log.cleaner.threads', '2']]);
  await of('delete a configuration of the broker', BROKER, '1', [[DELETE, 'log.cleaner.threads', null]]);
  await of('delete a default of all brokers', BROKER, '', [[DELETE, 'log.retention.ms', null]]);
  await of('a group to alter', GROUP, 'configs-group', [[SET, 'consumer.session.timeout.ms', '50000']]);
  await of('a bad value of a group', GROUP, 'configs-group', [[SET, 'consumer.session.timeout.ms', '1']]);
  await of('client metrics to alter', CLIENT_METRICS, 'configs-metrics', [
    [SET, 'interval.ms', '1000'],
    [SET, 'metrics', 'a,b'],
  ]);

  const twice = incremental(TOPIC, name, [[SET, 'retention.ms', '1']]);
  twice.resources.push(...incremental(TOPIC, name, [[SET, 'retention.ms', '2']]).resources);
  await r.call('the same resource twice', api, 1, twice);
}

async function loggers(r: Recorder): Promise<void> {
  const api = ApiKey.INCREMENTAL_ALTER_CONFIGS;
  const of = (title: string, resource: string, changes: readonly Change[], validateOnly = false): Promise<unknown> =>
    r.call(title, api, 1, incremental(BROKER_LOGGER, resource, changes, validateOnly));
  const root = (title: string): Promise<unknown> =>
    r.call(title, ApiKey.DESCRIBE_CONFIGS, [1, 4], describe(BROKER_LOGGER, '1', ['root']));
  await of('a level of a logger', '1', [[SET, 'root', 'ERROR']]);
  await root('a logger');
  await of('a level of a logger, validate only', '1', [[SET, 'root', 'WARN']], true);
  await root('a logger after validating only');

  await r.call('an unknown logger', ApiKey.DESCRIBE_CONFIGS, 4, describe(BROKER_LOGGER, '1', ['no.such']));
  await r.call('loggers of an empty broker name', ApiKey.DESCRIBE_CONFIGS, 4, describe(BROKER_LOGGER, '', null));
  await of('an unknown level', '1', [[SET, 'root', 'LOUD']]);
  await of('a level in lower case', '1', [[SET, 'root', 'info']]);
  await of('a level of an unknown logger', '1', [[SET, 'no.such', 'INFO']]);
  await of('one known and one unknown logger change nothing', '1', [
    [SET, 'root', 'TRACE'],
    [SET, 'no.such', 'INFO'],
  ]);

  await root('a logger after that');
  await of('delete the level of root', '1', [[DELETE, 'root', null]]);
  await of('delete the level of an unknown logger', '1', [[DELETE, 'no.such', null]]);
  await of('append to a level', '1', [[APPEND, 'root', 'INFO']]);
  await of('subtract from a level', '1', [[SUBTRACT, 'root', 'INFO']]);
  await of('a level of null', '1', [[SET, 'root', null]]);
  await of('a logger twice', '1', [
    [SET, 'root', 'INFO'],
    [SET, 'root', 'WARN'],
  ]);

  await of('loggers of another broker to alter', '9', [[SET, 'root', 'INFO']]);
  await of('loggers of a broker with a non-numeric name', 'one', [[SET, 'root', 'INFO']]);
  await of('alter loggers of an empty broker name', '', [[SET, 'root', 'INFO']]);
  await r.call('replace levels of loggers', ApiKey.ALTER_CONFIGS, 2, alter(BROKER_LOGGER, '1', { root: 'INFO' }));
  await of('restore the level', '1', [[SET, 'root', 'INFO']]);
}

async function listing(r: Recorder): Promise<void> {
  const api = ApiKey.LIST_CONFIG_RESOURCES;
  const list = (resourceTypes: number[]) => newListConfigResourcesRequest({ resourceTypes });
  await r.call('subscriptions', api, 0, list([]));
  for (const type of [CLIENT_METRICS, GROUP, BROKER, BROKER_LOGGER]) {
    await r.call(`resources of type ${type}`, api, 1, list([type]));
  }
  await r.call('resources of several types', api, 1, list([BROKER, GROUP, CLIENT_METRICS]));
  await r.call('resources of an unknown type', api, 1, list([TOPIC, 77]));
}

async function wholly(r: Recorder): Promise<void> {
  const api = ApiKey.ALTER_CONFIGS;
  await r.call('replace all of a topic', api, [0, 2], alter(TOPIC, name, { 'segment.bytes': '1048576' }));
  await r.call(
    'after replacing',
    ApiKey.DESCRIBE_CONFIGS,
    4,
    describe(TOPIC, name, ['segment.bytes', 'cleanup.policy'], false),
    {
      until: settledValue('segment.bytes', '1048576'),
    },
  );

  await r.call('replace by a bad value', api, 2, alter(TOPIC, name, { 'segment.bytes': 'x' }));
  await r.call('replace by null', api, 2, alter(TOPIC, name, { 'segment.bytes': null }));
  await r.call('replace an unknown key', api, 2, alter(TOPIC, name, { 'no.such': '1' }));
  await r.call('replace, validate only', api, 2, alter(TOPIC, name, { 'segment.bytes': '2097152' }, true));

  await r.call(
    'replace the configuration of an unknown topic',
    api,
    2,
    alter(TOPIC, 'configs-none', { 'segment.bytes': '1048576' }),
  );
  await r.call('replace by an empty configuration', api, 2, alter(TOPIC, name, {}));
}

export const configsScript: Script = {
  name: 'configs',
  run: async (r) => {
    await topicConfigs(r);
    await brokerConfigs(r);
    await incrementally(r);
    await wholly(r);
    await loggers(r);
    await listing(r);
  },
  differences: [
    {
      title: 'an unknown operation',
      reason: 'JVM Kafka fails internally and returns UNKNOWN_SERVER_ERROR, though the request is invalid',
      ours:
        'IncrementalAlterConfigs v1: { throttleTimeMs: 0, responses: [{ errorCode: 42, errorMessage: "Unknown operation type 9", ' +
        'resourceType: 2, resourceName: "configs-a" }] }',
    },
  ],
};
