import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type ConfigProvider, resolveConfigVariables } from '../config-variables.ts';
import { ConfigSource } from '../described-config.ts';
import { minimalProperties } from '../testing/minimal-properties.ts';
import { BrokerConfig } from './broker-config.ts';
import { describeBroker, describeClusterDefaults } from './describe-broker.ts';
import { DynamicBrokerConfig } from './dynamic-broker-config.ts';
import { reconfigurationFault } from './validate-reconfiguration.ts';

const mapOf = (record: Record<string, string>): Map<string, string> => new Map(Object.entries(record));
const layered = (more: Record<string, string> = {}): DynamicBrokerConfig =>
  new DynamicBrokerConfig(BrokerConfig.fromProperties(minimalProperties(more)));

test('dynamic layers override the file, and listeners are notified of changes', () => {
  const config = layered({ 'log.roll.hours': '1', 'max.connections': '5' });
  const changes: unknown[] = [];
  const stop = config.onChange(({ previous, current, changed }) =>
    changes.push([previous.logRollTimeMs, current.logRollTimeMs, [...changed]]),
  );
  assert.deepEqual(config.updateCluster(mapOf({ 'log.roll.ms': '7', 'max.connections': '5' })), {
    changed: new Set(['log.roll.ms', 'log.roll.hours']),
    warnings: [],
  });

  config.updateBroker(mapOf({ 'log.roll.ms': '8', 'listener.name.plaintext.max.connections': '9' }));
  config.updateBroker(mapOf({ 'listener.name.plaintext.max.connections': '9' }));
  stop();
  config.updateCluster(new Map());
  assert.deepEqual(changes, [
    [3_600_000, 7, ['log.roll.ms', 'log.roll.hours']],
    [7, 8, ['log.roll.ms', 'listener.name.plaintext.max.connections']],
    [8, 7, ['log.roll.ms']],
  ]);
  assert.equal(config.current.logRollTimeMs, 3_600_000);
});

test('a cordoned directory that the broker no longer has is left out, and other configurations still apply', () => {
  const config = layered({ 'log.dirs': '/a,/b' });
  const { warnings } = config.updateBroker(mapOf({ 'cordoned.log.dirs': '/gone, /b', 'log.roll.ms': '7' }));
  config.updateCluster(mapOf({ 'min.insync.replicas': '2' }));
  assert.deepEqual(warnings, ['Entries of cordoned.log.dirs that are not in log.dirs will be ignored: /gone']);
  const { cordonedLogDirs, logRollTimeMs } = config.current;
  assert.deepEqual([cordonedLogDirs, logRollTimeMs, config.current.get('min.insync.replicas')], [['/b'], 7, 2]);
  assert.equal(config.validate(mapOf({ 'min.insync.replicas': '3' }), false), undefined);
  assert.match(config.validate(mapOf({ 'cordoned.log.dirs': '/gone' }), true)!.message, /Missing entries/);
});

test('stored configurations that cannot be applied are ignored with a warning', () => {
  const config = layered();
  const update = config.updateCluster(
    mapOf({
      'num.partitions': '4',
      'max.connections': 'x',
      'ssl.keystore.location': '/k',
      listeners: 'PLAINTEXT://:1',
      'message.max.bytes': '9',
    }),
  );

  assert.deepEqual(update, {
    changed: new Set(['message.max.bytes']),
    warnings: [
      'Dynamic default cluster config contains invalid values: [max.connections]',
      'Non-dynamic configs will be ignored: [num.partitions]',
      'Security configs can be dynamically updated only using listener prefix, base configs will be ignored: [ssl.keystore.location]',
      'Per-broker configs defined at default cluster level will be ignored: [listeners]',
    ],
  });
  assert.deepEqual(config.clusterConfigs, mapOf({ 'message.max.bytes': '9' }));
});

test('a layer that makes the configuration invalid does not change the current one', () => {
  const config = layered();
  const before = config.current;
  assert.deepEqual(config.updateBroker(mapOf({ 'log.retention.ms': '0' })), {
    changed: new Set(['log.retention.ms']),
    warnings: [
      'Dynamic configs could not be applied: requirement failed: log.retention.ms must be unlimited (-1) or, greater than or equal to 1. ' +
        'Retention and compaction are suspended until that is fixed',
    ],
  });
  assert.equal(config.current, before);
  assert.equal(config.isRetentionKnown, false);
  config.updateBroker(new Map());
  assert.equal(config.isRetentionKnown, true);
});

test('a stored layer takes effect once another layer makes it valid', () => {
  const config = layered();
  config.updateCluster(mapOf({ 'max.connections.per.ip': '0', 'max.connections': '7' }));
  assert.equal(config.current.get('max.connections'), 2_147_483_647);
  config.updateBroker(mapOf({ 'max.connections.per.ip.overrides': 'a:1' }));
  assert.equal(config.current.get('max.connections'), 7);
});

test('warns about dynamic configurations without effect', () => {
  assert.deepEqual(layered().updateCluster(mapOf({ 'background.threads': '9' })), {
    changed: new Set(['background.threads']),
    warnings: ["The config 'background.threads' has no effect: the broker uses an event loop instead of thread pools."],
  });
});

test('limits assignment intervals to the bounds in the file', () => {
  const config = layered({ 'group.consumer.max.assignment.interval.ms': '2000' });
  const { changed, warnings } = config.updateCluster(mapOf({ 'group.consumer.assignment.interval.ms': '9000' }));
  assert.deepEqual(changed, new Set(['group.consumer.assignment.interval.ms']));
  assert.equal(
    warnings.at(-1),
    "The config 'group.consumer.assignment.interval.ms' has value 9000 which exceeds the allowed maximum 2000. The effective value will be capped to 2000.",
  );
  assert.equal(config.current.get('group.consumer.assignment.interval.ms'), 2000);
});

test('resolves variables in every layer', () => {
  const providers = { 'config.providers': 'p', 'config.providers.p.class': 'P' };
  const providerFor = (name: string): ConfigProvider | undefined =>
    name === 'P' ? { get: (_path, key) => key.length.toString() } : undefined;
  const variable = `$\{p:${'k'.repeat(7)}}`;

  const config = new DynamicBrokerConfig(
    BrokerConfig.fromProperties(
      resolveConfigVariables(minimalProperties({ ...providers, 'num.partitions': variable }), providerFor),
    ),
    providerFor,
  );
  assert.equal(config.current.get('num.partitions'), 7);
  config.updateBroker(mapOf({ ...providers, 'max.connections': variable }));
  assert.equal(config.current.get('max.connections'), 7);

  const absent = mapOf({ 'config.providers': 'q', 'config.providers.q.class': 'Q' });
  const reason =
    'Invalid value Q for configuration config.providers.q.class: Could not load config provider class or one of its dependencies';
  assert.deepEqual(config.validate(absent, true), { errorCode: 42, message: reason });
  assert.deepEqual(config.updateBroker(absent), {
    changed: new Set(),
    warnings: [`Dynamic configs could not be applied: ${reason}`],
  });
});

test('validates an update without applying it', () => {
  const config = layered();
  assert.equal(config.validate(mapOf({ 'log.retention.ms': '5' }), false), undefined);
  assert.deepEqual(config.validate(mapOf({ 'num.partitions': '5' }), false), {
    errorCode: 42,
    message: 'Cannot update these configs dynamically: [num.partitions]',
  });
  assert.deepEqual(config.validate(mapOf({ 'num.io.threads': '100' }), true), {
    errorCode: 42,
    message:
      'Invalid value org.apache.kafka.common.config.ConfigException: Dynamic thread count update validation failed for ' +
      'num.io.threads=100, value should not be greater than double the current value 8 for configuration Invalid dynamic configuration',
  });
});

test('rejects changes that a running broker cannot make', () => {
  const from = BrokerConfig.fromProperties(minimalProperties({ 'listener.name.plaintext.ssl.protocol': 'a' }));
  const fault = (more: Record<string, string>): string | undefined =>
    reconfigurationFault(
      from,
      BrokerConfig.fromProperties(minimalProperties({ 'listener.name.plaintext.ssl.protocol': 'a', ...more })),
    );

  assert.equal(fault({}), undefined);
  assert.equal(fault({ 'num.io.threads': '16' }), undefined);
  assert.equal(
    fault({ 'num.io.threads': '17' }),
    'Dynamic thread count update validation failed for num.io.threads=17, value should not be greater than double the current value 8',
  );
  assert.equal(
    fault({ 'num.io.threads': '3' }),
    'Dynamic thread count update validation failed for num.io.threads=3, value should be at least half the current value 8',
  );

  assert.equal(
    fault({ 'log.cleaner.threads': '3' }),
    'Log cleaner threads cannot be increased to more than double the current value 1',
  );
  assert.equal(
    fault({ 'log.local.retention.ms': '5', 'log.retention.ms': '4' }),
    'Invalid value 5 for configuration log.local.retention.ms: Value must not be more than log.retention.ms property value: 4',
  );

  assert.equal(
    fault({ 'log.local.retention.bytes': '-1', 'log.retention.bytes': '4' }),
    'Invalid value -1 for configuration log.local.retention.bytes: Value must not be -1 as log.retention.bytes value is set as 4.',
  );
  assert.equal(
    fault({ 'listener.name.plaintext.ssl.protocol': 'b' }),
    'Configs cannot be updated dynamically for existing listener ListenerName(PLAINTEXT), restart broker or create a new listener for update',
  );

  assert.equal(fault({ 'listener.name.plaintext.max.connections': '4' }), undefined);
  assert.equal(fault({ 'listener.name.plaintext.max.connections': '0' }), 'Invalid max.connections 0');
  assert.equal(fault({ 'max.connections': '0' }), 'Invalid max.connections 0');
  assert.equal(fault({ 'max.connection.creation.rate': '0' }), 'Invalid max.connection.creation.rate 0');
  assert.equal(
    fault({
      'listener.security.protocol.map': 'PLAINTEXT:SSL,CONTROLLER:PLAINTEXT,X:PLAINTEXT',
      listeners: 'PLAINTEXT://:1,CONTROLLER://:2,X://:3',
      'inter.broker.listener.name': 'X',
    }),
    'Security protocol cannot be updated for existing listener ListenerName(PLAINTEXT)',
  );

  assert.equal(
    fault({
      listeners: 'SSL://:1,CONTROLLER://:2',
      'security.inter.broker.protocol': 'SSL',
      'listener.security.protocol.map': 'SSL:SSL,CONTROLLER:PLAINTEXT',
    }),
    "Advertised listeners 'Set(ListenerName(PLAINTEXT))' must be a subset of listeners 'Set(ListenerName(SSL), ListenerName(CONTROLLER))'",
  );
});

test('describes a broker and the defaults of the cluster', () => {
  const config = layered({ 'ssl.key.password': 'secret', 'x.y': 'z' });
  config.updateCluster(mapOf({ 'max.connections': ' 7 ' }));
  const options = { names: ['max.connections', 'ssl.key.password', 'x.y'], includeSynonyms: true };
  const common = { readOnly: false, isSensitive: false, documentation: null };
  const cluster = { name: 'max.connections', value: ' 7 ', source: ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG };

  assert.deepEqual(describeBroker(config, options), [
    {
      ...common,
      name: 'x.y',
      value: null,
      configSource: ConfigSource.STATIC_BROKER_CONFIG,
      readOnly: true,
      isSensitive: true,
      synonyms: [{ name: 'x.y', value: null, source: ConfigSource.STATIC_BROKER_CONFIG }],
      configType: 0,
    },
    {
      ...common,
      name: 'max.connections',
      value: '7',
      configSource: ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG,
      synonyms: [cluster, { name: 'max.connections', value: '2147483647', source: ConfigSource.DEFAULT_CONFIG }],
      configType: 3,
    },
    {
      ...common,
      name: 'ssl.key.password',
      value: null,
      configSource: ConfigSource.STATIC_BROKER_CONFIG,
      isSensitive: true,
      synonyms: [{ name: 'ssl.key.password', value: null, source: ConfigSource.STATIC_BROKER_CONFIG }],
      configType: 9,
    },
  ]);

  assert.deepEqual(describeClusterDefaults(config, {}), [
    {
      ...common,
      name: 'max.connections',
      value: ' 7 ',
      configSource: ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG,
      synonyms: [],
      configType: 3,
    },
  ]);
});

test('takes the settings of tiered storage only from the file', () => {
  const config = layered();
  const configs = mapOf({ 'rsm.config.url': 'file:///elsewhere' });
  assert.equal(config.validate(configs, true)?.message, 'Cannot update these configs dynamically: [rsm.config.url]');
  assert.deepEqual(config.updateBroker(configs).warnings, ['Non-dynamic configs will be ignored: [rsm.config.url]']);
  assert.equal(config.current.originals.has('rsm.config.url'), false);
});

test('rejects a default copy lag above the local retention', () => {
  const faultOf = (more: Record<string, string>) => reconfigurationFault(layered().current, layered(more).current);
  assert.equal(faultOf({ 'log.remote.copy.lag.bytes': '5', 'log.remote.copy.lag.ms': '604800000' }), undefined);
  assert.match(faultOf({ 'log.remote.copy.lag.ms': '604800001' })!, /effective value: 604800000/);
  assert.equal(
    faultOf({ 'log.remote.copy.lag.bytes': '5', 'log.local.retention.bytes': '4' }),
    'Invalid value 5 for configuration log.remote.copy.lag.bytes: Value must not exceed log.local.retention.bytes (effective value: 4)',
  );
});
