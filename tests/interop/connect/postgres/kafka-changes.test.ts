/** The source and the sink in a worker, while Kafka changes around them. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startBroker, type TestBroker } from '@skarab/testing';
import type { WorkerProcess } from '../../../harness/connect/worker-process.ts';
import { until } from '../../../harness/eventually.ts';
import { startPostgres } from '../../../harness/postgres/postgres.ts';
import { sourceConfig, startWorker } from './pipeline.ts';
import { propertiesOf } from './sink-runs.ts';

const traceOf = async (worker: WorkerProcess, name: string): Promise<string> =>
  (await worker.rest.call('GET', `/connectors/${name}/status`)).tasks[0]?.trace ?? '';

test('the source reports that the topic to which a transform routes a table has got more partitions', async (t) => {
  const postgres = await startPostgres(t);
  await using broker = await startBroker({ topics: ['routed'] });
  const worker = postgres && (await startWorker(t, 'skarab', broker, { 'offset.flush.interval.ms': '100' }));
  if (postgres === undefined || worker === undefined) return;
  await postgres.query('create table t (id int primary key); insert into t values (1)');
  await worker.rest.run(
    'shop',
    sourceConfig(postgres, 'shop', {
      'slot.guard.interval.ms': '50',
      transforms: 'r',
      'transforms.r.type': 'org.apache.kafka.connect.transforms.RegexRouter',
      'transforms.r.regex': 'shop.public.t',
      'transforms.r.replacement': 'routed',
    }),
  );
  await until(async () => {
    await postgres.query('update t set id = id');
    const { offsets } = await worker.rest.call('GET', '/connectors/shop/offsets');
    return /:[\w-]{4}:1\./.test(offsets[0]?.offset.table_states);
  }, 'the offset has the topic');
  assert.equal(await traceOf(worker, 'shop'), '');

  await using admin = (await broker.client()).admin();
  await admin.createPartitions({ topic: 'routed', total: 2 });
  await until(async () => /public.t is incomplete.*more partitions/.test(await traceOf(worker, 'shop')));
});

test('the sink fails if Kafka was restored from a backup, even if the log has grown past its position', async (t) => {
  const postgres = await startPostgres(t);
  if (postgres === undefined) return;
  const schema = { type: 'struct', fields: [{ field: 'id', type: 'int32' }] };
  const startMs = Date.now();
  const produce = (broker: TestBroker, ids: number[]) =>
    broker.produce(
      'rows',
      ids.map((id) => ({ value: JSON.stringify({ schema, payload: { id } }), timestamp: startMs + id })),
    );
  const copied = async (): Promise<string> =>
    (await postgres.query('select id from rows order by id')).map(({ id }) => id).join();
  await postgres.query('create table rows (id int)');
  await using original = await startBroker({ topics: ['rows'] });
  await produce(original, [1]);
  const from = await original.snapshot();

  // Both histories have one start after the backup, and so the same leader epoch.
  const continueWith = async (ids: number[], hasEnded: (trace: string) => Promise<boolean> | boolean) => {
    await using broker = await startBroker({ from });
    await produce(broker, ids);
    const worker = (await startWorker(t, 'skarab', broker))!;
    await worker.rest.call('PUT', '/connectors/copy/config', {
      ...propertiesOf(postgres, { 'insert.mode': 'insert', 'primary.key.mode': 'none', 'delete.enabled': 'false' }),
      name: 'copy',
      'connector.class': 'PostgresSink',
      topics: 'rows',
    });
    await until(async () => hasEnded(await traceOf(worker, 'copy').catch(() => '')));
    await worker.stop('SIGKILL');
  };
  await continueWith([2, 3], async () => (await copied()) === '1,2,3');
  await continueWith([12, 13, 14], (trace) => /rows-0 has lost records that are already in the table/.test(trace));
  assert.equal(await copied(), '1,2,3');
});
