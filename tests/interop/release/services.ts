/** The parts of the executable that only services and tiered storage load. */
import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { Kafka, text } from '@skarab/client';
import { Visitor } from '@skarab/console/testing';
import { ConnectClient } from '../../harness/connect/connect-client.ts';
import { workerProperties } from '../../harness/connect/worker-process.ts';
import { freePort } from '../../harness/ports.ts';
import { startPostgres } from '../../harness/postgres/postgres.ts';
import { startS3Server } from '../../harness/s3/s3-server.ts';
import { startAzurite, startGcsEmulator } from '../../harness/tiered/emulators.ts';
import { requireThirdParty } from '../harness.ts';
import type { ProgramProcess } from '../program-process.ts';
import type { BareRoot } from './bare-root.ts';

const WITHIN_MS = 240_000;

interface Worker {
  readonly process: ProgramProcess;
  readonly rest: ConnectClient;
}

/**
 * A transform that appends its name to a string. It imports the contract, a module of Node, and a package in CommonJS.
 */
function writePlugin(root: BareRoot, name: string, file: string, type: string): void {
  root.write(`plugins/${name}/package.json`, JSON.stringify({ name, version: '1.0.0', type: 'module', main: file }));
  root.write(`plugins/${name}/node_modules/space/index.js`, "module.exports = require('util').format('%s', ' ');");
  root.write(
    `plugins/${name}/${file}`,
    `import { format } from 'node:util';
    import { defineTransform } from '@skarab/connector';
    import space from 'space';
    const name${type} = '${name}';
    const create = () => (record) => ({ ...record, value: format('%s%s%s', record.value, space, name) });
    export const plugins = [defineTransform({ className: 'com.example.' + name, settings: {}, create })];`,
  );
}

async function startWorker(t: TestContext, root: BareRoot, address: string): Promise<Worker> {
  writePlugin(root, 'JavaScript', 'index.js', '');
  writePlugin(root, 'TypeScript', 'index.ts', ': string');
  const url = `http://127.0.0.1:${await freePort()}`;
  const file = root.write('worker.properties', {
    ...workerProperties(address),
    listeners: url,
    'plugin.path': 'plugins',
    'connector.data.dir': 'connect',
    'file.connectors.directory': '.',
  });
  const process = root.start(t, ['connect-distributed', file]);
  await process.until(async () => /Connect started/.test(process.output), 'the worker has started', WITHIN_MS);
  return { process, rest: new ConnectClient(url) };
}

async function testPlugins(root: BareRoot, { process, rest }: Worker, kafka: Kafka): Promise<void> {
  await using producer = kafka.producer({ value: text });
  await producer.send({ topic: 'words', value: 'from' });
  await rest.run('words', {
    'connector.class': 'FileStreamSink',
    topics: 'words',
    file: 'words.txt',
    'value.converter': 'org.apache.kafka.connect.storage.StringConverter',
    transforms: 'js,ts',
    'transforms.js.type': 'com.example.JavaScript',
    'transforms.ts.type': 'com.example.TypeScript',
  });
  const file = join(root.path, 'words.txt');
  await process.until(async () => existsSync(file) && readFileSync(file).length > 0, 'the sink writes', WITHIN_MS);
  assert.equal(readFileSync(file, 'utf8'), 'from JavaScript TypeScript\n');
}

async function testPipeline(t: TestContext, root: BareRoot, { process, rest }: Worker, address: string): Promise<void> {
  const [postgres, software] = [await startPostgres(t), await requireThirdParty(t, 'seaweedfs')];
  if (postgres === undefined || software === undefined) return;

  const s3 = await startS3Server(software.weed);
  t.after(() => s3.stop());
  const url = `http://127.0.0.1:${await freePort()}`;
  const file = root.write('registry.properties', { listeners: url, 'kafkastore.bootstrap.servers': address });
  const registry = root.start(t, ['schema-registry', '--config', file]);
  await registry.until(async () => / started/.test(registry.output), 'the registry has started', WITHIN_MS);
  await postgres.query([
    'CREATE TABLE orders (id int PRIMARY KEY, product text)',
    "INSERT INTO orders VALUES (1, 'tea')",
  ]);

  const protobuf = {
    'value.converter': 'io.confluent.connect.protobuf.ProtobufConverter',
    'value.converter.schema.registry.url': url,
  };

  await rest.run('source', {
    ...protobuf,
    'connector.class': 'io.debezium.connector.postgresql.PostgresConnector',
    'database.hostname': '127.0.0.1',
    'database.port': String(postgres.port),
    'database.user': 'postgres',
    'database.dbname': 'postgres',
    'plugin.name': 'pgoutput',
    'topic.prefix': 'shop',
  });

  await rest.run('sink', {
    ...protobuf,
    'connector.class': 'io.confluent.connect.s3.S3SinkConnector',
    topics: 'shop.public.orders',
    'store.url': s3.endpoint,
    's3.bucket.name': s3.bucket,
    'aws.access.key.id': s3.credentials.accessKeyId,
    'aws.secret.access.key': s3.credentials.secretAccessKey,
    'format.class': 'parquet',
    'flush.size': '1',
  });

  await rest.run('lake', {
    ...protobuf,
    'connector.class': 'org.apache.iceberg.connect.IcebergSinkConnector',
    topics: 'shop.public.orders',
    'iceberg.tables': 'shop.orders',
    'iceberg.tables.auto-create-enabled': 'true',
    'iceberg.tables.upsert-mode-enabled': 'true',
    'iceberg.control.commit.interval-ms': '100',
  });

  const commit = join(root.path, 'connect/warehouse/shop/orders/metadata/v2.metadata.json');
  await process.until(async () => existsSync(commit), 'the Iceberg table has a snapshot', WITHIN_MS);
  assert.match(readFileSync(commit, 'utf8'), /"total-records":"1"/);

  const hasFile = async (): Promise<boolean> => (await s3.keys('topics/shop')).some((key) => key.endsWith('.parquet'));
  await process.until(hasFile, 'the bucket has a Parquet file', WITHIN_MS);
  for (const name of ['source', 'sink', 'lake']) await rest.call('DELETE', `/connectors/${name}`);

  // The SDK finds these credentials with modules that it loads on demand.
  const env = { AWS_ACCESS_KEY_ID: s3.credentials.accessKeyId, AWS_SECRET_ACCESS_KEY: s3.credentials.secretAccessKey };
  await checkStore(root, { url: `s3://${s3.bucket}/tier?region=us-east-1&endpoint=${s3.endpoint}` }, env);
}

async function testConsole(t: TestContext, root: BareRoot, address: string): Promise<void> {
  const host = `127.0.0.1:${await freePort()}`;
  const server = root.start(t, ['console', '--bootstrap-server', address, '--listen-addr', host]);
  await server.until(async () => server.output.includes(host), 'the console has started', WITHIN_MS);
  const { matched } = await new Visitor({ url: `http://${host}` }).search('words', { cel: 'value.matches("^fr")' });
  assert.equal(matched, 1);
}

async function checkStore(root: BareRoot, settings: Readonly<Record<string, string>>, env = {}): Promise<void> {
  const lines = Object.entries(settings).map(([name, value]) => `rsm.config.${name}=${value}\n`);
  const node = readFileSync(join(root.path, 'server.properties'), 'utf8');
  const file = root.write('store.properties', `${node}remote.log.storage.system.enable=true\n${lines.join('')}`);
  const { stdout, stderr } = await root.run(['doctor', '--config', file, '--timeout', '120'], { env });
  assert.match(stdout + stderr, /✔ Store +an object was written, read, listed and deleted/);
}

/** `address` is that of a broker whose file is server.properties. */
export async function testServices(t: TestContext, root: BareRoot, address: string): Promise<void> {
  const worker = await startWorker(t, root, address);
  await t.test('runs plugins in JavaScript and TypeScript from plugin.path', () =>
    testPlugins(root, worker, new Kafka({ bootstrapServers: address })),
  );
  await t.test('copies a row of PostgreSQL through Protobuf into Parquet on S3, and into Iceberg', (t) =>
    testPipeline(t, root, worker, address),
  );
  await worker.process.kill();
  await t.test('filters records with CEL in a thread of the console', (t) => testConsole(t, root, address));

  await t.test('stores objects in Azure Blob Storage', async (t) => {
    const software = await requireThirdParty(t, 'azurite');
    if (software === undefined) return;
    const { account, accountKey, endpoint, stop } = await startAzurite(software.azurite);
    t.after(stop);
    const url = `azure://data/tier?account=${account}&endpoint=${endpoint}`;
    await checkStore(root, { url, 'storage.azure.account.key': accountKey });
  });

  await t.test('stores objects in Google Cloud Storage', async (t) => {
    const software = await requireThirdParty(t, 'gcs');
    if (software === undefined) return;
    const { endpoint, stop } = await startGcsEmulator(software.gcs);
    t.after(stop);
    await checkStore(root, { url: `gs://data/tier?endpoint=${endpoint}`, 'storage.gcs.credentials.default': 'false' });
  });
}
