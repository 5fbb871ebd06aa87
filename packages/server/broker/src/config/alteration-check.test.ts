import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BrokerConfig, ConfigResourceType, DynamicBrokerConfig } from '@skarab/config';
import { ErrorCode } from '@skarab/protocol';
import { type AlterationCheck, AlterationKind, checkAlterations } from './alteration-check.ts';

const FILE = {
  'process.roles': 'broker',
  'node.id': '1',
  listeners: 'EXT://localhost:9092',
  'inter.broker.listener.name': 'EXT',
  'listener.security.protocol.map': 'EXT:SSL,CONTROLLER:SSL',
  'controller.listener.names': 'CONTROLLER',
  'controller.quorum.voters': '2@localhost:9093',
};
const newBroker = () => new DynamicBrokerConfig(BrokerConfig.fromProperties(new Map(Object.entries(FILE))));
const deps = {
  mayAlterCluster: () => true,
  nodeId: 1,
  broker: newBroker(),
  stored: () => new Map<string, string>(),
};
const brokerResource = (resourceName: string) => ({
  resourceType: ConfigResourceType.BROKER,
  resourceName,
  configs: [{ name: 'log.cleaner.threads', value: '2', configOperation: AlterationKind.SET }],
});

test('rejects configurations of other brokers, except on a controller', () => {
  const resources = ['1', '', '3', 'three'].map(brokerResource);
  assert.deepEqual(
    [...checkAlterations(deps, resources)],
    [
      [2, { errorCode: ErrorCode.INVALID_REQUEST, errorMessage: 'Unexpected broker id, expected 1, but received 3' }],
      [3, { errorCode: ErrorCode.INVALID_REQUEST, errorMessage: 'Node id must be an integer, but it is: three' }],
    ],
  );
  assert.equal(checkAlterations({ ...deps, isController: true }, resources).size, 0);
});

/** Sets a name, or deletes it if there is no value. */
function alter(check: AlterationCheck, resourceName: string, name: string, value: string | null) {
  const configOperation = value === null ? AlterationKind.DELETE : AlterationKind.SET;
  const configs = [{ name, value, configOperation }];
  return checkAlterations(check, [{ ...brokerResource(resourceName), configs }]).get(0);
}

test('rejects a restriction that would have no effect with INVALID_CONFIG and advice', () => {
  const controller = { ...deps, isController: true };
  for (const [check, resource, name, value, advice] of [
    [deps, '', 'max.connection.per.ip', '1', /Write max.connections.per.ip,/],
    [deps, '1', 'max.connection.per.ip', '1', /Write max.connections.per.ip,/],
    [deps, '1', 'listener.name.EXT.max.connections', '1', /Write listener.name.ext.max.connections,/],
    [deps, '1', 'listener.name.ssl.ssl.client.auth', 'required', /Write listener.name.ext.ssl.client.auth,/],
    [deps, '1', 'listener.name.elsewhere.max.connections', '1', /listeners \(ext, controller\)/],
    [deps, '', 'delete.topics.enable', 'false', /Write delete.topic.enable,/],
    [controller, '3', 'max.connection.per.ip', '1', /Write max.connections.per.ip,/],
    [controller, '', 'listener.name.EXT.max.connections', '1', /Write listener.name.ext.max.connections,/],
  ] as const) {
    const outcome = alter(check, resource, name, value);
    assert.equal(outcome?.errorCode, ErrorCode.INVALID_CONFIG, name);
    assert.match(outcome.errorMessage!, advice);
  }

  for (const [check, resource, name] of [
    [deps, '1', 'my.plugin.setting'],
    [deps, '1', 'listener.name.ext.max.connections'],
    [deps, '', 'listener.name.elsewhere.max.connections'],
    [controller, '3', 'listener.name.elsewhere.max.connections'],
  ] as const)
    assert.equal(alter(check, resource, name, '5'), undefined, name);
});

test('a stored restriction without effect can be deleted, and prevents neither other changes nor their effect', () => {
  const stored = new Map([
    ['max.connection.per.ip', '1'],
    ['listener.name.ssl.ssl.client.auth', 'required'],
    ['max.connections', '7'],
  ]);
  const check = { ...deps, broker: newBroker(), stored: () => stored };
  check.broker.updateBroker(stored);
  assert.equal(check.broker.current.get('max.connections'), 7);
  assert.equal(alter(check, '1', 'max.connection.per.ip', null), undefined);
  assert.equal(alter({ ...check, isController: true }, '1', 'max.connection.per.ip', null), undefined);
  assert.equal(alter(check, '1', 'max.connections', '8'), undefined);
});
