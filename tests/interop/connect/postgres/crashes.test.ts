/**
 * Random statements while the worker, the database and the broker fail. Afterwards the replayed topic must equal the
 * table.
 */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { seededRandom } from '@skarab/base';
import { startBroker, type TestBroker } from '@skarab/testing';
import { simulateDelay } from '../../../harness/delays.ts';
import { until } from '../../../harness/eventually.ts';
import { POSTGRES_VERSIONS, type PostgresOptions, startPostgres } from '../../../harness/postgres/postgres.ts';
import { SEED } from '../../../harness/seeds.ts';
import { isFullRun } from '../../../harness/time-limits.ts';
import { eventsOf, sourceConfig, startWorker } from './pipeline.ts';
import { replay, sorted } from './source-runs.ts';
import { CREATE, write } from './workload.ts';

const STATEMENTS = 2000;
const CRASH_EVERY = isFullRun ? 200 : 400;
const TOPIC = 'crash.public.t';

const countOf = async (broker: TestBroker): Promise<number> => (await broker.messages(TOPIC)).length;

async function survives(
  t: TestContext,
  implementation: 'debezium' | 'skarab',
  options: PostgresOptions,
  isExactlyOnce: boolean,
): Promise<void> {
  const postgres = await startPostgres(t, options);
  await using broker = await startBroker({ topics: [TOPIC], config: { 'group.min.session.timeout.ms': 1000 } });
  const properties = {
    'session.timeout.ms': '1000',
    'heartbeat.interval.ms': '200',
    'scheduled.rebalance.max.delay.ms': '0',
    ...(isExactlyOnce && { 'exactly.once.source.support': 'enabled' }),
  };
  let worker = postgres && (await startWorker(t, implementation, broker, properties));
  if (postgres === undefined || worker === undefined) return;

  await postgres.query(CREATE);
  await worker.rest.run('crash', sourceConfig(postgres, 'crash', { 'retriable.restart.connector.wait.ms': '200' }));
  await until(async () => (await countOf(broker)) >= 300, 'the snapshot has been written');
  const random = seededRandom(SEED - 1 + options.version!.length);

  for (let done = 0; done < STATEMENTS; done += CRASH_EVERY) {
    // Each failure hits a task that is at work.
    const seen = await countOf(broker);
    await write(postgres, random, CRASH_EVERY / 2);
    await until(async () => (await countOf(broker)) > seen, 'the task delivers changes');

    const writing = write(postgres, random, CRASH_EVERY / 2);
    const victim = ['worker', 'database', 'worker', 'database', 'broker'][(done / CRASH_EVERY) % 5];
    if (victim === 'database') await writing;
    else await simulateDelay(random.int(100));
    if (victim === 'worker') {
      await worker.stop('SIGKILL');
      worker = (await startWorker(t, implementation, broker, properties))!;
    } else if (victim === 'database') await postgres.kill().then(() => postgres.start());
    else await broker.restart();

    await writing;
  }

  await postgres.query('insert into t (id) values (0)');
  await until(
    async () => String((await broker.messages(TOPIC)).at(-1)!.key).endsWith('{"id":0}}'),
    'the last row has arrived',
  );

  const events = await eventsOf(broker, TOPIC);
  await worker.stop('SIGKILL');
  assert.deepEqual(replay(events), sorted(await postgres.query('select * from t')));

  const stamps = new Set(events.flatMap(({ value }) => value?.after?.stamp ?? []));
  t.diagnostic(`${events.length} records with ${stamps.size} different rows`);
  if (isExactlyOnce) assert.equal(events.filter(({ value }) => value?.after).length, stamps.size);
}

for (const version of POSTGRES_VERSIONS) {
  const isExactlyOnce = version === 'newest';
  test(`after 2,000 statements with crashes in PostgreSQL ${version}, the topic replays to the table${isExactlyOnce ? ' and has no change twice' : ''}`, (t) =>
    survives(t, 'skarab', { version }, isExactlyOnce));
  test(`the same holds for Debezium in PostgreSQL ${version}`, { skip: !isFullRun && 'only in a full run' }, (t) =>
    survives(t, 'debezium', { version }, false),
  );
}
