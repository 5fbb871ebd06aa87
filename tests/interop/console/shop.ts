/** A cluster with logins and ACLs, the services around it, and something to see in each view of the console. */
import assert from 'node:assert/strict';
import { Buffer } from 'node:buffer';
import { tmpdir } from 'node:os';
import { Kafka } from '@skarab/client';
import { ConnectServer } from '@skarab/connect';
import { ConsoleServer } from '@skarab/console';
import { RebalancerServer } from '@skarab/rebalancer';
import { SchemaRegistryServer } from '@skarab/schema-registry';

export const HTML = '<img src=x onerror=alert(1)>';
export const LONGEST = '9223372036854775807';
export const LARGE = Buffer.alloc(900_000, 'Grüße aus Köln\0\n', 'latin1');

export const SECURED = {
  'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,PLAINTEXT:SASL_PLAINTEXT',
  'sasl.enabled.mechanisms': 'PLAIN',
  'sasl.mechanism.inter.broker.protocol': 'PLAIN',
  'listener.name.plaintext.plain.sasl.jaas.config':
    'org.apache.kafka.common.security.plain.PlainLoginModule required username="admin" password="a" user_admin="a" user_bob="b";',
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:admin;User:ANONYMOUS',
};

async function fill(kafka: Kafka): Promise<void> {
  await using admin = kafka.admin();
  await using producer = kafka.producer();
  await admin.createTopics([
    { name: 'orders', partitions: 3 },
    ...['exact', 'large', 'orders-dlq', 'payments'].map((name) => ({ name, partitions: 1 })),
  ]);

  const order = (id: number) => ({
    id,
    product: ['tea', 'cake', 'scones'][id % 3],
    amount: 10 * id,
    customer: { name: 'Ada', isNew: id < 9 },
  });
  const hourAgo = Date.now() - 3_600_000;

  await Promise.all([
    ...Array.from({ length: 60 }, (_, id) =>
      producer.send({
        topic: 'orders',
        partition: id % 3,
        key: `order-${id}`,
        value: JSON.stringify(order(id)),
        timestamp: hourAgo + 1000 * id,
      }),
    ),
    producer.send({
      topic: 'exact',
      key: null,
      value: `{"id":${LONGEST},"note":"${HTML}"}`,
      headers: [
        ['hop', 'a'],
        ['hop', HTML],
        ['none', null],
      ],
    }),
    producer.send({ topic: 'exact', key: '', value: Buffer.from([0xff, 0, 0xfe]) }),
    producer.send({ topic: 'large', value: LARGE }),
    producer.send({ topic: 'orders-dlq', value: 'late', headers: [['__connect.errors.topic', 'payments']] }),
  ]);

  await admin.alterGroupOffsets('x'.repeat(300), { topic: 'large', partition: 0, offset: 1 });
  await admin.alterGroupOffsets(
    'billing',
    [0, 1, 2].map((partition) => ({ topic: 'orders', partition, offset: 5 * partition })),
  );
}

async function register(registryUrl: string): Promise<void> {
  const id = { name: 'id', type: 'long' };
  for (const fields of [[id], [id, { name: 'currency', type: 'string', default: 'EUR' }]]) {
    const response = await fetch(`${registryUrl}/subjects/payments-value/versions`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ schema: JSON.stringify({ type: 'record', name: 'Payment', fields }) }),
    });
    assert.ok(response.ok, await response.text());
  }
}

/** Starts two consoles: one with a login and two clusters, and a read-only one. */
export async function openShop(bootstrapServers: string) {
  await using stack = new AsyncDisposableStack();
  const kafka = new Kafka({ bootstrapServers, sasl: { mechanism: 'PLAIN', username: 'admin', password: 'a' } });
  const options = { kafka, port: 0 };
  await fill(kafka);

  const cluster = {
    name: 'shop',
    registryUrl: stack.use(await SchemaRegistryServer.start(options)).url,
    connectUrl: stack.use(await ConnectServer.start({ ...options, fileDirectories: [tmpdir()] })).url,
    // With the default threshold, the proposal would depend on how full this machine's disk is.
    rebalancerUrl: stack.use(await RebalancerServer.start({ ...options, settings: { diskCapacityThreshold: 1 } })).url,
  };
  await register(cluster.registryUrl);

  const { url } = stack.use(
    await ConsoleServer.start({
      ...options,
      settings: { isReadOnly: false, login: 'KAFKA' },
      cluster: { ...cluster, isProduction: true, userMechanism: 'PLAIN' },
      furtherClusters: [{ name: 'staging', kafka, userMechanism: 'PLAIN' }],
    }),
  );
  const readOnlyUrl = stack.use(await ConsoleServer.start({ ...options, cluster })).url;
  return Object.assign(stack.move(), { kafka, url, readOnlyUrl });
}
