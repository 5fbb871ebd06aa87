/**
 * Runs `skarab rebalance` against real processes of Skarab and of JVM Kafka, while a producer writes. The latencies are
 * printed as diagnostics.
 */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { type Admin, Kafka, text } from '@skarab/client';
import { simulateDelay } from '../../harness/delays.ts';
import { type Distribution, requireKafkaJvm } from '../../harness/kafka-jvm/jvm.ts';
import { pollUntil, startCluster } from '../cluster/harness.ts';
import { scratchDirectory, skarab } from '../harness.ts';
import { ProgramProcess } from '../program-process.ts';

const PROGRAM = join(import.meta.dirname, '../../../bin/skarab');
const PARTITIONS = 12;
const VALUE = 'x'.repeat(1000);
const SETTINGS = ['disk.capacity.threshold=1', 'execution.lease.ms=4000', 'metric.first.sample.ms=1000'];

/** Sends 100 records per second, and keeps the keys that were acknowledged, and the latencies of each phase. */
function startLoad(kafka: Kafka) {
  const producer = kafka.producer({ lingerMs: 0 });
  const load = {
    phase: 'warm-up',
    acknowledged: new Set<string>(),
    latencies: new Map<string, number[]>(),
    errors: [] as unknown[],
  };
  let next = 0;

  const timer = setInterval(() => {
    const [key, phase, startMs] = [String(next), load.phase, performance.now()];
    producer.send({ topic: 'orders', partition: next++ % PARTITIONS, key, value: VALUE }).then(
      () => {
        load.acknowledged.add(key);
        if (!load.latencies.has(phase)) load.latencies.set(phase, []);
        load.latencies.get(phase)!.push(performance.now() - startMs);
      },
      (error) => load.errors.push(error),
    );
  }, 10);

  return Object.assign(load, {
    stop: async () => {
      clearInterval(timer);
      await producer.close();
    },
  });
}

async function fill(kafka: Kafka): Promise<void> {
  await using producer = kafka.producer();
  const value = VALUE.repeat(50);
  for (let round = 0; round < 40; round++)
    await Promise.all(
      Array.from({ length: PARTITIONS }, (_, partition) =>
        producer.send({ topic: 'orders', partition, key: 'old', value }),
      ),
    );
}

async function throttles(admin: Admin): Promise<string> {
  const resources = [
    ...['', '1', '2', '3'].map((name) => ({ type: 'BROKER', name }) as const),
    { type: 'TOPIC', name: 'orders' } as const,
  ];
  const lines = (await admin.describeConfigs(resources)).flatMap(({ name, configs }) =>
    configs
      .filter((entry) => /throttled|alter.log.dirs.io/.test(entry.name))
      .map((entry) => `${name} ${entry.name}=${entry.value} ${entry.source}`),
  );
  return lines.join('\n');
}

async function missingKeys(kafka: Kafka, admin: Admin, keys: ReadonlySet<string>): Promise<string[]> {
  const partitions = Array.from({ length: PARTITIONS }, (_, partition) => ({ topic: 'orders', partition }));
  let left = (await admin.listOffsets(partitions)).reduce((sum, { offset }) => sum + offset, 0);
  await using consumer = kafka.consumer({ key: text });
  consumer.assign(partitions.map((partition) => ({ ...partition, offset: 0 })));
  const missing = new Set(keys);
  for await (const { key } of consumer) {
    missing.delete(key!);
    if (--left === 0) break;
  }
  return [...missing];
}

async function reshape(t: TestContext, distribution: Distribution, expectedLoad: string): Promise<void> {
  const directory = await scratchDirectory(t);
  const disks = ['a', 'b'].map((name) => join(directory, name));

  const { bootstrapServers } = await startCluster(t, {
    nodes: [
      { id: 1, roles: 'broker,controller', distribution },
      { id: 2, roles: 'broker', distribution },
      {
        id: 3,
        roles: 'broker',
        distribution,
        properties: { 'log.dirs': disks.join(), 'metadata.log.dir': join(directory, 'metadata') },
      },
    ],
    properties: {
      'broker.session.timeout.ms': '30000',
      'replica.fetch.max.bytes': '100000',
      'replication.quota.window.num': '2',
    },
  });

  const kafka = new Kafka({ bootstrapServers });
  await using admin = kafka.admin();
  await admin.createTopics({
    name: 'orders',
    assignment: Array.from({ length: PARTITIONS }, (_, at) => (at % 2 ? [1, 2] : [2, 1])),
  });
  await admin.alterConfigs({ type: 'BROKER', name: '1', set: { 'leader.replication.throttled.rate': 77_000_000 } });
  await fill(kafka);

  const before = await pollUntil(
    () => throttles(admin),
    (lines) => lines.includes('=77000000'),
    'the throttle of broker 1',
  );
  const load = startLoad(kafka);
  t.after(load.stop);

  const start = (words: string) =>
    new ProgramProcess(t, PROGRAM, [
      'rebalance',
      ...words.split(' '),
      '--bootstrap-server',
      bootstrapServers,
      ...SETTINGS.flatMap((one) => ['--set', one]),
    ]);

  const run = async (words: string): Promise<string> => {
    const command = start(words);
    assert.equal(await command.finish(), 0, command.output);
    return command.output;
  };

  const replicasOn = async (id: number) =>
    (await admin.describeLogDirs(id)).logDirs.map(
      ({ replicas }) => replicas.filter(({ topic }) => topic === 'orders').length,
    );

  const proposal = JSON.parse(await run('add 3 --json'));
  assert.equal(proposal.load, expectedLoad);
  assert.ok(proposal.brokers[0].before.leaderBytesIn > 0);
  load.phase = 'at rest';
  await simulateDelay(3000);
  load.phase = 'adding a broker';
  await run('add 3 --yes --throttle 8M');
  assert.deepEqual(await replicasOn(3), [4, 4]);

  load.phase = 'removing a broker';
  const killed = start('remove 2 --yes --throttle 2M --set num.concurrent.partition.movements.per.broker=2');
  await killed.until(async () => (await admin.listPartitionReassignments()).length > 0, 'partitions move', 60_000);
  await killed.kill();
  assert.notEqual(await throttles(admin), before);
  assert.match(await run('resume'), /has succeeded/);
  await pollUntil(
    () => replicasOn(2),
    ([count]) => count === 0,
    'broker 2 to be empty',
  );

  load.phase = 'removing a disk';
  await run(`remove-disks 3:${disks[0]} --yes`);
  assert.deepEqual((await replicasOn(3)).sort(), [0, PARTITIONS]);
  await load.stop();
  assert.deepEqual([load.errors, await missingKeys(kafka, admin, load.acknowledged)], [[], []]);
  await pollUntil(
    () => throttles(admin),
    (lines) => lines === before,
    'the throttles to be as they were',
  );
  for (const [phase, times] of load.latencies) {
    const at = (share: number): string => times.sort((a, b) => a - b)[Math.floor(times.length * share)]!.toFixed(0);
    t.diagnostic(`${phase}: p50 ${at(0.5)} ms, p99 ${at(0.99)} ms, ${times.length} records`);
  }
}

test('Skarab: adding and removing a broker and a disk loses nothing, although the rebalancer is killed', (t) =>
  reshape(t, skarab, 'measured'));

test('JVM Kafka: adding and removing a broker and a disk loses nothing, although the rebalancer is killed', async (t) => {
  const jvm = await requireKafkaJvm(t);
  if (jvm !== undefined) await reshape(t, jvm, 'estimated');
});
