/**
 * The Compose files in compose/, which are written for the images of Apache Kafka, Confluent and Bitnami, and what
 * must be true of each once it runs with our image under those names.
 */
import assert from 'node:assert/strict';
import { chmodSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import type { Podman } from '../../harness/containers/podman.ts';
import { eventually } from '../../harness/eventually.ts';
import { STORE_PASSWORD, StoreDirectory } from '../security/stores.ts';
import { type ComposeProject, HostClient, IMAGE, openProject } from './harness.ts';

type Check = (project: ComposeProject, podman: Podman) => Promise<void>;

/** Starts the project, and returns a client once it sees all brokers. */
async function up({ compose }: ComposeProject, client: HostClient, brokers = 1): Promise<HostClient> {
  await compose('up', '--wait');
  await client.untilBrokers(brokers);
  return client;
}

const plainCredentials = (user: string) => ({
  'security.protocol': 'SASL_PLAINTEXT',
  'sasl.mechanism': 'PLAIN',
  'sasl.username': user,
  'sasl.password': `${user}-secret`,
});

/** Runs `skarab load` in a container with the properties of a client in this file. */
async function assertLoads({ compose }: ComposeProject, service: string, port: number, file: string): Promise<void> {
  const options = `--bootstrap-server localhost:${port} --command-config ${file} --partitions 2 --requests 100`;
  assert.match(await compose('exec', service, 'skarab', 'load', ...options.split(' ')), /^produce: .*\nfetch: /);
}

async function mutualTls(project: ComposeProject, podman: Podman): Promise<void> {
  const secrets = join(project.directory, 'secrets');
  mkdirSync(secrets);
  const stores = new StoreDirectory(secrets);
  await Promise.all([stores.jksOf(await stores.identity('broker')), stores.trustStore('JKS')]);

  const { key, certificate } = await stores.identity('client');
  const pem = `security.protocol=SSL\nssl.keystore.type=PEM\nssl.keystore.location=/etc/kafka/secrets/client.pem
    ssl.truststore.type=PEM\nssl.truststore.location=/etc/kafka/secrets/ca.pem`;
  writeFileSync(join(secrets, 'client.properties'), pem);
  writeFileSync(join(secrets, 'password'), `${STORE_PASSWORD}\n`);
  for (const name of readdirSync(secrets)) chmodSync(join(secrets, name), 0o644);

  const client = new HostClient(podman, 'localhost:9093', {
    'security.protocol': 'SSL',
    'ssl.ca.location': await stores.caPem(),
    'ssl.key.location': key,
    'ssl.certificate.location': certificate,
  });
  await (await up(project, client)).assertRoundTrip();
  await assertLoads(project, 'broker', 9093, '/etc/kafka/secrets/client.properties');
}

async function keepsRecords(project: ComposeProject, podman: Podman): Promise<void> {
  const client = await up(project, new HostClient(podman, 'localhost:9092'));
  await client.produce('kept', 'before the container was removed');
  await project.compose('down', '--timeout', '120');
  assert.equal(await (await up(project, client)).first('kept'), 'before the container was removed');
}

async function bitnamiSaslTls(project: ComposeProject, podman: Podman): Promise<void> {
  const certs = join(project.directory, 'certs');
  mkdirSync(certs);
  const stores = new StoreDirectory(certs);
  const [{ key, certificate }, ca] = [await stores.identity('broker'), await stores.caPem()];
  for (const [name, source] of Object.entries({
    'keystore.key': key,
    'keystore.pem': certificate,
    'truststore.pem': ca,
  }))
    writeFileSync(join(certs, `kafka.${name}`), readFileSync(source), { mode: 0o644 });

  const clientOf = (user: string) =>
    new HostClient(podman, 'localhost:9092', {
      ...plainCredentials(user),
      'security.protocol': 'SASL_SSL',
      'ssl.ca.location': ca,
    });
  // The health check authenticates with SCRAM, from the file that the container has written.
  await (await up(project, clientOf('bob'))).assertRoundTrip();
  await assert.rejects(clientOf('mallory').metadata(), /authentication failed/i);
}

const CHECKS = {
  'single-node': async (project, podman) => {
    await (await up(project, new HostClient(podman, 'localhost:9092'))).assertRoundTrip();
    const consume = '--bootstrap-server broker:19092 --topic greetings --from-beginning --max-messages 1'.split(' ');
    assert.equal(await podman.run('exec', 'broker', '/opt/kafka/bin/kafka-console-consumer.sh', ...consume), 'hello');
  },
  'three-combined-nodes': async (project, podman) => {
    const client = await up(project, new HostClient(podman, 'localhost:29092,localhost:39092'), 3);
    await client.assertRoundTrip();
    await project.compose('stop', '--timeout', '120', 'kafka-3');
    await client.produce('greetings', 'with two nodes');
  },
  'isolated-controllers': async (project, podman) => {
    await (await up(project, new HostClient(podman, 'localhost:29092'), 3)).assertRoundTrip();
  },
  'mutual-tls': mutualTls,
  'mounted-properties': async (project, podman) => {
    const client = await up(project, new HostClient(podman, 'localhost:9092'));
    await client.assertRoundTrip();
    assert.match(await client.metadata(), /"greetings" with 7 partitions/);
  },
  'init-container': async (project, podman) => {
    const client = await up(project, new HostClient(podman, 'localhost:9094'));
    await client.assertRoundTrip('orders');
    await client.assertRoundTrip('payments');
    assert.match(await client.metadata(), /"orders" with 3 partitions/);
  },
  'named-volume': keepsRecords,
  'confluent-volume': keepsRecords,
  'confluent-edited-scripts': async (project, podman) => {
    const client = await up(project, new HostClient(podman, 'localhost:9092'));
    await client.assertRoundTrip();
    assert.match(
      await project.compose('exec', 'kafka', 'kafka-cluster', 'cluster-id', '-b', 'kafka:9092'),
      /4L6g3nShT/,
    );
  },
  'bitnami-volume': keepsRecords,
  'bitnami-sasl-tls': bitnamiSaslTls,
  'sasl-plain': async (project, podman) => {
    await (await up(project, new HostClient(podman, 'localhost:9092', plainCredentials('admin')))).assertRoundTrip();
    const guest = new HostClient(podman, 'localhost:9092', plainCredentials('guest'));
    await assert.rejects(guest.produce('greetings', 'hello'), /authorization failed/i);
    await assertLoads(project, 'kafka', 9092, '/etc/kafka/secrets/admin.properties');
  },
  // Debian's kcat is too old for the SCRAM of Kafka 4.
  'scram-entrypoint': async (project) => {
    await project.compose('up', '--wait');
    await eventually(() => assertLoads(project, 'kafka', 9092, '/admin.properties'));
  },
  'connect-worker': async (project, podman) => {
    const client = await up(project, new HostClient(podman, 'localhost:29092'));
    await eventually(async () => assert.match(await client.first('lines'), /"payload":"a line"/));
  },
} satisfies Record<string, Check>;

type Name = keyof typeof CHECKS;

/** The files of the tier interop. public-files.long.test.ts runs the others too. */
export const USUAL_FILES: readonly Name[] = [
  'init-container',
  'sasl-plain',
  'scram-entrypoint',
  'confluent-volume',
  'bitnami-sasl-tls',
];
export const OTHER_FILES = (Object.keys(CHECKS) as Name[]).filter((name) => !USUAL_FILES.includes(name));

/** Runs each file as a subtest. */
export async function runPublicFiles(t: TestContext, podman: Podman, names: readonly Name[]): Promise<void> {
  for (const image of ['apache/kafka:4.3.1', 'confluentinc/cp-kafka:8.0.0', 'bitnami/kafka:3.9'])
    await podman.run('tag', IMAGE, `docker.io/${image}`);
  for (const name of names) {
    await t.test(`runs the Compose file ${name} with our image`, async (sub) => {
      const project = await openProject(sub, podman, join(import.meta.dirname, 'compose', name));
      if (project !== undefined) await CHECKS[name](project, podman);
    });
  }
}
