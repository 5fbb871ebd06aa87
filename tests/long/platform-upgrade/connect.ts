/** Two Connect workers, which stream a PostgreSQL table in Avro to two other tables and to S3. */
import assert from 'node:assert/strict';
import { GetObjectCommand, S3Client } from '@aws-sdk/client-s3';
import { ConnectClient } from '../../harness/connect/connect-client.ts';
import type { Postgres } from '../../harness/postgres/postgres.ts';
import type { S3Server } from '../../harness/s3/s3-server.ts';
import { ascending, credentials, type Part, type Platform, patiently } from './platform.ts';
import type { Service } from './service.ts';

const TOPIC = 'db.public.orders';
/** Rows with the IDs from -SNAPSHOT to -1 exist before the connector does. */
const SNAPSHOT = 10;

export async function startConnect(
  platform: Platform,
  registries: readonly Service[],
  postgres: Postgres,
  s3: S3Server,
): Promise<Part & { readonly instances: Service[] }> {
  await platform.createTopic(TOPIC);
  await postgres.query([
    'CREATE TABLE orders (id int PRIMARY KEY, state text, price numeric(10, 2), at timestamptz DEFAULT now())',
    `INSERT INTO orders SELECT id, 'old', 1.5 FROM generate_series(-${SNAPSHOT}, -1) id`,
    'CREATE DATABASE copy',
  ]);
  const instances = await platform.startServices('connect-distributed', 2, workerFile(platform, registries), '/health');
  const rest = new ConnectClient(instances[0]!.url);
  const connectors = connectorsOf(postgres, s3);
  for (const [name, config] of Object.entries(connectors)) await rest.call('PUT', `/connectors/${name}/config`, config);

  const [source, copy] = [await postgres.connect(), await postgres.connect('copy')];
  // The server may end before its sessions.
  for (const session of [source, copy]) session.on('error', () => {});
  const countOf = async (table: string) => Number((await copy.query(`SELECT count(*) FROM ${table}`)).rows[0].count);
  await patiently(async () => (await countOf('orders')) === SNAPSHOT);
  const orders = platform.startLoad('orders', async (n) => {
    await source.query(`INSERT INTO orders VALUES (${n}, 'new', ${n}.25)`);
    await source.query(`UPDATE orders SET state = 'paid' WHERE id = ${n}`);
  });

  return {
    instances,
    progress: async () => Math.min(await countOf('orders'), await countOf('history')),

    async check() {
      const rows = 'SELECT id, state, price::float, at FROM orders ORDER BY id';
      assert.deepEqual((await copy.query(rows)).rows, (await source.query(rows)).rows);

      const snapshot = Array.from({ length: SNAPSHOT }, (_, i) => i - SNAPSHOT);
      const changes = await readArchive(s3);
      const idsOf = (wanted: string) =>
        ascending(changes.filter(({ op }) => op === wanted).map(({ after }) => after.id));
      assert.deepEqual([idsOf('r'), idsOf('c'), idsOf('u')], [snapshot, orders.numbers, orders.numbers]);

      // The baseline's sink delivers at least once, so only a repetition of the oldest rows proves a reset.
      const history = await copy.query("SELECT id FROM history WHERE state <> 'new' ORDER BY id");
      const ids = history.rows.map(({ id }) => id);
      assert.deepEqual([...new Set(ids)], [...snapshot, ...orders.numbers]);
      assert.deepEqual(ids.slice(0, SNAPSHOT), snapshot);

      for (const [name, config] of Object.entries(connectors)) {
        const hidden = name === 'archive' && { 'aws.secret.access.key': '[hidden]' };
        assert.deepEqual(await rest.call('GET', `/connectors/${name}/config`), { ...config, ...hidden, name });
        await rest.reaches(name, 'RUNNING');
      }
    },

    damage: () => copy.query('DELETE FROM orders WHERE id = 0'),
  };
}

function workerFile({ cluster }: Platform, registries: readonly Service[]): object {
  const converter = (side: string) => ({
    [`${side}.converter`]: 'io.confluent.connect.avro.AvroConverter',
    [`${side}.converter.schema.registry.url`]: registries.map(({ url }) => url).join(','),
  });
  return {
    'bootstrap.servers': cluster.bootstrapServers,
    'group.id': 'connect',
    'config.storage.topic': 'connect-configs',
    'offset.storage.topic': 'connect-offsets',
    'status.storage.topic': 'connect-status',
    'offset.storage.partitions': '2',
    'status.storage.partitions': '2',
    'offset.flush.interval.ms': '2000',
    'scheduled.rebalance.max.delay.ms': '0',
    'session.timeout.ms': '60000',
    'exactly.once.source.support': 'enabled',
    'consumer.isolation.level': 'read_committed',
    ...converter('key'),
    ...converter('value'),
    ...Object.assign({}, ...['', 'producer.', 'consumer.', 'admin.'].map((prefix) => credentials(prefix))),
  };
}

function connectorsOf({ port }: Postgres, s3: S3Server): Record<string, Record<string, string>> {
  const sink = {
    'connector.class': 'PostgresSink',
    topics: TOPIC,
    'connection.url': `jdbc:postgresql://127.0.0.1:${port}/copy`,
    'connection.username': 'postgres',
    'schema.evolution': 'basic',
  };
  return {
    source: {
      'connector.class': 'PostgresSource',
      'topic.prefix': 'db',
      'table.include.list': 'public.orders',
      'database.hostname': '127.0.0.1',
      'database.port': String(port),
      'database.dbname': 'postgres',
      'database.user': 'postgres',
    },
    copy: { ...sink, 'insert.mode': 'upsert', 'primary.key.mode': 'record_key', 'collection.name.format': 'orders' },
    history: { ...sink, 'insert.mode': 'insert', 'collection.name.format': 'history' },
    archive: {
      'connector.class': 'io.confluent.connect.s3.S3SinkConnector',
      topics: TOPIC,
      'store.url': s3.endpoint,
      's3.bucket.name': s3.bucket,
      'aws.access.key.id': s3.credentials.accessKeyId,
      'aws.secret.access.key': s3.credentials.secretAccessKey,
      'format.class': 'json',
      'flush.size': '1000',
      'rotate.schedule.interval.ms': '15000',
      timezone: 'UTC',
    },
  };
}

async function readArchive(s3: S3Server): Promise<{ op: string; after: { id: number } }[]> {
  const { endpoint, credentials, bucket } = s3;
  const client = new S3Client({ endpoint, credentials, region: 'us-east-1', forcePathStyle: true });
  let lines = '';
  for (const key of await s3.keys(`topics/${TOPIC}/`)) {
    const { Body } = await client.send(new GetObjectCommand({ Bucket: bucket, Key: key }));
    lines += await Body!.transformToString();
  }
  client.destroy();
  return lines
    .split('\n')
    .slice(0, -1)
    .map((line) => JSON.parse(line));
}
