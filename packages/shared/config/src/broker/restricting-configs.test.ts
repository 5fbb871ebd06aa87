import assert from 'node:assert/strict';
import { test } from 'node:test';
import { minimalProperties } from '../testing/minimal-properties.ts';
import { BrokerConfig } from './broker-config.ts';
import { checkRestrictions } from './restricting-configs.ts';
import { STANDARD_AUTHORIZER } from './standard-authorizer-settings.ts';

const check = (name: string, value = 'required'): void =>
  checkRestrictions(BrokerConfig.fromProperties(minimalProperties({ [name]: value })));

test('refuses a misspelled restriction, and names the right spelling', () => {
  for (const [given, meant] of [
    ['Authorizer.Class.Name', 'authorizer.class.name'],
    ['authoriser.class.name', 'authorizer.class.name'],
    ['authorizer.class', 'authorizer.class.name'],
    ['listener.name.sasl.ssl.ssl.client.auth', 'listener.name.sasl_ssl.ssl.client.auth'],
    [
      'listener.name.ssl.scram.sha.256.connections.max.reauth.ms',
      'listener.name.ssl.scram-sha-256.connections.max.reauth.ms',
    ],
    ['KAFKA_AUTHORIZER_CLASS_NAME', 'authorizer.class.name'],
    ['cfg.authorizer.class.name', 'authorizer.class.name'],
    ['listener.plaintext.ssl.client.auth', 'listener.name.plaintext.ssl.client.auth'],
    ['plaintext.ssl.client.auth', 'listener.name.plaintext.ssl.client.auth'],
    ['listener.name.ssl.client.auth', 'ssl.client.auth'],
    ['listener.name.plaintext.plain.ssl.client.auth', 'listener.name.plaintext.ssl.client.auth'],
    ['listener.name.plaintext.max.connections.per.ip', 'max.connections.per.ip'],
    ['Max.Connection.Creation.Rate', 'max.connection.creation.rate'],
    ['delegation.token.max.lifetime', 'delegation.token.max.lifetime.ms'],
    ['ssl_client_auth', 'ssl.client.auth'],
    ['listener.name.PLAINTEXT.ssl.client.auth', 'listener.name.plaintext.ssl.client.auth'],
    ['listener.name.plaintxt.ssl.client.auth', 'listener.name.plaintext.ssl.client.auth'],
    [
      'listener.name.ssl.OAUTHBEARER.sasl.oauthbearer.expected.isuer',
      'listener.name.ssl.oauthbearer.sasl.oauthbearer.expected.issuer',
    ],
  ] as const)
    assert.throws(() => check(given), { message: new RegExp(`Write ${meant},`) }, given);
});

test('refuses a misspelled switch only if it is meant to turn something off', () => {
  assert.throws(() => check('delete.topic.enabled', 'False'), /Write delete.topic.enable,/);
  assert.throws(() => check('KAFKA_AUTO_CREATE_TOPICS_ENABLE', 'false'), /Write auto.create.topics.enable,/);
  check('auto.create.topics.enabled', 'true');
});

test('refuses misspelled listeners if the node would listen on all addresses instead', () => {
  const properties = new Map([
    ['process.roles', 'broker'],
    ['node.id', '2'],
    ['controller.listener.names', 'CONTROLLER'],
    ['controller.quorum.voters', '1@localhost:9093'],
    ['Listeners', 'SSL://127.0.0.1:9092'],
  ]);
  assert.throws(() => checkRestrictions(BrokerConfig.fromProperties(properties)), /Write listeners,/);
  check('Listeners', 'SSL://127.0.0.1:9092');
});

test('refuses classes for a single listener as for all', () => {
  assert.throws(() => check('listener.name.plaintext.principal.builder.class', 'my.Builder'), /cannot be loaded/);
  assert.throws(() => check('listener.name.plaintext.ssl.engine.factory.class', 'my.Factory'), /cannot be loaded/);
});

test('accepts unknown names that restrict nothing, and the listeners of other nodes', () => {
  for (const name of [
    'my.plugin.setting',
    'log.retention.hour',
    'kafka.metrics.reporters',
    'my.reporter.ssl.truststore.location',
    'listener.name.elsewhere.ssl.client.auth',
  ])
    check(name);
});

test('refuses to deny by default without an authorizer', () => {
  check('allow.everyone.if.no.acl.found', 'true');
  assert.throws(() => check('allow.everyone.if.no.acl.found', 'false'), /Set authorizer.class.name/);
});

test('refuses authentication for a listener that would not use it', () => {
  const checkListener = (protocol: string, name: string) => (): void => {
    const properties = minimalProperties({
      listeners: 'EXT://localhost:9092,CONTROLLER://localhost:9093',
      'inter.broker.listener.name': 'EXT',
      'listener.security.protocol.map': `EXT:${protocol},CONTROLLER:PLAINTEXT`,
      'sasl.mechanism.inter.broker.protocol': 'GSSAPI',
      [name]: 'required',
    });
    checkRestrictions(BrokerConfig.fromProperties(properties));
  };
  const own = 'listener.name.ext.ssl.client.auth';
  assert.throws(checkListener('SSL', 'listener.name.ssl.ssl.client.auth'), new RegExp(`Write ${own},`));
  assert.throws(checkListener('SASL_SSL', 'ssl.client.auth'), new RegExp(`Write ${own},`));
  assert.throws(checkListener('PLAINTEXT', own), /another protocol than PLAINTEXT/);
  assert.throws(checkListener('SSL', 'listener.name.ext.plain.sasl.jaas.config'), /another protocol than SSL/);
  checkListener('SSL', 'ssl.client.auth')();
  checkListener('SASL_SSL', own)();
});

test('refuses client certificates without a TLS listener, and the settings of an authorizer that is not in use', () => {
  const start = (properties: Record<string, string>) => () =>
    checkRestrictions(BrokerConfig.fromProperties(minimalProperties(properties)));
  const standard = { 'authorizer.class.name': STANDARD_AUTHORIZER };
  const opa = { 'opa.authorizer.url': 'http://127.0.0.1:8181/v1/data/kafka/allow' };
  assert.throws(start({ 'ssl.client.auth': 'required' }), /Give this node a TLS listener/);
  assert.throws(start({ 'super.users': 'User:a' }), /super.users would have no effect.*Set authorizer.class.name/);
  assert.throws(start(opa), /opa.authorizer.url would have no effect/);
  assert.throws(start({ ...opa, ...standard }), /opa.authorizer.url would have no effect/);
  start({ 'super.users': 'User:a', ...standard })();
  start({ 'super.users': '', 'ssl.client.auth': 'none' })();
});

test('accepts ssl.enabled.mechanisms only on a node without SASL, where it cannot hide a restriction', () => {
  check('ssl.enabled.mechanisms', 'PLAIN,SSL');
  const withSasl = minimalProperties({
    'ssl.enabled.mechanisms': 'PLAIN',
    'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
  });
  assert.throws(() => checkRestrictions(BrokerConfig.fromProperties(withSasl)), /Write sasl\.enabled\.mechanisms/);
});
