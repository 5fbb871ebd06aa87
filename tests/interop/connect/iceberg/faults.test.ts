/**
 * Two workers copy a PostgreSQL table and a topic while they are killed and frozen, the catalog loses responses, Java
 * compacts the tables, and topics and tables are recreated. All readers must then find exactly the source's rows.
 * With an even seed, the broker is the JVM's.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '@skarab/base';
import { Kafka } from '@skarab/client';
import { eventually } from '../../../harness/eventually.ts';
import { requireKafkaJvm, startBrokerProcess } from '../../../harness/kafka-jvm/jvm.ts';
import { startPostgres } from '../../../harness/postgres/postgres.ts';
import { SEED } from '../../../harness/seeds.ts';
import { skarab } from '../../harness.ts';
import { sourceConfig, startWorker } from '../postgres/pipeline.ts';
import { CREATE, write } from '../postgres/workload.ts';
import { startProxy } from './catalog-proxy.ts';
import { CREATING, READERS, startJudges } from './judges.ts';

const [COPY, EVENTS] = ['lake.shop_public_t', 'lake.renamed'];

test(`the tables equal PostgreSQL and the topic after faults, seed ${SEED}`, async (t) => {
  const [judges, postgres, random] = [await startJudges(t), await startPostgres(t), seededRandom(SEED)];
  const distribution = SEED % 2 === 0 ? await requireKafkaJvm(t) : skarab;
  if (judges === undefined || postgres === undefined || distribution === undefined) return;
  const broker = await startBrokerProcess(distribution, { properties: { 'num.partitions': '2' } });
  t.after(() => broker.kill());
  const kafka = new Kafka({ bootstrapServers: broker.bootstrapServers });
  await using admin = kafka.admin();
  for (const name of ['a', 'b', 'shop.public.t']) await admin.ensureTopic({ name, partitions: 2 });
  await postgres.query(CREATE);

  let onCommit: (() => Promise<void>) | undefined;
  const uri = await startProxy(t, judges.uri, async (_, body, forward) => {
    if (!body.includes('skarab.connect.offsets')) return forward();
    const hook = onCommit;
    onCommit = undefined;
    await hook?.();
    const response = await forward();
    return random.int(5) === 0 ? undefined : response;
  });

  const timeouts = {
    'session.timeout.ms': '6000',
    'heartbeat.interval.ms': '1000',
    'consumer.session.timeout.ms': '6000',
  };
  const properties = {
    ...timeouts,
    'scheduled.rebalance.max.delay.ms': '0',
    'connector.allowed.paths': judges.directory,
  };
  const launch = async () => (await startWorker(t, 'skarab', broker, properties))!;
  const workers = await Promise.all([launch(), launch()]);
  const common = {
    ...CREATING,
    'tasks.max': '2',
    'iceberg.catalog.uri': uri,
    'iceberg.tables': `lake.\${topic}`,
    'iceberg.control.commit.interval-ms': '200',
  };
  await workers[0].rest.run('shop', sourceConfig(postgres, 'shop', { 'slot.retry.delay.ms': '500' }));
  await workers[0].rest.run(
    'copy',
    {
      ...common,
      topics: 'shop.public.t',
      'iceberg.tables.upsert-mode-enabled': 'true',
      'iceberg.tables.default-partition-by': 'bucket(stamp, 2)',
    },
    2,
  );
  // Both topics get one name, but keep their own offsets.
  const renaming = {
    transforms: 'r',
    'transforms.r.type': 'RegexRouter',
    'transforms.r.regex': '.*',
    'transforms.r.replacement': 'renamed',
  };
  await workers[0].rest.run(
    'events',
    {
      ...common,
      ...renaming,
      topics: 'a,b',
      'value.converter': 'JsonConverter',
      'value.converter.schemas.enable': 'false',
    },
    2,
  );

  const events: { id: string }[] = [];
  const change = async (): Promise<void> => {
    await write(postgres, random, 60);
    await using producer = kafka.producer({ transactionalId: 'events' });
    await producer.transaction(async (transaction) => {
      for (let i = 0; i < 40; i++) {
        transaction.write({
          topic: i < 20 ? 'a' : 'b',
          partition: i % 2,
          value: JSON.stringify({ id: events.length }),
        });
        events.push({ id: String(events.length) });
      }
    });
    const aborted = producer.transaction(async (transaction) => {
      await transaction.send({ topic: 'a', value: '{"id":-1}' });
      throw new Error('abort');
    });
    await assert.rejects(aborted, /abort/);
  };

  let columns = 'id::text, stamp::text, note, large';
  const source = (where = 'true') => postgres.query(`select ${columns} from t where ${where} order by t.id`);
  const hasEvents = () => eventually(() => judges.assertRows(EVENTS, events, undefined, ['Java']));
  const assertEqual = async (): Promise<void> => {
    const rows = await source();
    await hasEvents();
    // The source may repeat changes after a fault, so the copy can go back for a moment.
    for (const reader of READERS) await eventually(() => judges.assertRows(COPY, rows, undefined, [reader]));
    await judges.assertRows(EVENTS, events);
  };
  /** Runs `fault` while a commit is in flight. */
  const duringCommit = async (fault: () => Promise<unknown>): Promise<void> => {
    const done = Promise.withResolvers();
    onCommit = () => fault().then(done.resolve, done.reject);
    await Promise.all([change(), done.promise]);
  };

  /** Each step needs the result of the one before it, so the first failure ends the test. */
  const step = (name: string, run: () => Promise<void>): Promise<void> => {
    t.diagnostic(name);
    return run();
  };

  await step('kills', async () => {
    for (const index of [0, 1]) {
      await duringCommit(() => workers[index]!.stop('SIGKILL'));
      workers[index] = await launch();
    }
    await assertEqual();
  });

  await step('a frozen worker', async () => {
    const { pid } = workers[random.int(2)]!;
    await duringCommit(async () => process.kill(pid, 'SIGSTOP'));
    await change();
    await hasEvents();
    process.kill(pid, 'SIGCONT');
    await change();
    await assertEqual();
  });

  await step('compaction and expiry by Java', async () => {
    await duringCommit(async () => {
      for (const table of [COPY, EVENTS]) await eventually(() => judges.java({ action: 'compact', table }));
    });
    await change();
    await assertEqual();
  });

  await step('DDL', async () => {
    for (const ddl of [
      'add price numeric(6, 2) not null default 1.5, add old int',
      'alter stamp type bigint',
      'drop old',
    ]) {
      await postgres.query(`alter table t ${ddl}`);
      await change();
    }
    columns += ', price';
    await assertEqual();
  });

  await step('a recreated topic', async () => {
    await admin.deleteTopics('a');
    await admin.ensureTopic({ name: 'a', partitions: 2 });
    await change();
    await assertEqual();
  });

  await step('a table that is dropped during a commit, and while its connector is stopped', async () => {
    const { rest } = workers[0];
    await duringCommit(() => judges.java({ action: 'drop', table: COPY }));
    await change();
    await assertEqual();

    await rest.call('PUT', '/connectors/copy/stop');
    await eventually(() => rest.reaches('copy', 'STOPPED', 0));
    await judges.java({ action: 'drop', table: COPY });
    await rest.call('PUT', '/connectors/copy/resume');
    await assertEqual();
    await eventually(async () =>
      assert.doesNotMatch(JSON.stringify(await rest.call('GET', '/connectors/copy/status')), /trace/),
    );
  });

  await step('filters', async () => {
    const { stamp, note } = (await source('note is not null')).find((row) => /^\w+$/.test(row.note));
    for (const filter of [
      ['id', '<=', 100],
      ['stamp', '=', Number(stamp)],
      ['note', '=', note],
      ['price', '>=', '1.50'],
    ] as const)
      await judges.assertRows(COPY, await source(`${filter[0]} ${filter[1]} '${filter[2]}'`), filter);
  });
});
