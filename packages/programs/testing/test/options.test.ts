/** The options of `startBroker()` and `startCluster()`. */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect } from 'node:net';
import { networkInterfaces } from 'node:os';
import { test } from 'node:test';
import { startBroker, startCluster } from '@skarab/testing';
import { type ISocketFactory, Kafka, logLevel } from 'kafkajs';

/** Returns the address that a client gets if it connects to `bootstrap`. Every host name stands for this machine. */
async function advertisedTo(bootstrap: string): Promise<string> {
  const socketFactory: ISocketFactory = ({ port, onConnect }) => connect({ host: '127.0.0.1', port }, onConnect);
  const admin = new Kafka({ brokers: [bootstrap], logLevel: logLevel.NOTHING, socketFactory }).admin();
  await admin.connect();
  const { brokers } = await admin.describeCluster();
  await admin.disconnect();
  return brokers.map(({ host, port }) => `${host}:${port}`).join(',');
}

test('clients of each listener get its advertised address, also after a restart', async () => {
  const docker = { host: '0.0.0.0', advertisedHost: 'host.docker.internal' };
  await using broker = await startBroker({ listeners: { docker } });
  const { bootstrapServers } = broker;
  const address = broker.addressOf('docker');
  assert.match(bootstrapServers, /^127\.0\.0\.1:\d+$/);
  assert.match(address, /^host\.docker\.internal:\d+$/);
  for (const restart of [false, true]) {
    if (restart) await broker.restart();
    assert.deepEqual([broker.bootstrapServers, broker.addressOf('docker')], [bootstrapServers, address]);
    assert.equal(await advertisedTo(bootstrapServers), bootstrapServers);
    assert.equal(await advertisedTo(address), address);
  }
  assert.throws(() => broker.addressOf('dokcer'), /unknown listener 'dokcer'; the broker has PLAINTEXT, DOCKER/);
});

test('a broker with host 0.0.0.0 accepts connections on all addresses', async (t) => {
  const external = Object.values(networkInterfaces())
    .flat()
    .find((one) => one?.family === 'IPv4' && !one.internal);
  if (external === undefined) return t.skip('this machine has only a loopback address');
  await using broker = await startBroker({ host: '0.0.0.0', advertisedHost: external.address });
  assert.equal(broker.bootstrapServers, `${external.address}:${broker.port}`);
  const socket = connect(broker.port, external.address);
  await once(socket, 'connect');
  socket.destroy();
});

test('rejects listeners that the broker uses itself', async () => {
  await assert.rejects(startBroker({ listeners: { controller: {} } }), /the listener name 'controller' is reserved/);
  await assert.rejects(startBroker({ listeners: { 'a b': {} } }), /invalid listener name 'a b'/);
});

test('rejects misspelled configurations and suggests the right name', async () => {
  const configs = { 'log.retention.ms': '1' };
  const topics = [{ topic: 'orders', configs }];
  const brokerText = "unknown broker configuration 'num.partition'; did you mean 'num.partitions'?";
  const topicText = "unknown topic configuration 'log.retention.ms'; did you mean 'retention.ms'?";
  for (const start of [startBroker, startCluster]) {
    await assert.rejects(start({ config: { 'num.partition': 3 } }), { name: 'TypeError', message: brokerText });
    await assert.rejects(start({ topics }), { name: 'TypeError', message: topicText });
  }
  const synonym = "unknown broker configuration 'cleanup.policy'; did you mean 'log.cleanup.policy'?";
  await assert.rejects(startBroker({ config: { 'cleanup.policy': 'compact' } }), { message: synonym });
  await assert.rejects(startBroker({ config: { colour: 'red' } }), {
    message: "unknown broker configuration 'colour'",
  });
  await using broker = await startBroker({ config: { 'listener.name.plaintext.max.connections': 9 } });
  await assert.rejects(broker.createTopic({ topic: 'orders', configs }), { message: topicText });
});

test('misspelled options are errors', async () => {
  const start = (options: object): Promise<unknown> => startBroker(options);
  await assert.rejects(start({ topcis: ['orders'] }), {
    message: "unknown field 'topcis' in the options of a broker; did you mean 'topics'?",
  });
  await assert.rejects(start({ topics: [{ topic: 'orders', numPartitions: 3 }] }), {
    message: "unknown field 'numPartitions' in a topic; did you mean 'partitions'?",
  });
  await assert.rejects(start({ topics: 'orders' }), { message: 'topics must be an array, not "orders"' });
  await assert.rejects(start({ topics: [{ topic: 'orders', partitions: Number.NaN }] }), {
    message: "the partitions of topic 'orders' must be a positive integer, not NaN",
  });
  await using broker = await startBroker({ topics: [{ topic: 'orders', configs: { 'retention.ms': 1000 } }] });
  assert.throws(() => broker.faults.fail('Produce', 'NOT_LEADER_OR_FOLLOWER', { topics: 'a' } as object), {
    message: "unknown field 'topics' in the options of a fault; did you mean 'topic'?",
  });
  assert.throws(() => broker.network.cut('billing' as unknown as object), /must be an object with clientId, brokerId/);
  await assert.rejects(broker.waitForMessages('orders', 1, { timeout: 5 } as object), /did you mean 'timeoutMs'\?/);
});
