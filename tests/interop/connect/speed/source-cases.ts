/** The PostgreSQL source against Debezium, with its default settings and JSON without schemas. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Samples } from '@skarab/bench';
import { text } from '@skarab/client';
import type { WorkerProcess } from '../../../harness/connect/worker-process.ts';
import { type ConnectCase, recordsIn, remove, type Stage, throughput } from './measure.ts';

export const COLUMNS =
  '(id bigint primary key, customer int, name text, price numeric(10,2), paid boolean, at timestamptz, note text)';
const COMMITS = 500;

const insert = (table: string, from: number | string, to: number | string): string =>
  `insert into ${table} select i, i % 1000, 'customer ' || i, i / 100.0, i % 2 = 0, now(), md5(i::text) from generate_series(${from}, ${to}) i`;

function start({ postgres }: Stage, worker: WorkerProcess, name: string, table: string): Promise<unknown> {
  return worker.rest.call('PUT', `/connectors/${name}/config`, {
    'connector.class': 'io.debezium.connector.postgresql.PostgresConnector',
    'database.hostname': '127.0.0.1',
    'database.port': String(postgres.port),
    'database.user': 'postgres',
    'database.dbname': 'postgres',
    'plugin.name': 'pgoutput',
    'slot.name': name,
    'publication.name': 'everything',
    'topic.prefix': name,
    'table.include.list': `public.${table}`,
    'snapshot.mode': table === name ? 'no_data' : 'initial',
    'key.converter.schemas.enable': 'false',
    'value.converter.schemas.enable': 'false',
    'key.converter': 'org.apache.kafka.connect.json.JsonConverter',
    'value.converter': 'org.apache.kafka.connect.json.JsonConverter',
  });
}

/**
 * Starts a connector for a new table, and resolves once the table's first row, which has the id 0 or less, is in the
 * topic.
 */
async function startStreaming(stage: Stage, worker: WorkerProcess, name: string): Promise<number> {
  await stage.postgres.query(`create table ${name} ${COLUMNS}`);
  await start(stage, worker, name, name);
  await worker.rest.reaches(name, 'RUNNING');
  for (let id = 0; (await recordsIn(stage, `${name}.public.${name}`)) === 0; id--) {
    await stage.postgres.query(insert(name, id, id));
    await sleep(300);
  }
  await sleep(1000);
  return recordsIn(stage, `${name}.public.${name}`);
}

async function end(stage: Stage, worker: WorkerProcess, name: string, table: string): Promise<void> {
  await remove(stage, worker, name, `${name}.public.${table}`);
  while (
    (await stage.postgres.query(`select pg_drop_replication_slot('${name}')`).catch(() => undefined)) === undefined
  )
    await sleep(100);
  await stage.postgres.query(`drop table if exists ${name}`);
}

export const sourceCases: readonly ConnectCase[] = [
  {
    name: 'postgres-snapshot',
    about: 'the first snapshot of a table with seven columns',
    async prepare({ postgres, count }) {
      await postgres.query([`create table orders ${COLUMNS}`, insert('orders', 1, count)]);
    },
    async run(stage, worker, name) {
      await start(stage, worker, name, 'orders');
      const results = await throughput(worker, name, stage.count, () => recordsIn(stage, `${name}.public.orders`));
      await end(stage, worker, name, 'orders');
      return results;
    },
  },
  {
    name: 'postgres-stream',
    about: 'a backlog of transactions with 100 inserts each',
    async run(stage, worker, name) {
      const before = await startStreaming(stage, worker, name);
      await worker.rest.call('PUT', `/connectors/${name}/stop`);
      await worker.rest.reaches(name, 'STOPPED', 0);
      await stage.postgres.query(
        `do $$ begin for n in 0..${stage.count / 100 - 1} loop ${insert(name, '100 * n + 1', '100 * n + 100')}; commit; end loop; end $$`,
      );
      await worker.rest.call('PUT', `/connectors/${name}/resume`);
      const progress = async (): Promise<number> => (await recordsIn(stage, `${name}.public.${name}`)) - before;
      const results = await throughput(worker, name, stage.count, progress);
      await end(stage, worker, name, name);
      return results;
    },
  },
  {
    name: 'postgres-latency',
    about: 'from the start of a commit to a consumer, with 100 commits a second',
    isWarm: true,
    async run(stage, worker, name) {
      const offset = await startStreaming(stage, worker, name);
      const [session, sentMs, samples] = [await stage.postgres.connect(), [] as number[], new Samples()];
      await using consumer = stage.kafka.consumer({ key: text });
      consumer.assign([{ topic: `${name}.public.${name}`, partition: 0, offset }]);

      const reading = (async () => {
        for await (const { key } of consumer) {
          const { id } = JSON.parse(key!);
          if (id > 0) samples.add(performance.now() - sentMs[id]!);
          if (samples.count === COMMITS) break;
        }
      })();
      for (let id = 1; id <= COMMITS; id++) {
        await sleep(10);
        sentMs[id] = performance.now();
        await session.query(insert(name, id, id));
      }

      await Promise.all([reading, session.end()]);
      await end(stage, worker, name, name);
      return { 'p50 ms': samples.at(0.5), 'p99 ms': samples.at(0.99) };
    },
  },
];
