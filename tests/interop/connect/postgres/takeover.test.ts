/** Debezium and our source continue from each other's offsets in the same slot. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startBroker } from '@skarab/testing';
import { until } from '../../../harness/eventually.ts';
import { startPostgres } from '../../../harness/postgres/postgres.ts';
import { eventsOf, startWorker } from './pipeline.ts';
import { brief, TestSource } from './source-runs.ts';

const TOPIC = 'swap.public.t';
const copy = (first: number, last: number): string => `copy t from program 'seq ${first} ${last}'`;
const created = (...ids: number[]): string[] => ids.map((id) => `c ${id}`);

test("each side resumes from the other's offsets: after a snapshot, within a COPY, within a change, and when workers replace each other", async (t) => {
  const postgres = await startPostgres(t);
  await using broker = await startBroker({ topics: [TOPIC] });
  const jvm = postgres && (await startWorker(t, 'debezium', broker));
  if (postgres === undefined || jvm === undefined) return;

  await using ours = await TestSource.create(
    postgres,
    'swap',
    'create table t (id int primary key); insert into t values (1)',
  );
  let seen = 0;

  const expectInTopic = async (expected: readonly string[]): Promise<void> => {
    await until(
      async () => (await eventsOf(broker, TOPIC)).slice(seen).map(brief).includes(expected.at(-1)!),
      `the topic has ${expected.at(-1)}`,
    );
    assert.deepEqual((await eventsOf(broker, TOPIC)).slice(seen).map(brief), expected);
    seen += expected.length;
  };

  /** Stops Debezium, lets our source take some records of the statements, and gives its offset to Debezium. */
  const handOver = async (
    statements: readonly string[],
    expected: readonly string[],
    withPosition = false,
  ): Promise<void> => {
    await jvm.rest.call('PUT', '/connectors/swap/stop');
    await jvm.rest.reaches('swap', 'STOPPED', 0);
    await until(async () => !(await ours.slot())!.active, 'Debezium has released the slot');
    const [{ partition, offset }] = (await jvm.rest.call('GET', '/connectors/swap/offsets')).offsets;
    ours.offsets = [{ sourcePartition: partition, sourceOffset: offset }];
    await ours.query(...statements);
    assert.deepEqual((await (await ours.start()).take(expected.length)).map(brief), expected);
    if (withPosition) await ours.run.next();
    await ours.stop();
    await jvm.rest.call('PATCH', '/connectors/swap/offsets', {
      offsets: [{ partition, offset: ours.offsets[0]!.sourceOffset }],
    });
    await jvm.rest.call('PUT', '/connectors/swap/resume');
  };

  await jvm.rest.run('swap', ours.config());
  await expectInTopic(['r 1']);
  await handOver([copy(2, 6), copy(7, 8)], created(2, 3));
  await expectInTopic(created(4, 5, 6, 7, 8));
  await handOver(['insert into t values (9); update t set id = 10 where id = 1'], ['c 9', 'd 1']);
  await expectInTopic(['d 1', 'tombstone 1', 'c 10']);
  await ours.query(copy(11, 11));
  await expectInTopic(created(11));
  await handOver([copy(12, 12), copy(13, 14)], created(12), true);
  await expectInTopic(created(13, 14));

  await jvm.stop();
  await ours.query(copy(15, 16));
  const skarab = (await startWorker(t, 'skarab', broker))!;
  await expectInTopic(created(15, 16));
  await skarab.stop();
});
