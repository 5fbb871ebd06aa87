/** A principal that lacks ACLs, and Cruise Control properties that are meant to restrict access. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { silentLogger, systemClock } from '@skarab/base';
import type { Kafka } from '@skarab/client';
import { startService } from '@skarab/service/start';
import { startBroker } from '@skarab/testing';
import { until } from '../../../../tests/harness/eventually.ts';
import { rebalancerService } from '../src/definition.ts';
import { type Proposal, Rebalancer } from '../src/engine.ts';
import { ORIGIN, QUICK } from './test-cluster.ts';

const LOGIN = 'org.apache.kafka.common.security.plain.PlainLoginModule required';

test('names each permission that the principal lacks, and starts no execution without it', async () => {
  await using broker = await startBroker({
    topics: ['orders'],
    listeners: { LOGIN: {} },
    config: {
      'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,LOGIN:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
      'sasl.enabled.mechanisms': 'PLAIN',
      'listener.name.login.plain.sasl.jaas.config': `${LOGIN} user_bob="secret";`,
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:ANONYMOUS',
    },
  });

  const owner = (await broker.client()) as Kafka;
  await using admin = owner.admin();
  const kafka = owner.withProperties({
    'bootstrap.servers': broker.addressOf('LOGIN'),
    'security.protocol': 'SASL_PLAINTEXT',
    'sasl.mechanism': 'PLAIN',
    'sasl.jaas.config': `${LOGIN} username="bob" password="secret";`,
  });
  await using rebalancer = new Rebalancer({ kafka, settings: QUICK });
  type Acl = Extract<Parameters<typeof admin.createAcls>[0], { operation: unknown }>;

  const grant = (resourceName: string, ...operations: Acl['operation'][]) => {
    const resourceType = resourceName === 'kafka-cluster' ? 'CLUSTER' : 'TOPIC';
    return admin.createAcls(
      operations.map((operation): Acl => ({ resourceType, resourceName, principal: 'User:bob', operation })),
    );
  };

  const propose = () => rebalancer.propose({ operation: { kind: 'rebalance' } });
  await assert.rejects(propose(), /The principal needs Describe on the cluster/);
  await grant('kafka-cluster', 'DESCRIBE');
  await grant('*', 'DESCRIBE', 'DESCRIBE_CONFIGS');
  const proposal = await until(() => propose().catch(() => undefined), 'it may read');

  const move = { topic: 'orders', from: [1], to: [2], copies: [{ brokerId: 2, path: '/' }] };
  const moving = { ...proposal, moves: [move] } as unknown as Proposal;

  const untilRefused = (expected: RegExp) =>
    until(
      () =>
        rebalancer.execute(moving, { origin: ORIGIN }).then(
          () => assert.fail('it has started'),
          (error: Error) => expected.test(error.message),
        ),
      `it says ${expected}`,
    );

  await untilRefused(/lacks Alter, DescribeConfigs, AlterConfigs on the cluster/);
  await grant('kafka-cluster', 'ALTER', 'DESCRIBE_CONFIGS', 'ALTER_CONFIGS');
  await untilRefused(/lacks AlterConfigs on the topic orders/);
  await grant('orders', 'ALTER_CONFIGS');
  await untilRefused(/needs Create, Read, Write and DescribeConfigs on the topic __skarab_rebalancer/);
  assert.equal((await admin.listTopics({ includeInternal: true })).length, 1);

  await grant('__skarab_rebalancer', 'CREATE', 'READ', 'WRITE');
  const start = () => rebalancer.execute(proposal, { origin: ORIGIN }).catch(() => undefined);
  assert.equal((await (await until(start, 'it may start')).ended).state, 'succeeded');
});

test("does not start with Cruise Control's properties for security, or with a misspelled limit", async () => {
  const rejected = {
    'webserver.security.enable=true': /use authentication.method/,
    'webserver.ssl.enable=true': /use listeners=https/,
    'two.step.verification.enabled=true': /lacks that feature/,
    'security.protocol=SASL_SSL': /the prefix client\./,
    'webserver.security.enabled=true': /use authentication.method/,
    'topic.excluded.from.partition.movements=a': /should be topics.excluded.from.partition.movement/,
    'excluded.topics=a': /no such setting/,
    'self.healing.broker.failure.enable=false': /should be self.healing.broker.failure.enabled/,
    'default.replication.throtle=1': /should be default.replication.throttle/,
    'hard.goal=RackAwareGoal': /should be hard.goals/,
  };

  for (const [line, expected] of Object.entries(rejected)) {
    const launch = {
      file: new Map([line.split('=') as [string, string]]),
      port: 0,
      clock: systemClock,
      logger: silentLogger,
    };
    const starting = startService({ ...rebalancerService, load: () => import('../src/index.ts') }, launch);
    await assert.rejects(
      starting.then((service) => service.close()),
      expected,
    );
  }
});
