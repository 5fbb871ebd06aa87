import assert from 'node:assert/strict';
import { test } from 'node:test';
import { allowedProviders } from './allowed-providers.ts';
import { BrokerConfig } from './broker/broker-config.ts';
import { DynamicBrokerConfig } from './broker/dynamic-broker-config.ts';
import { kafkaProviders } from './host/kafka-providers.ts';
import { minimalProperties } from './testing/minimal-properties.ts';

const ENV = 'org.apache.kafka.common.config.provider.EnvVarConfigProvider';
const providers = kafkaProviders({ OPEN: '7', SECRET: 'Top Secret, really' });
const file = minimalProperties({
  'config.providers': 'env',
  'config.providers.env.class': ENV,
  'config.providers.env.param.allowlist.pattern': 'OPEN',
});
const own = { 'config.providers': 'own', 'config.providers.own.class': ENV };

function brokerWith(list: string | undefined): DynamicBrokerConfig {
  const system = new Map(list === undefined ? [] : [['org.apache.kafka.automatic.config.providers', list]]);
  return new DynamicBrokerConfig(BrokerConfig.fromProperties(file), allowedProviders(providers, system, file));
}

const problemOf = (list: string | undefined, configs: Record<string, string>): string | undefined =>
  brokerWith(list).validate(new Map(Object.entries(configs)), true)?.message;

test('a request can name only the classes that the operator lists', () => {
  const configs = { ...own, 'max.connections': `$\{own:OPEN}` };
  assert.equal(problemOf(undefined, configs), undefined);
  assert.equal(problemOf(`other, ${ENV}`, configs), undefined);
  assert.match(problemOf('none', configs)!, /EnvVarConfigProvider is not allowed/);
  assert.match(
    brokerWith('none')
      .updateBroker(new Map(Object.entries(configs)))
      .warnings.join(),
    /is not allowed/,
  );
});

test('the providers of the file remain in use, but a request cannot change their parameters', () => {
  assert.equal(problemOf('none', { 'max.connections': '5' }), undefined);
  assert.match(problemOf('none', { 'config.providers.env.param.allowlist.pattern': '.*' })!, /is not allowed/);
});

test('neither a response nor a warning quotes what a provider has returned', () => {
  for (const name of ['max.connections', 'log.cleanup.policy', 'listeners', 'max.connections.per.ip.overrides']) {
    const configs = { ...own, [name]: `$\{own:SECRET}` };
    const { warnings } = brokerWith(undefined).updateBroker(new Map(Object.entries(configs)));
    assert.doesNotMatch([problemOf(undefined, configs)!, ...warnings].join(), /secret|really/i, name);
  }
});

test('refuses a provider whose restriction is misspelled', () => {
  assert.throws(() => providers(ENV, new Map([['allowlist.patern', 'OPEN']])), /did you mean allowlist.pattern/);
});
