/** The properties of the JVM's worker, and the settings that validation rejects. */
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { serviceCode } from '@skarab/connect';
import { startBroker } from '@skarab/testing';
import { serversOf, Workers } from './workers.ts';

const broker = await startBroker();
after(() => broker.close());
const startServer = serversOf(broker);

/**
 * Those of DistributedConfig, StandaloneConfig, WorkerConfig and RestServerConfig in Kafka, and some of each
 * family of security properties.
 */
const JVM_ONLY_PROPERTY =
  `group.id session.timeout.ms rebalance.timeout.ms heartbeat.interval.ms exactly.once.source.support metadata.max.age.ms client.id
  send.buffer.bytes receive.buffer.bytes reconnect.backoff.ms reconnect.backoff.max.ms socket.connection.setup.timeout.ms
  socket.connection.setup.timeout.max.ms retry.backoff.ms retry.backoff.max.ms request.timeout.ms connections.max.idle.ms security.protocol
  worker.sync.timeout.ms worker.unsync.backoff.ms offset.storage.topic offset.storage.partitions offset.storage.replication.factor config.storage.topic
  config.storage.replication.factor status.storage.topic status.storage.partitions status.storage.replication.factor connect.protocol
  scheduled.rebalance.max.delay.ms inter.worker.key.ttl.ms inter.worker.key.generation.algorithm inter.worker.key.size inter.worker.signature.algorithm
  inter.worker.verification.algorithms metadata.recovery.strategy metadata.recovery.rebootstrap.trigger.ms offset.storage.file.filename bootstrap.servers
  client.dns.lookup key.converter key.converter.plugin.version value.converter value.converter.plugin.version header.converter
  header.converter.plugin.version task.shutdown.graceful.timeout.ms offset.flush.interval.ms offset.flush.timeout.ms plugin.path plugin.discovery
  metrics.sample.window.ms metrics.num.samples metrics.recording.level metric.reporters config.providers connector.client.config.override.policy
  topic.creation.enable topic.tracking.enable topic.tracking.allow.reset listeners rest.advertised.host.name rest.advertised.port rest.advertised.listener
  access.control.allow.origin access.control.allow.methods response.http.headers.config rest.extension.classes admin.listeners ssl.client.auth
  ssl.keystore.location listeners.https.ssl.keystore.location admin.listeners.https.ssl.keystore.location sasl.mechanism sasl.jaas.config
  sasl.kerberos.service.name sasl.login.refresh.buffer.seconds sasl.oauthbearer.token.endpoint.url
  metadata.cluster.check.enable internal.topics.automatic.creation.enable`.split(/\s+/);

test("reports only those of the JVM's properties as without effect that the manual lists", () => {
  assert.deepEqual(serviceCode.catalogue.ignoredIn(new Map(JVM_ONLY_PROPERTY.map((name) => [name, '']))), [
    'send.buffer.bytes',
    'receive.buffer.bytes',
    'worker.unsync.backoff.ms',
    'plugin.discovery',
    'metrics.sample.window.ms',
    'metrics.num.samples',
    'metrics.recording.level',
    'metric.reporters',
  ]);
});

test('adds the headers of response.http.headers.config to every response', async () => {
  const headers = 'add X-A: 1, add X-A: 2, add X-B: 1, "set X-B: no-cache, no-store", setDate Expires: 31540000000';
  await using server = await startServer({ 'response.http.headers.config': headers });
  for (const path of ['/connectors', '/nothing']) {
    const response = await fetch(server.url + path);
    await response.text();
    assert.deepEqual([response.headers.get('x-a'), response.headers.get('x-b')], ['1, 2', 'no-cache, no-store']);
    assert.ok(Date.parse(response.headers.get('expires')!) > Date.now() + 3e10);
  }
});

test('does not start with a bad property, and names it as its file does', async () => {
  for (const [name, value, reason] of [
    ['bootstrap.servers', 'nowhere', 'HOST:PORT'],
    ['producer.bootstrap.servers', 'nowhere', 'HOST:PORT'],
    ['producer.linger.ms', 'soon', 'integer'],
    ['producer.delivery.timeout.ms', '1', 'at least linger.ms . request.timeout.ms'],
    ['consumer.heartbeat.interval.ms', '100000', 'less than session.timeout.ms'],
    ['admin.security.protocol', 'TLS', 'SASL_SSL'],
    ['status.storage.topic', 'a b', 'ASCII alphanumerics'],
    ['listeners', 'localhost:8083', 'addresses such as'],
    ['response.http.headers.config', 'remove X-A: 1', 'setDate'],
    ['connector.secrets.key', 'short', 'at least 32'],
  ] as const)
    await assert.rejects(startServer({ [name]: value }), new RegExp(`configuration ${name}: .*${reason}`));
});

test('validation rejects a bad setting with its name and what is allowed', async (t) => {
  const { herder } = await new Workers(t, broker).start();
  const source = { 'connector.class': 'FileStreamSource', name: 'f', topic: 't' };
  const sink = { 'connector.class': 'FileStreamSink', name: 'f', topics: 't' };

  for (const [config, name, value, reason] of [
    [source, 'topic', 'a b', 'ASCII alphanumerics'],
    [source, 'offsets.storage.topic', '..', 'not allowed'],
    [source, 'tasks.max', '1001', 'no more than 1000'],
    [source, 'producer.override.bootstrap.servers', 'nowhere', 'HOST:PORT'],
    [source, 'producer.override.max.in.flight.requests.per.connection', '6', 'at most 5'],
    [sink, 'topics', 'a,b*', 'ASCII alphanumerics'],
    [sink, 'errors.deadletterqueue.topic.name', 'x'.repeat(250), '249'],
    [sink, 'transforms', 't, t', 'Duplicate'],
  ] as const) {
    const { configs } = await herder.validate({ ...config, 'transforms.t.type': 'Filter', [name]: value });
    const refused = configs.map((entry) => entry.value).filter(({ errors }) => errors.length > 0);
    assert.deepEqual(
      refused.map((entry) => entry.name),
      [name],
    );
    assert.match(String(refused[0]!.errors), new RegExp(`configuration ${name}: .*${reason}`));
  }
});
