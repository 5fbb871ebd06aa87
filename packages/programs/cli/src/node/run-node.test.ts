import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Logger, StateError, silentLogger } from '@skarab/base';
import { BrokerConfig } from '@skarab/config';
import { runNode } from './run-node.ts';
import type { RunningNode, StartNode } from './running-node.ts';

const config = BrokerConfig.fromProperties(
  new Map([
    ['process.roles', 'broker'],
    ['node.id', '1'],
    ['controller.listener.names', 'CONTROLLER'],
    ['controller.quorum.bootstrap.servers', 'localhost:9093'],
  ]),
);

/** Returns a logger that collects its errors. */
function loggerOf(errors: unknown[]): Logger {
  const logger: Logger = {
    ...silentLogger,
    error: ({ error }, message) => errors.push(message, error),
    child: () => logger,
  };
  return logger;
}

test('returns 1 without a clean shutdown when the node fails', async () => {
  const errors: unknown[] = [];
  const fault = new StateError('cannot sync the metadata log');
  const node: RunningNode = {
    bootstrapServers: '',
    clusterId: '',
    createTopic: () => Promise.resolve(),
    produce: () => Promise.resolve(),
    reloadCertificates: () => {},
    stop: () => assert.fail('a failed node must not be shut down cleanly'),
    ended: Promise.reject(fault),
  };
  const endRequested = new Promise<string>(() => {});
  const startNode: StartNode = () => Promise.resolve(node);
  assert.equal(await runNode({ config, logger: loggerOf(errors), startNode, endRequested }), 1);
  assert.deepEqual(errors, ['Exiting Kafka due to a fatal error.', fault]);
});

test('returns 0 when a signal aborts the start', async () => {
  const errors: unknown[] = [];
  const signal = Promise.withResolvers<string>();
  const startNode: StartNode = (_config, _logger, options) =>
    new Promise((_resolve, reject) => {
      options?.signal?.addEventListener('abort', () => reject(new StateError('stopped')));
      signal.resolve('SIGTERM');
    });
  assert.equal(await runNode({ config, logger: loggerOf(errors), startNode, endRequested: signal.promise }), 0);
  assert.deepEqual(errors, []);
});

test('returns 1 at once when the node fails while it stops', async () => {
  const errors: unknown[] = [];
  const fault = new StateError('cannot sync the metadata log');
  const ended = Promise.withResolvers<void>();

  const node: RunningNode = {
    bootstrapServers: '',
    clusterId: '',
    createTopic: () => Promise.resolve(),
    produce: () => Promise.resolve(),
    reloadCertificates: () => {},
    stop: () => {
      ended.reject(fault);
      return new Promise(() => {});
    },
    ended: ended.promise,
  };

  const startNode: StartNode = () => Promise.resolve(node);
  const endRequested = Promise.resolve('SIGTERM');
  assert.equal(await runNode({ config, logger: loggerOf(errors), startNode, endRequested }), 1);
  assert.deepEqual(errors, ['Exiting Kafka due to a fatal error.', fault]);
});

test('logs the settings that differ from their defaults', async () => {
  const lines: object[] = [];
  const logger: Logger = { ...silentLogger, info: (fields) => lines.push(fields), child: () => logger };
  const changed = BrokerConfig.fromProperties(
    new Map([...config.originals, ['log.retention.hours', '24'], ['num.partitions', '1']]),
  );
  const startNode: StartNode = () => Promise.reject(new StateError('stopped'));
  await runNode({ config: changed, logger, startNode, endRequested: new Promise(() => {}) });
  const { version: _version, node: _node, ...settings } = lines[0] as Record<string, string>;
  assert.deepEqual(settings, {
    roles: 'broker',
    'process.roles': 'broker',
    'node.id': '1',
    'controller.listener.names': 'CONTROLLER',
    'controller.quorum.bootstrap.servers': 'localhost:9093',
    'log.retention.hours': '24',
  });
});

test('logs the settings at the start without secrets', async () => {
  const secrets = {
    'listener.name.x.plain.sasl.jaas.config': 'PlainLoginModule required user_a="secret";',
    'listener.name.x.ssl.keystore.password': 'secret',
    'listener.name.x.ssl.keystore.location': '/etc/node.p12',
    'listener.name.x.unknown': 'secret',
    'ssl.keystore.key': 'secret',
    'delegation.token.secret.key': 'secret',
    'config.providers.vault.param.token': 'secret',
  };

  const secured = BrokerConfig.fromProperties(new Map([...config.originals, ...Object.entries(secrets)]));
  const lines: string[] = [];
  const log = (fields: object, message: string): void => void lines.push(JSON.stringify([fields, message]));
  const logger: Logger = { ...silentLogger, info: log, warn: log, error: log, child: () => logger };
  const startNode: StartNode = () => Promise.reject(new StateError('stopped'));
  await runNode({ config: secured, logger, startNode, endRequested: new Promise<string>(() => {}) });
  assert.match(lines[0]!, /"ssl\.keystore\.key":"\[hidden\]"/);
  assert.match(lines[0]!, /x\.ssl\.keystore\.location":"\/etc\/node\.p12"/);
  assert.doesNotMatch(lines.join(), /secret"/);
});
