/** Apache Iceberg's sink is the oracle for new tables, and hands its table over by the steps of the manual. */
import assert from 'node:assert/strict';
import { rm } from 'node:fs/promises';
import { test } from 'node:test';
import { Kafka } from '@skarab/client';
import { startBroker } from '@skarab/testing';
import { startWorkerProcess, workerProperties } from '../../../harness/connect/worker-process.ts';
import { eventually } from '../../../harness/eventually.ts';
import { requireKafkaJvm } from '../../../harness/kafka-jvm/jvm.ts';
import { startWorker } from '../postgres/pipeline.ts';
import { CREATING, startJudges } from './judges.ts';

const struct = (fields: Record<string, string | object>) => ({
  type: 'struct',
  fields: Object.entries(fields).map(([field, type]) => ({ field, ...(typeof type === 'string' ? { type } : type) })),
});
const logical = (type: string, name: string) => ({ type, name: `org.apache.kafka.connect.data.${name}`, version: 1 });
const ROW = struct({
  id: 'int16',
  note: { type: 'string', optional: true },
  at: logical('int64', 'Timestamp'),
  price: { ...logical('bytes', 'Decimal'), parameters: { scale: '2' } },
  lines: { type: 'array', items: struct({ weight: 'float' }) },
  labels: { type: 'map', keys: { type: 'string' }, values: { type: 'bytes', optional: true } },
});
const schema = {
  ...struct({ after: ROW, op: 'string', ts_ms: 'int64', source: struct({ db: 'string', table: 'string' }) }),
  name: 'Envelope',
};

test("takes over from Iceberg's sink, writes the same table as that, and refills a table after a drop", async (t) => {
  // Iceberg 1.12 needs a class that Kafka 4.4 has removed.
  const [judges, jvm] = [await startJudges(t), await requireKafkaJvm(t, 'previous')];
  if (judges === undefined || jvm === undefined) return;
  await using broker = await startBroker({ topics: ['t', 'control-iceberg'] });
  const { bootstrapServers } = broker;
  const kafka = new Kafka({ bootstrapServers });
  await using producer = kafka.producer();
  await using admin = kafka.admin();
  let count = 0;
  const produce = async (): Promise<void> => {
    const after = { id: count++, note: 'tea', at: -1, price: 'AQ==', lines: [{ weight: 0.1 }], labels: { a: 'QQ==' } };
    await producer.send({
      topic: 't',
      value: JSON.stringify({ schema, payload: { after, op: 'c', ts_ms: 5, source: { db: 'shop', table: 't' } } }),
    });
  };

  const config = {
    ...CREATING,
    topics: 't',
    'iceberg.tables': 'db.java',
    'iceberg.tables.default-partition-by': 'day(at), bucket(id, 2), truncate(note, 1), _cdc.op',
    'iceberg.catalog.type': 'hadoop',
    'iceberg.catalog.warehouse': judges.directory,
    'iceberg.control.commit.interval-ms': '1000',
    'iceberg.control.commit.timeout-ms': '2000',
    'iceberg.kafka.bootstrap.servers': bootstrapServers,
    transforms: 'cdc,kafka',
    'transforms.cdc.type': 'org.apache.iceberg.connect.transforms.DebeziumTransform',
    'transforms.kafka.type': 'org.apache.iceberg.connect.transforms.KafkaMetadataTransform',
    'transforms.kafka.external_field': 'cluster,east',
  };
  const [theirs, ours] = [`${judges.directory}/db/java`, `${judges.directory}/db/ours`];
  const countIn = async (table: string): Promise<number> => (await judges.read('Java', table)).length;
  const java = await startWorkerProcess(jvm, {
    ...workerProperties(bootstrapServers, 'jvm'),
    'plugin.path': judges.pluginPath,
    'plugin.discovery': 'only_scan',
  });
  t.after(() => java.stop('SIGKILL'));
  await java.rest.run('lake', config);
  await eventually(() => produce().then(async () => assert.ok((await countIn(theirs)) > 0)));

  await produce();
  await java.rest.call('PUT', '/connectors/lake/pause');
  await java.rest.reaches('lake', 'PAUSED');
  await produce();
  const commitCount = async (): Promise<number> => (await broker.messages('control-iceberg')).length;
  const paused = await commitCount();
  // Each round of the coordinator has at most five events.
  await eventually(async () => assert.ok((await commitCount()) >= paused + 10));
  assert.equal(await countIn(theirs), (await admin.listGroupOffsets('connect-lake')).offsets[0]!.offset);
  await java.rest.call('DELETE', '/connectors/lake');
  await java.stop();

  const { rest } = (await startWorker(t, 'skarab', broker, { 'connector.allowed.paths': judges.directory }))!;
  await rest.run('lake', config);
  await rest.run('ours', { ...config, 'iceberg.tables': 'db.ours' });
  await eventually(async () => assert.deepEqual([await countIn(theirs), await countIn(ours)], [count, count]));
  assert.equal(
    await judges.java({ action: 'schema', table: ours }),
    await judges.java({ action: 'schema', table: theirs }),
  );
  await judges.assertRows(theirs, await judges.read('Java', ours), undefined, ['Java', 'PyIceberg', 'DuckDB']);
  assert.doesNotMatch(JSON.stringify(await rest.call('GET', '/connectors/lake/status')), /trace/);

  await rest.call('PUT', '/connectors/ours/stop');
  await rest.reaches('ours', 'STOPPED', 0);
  await rest.call('PATCH', '/connectors/ours/offsets', await rest.call('GET', '/connectors/ours/offsets'));
  await rm(ours, { recursive: true });
  await produce();
  await rest.call('PUT', '/connectors/ours/resume');
  await eventually(async () => assert.equal(await countIn(ours), count));
});
