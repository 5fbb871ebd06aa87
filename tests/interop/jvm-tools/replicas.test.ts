/**
 * Kafka's tools and Java producer with three brokers in this process: a broker dies during a load, and partitions are
 * reassigned with a throttle.
 */
import assert from 'node:assert/strict';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { test } from 'node:test';
import { startCluster } from '@skarab/testing';
import { until } from '../../harness/eventually.ts';
import { requireKafkaJvm } from '../../harness/kafka-jvm/jvm.ts';
import { scratchDirectory } from '../harness.ts';

const MESSAGES = 3000;

test('no acknowledged record of the Java producer is lost when a broker dies', async (t) => {
  const jvm = await requireKafkaJvm(t);
  if (jvm === undefined) return;

  await using cluster = await startCluster({
    topics: [{ topic: 'orders', partitions: 3, configs: { 'min.insync.replicas': '2' } }],
  });
  const { bootstrapServers } = cluster;

  // By default, the tool does not retry, so that requests in flight to the dying broker would fail.
  const config = join(await scratchDirectory(t), 'producer.properties');
  await writeFile(config, 'retries=2147483647\nenable.idempotence=true\n');

  const common = ['--bootstrap-server', bootstrapServers, '--topic', 'orders'];
  const producing = jvm.run(
    'verifiable-producer',
    [...common, '--max-messages', `${MESSAGES}`, '--throughput', '500', '--acks', '-1', '--command-config', config],
    { timeoutMs: 90_000 },
  );
  await until(async () => (await cluster.messages('orders')).length >= MESSAGES / 3);

  const victim = cluster.partitionState('orders', 0).leader;
  await cluster.kill(victim);
  await until(() => [0, 1, 2].every((partition) => !cluster.partitionState('orders', partition).isr.includes(victim)));

  const described = await jvm.run('topics', [
    '--bootstrap-server',
    bootstrapServers,
    '--describe',
    '--under-replicated-partitions',
  ]);
  assert.equal(described.stdout.match(/Topic: orders/g)?.length, 3, described.stdout + described.stderr);

  await cluster.start(victim);
  const { stdout, code } = await producing;
  const acknowledged = [...stdout.matchAll(/"name":"producer_send_success".*?"value":"(\d+)"/g)].map(
    ([, value]) => value,
  );
  assert.equal(code, 0);
  assert.ok(acknowledged.length === MESSAGES, `${acknowledged.length} of ${MESSAGES} acknowledged`);

  await cluster.untilInSync(['orders']);
  const consumed = await jvm.run('console-consumer', [...common, '--from-beginning', '--timeout-ms', '5000'], {
    timeoutMs: 60_000,
  });
  const values = consumed.stdout.trim().split('\n');
  assert.equal(values.length, MESSAGES, 'no record is lost or duplicated, because the producer is idempotent');
  assert.deepEqual(new Set(values), new Set(acknowledged));
});

test('kafka-reassign-partitions moves partitions with a throttle and reports the completion', async (t) => {
  const jvm = await requireKafkaJvm(t);
  if (jvm === undefined) return;

  const directory = await scratchDirectory(t);
  await using cluster = await startCluster({ topics: [{ topic: 'orders', partitions: 2, replicationFactor: 2 }] });
  const { bootstrapServers } = cluster;
  const records = await jvm.run('producer-perf-test', [
    ...['--topic', 'orders', '--num-records', '2000', '--record-size', '1000', '--throughput', '-1'],
    ...['--bootstrap-server', bootstrapServers],
  ]);
  assert.equal(records.code, 0, records.stdout + records.stderr);

  const plan = join(directory, 'plan.json');
  const partitions = [0, 1].map((partition) => {
    const { replicas } = cluster.partitionState('orders', partition);
    const fresh = [1, 2, 3].find((id) => !replicas.includes(id));
    return { topic: 'orders', partition, replicas: [fresh, replicas[0]] };
  });
  await writeFile(plan, JSON.stringify({ version: 1, partitions }));

  const reassign = (...args: string[]) =>
    jvm.run('reassign-partitions', ['--bootstrap-server', bootstrapServers, '--reassignment-json-file', plan, ...args]);
  const begun = await reassign('--execute', '--throttle', '500000');
  assert.match(
    begun.stdout,
    /Successfully started partition reassignments for orders-0,orders-1/,
    begun.stdout + begun.stderr,
  );

  const isDone = (): boolean =>
    partitions.every(({ partition, replicas }) => {
      const state = cluster.partitionState('orders', partition);
      return String(state.replicas) === String(replicas) && state.isr.length === 2;
    });

  await until(isDone);
  const verified = await reassign('--verify');
  assert.match(verified.stdout, /Reassignment of partition orders-0 is completed/, verified.stdout + verified.stderr);
  assert.match(verified.stdout, /Clearing topic-level throttles on topic orders/, verified.stdout);
});
