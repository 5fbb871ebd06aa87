/** The sinks for PostgreSQL and S3. They read rows of seven columns as JSON with schemas. */
import { type ConnectCase, remove, type Stage, throughput } from './measure.ts';
import { COLUMNS } from './source-cases.ts';

const TOPIC = 'rows';
const FILE_RECORDS = 10_000;
const FIELDS = [
  { field: 'id', type: 'int64' },
  { field: 'customer', type: 'int32' },
  { field: 'name', type: 'string' },
  { field: 'price', type: 'float' },
  { field: 'paid', type: 'boolean' },
  { field: 'at', type: 'int64', name: 'org.apache.kafka.connect.data.Timestamp', version: 1 },
  { field: 'note', type: 'string' },
];

async function prepare(stage: Stage): Promise<void> {
  if (await stage.admin.ensureTopic({ name: TOPIC, partitions: 1 })) await produceRows(stage, TOPIC);
}

export async function produceRows({ kafka, count }: Stage, topic: string): Promise<void> {
  await using producer = kafka.producer();
  for (let id = 1; id <= count; id++) {
    const payload = {
      id,
      customer: id % 1000,
      name: `customer ${id}`,
      price: id / 4,
      paid: id % 2 === 0,
      at: 1.8e12 + id,
      note: 'n'.repeat(32),
    };
    const value = JSON.stringify({ schema: { type: 'struct', name: 'Order', fields: FIELDS }, payload });
    if (!producer.write({ topic, value })) await producer.drained();
  }
}

const postgresSink: ConnectCase = {
  name: 'postgres-sink',
  about: 'upserts into a table, beside the JDBC sink of Debezium 3.6',
  prepare,
  async run(stage, worker, name) {
    await stage.postgres.query(`create table ${name} ${COLUMNS}`);
    const session = await stage.postgres.connect();
    await worker.rest.call('PUT', `/connectors/${name}/config`, {
      'connector.class': 'io.debezium.connector.jdbc.JdbcSinkConnector',
      topics: TOPIC,
      'connection.url': `jdbc:postgresql://127.0.0.1:${stage.postgres.port}/postgres`,
      'connection.username': 'postgres',
      'connection.password': 'unused',
      'insert.mode': 'upsert',
      'primary.key.mode': 'record_value',
      'primary.key.fields': 'id',
      'collection.name.format': name,
    });

    const progress = async (): Promise<number> =>
      Number((await session.query(`select max(id) from ${name}`)).rows[0].max);
    const results = await throughput(worker, name, stage.count, progress);
    await remove(stage, worker, name);
    await session.query(`drop table ${name}`);
    await session.end();
    return results;
  },
};

function s3Case(format: string): ConnectCase {
  return {
    name: `s3-sink-${format}`,
    about: 'files of 10,000 records; no sink of the JVM for S3 is on Maven Central',
    isOursOnly: true,
    prepare,
    async run(stage, worker, name) {
      const s3 = await stage.s3();
      await worker.rest.call('PUT', `/connectors/${name}/config`, {
        'connector.class': 'io.confluent.connect.s3.S3SinkConnector',
        topics: TOPIC,
        's3.bucket.name': s3.bucket,
        'store.url': s3.endpoint,
        'aws.access.key.id': s3.credentials.accessKeyId,
        'aws.secret.access.key': s3.credentials.secretAccessKey,
        'topics.dir': name,
        'format.class': format,
        'flush.size': String(FILE_RECORDS),
      });
      const progress = async (): Promise<number> => FILE_RECORDS * (await s3.keys(`${name}/${TOPIC}/`)).length;
      const results = await throughput(worker, name, stage.count, progress);
      await remove(stage, worker, name);
      return results;
    },
  };
}

export const sinkCases: readonly ConnectCase[] = [postgresSink, s3Case('json'), s3Case('parquet')];
