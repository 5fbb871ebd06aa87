import assert from 'node:assert/strict';
import { test } from 'node:test';
import { BrokerConfig } from '@skarab/config';
import { nodeProperties, observabilityAddresses } from './node-options.ts';

test('builds a complete configuration from a few options', () => {
  const properties = nodeProperties({
    'log-dir': '/data',
    'listen-addr': '0.0.0.0:9000',
    set: ['num.partitions=3', 'x=a=b'],
  });

  assert.deepEqual(Object.fromEntries(properties), {
    'log.dirs': '/data',
    'process.roles': 'broker,controller',
    listeners: 'PLAINTEXT://0.0.0.0:9000,CONTROLLER://127.0.0.1:9001',
    'advertised.listeners': 'PLAINTEXT://localhost:9000',
    'controller.listener.names': 'CONTROLLER',
    'inter.broker.listener.name': 'PLAINTEXT',
    'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT',
    'controller.quorum.bootstrap.servers': '127.0.0.1:9001',
    'offsets.topic.replication.factor': '1',
    'transaction.state.log.replication.factor': '1',
    'share.coordinator.state.topic.replication.factor': '1',
    'transaction.state.log.min.isr': '1',
    'share.coordinator.state.topic.min.isr': '1',
    'node.id': '1',
    'num.partitions': '3',
    x: 'a=b',
  });

  const config = BrokerConfig.fromProperties(properties);
  assert.deepEqual([config.nodeId, config.logDirs, config.get('num.partitions')], [1, ['/data'], 3]);
});

test('port 0 selects free ports for both listeners', () => {
  const properties = nodeProperties({ 'listen-addr': '127.0.0.1:0', set: [] });
  assert.equal(properties.get('listeners'), 'PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0');
  BrokerConfig.fromProperties(properties);
});

test('options override the file, whose listeners are kept unless an address is given', () => {
  const file = new Map([
    ['process.roles', 'broker'],
    ['broker.id', '4'],
    ['log.dir', '/old'],
    ['listeners', 'PLAINTEXT://:1'],
  ]);
  assert.deepEqual(Object.fromEntries(nodeProperties({ 'log-dir': '/new', 'broker-id': '7', set: [] }, file)), {
    'process.roles': 'broker',
    listeners: 'PLAINTEXT://:1',
    'node.id': '7',
    'log.dirs': '/new',
  });
  const moved = nodeProperties({ 'listen-addr': '[::1]:9', 'controller-listener': 'CONTROLLER://h:8', set: [] }, file);
  assert.equal(moved.get('listeners'), 'PLAINTEXT://[::1]:9,CONTROLLER://h:8');
});

test('parses the addresses for metrics', () => {
  assert.deepEqual(observabilityAddresses({}), {});
  const url = 'https://user:secret@collector:4318/v1/metrics';
  assert.deepEqual(observabilityAddresses({ 'metrics-addr': ':9404', 'client-metrics-url': url }), {
    observability: { host: '', port: 9404 },
    clientMetricsUrl: new URL(url),
  });
  assert.throws(() => observabilityAddresses({ 'client-metrics-url': 'user:secret@collector' }), {
    message: 'invalid value for --client-metrics-url; expected http://… or https://…',
  });
});

test('names the option of an invalid value', () => {
  const message = (values: object): string => {
    try {
      nodeProperties({ set: [], ...values });
      return 'no error';
    } catch (error) {
      return (error as Error).message;
    }
  };
  assert.equal(message({ 'broker-id': 'one' }), "invalid value 'one' for --broker-id; expected a non-negative integer");
  assert.equal(
    message({ 'listen-addr': 'localhost' }),
    "invalid value 'localhost' for --listen-addr; expected HOST:PORT",
  );
  assert.equal(message({ 'listen-addr': 'h:65536' }), "invalid value 'h:65536' for --listen-addr; expected HOST:PORT");
  assert.equal(message({ set: ['novalue'] }), "invalid value 'novalue' for --set; expected KEY=VALUE");
});
