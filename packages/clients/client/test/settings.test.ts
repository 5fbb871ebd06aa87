/** Options of `Kafka` and the properties of Java clients. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Kafka, type KafkaOptions } from '@skarab/client';

const bootstrapServers = 'localhost:9092';

test('the defaults are those of Java clients', () => {
  const { settings, cluster } = new Kafka({ bootstrapServers }).open({}, false);
  cluster.close();
  assert.equal(settings.requestTimeoutMs, 30_000);
  assert.equal(settings.connectionsMaxIdleMs, 540_000);
});

test('rejects unknown options with a suggestion, and invalid values with the valid ones', () => {
  const misspelled = { bootstrapServers, requestTimeoutMS: 1 };
  assert.throws(() => new Kafka(misspelled), /Unknown option requestTimeoutMS; did you mean requestTimeoutMs\?/);
  for (const server of ['localhost', 'localhost:99999'])
    assert.throws(() => new Kafka({ bootstrapServers: server }), /must be HOST:PORT/);
  // As from an environment variable that is not set.
  assert.throws(() => new Kafka({} as KafkaOptions), /bootstrapServers is missing/);
  const withGap = { bootstrapServers: [undefined] } as unknown as KafkaOptions;
  assert.throws(() => new Kafka(withGap), /Invalid value undefined .* must be HOST:PORT/);
  const ofKafkajs = { brokers: [bootstrapServers] } as unknown as KafkaOptions;
  assert.throws(() => new Kafka(ofKafkajs), /Unknown option brokers; did you mean bootstrapServers\?/);
  assert.throws(
    () => new Kafka({ bootstrapServers }).open({ retryBackoffMs: -1 }, false),
    /must be an integer of at least 0/,
  );
  const withoutPrefix = { autoOffsetReset: 'PT1H' as never };
  assert.throws(() => new Kafka({ bootstrapServers }).consumer(withoutPrefix), /by_duration:/);
});

test('takes a property file of Java clients', () => {
  const file = `bootstrap.servers=${bootstrapServers}\nclient.id = billing\nkey.serializer=x.Y\nlinger.ms=20\nsecurity.protocol=PLAINTEXT`;
  const { settings, cluster } = Kafka.fromProperties(file).open({ requestTimeoutMs: 5 }, false);
  cluster.close();
  assert.deepEqual([settings.clientId, settings.requestTimeoutMs], ['billing', 5]);
  assert.throws(() => Kafka.fromProperties({ 'bootstrap.server': 'a:1' }), /did you mean bootstrap.servers/);
});

test('takes values of a property file from where its configuration providers read them', () => {
  const provider = 'config.providers.env.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider';
  process.env['BILLING_CLIENT'] = 'billing';
  const file = `bootstrap.servers=${bootstrapServers}\nclient.id=$\{env:BILLING_CLIENT}\nconfig.providers=env\n${provider}`;
  const { settings, cluster } = Kafka.fromProperties(file).open({}, false);
  cluster.close();
  assert.equal(settings.clientId, 'billing');
});

test('takes the file that Confluent Cloud offers for Java clients', () => {
  const file = `
    # Required connection configs for Kafka producer, consumer, and admin
    bootstrap.servers=${bootstrapServers}
    security.protocol=SASL_SSL
    sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username='a' password='b';
    sasl.mechanism=PLAIN
    client.dns.lookup=use_all_dns_ips
    session.timeout.ms=45000
    acks=all
    schema.registry.url=https://schemas.example
    basic.auth.credentials.source=USER_INFO
    basic.auth.user.info=c:d`;
  assert.ok(Kafka.fromProperties(file) instanceof Kafka);
});

test('rejects properties that would have no effect or another one than in Java', () => {
  const invalid = {
    'ssl.truststore.locatio': ['/x', /did you mean ssl.truststore.location\?/],
    'sasl.mechanisms': ['PLAIN', /did you mean sasl.mechanism\?/],
    'linger.ms': ['5s', /Invalid value 5s for configuration linger.ms: must be an integer/],
    'partitioner.class': ['org.example.ByCountry', /set `partition` of each record/],
    'client.dns.lookup': ['resolve_canonical_bootstrap_servers_only', /must be use_all_dns_ips/],
  } as const;
  for (const [name, [value, message]] of Object.entries(invalid))
    assert.throws(() => Kafka.fromProperties({ 'bootstrap.servers': bootstrapServers, [name]: value }), message);
  const { cluster } = Kafka.fromProperties({ 'bootstrap.servers': bootstrapServers, 'request.timeout.ms': 5 }).open(
    {},
    false,
  );
  cluster.close();
  assert.equal(cluster.settings.requestTimeoutMs, 5);
});
