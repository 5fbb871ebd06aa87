/** Records on their way from one broker into another. */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { type TestContext, test } from 'node:test';
import { type Dialer, tcpDialer } from '@skarab/connections';
import type { Properties } from '@skarab/connector';
import { MetricsRegistry, renderPrometheus } from '@skarab/telemetry';
import { eventually } from '../../../../tests/harness/eventually.ts';
import { Replicator, verify } from '../src/index.ts';
import {
  batchesIn,
  EXACTLY_ONCE,
  fileOf,
  numbers,
  produce,
  recordingLogger,
  recordsIn,
  startSide,
  valuesIn,
} from './two-clusters.ts';

async function setUp(t: TestContext, more: Properties = {}) {
  const [a, b] = await Promise.all([startSide(t, { topics: ['t'] }), startSide(t)]);
  const properties = fileOf(a.broker.bootstrapServers, b.broker.bootstrapServers, {
    'emit.checkpoints.enabled': 'false',
    ...more,
  });
  const lines: string[] = [];
  let metrics = new MetricsRegistry();

  const start = (changes: Properties = {}) => {
    metrics = new MetricsRegistry();
    return Replicator.start({ properties: { ...properties, ...changes }, logger: recordingLogger(lines), metrics });
  };

  const metric = async (name: string): Promise<number> => {
    await metrics.prepare();
    return Number(
      new RegExp(`^kafka_connect_${name}{.*} (.*)$`, 'm').exec([...renderPrometheus(metrics, () => 0)].join(''))?.[1],
    );
  };
  return { a, b, properties, lines, start, metric };
}

const noise = (size: number): string => randomBytes(size / 2).toString('hex');
const withoutOffsets = <One extends { offset: number }>(records: One[]) =>
  records.map(({ offset: _, ...rest }) => rest);

for (const [name, more] of Object.entries({ 'at least once': {}, 'exactly once': EXACTLY_ONCE }))
  test(`copies compressed batches byte for byte, ${name}`, async (t) => {
    const { a, b, start, properties } = await setUp(t, more);
    for (const compression of ['gzip', 'snappy', 'lz4', 'zstd'] as const) {
      // Compressing these again would give other bytes.
      await using producer = a.kafka.producer({
        compression,
        gzipLevel: 1,
        zstdLevel: 19,
        transactionalId: compression,
      });
      await producer.transaction(async ({ write }) => {
        for (let i = 0; i < 20; i++)
          write({ topic: 't', key: `k${i}`, value: noise(1000), headers: { h: 'v' }, timestamp: Date.now() - i });
      });
    }

    await using _ = await start({ 'batch.merge.bytes': '2048' });
    // The marker of a transaction is written after its commit.
    await eventually(async () => assert.equal((await recordsIn(a, 't')).length, 80));
    await eventually(async () => assert.equal((await recordsIn(b, 'A.t')).length, 80));
    assert.deepEqual(withoutOffsets(await recordsIn(b, 'A.t')), withoutOffsets(await recordsIn(a, 't')));

    const [originals, copies] = [await batchesIn(a, 't'), await batchesIn(b, 'A.t')];
    assert.deepEqual(
      copies.map(({ recordBytes }) => recordBytes),
      originals.map(({ recordBytes }) => recordBytes),
    );
    assert.ok(copies.every(({ isTransactional }) => isTransactional === (more === EXACTLY_ONCE)));

    const { verdict, source, target } = (await verify({ properties }))[0]!;
    assert.deepEqual([verdict, source.count, target], ['equal', 80, source]);
  });

test('merges small batches, skips aborted ones, and keeps the time of the source broker', async (t) => {
  const { a, b, start } = await setUp(t, { 'A.consumer.isolation.level': 'read_committed' });
  await a.admin.alterConfigs({ type: 'TOPIC', name: 't', set: { 'message.timestamp.type': 'LogAppendTime' } });
  await using producer = a.kafka.producer({ transactionalId: 'p' });
  for (const value of numbers(0, 12)) {
    const transaction = await producer.beginTransaction();
    await transaction.send({ topic: 't', value: value === '0' ? null : value, timestamp: 1 });
    await (Number(value) % 3 === 2 ? transaction.abort() : transaction.commit());
  }
  const expected = await eventually(async () => {
    const records = withoutOffsets(await recordsIn(a, 't'));
    assert.equal(records.length, 8);
    return records;
  });
  await using _ = await start();
  await eventually(async () => assert.deepEqual(withoutOffsets(await recordsIn(b, 'A.t')), expected));
  assert.equal((await batchesIn(b, 'A.t')).length, 1);
});

test('splits a batch that the target rejects for its size, and compresses as the producer is told to', async (t) => {
  const { a, b, start, metric } = await setUp(t, {
    'sync.topic.configs.enabled': 'false',
    'B.producer.compression.type': 'lz4',
  });
  await b.admin.createTopics({ name: 'A.t', configs: { 'max.message.bytes': 10_000 } });
  const values = Array.from({ length: 200 }, () => noise(1000));
  await produce(a, 't', values.slice(0, 100));
  await using producer = a.kafka.producer({ compression: 'gzip' });
  await Promise.all(values.slice(100).map((value) => producer.send({ topic: 't', value })));
  await using _ = await start();
  await eventually(async () => assert.ok((await valuesIn(b, 'A.t')).join() === values.join()));
  assert.deepEqual([...new Set((await batchesIn(b, 'A.t')).map((batch) => batch.compressionType))], ['lz4', 'gzip']);
  await eventually(async () => assert.equal(await metric('mirror_source_connector_records_total'), 200));
});

test('passes records one by one through transforms', async (t) => {
  const { a, b, start } = await setUp(t, {
    'A->B.transforms': 'rename',
    'A->B.transforms.rename.type': 'org.apache.kafka.connect.transforms.RegexRouter',
    'A->B.transforms.rename.regex': 'A\\.t',
    'A->B.transforms.rename.replacement': 'renamed',
  });
  await b.admin.createTopics({ name: 'renamed' });
  await a.broker.produce('t', [{ key: 'k', value: null, headers: { h: 'v' } }, { value: '' }]);
  await using _ = await start();
  const expected = await recordsIn(a, 't');
  await eventually(async () => assert.deepEqual(await recordsIn(b, 'renamed'), expected));
});

test('reports what retention took and a recreated topic, both while it was stopped', async (t) => {
  const { a, b, start, lines, metric } = await setUp(t);
  let policy = 'fail';
  const copyUntil = async (values: string[], check = async () => {}): Promise<void> => {
    await using _ = await start({ 'gap.policy': policy });
    await eventually(async () => assert.deepEqual(await valuesIn(b, 'A.t'), values));
    await check();
  };

  await produce(a, 't', numbers(0, 5));
  await copyUntil(numbers(0, 5));
  await produce(a, 't', numbers(5, 20));
  await a.admin.deleteRecords({ topic: 't', partition: 0, before: 12 });

  {
    await using failing = await start({ 'gap.policy': 'fail' });
    const herder = failing.herderOf({ source: 'A', target: 'B' })!;
    await eventually(() =>
      assert.match(herder.status('MirrorSourceConnector').tasks[0]!.trace!, /offsets 5 to 11 of t-0/),
    );
  }
  policy = 'continue';

  const before = [...numbers(0, 5), ...numbers(12, 20)];
  await copyUntil(before);
  const { topicId } = await a.admin.describeTopics('t');
  await a.admin.deleteTopics('t');
  await a.admin.createTopics({ name: 't' });

  // The new topic is longer than the old one, so that only its ID shows the change.
  await produce(a, 't', numbers(100, 130));
  await copyUntil([...before, ...numbers(100, 130)], async () =>
    assert.equal(await metric('mirror_source_connector_gaps_total'), 1),
  );

  const gaps = (await valuesIn(b, 'mm2-gaps.A.internal')).map((value) => ({ ...JSON.parse(value!), timestamp: 0 }));
  const common = { cluster: 'A', topic: 't', partition: 0, topicId, timestamp: 0 };
  assert.deepEqual(gaps[0], { ...common, reason: 'retention', firstOffset: 5, lastOffset: 11 });
  assert.deepEqual(gaps.at(-1), { ...common, reason: 'recreated', firstOffset: 20, lastOffset: null });
  assert.match(lines.join('\n'), /the offsets 5 to 11 of t-0 were deleted/);
});

test('stops reading while the target takes nothing, and shows the lag', async (t) => {
  const small = { 'A.consumer.max.partition.fetch.bytes': '100000', 'B.producer.buffer.memory': '400000' };
  const { a, b, start, metric } = await setUp(t, small);
  await using _ = await start({ 'refresh.topics.enabled': 'false' });
  await produce(a, 't', ['first']);
  await eventually(async () => assert.equal(await metric('mirror_source_connector_records_total'), 1));
  const fault = b.broker.network.silence({ clientId: 'connector-producer-MirrorSourceConnector-0' });
  await produce(a, 't', Array(500).fill(noise(10_000)));
  await eventually(async () => assert.equal(await metric('mirror_source_connector_lag'), 500));
  assert.ok((await metric('source_task_source_record_poll_total')) < 100);
  fault.heal();
  await eventually(async () => assert.equal(await metric('mirror_source_connector_lag'), 0));
  assert.equal((await valuesIn(b, 'A.t')).length, 501);
});

test('over a slow link, merges compressed batches, and has 5 MB of one partition in flight', async (t) => {
  const { a, b, properties } = await setUp(t);
  await using producer = a.kafka.producer({ compression: 'zstd', batchSize: 32_768 });
  for (let i = 0; i < 650; i++)
    if (!producer.write({ topic: 't', value: randomBytes(10_000) })) await producer.drained();
  await producer.flush();
  b.broker.network.delay(50, { clientId: 'A->B|MirrorSourceConnector|replication-task-target-admin' });
  let mostBytes = 0;

  const dialer: Dialer = {
    dial(address, events) {
      /** The sizes of the requests in flight. A response to Produce arrives in one piece. */
      const sizes: number[] = [];
      const onBytes: typeof events.onBytes = (...received) => {
        sizes.shift();
        events.onBytes(...received);
      };

      const { write, close } = tcpDialer.dial(address, { ...events, onBytes });
      return {
        close,
        write(chunks, onWritten) {
          sizes.push(chunks.reduce((sum, { length }) => sum + length, 0));
          mostBytes = Math.max(
            mostBytes,
            sizes.reduce((sum, size) => sum + size),
          );
          write(chunks, onWritten);
        },
      };
    },
  };

  b.broker.network.delay(50, { clientId: 'connector-producer-MirrorSourceConnector-0' });
  await using _ = await Replicator.start({ properties, clients: { dialer } });
  await eventually(async () => assert.equal((await b.admin.listOffsets({ topic: 'A.t', partition: 0 })).offset, 650));

  const copies = await batchesIn(b, 'A.t');
  assert.ok(
    copies
      .slice(0, -1)
      .every(({ sizeInBytes, compressionType }) => sizeInBytes > 950_000 && compressionType === 'zstd'),
  );
  assert.ok(mostBytes > 5 * 950_000, `${mostBytes} bytes were in flight`);
});

test('verifying finds an empty partition without a copy, and a copy that lacks the first record that is left', async (t) => {
  const { a, b, properties } = await setUp(t);
  await Promise.all([a.admin.createPartitions({ topic: 't', total: 2 }), b.admin.createTopics({ name: 'A.t' })]);
  const records = [3, 2, 1].map((age) => ({ partition: 0, value: String(age), timestamp: Date.now() - age * 1000 }));
  await Promise.all([a.broker.produce('t', records), b.broker.produce('A.t', [records[0]!, records[2]!])]);
  await a.admin.deleteRecords({ topic: 't', partition: 0, before: 1 });
  assert.deepEqual(
    (await verify({ properties })).map(({ verdict }) => verdict),
    ['different', 'missing'],
  );
});

test('verifying a compacted copy asks for the latest record of each key, and for tombstones that cannot have expired', async (t) => {
  const { a, b, properties } = await setUp(t);
  await a.admin.createPartitions({ topic: 't', total: 4 });
  await b.admin.createTopics({ name: 'A.t', partitions: 4, configs: { 'cleanup.policy': 'compact' } });

  const nowMs = Date.now();
  const records = [
    { key: 'expired', value: null, timestamp: 1 },
    { key: 'a', value: 'superseded', timestamp: nowMs - 4 },
    { key: 'b', value: 'superseded', timestamp: nowMs - 3 },
    { key: 'a', value: 'latest', timestamp: nowMs - 2 },
    { key: 'b', value: null, timestamp: nowMs - 1 },
  ];

  for (const [partition, kept] of [[2, 3, 4], [2], [2, 4], [2, 3]].entries()) {
    await a.broker.produce(
      't',
      records.map((record) => ({ ...record, partition })),
    );
    await b.broker.produce(
      'A.t',
      kept.map((index) => ({ ...records[index]!, partition })),
    );
  }

  assert.deepEqual(
    (await verify({ properties })).map(({ verdict }) => verdict),
    ['compacted', 'behind', 'different', 'behind'],
  );
});
