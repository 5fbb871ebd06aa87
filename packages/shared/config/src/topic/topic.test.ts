import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ConfigError } from '@skarab/base';
import { BrokerConfig } from '../broker/broker-config.ts';
import { DynamicBrokerConfig } from '../broker/dynamic-broker-config.ts';
import { ConfigSource } from '../described-config.ts';
import { minimalProperties } from '../testing/minimal-properties.ts';
import { describeTopic, effectiveTopicConfig, effectiveTopicConfigs } from './describe-topic.ts';
import { defaultLogConfig, parseLogConfig } from './log-config.ts';
import { resolveTopicConfig } from './topic-config.ts';
import { validateTopicConfigs } from './validate-topic.ts';

const mapOf = (record: Record<string, string>): Map<string, string> => new Map(Object.entries(record));
const broker = (properties: Record<string, string> = {}): BrokerConfig =>
  BrokerConfig.fromProperties(minimalProperties(properties));
const never = Number.POSITIVE_INFINITY;

test("a topic without overrides has Kafka's defaults", () => {
  assert.deepEqual(resolveTopicConfig(new Map(), broker()), {
    segmentBytes: 1_073_741_824,
    segmentMs: 604_800_000,
    segmentJitterMs: 0,
    segmentIndexBytes: 10_485_760,
    flushMessages: never,
    flushMs: never,
    retentionBytes: -1,
    isTiered: false,
    copiesToRemote: false,
    deletesRemote: false,
    localRetentionBytes: -1,
    localRetentionMs: 604_800_000,
    copyLagBytes: Number.POSITIVE_INFINITY,
    copyLagMs: 0,
    retentionMs: 604_800_000,
    maxMessageBytes: 1_048_588,
    maxRecordBytes: 2_147_483_639,
    isDeadLetterQueue: false,
    indexIntervalBytes: 4096,
    deleteRetentionMs: 86_400_000,
    minCompactionLagMs: 0,
    maxCompactionLagMs: never,
    fileDeleteDelayMs: 60_000,
    minCleanableDirtyRatio: 0.5,
    compact: false,
    delete: true,
    uncleanLeaderElectionEnable: false,
    minInsyncReplicas: 1,
    compressionType: 'producer',
    compressionLevel: undefined,
    preallocate: false,
    messageTimestampType: 'CreateTime',
    messageTimestampBeforeMaxMs: never,
    messageTimestampAfterMaxMs: 3_600_000,
    leaderThrottledReplicas: [],
    followerThrottledReplicas: [],
  });
});

test('the configuration of a log is parsed without a broker', () => {
  const config = parseLogConfig({
    'segment.bytes': '2000000',
    'internal.segment.bytes': '100',
    'flush.ms': '9223372036854775807',
    'compression.type': 'zstd',
    'compression.zstd.level': '5',
    'unknown.to.kafka': 'x',
  });
  assert.deepEqual(config, {
    ...defaultLogConfig,
    segmentBytes: 100,
    flushMs: never,
    compressionType: 'zstd',
    compressionLevel: 5,
  });
  assert.throws(() => parseLogConfig({ 'segment.bytes': '1x' }), ConfigError);
});

test('overrides take precedence over the configuration of the broker, and that over the defaults', () => {
  const configured = broker({
    'log.retention.minutes': '2',
    'log.retention.hours': '9',
    'log.roll.hours': '1',
    'log.flush.scheduler.interval.ms': '5',
    'compression.type': 'zstd',
    'compression.zstd.level': '7',
    'log.cleanup.policy': 'compact',
    'message.max.bytes': '100',
  });
  const own = mapOf({ 'cleanup.policy': 'delete,compact', 'compression.type': 'gzip', 'internal.segment.bytes': '77' });
  const base = resolveTopicConfig(new Map(), configured);

  assert.deepEqual(base, {
    ...resolveTopicConfig(new Map(), broker()),
    retentionMs: 120_000,
    localRetentionMs: 120_000,
    segmentMs: 3_600_000,
    flushMs: 5,
    compressionType: 'zstd',
    compressionLevel: 7,
    compact: true,
    delete: false,
    maxMessageBytes: 100,
  });

  assert.deepEqual(resolveTopicConfig(own, configured), {
    ...base,
    compact: true,
    delete: true,
    compressionType: 'gzip',
    compressionLevel: -1,
    segmentBytes: 77,
  });
});

test('validates the configurations of tiered topics with the messages of Kafka', () => {
  const tiered = BrokerConfig.fromProperties(minimalProperties({ 'remote.log.storage.system.enable': 'true' }));
  const on = { 'remote.storage.enable': 'true' };
  const errorFor = (configs: Record<string, string>, existing = {}): string =>
    validateTopicConfigs(mapOf(configs), tiered, mapOf(existing))?.message ?? 'valid';
  assert.equal(errorFor({ ...on, 'local.retention.ms': '5', 'cleanup.policy': '' }), 'valid');
  assert.equal(errorFor({ 'local.retention.ms': '5', 'retention.ms': '4' }), 'valid');
  assert.match(errorFor({ ...on, 'cleanup.policy': 'compact,delete' }), /^Remote log storage only supports topics/);
  assert.equal(
    errorFor({ ...on, 'local.retention.ms': '5', 'retention.ms': '4' }),
    'Invalid value 5 for configuration local.retention.ms: Value must not be more than retention.ms property value: 4',
  );

  assert.equal(
    errorFor({ ...on, 'local.retention.bytes': '-1', 'retention.bytes': '4' }),
    'Invalid value -1 for configuration local.retention.bytes: Value must not be -1 as retention.bytes value is set as 4.',
  );
  assert.equal(errorFor({ ...on, 'remote.copy.lag.ms': '5', 'local.retention.ms': '5' }), 'valid');
  assert.equal(errorFor({ ...on, 'remote.copy.lag.bytes': '5' }), 'valid');
  assert.equal(
    errorFor({ ...on, 'remote.copy.lag.bytes': '5', 'retention.bytes': '4' }),
    'Invalid value 5 for configuration remote.copy.lag.bytes: Value must not exceed local.retention.bytes (effective value: 4)',
  );
  assert.match(errorFor({ ...on, 'remote.log.copy.disable': 'true', 'local.retention.ms': '5' }), /identical value/);
  assert.match(errorFor({}, on), /^It is invalid to disable remote storage without deleting remote data/);
  assert.equal(errorFor({ 'remote.log.delete.on.disable': 'true' }, on), 'valid');
});

test('describes sources and synonyms in order of precedence', () => {
  const layered = new DynamicBrokerConfig(
    BrokerConfig.fromProperties(minimalProperties({ 'log.retention.ms': '3', 'min.insync.replicas': '2' })),
  );
  layered.updateCluster(mapOf({ 'log.retention.ms': '2' }));
  layered.updateBroker(mapOf({ 'log.retention.ms': '1' }));
  const options = { names: ['retention.ms'], includeSynonyms: true };

  assert.deepEqual(describeTopic(mapOf({ 'retention.ms': ' 9 ' }), layered, options), [
    {
      name: 'retention.ms',
      value: '9',
      readOnly: false,
      configSource: ConfigSource.TOPIC_CONFIG,
      isSensitive: false,
      synonyms: [
        { name: 'retention.ms', value: '9', source: ConfigSource.TOPIC_CONFIG },
        { name: 'log.retention.ms', value: '1', source: ConfigSource.DYNAMIC_BROKER_CONFIG },
        { name: 'log.retention.ms', value: '2', source: ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG },
        { name: 'log.retention.ms', value: '3', source: ConfigSource.STATIC_BROKER_CONFIG },
        { name: 'log.retention.hours', value: '168', source: ConfigSource.DEFAULT_CONFIG },
      ],
      configType: 5,
      documentation: null,
    },
  ]);
});

test('effectiveTopicConfig returns the configured text and its source', () => {
  const layers = {
    brokerConfigs: mapOf({ 'log.roll.hours': ' 2 ' }),
    clusterConfigs: mapOf({ 'min.insync.replicas': '2' }),
    staticConfigs: mapOf({ 'min.insync.replicas': '3', 'log.retention.minutes': 'x' }),
  };
  const own = mapOf({ 'flush.ms': ' 5' });
  const of = (name: string): unknown => effectiveTopicConfig(name, own, layers);
  assert.deepEqual(of('flush.ms'), { value: ' 5', source: ConfigSource.TOPIC_CONFIG });
  assert.deepEqual(of('segment.ms'), { value: '7200000', source: ConfigSource.DYNAMIC_BROKER_CONFIG });
  assert.deepEqual(of('min.insync.replicas'), { value: '2', source: ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG });
  assert.deepEqual(of('retention.ms'), { value: '0', source: ConfigSource.STATIC_BROKER_CONFIG });
  assert.deepEqual(of('retention.bytes'), { value: '-1', source: ConfigSource.DEFAULT_CONFIG });
  const all = effectiveTopicConfigs(own, layers);
  assert.equal(all.length, 37);
  assert.ok(all.every((one) => one.synonyms.length === 0));
});
