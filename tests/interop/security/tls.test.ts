/**
 * Tests TLS listeners with third-party clients, beside listeners of the other three security protocols. Each TLS
 * listener has a store in another format and another kind of client authentication.
 */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { connect } from 'node:tls';
import { type Producer, Kafka as SkarabKafka } from '@skarab/client';
import { Kafka, logLevel } from 'kafkajs';
import { requireKafkaJvm, writeProperties } from '../../harness/kafka-jvm/jvm.ts';
import { freePorts } from '../../harness/ports.ts';
import {
  requireThirdParty,
  runProgram,
  type StartBroker,
  scratchDirectory,
  type ToolResult,
  testWithThreads,
} from '../harness.ts';
import { type IdentityFiles, STORE_PASSWORD, StoreDirectory } from './stores.ts';

const PLAIN_MODULE = 'org.apache.kafka.common.security.plain.PlainLoginModule required';

interface SecuredBroker {
  readonly directory: string;
  readonly caFile: string;
  readonly alice: IdentityFiles;
  readonly trustStore: string;
  /** `host:port` by listener. */
  readonly addresses: Readonly<Record<'JKS' | 'PKCS12' | 'PEM' | 'LOGIN' | 'PASSWORD', string>>;
  /** The address of the listener without TLS. */
  readonly internal: string;
}

/** Puts a PEM text on one line, as in a properties file. */
const inline = async (path: string): Promise<string> => (await readFile(path, 'utf8')).replaceAll('\n', ' ').trim();

async function prepare(
  t: TestContext,
  start: StartBroker,
  properties: Readonly<Record<string, string>> = {},
): Promise<SecuredBroker | undefined> {
  const directory = await scratchDirectory(t);
  const stores = new StoreDirectory(directory);
  const broker = await stores.identity('broker');
  const alice = await stores.identity('alice');
  const caFile = await stores.caPem();
  const trustStore = await stores.trustStore('JKS');
  const [jks = 0, pkcs12 = 0, pem = 0, plain = 0, controller = 0, login = 0, password = 0] = await freePorts(7);

  const listeners = [
    `JKS://localhost:${jks}`,
    `PKCS12://localhost:${pkcs12}`,
    `PEM://localhost:${pem}`,
    `INTERNAL://127.0.0.1:${plain}`,
    `LOGIN://localhost:${login}`,
    `PASSWORD://localhost:${password}`,
  ];

  const started = await start({
    'controller.quorum.bootstrap.servers': `127.0.0.1:${controller}`,
    listeners: [...listeners, `CONTROLLER://127.0.0.1:${controller}`].join(','),
    'advertised.listeners': [...listeners, `CONTROLLER://127.0.0.1:${controller}`].join(','),
    'inter.broker.listener.name': 'INTERNAL',
    'listener.security.protocol.map':
      'JKS:SSL,PKCS12:SSL,PEM:SSL,LOGIN:SASL_SSL,PASSWORD:SASL_PLAINTEXT,INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT',
    'sasl.enabled.mechanisms': 'PLAIN',
    'listener.name.login.plain.sasl.jaas.config': `${PLAIN_MODULE} user_anna="a";`,
    'listener.name.login.ssl.keystore.type': 'PKCS12',
    'listener.name.login.ssl.keystore.location': broker.pkcs12,
    'listener.name.login.ssl.keystore.password': STORE_PASSWORD,
    'listener.name.password.plain.sasl.jaas.config': `${PLAIN_MODULE} user_bert="b";`,
    'ssl.truststore.location': trustStore,
    'ssl.truststore.password': STORE_PASSWORD,
    'listener.name.jks.ssl.keystore.location': await stores.jksOf(broker),
    'listener.name.jks.ssl.keystore.password': STORE_PASSWORD,
    'listener.name.pkcs12.ssl.keystore.type': 'PKCS12',
    'listener.name.pkcs12.ssl.keystore.location': broker.pkcs12,
    'listener.name.pkcs12.ssl.keystore.password': STORE_PASSWORD,
    'listener.name.pkcs12.ssl.client.auth': 'required',
    'listener.name.pem.ssl.keystore.type': 'PEM',
    'listener.name.pem.ssl.keystore.key': await inline(broker.key),
    'listener.name.pem.ssl.keystore.certificate.chain': await inline(broker.certificate),
    'listener.name.pem.ssl.client.auth': 'requested',
    'listener.name.pem.ssl.enabled.protocols': 'TLSv1.2',
    'listener.name.pem.ssl.cipher.suites': 'TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384',
    ...properties,
  });

  if (started === undefined) return undefined;
  const addresses = {
    JKS: `localhost:${jks}`,
    PKCS12: `localhost:${pkcs12}`,
    PEM: `localhost:${pem}`,
    LOGIN: `localhost:${login}`,
    PASSWORD: `localhost:${password}`,
  };
  return { directory, caFile, alice, trustStore, addresses, internal: `127.0.0.1:${plain}` };
}

testWithThreads('Java clients use SSL listeners, with a certificate where it is required', async (t, start) => {
  const jvm = await requireKafkaJvm(t);
  const broker = jvm && (await prepare(t, start));
  if (jvm === undefined || broker === undefined) return;

  const trust = {
    'security.protocol': 'SSL',
    'ssl.truststore.location': broker.trustStore,
    'ssl.truststore.password': STORE_PASSWORD,
    'default.api.timeout.ms': '10000',
    'request.timeout.ms': '10000',
  };
  const anonymous = await writeProperties(join(broker.directory, 'anonymous.properties'), trust);

  const alice = await writeProperties(join(broker.directory, 'alice.properties'), {
    ...trust,
    'ssl.keystore.type': 'PKCS12',
    'ssl.keystore.location': broker.alice.pkcs12,
    'ssl.keystore.password': STORE_PASSWORD,
  });
  const tools = jvm.toolServer();
  t.after(() => tools.close());

  for (const [listener, config] of [
    ['JKS', anonymous],
    ['PKCS12', alice],
    ['PEM', anonymous],
    ['PEM', alice],
  ] as const) {
    const topic = `${listener}-${config === alice ? 'alice' : 'anonymous'}`;
    const server = ['--bootstrap-server', broker.addresses[listener], '--topic', topic, '--command-config', config];
    const run = async (tool: string, args: string, input = ''): Promise<string> => {
      const { code, stdout, stderr } = await tools.tool(tool, [...server, ...args.split(' ')], { input });
      assert.equal(code, 0, `${tool} on ${topic}: ${stdout}${stderr}`);
      return stdout;
    };
    await run('topics', '--create --partitions 3');
    await run('console-producer', '--sync', 'a\nb\nc\n');
    const consumed = await run('console-consumer', '--from-beginning --max-messages 3 --timeout-ms 120000');
    assert.deepEqual(consumed.trim().split('\n').sort(), ['a', 'b', 'c']);
  }

  const refused = await tools.tool('topics', [
    '--bootstrap-server',
    broker.addresses.PKCS12,
    '--command-config',
    anonymous,
    '--list',
  ]);
  assert.notEqual(refused.code, 0);
  assert.match(
    refused.stdout + refused.stderr,
    /SslAuthenticationException|SSL handshake failed|certificate_required|bad_certificate/,
  );
});

testWithThreads('librdkafka uses SSL listeners', async (t, start) => {
  const software = await requireThirdParty(t, 'kcat');
  const broker = software && (await prepare(t, start));
  if (software === undefined || broker === undefined) return;

  const { certificate, key } = broker.alice;
  const secured = `-X security.protocol=SSL -X ssl.ca.location=${broker.caFile}`;
  const identified = `${secured} -X ssl.certificate.location=${certificate} -X ssl.key.location=${key}`;

  for (const [listener, options] of [
    ['JKS', secured],
    ['PKCS12', identified],
    ['PEM', secured],
  ] as const) {
    const kcat = async (args: string, input = ''): Promise<string> => {
      const words = `-b ${broker.addresses[listener]} ${options} ${args}`.split(' ');
      const { code, stdout, stderr } = await runProgram(software.kcat, words, { input, timeoutMs: 30_000 });
      assert.equal(code, 0, stderr);
      return stdout;
    };
    await kcat(`-P -t ${listener} -z lz4`, 'a\nb\nc\n');
    assert.equal(await kcat(`-C -t ${listener} -o beginning -e -q`), 'a\nb\nc\n');
  }
});

testWithThreads('kafkajs and @skarab/client use SSL listeners', async (t, start) => {
  const broker = await prepare(t, start);
  if (broker === undefined) return;

  const ca = await readFile(broker.caFile, 'utf8');
  const [cert, key] = await Promise.all(
    [broker.alice.certificate, broker.alice.key].map((path) => readFile(path, 'utf8')),
  );

  for (const listener of ['JKS', 'PKCS12', 'PEM'] as const) {
    const ssl = listener === 'JKS' ? { ca } : { ca, cert: cert!, key: key! };
    const kafka = new Kafka({ brokers: [broker.addresses[listener]], ssl, logLevel: logLevel.NOTHING });
    const admin = kafka.admin();
    await admin.connect();
    await admin.createTopics({ topics: [{ topic: listener }] });
    const producer = kafka.producer();
    await producer.connect();
    const [sent] = await producer.send({ topic: listener, messages: [{ value: 'x' }] });
    assert.equal(sent?.errorCode, 0);

    await Promise.all([producer.disconnect(), admin.disconnect()]);
    const own: Producer = new SkarabKafka({ bootstrapServers: broker.addresses[listener], tls: ssl }).producer();
    assert.equal((await own.send({ topic: listener, value: 'y' })).offset, 1);
    await own.close();
  }

  const [keyStore, trustStore] = [broker.alice.pkcs12, broker.trustStore].map((path) => ({
    path,
    password: STORE_PASSWORD,
  }));
  const tls = { keyStore, trustStore };
  const withStores: Producer = new SkarabKafka({ bootstrapServers: broker.addresses.PKCS12, tls }).producer();
  assert.equal((await withStores.send({ topic: 'PKCS12', value: 'z' })).offset, 2);

  await withStores.close();
  const options = { bootstrapServers: broker.addresses.PKCS12 };
  const patience = { maxBlockMs: 2000 };
  const anonymous = new SkarabKafka({ ...options, tls: { ca } }).producer(patience);
  await assert.rejects(anonymous.send({ topic: 'x', value: 'x' }), { name: 'ClientError' });

  const distrustful = new SkarabKafka({ ...options, tls: true }).producer(patience);
  await assert.rejects(distrustful.send({ topic: 'x', value: 'x' }), { code: 'AUTHENTICATION' });

  const plain = new SkarabKafka(options).producer(patience);
  await assert.rejects(plain.send({ topic: 'x', value: 'x' }), /TLS/);
  await Promise.all([anonymous, distrustful, plain].map((producer) => producer.close()));
});

testWithThreads('each listener has its own TLS settings and users', async (t, start) => {
  const broker = await prepare(t, start);
  if (broker === undefined) return;
  const { addresses, caFile } = broker;
  const ca = await readFile(caFile, 'utf8');

  const negotiated = async (address: string): Promise<string> => {
    const socket = connect({ port: Number(address.split(':')[1]), host: 'localhost', ca });
    await once(socket, 'secureConnect');
    const cipher = `${socket.getProtocol()} ${socket.getCipher().standardName}`;
    socket.destroy();
    return cipher;
  };
  assert.equal(await negotiated(addresses.PEM), 'TLSv1.2 TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384');
  assert.match(await negotiated(addresses.JKS), /^TLSv1\.3 /);

  for (const [listener, username, password, isValid] of [
    ['LOGIN', 'anna', 'a', true],
    ['LOGIN', 'bert', 'b', false],
    ['PASSWORD', 'bert', 'b', true],
    ['PASSWORD', 'anna', 'a', false],
  ] as const) {
    const secured = listener === 'LOGIN' && { ssl: { ca } };
    const sasl = { mechanism: 'plain', username, password } as const;
    const patience = { connectionTimeout: 20_000, retry: { retries: 0 } };
    const options = { brokers: [addresses[listener]], sasl, logLevel: logLevel.NOTHING, ...patience };
    const admin = new Kafka({ ...options, ...secured }).admin();
    const loggedIn = admin.connect().then(
      () => true,
      () => false,
    );
    assert.equal(await loggedIn, isValid, `${username} at ${listener}`);
    await admin.disconnect();
  }
});

testWithThreads('franz-go uses SSL listeners', async (t, start) => {
  const software = await requireThirdParty(t, 'go');
  const broker = software && (await prepare(t, start));
  if (software === undefined || broker === undefined) return;
  const env = { TLS_CA: broker.caFile };
  const { code, stdout, stderr } = await runProgram(software.go('franz'), [broker.addresses.PEM], {
    env,
    timeoutMs: 90_000,
  });
  assert.equal(code, 0, stdout + stderr);
  assert.match(stdout, /ok codecs\nok acks\nok groups\n/);
});

testWithThreads('ACLs apply to the names that mapping rules give to certificates', async (t, start) => {
  const jvm = await requireKafkaJvm(t);
  const secured =
    jvm &&
    (await prepare(t, start, {
      'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
      'super.users': 'User:ANONYMOUS',
      'ssl.principal.mapping.rules': 'RULE:^CN=(.*)$/$1/U,DEFAULT',
    }));
  if (jvm === undefined || secured === undefined) return;

  const tools = jvm.toolServer();
  t.after(() => tools.close());
  const alice = await writeProperties(join(secured.directory, 'alice.properties'), {
    'security.protocol': 'SSL',
    'ssl.truststore.location': secured.trustStore,
    'ssl.truststore.password': STORE_PASSWORD,
    'ssl.keystore.type': 'PKCS12',
    'ssl.keystore.location': secured.alice.pkcs12,
    'ssl.keystore.password': STORE_PASSWORD,
  });

  const create = (topic: string): Promise<ToolResult> => {
    const server = `--bootstrap-server ${secured.addresses.PKCS12} --command-config ${alice}`;
    return tools.tool('topics', `${server} --create --topic ${topic}`.split(' '));
  };
  const refused = await create('secret');
  assert.match(refused.stdout + refused.stderr, /Authorization failed|not authorized|TopicAuthorizationException/i);

  const acl = `--bootstrap-server ${secured.internal} --add --allow-principal User:ALICE --operation All --topic public`;
  const added = await tools.tool('acls', acl.split(' '));
  assert.equal(added.code, 0, added.stderr);

  const created = await create('public');
  assert.equal(created.code, 0, created.stdout + created.stderr);
});

testWithThreads('a broker does not start if it would not trust itself', async (t, start) => {
  const directory = await scratchDirectory(t);
  const broker = await new StoreDirectory(directory).identity('broker');
  await mkdir(join(directory, 'other'));
  const others = new StoreDirectory(join(directory, 'other'));
  const ssl = {
    'listener.security.protocol.map': 'CONTROLLER:PLAINTEXT,PLAINTEXT:SSL',
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.location': broker.pem,
    'ssl.truststore.type': 'PEM',
    'ssl.truststore.location': await others.caPem(),
  };
  // The harness shows only the end of the log, which in Kafka's case does not have the reason.
  await assert.rejects(start(ssl), /the broker did not start/);
});
