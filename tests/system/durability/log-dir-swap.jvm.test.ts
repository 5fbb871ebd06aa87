/**
 * Starts Skarab and JVM Kafka alternately on the same log directory, after clean shutdowns and after kill -9. Each must
 * find everything that the other one left. Kafka's dump tool must be able to read all of Skarab's files.
 */
import assert from 'node:assert/strict';
import { globSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { inspect } from 'node:util';
import { compressionTypes } from '@skarab/records';
import { simulateDelay } from '../../harness/delays.ts';
import { until } from '../../harness/eventually.ts';
import { type KafkaJvm, requireKafkaJvm } from '../../harness/kafka-jvm/jvm.ts';
import {
  connectTo,
  type Distribution,
  scratchDirectory,
  skarab,
  startBroker,
  waitForTopics,
} from '../../harness/raw-client/brokers.ts';
import { type ClusterView, viewCluster } from './cluster-view.ts';
import { PartitionLedger } from './ledger.ts';
import { LoadingProducer } from './load.ts';
import { SwapContent } from './swap-content.ts';
import { createTopics } from './topics.ts';
import { verifyPartition } from './verify.ts';

type End = 'stop' | 'kill';

interface Turn {
  readonly who: 'ours' | 'JVM';
  readonly end: End;
}

const properties = {
  // A killed broker can register again only after its session has expired.
  'broker.session.timeout.ms': '3000',
  'broker.heartbeat.interval.ms': '500',
  // Compaction would change the batches that are compared.
  'log.cleaner.enable': 'false',
};

/**
 * Neither broker checkpoints the log start offset immediately, so that a kill may bring back records that DeleteRecords
 * has removed.
 */
function ignoreTrimmed(...views: ClusterView[]): void {
  for (const view of views) view.topics = view.topics.filter(({ name }) => name !== 'trimmed');
}

/** Runs the brokers in turn. Each must find the content that the previous one left, and adds to it. */
async function handOver(t: TestContext, jvm: KafkaJvm, turns: readonly Turn[]): Promise<string> {
  const dataDir = await scratchDirectory(t);
  const content = new SwapContent();
  let left: ClusterView = { topics: [], groups: [] };

  for (const [i, { who, end }] of turns.entries()) {
    const distribution: Distribution = who === 'ours' ? skarab : jvm;
    const broker = await startBroker(t, distribution, { dataDir, format: i === 0, properties });
    const client = await connectTo(t, broker.port);

    if (i === 0) await content.create(client);
    else {
      await waitForTopics(client, { idempotent: 2, configured: 1, grown: 3 });
      const found = await viewCluster(client);
      const before = turns[i - 1]!;
      if (before.end === 'kill') ignoreTrimmed(found, left);
      assert.deepEqual(found, left, `turn ${i}: ${who} does not find what ${before.who} left at its ${before.end}`);
      await content.extend(client);
    }

    left = await viewCluster(client);
    assert.match(
      inspect(left.groups, { depth: 6 }),
      new RegExp(`member-of-round-${i + 1}`),
      'the consumer group has no new member',
    );
    client.close();
    await broker[end]();
  }

  return dataDir;
}

test('Skarab, JVM Kafka and Skarab share a log directory, with clean shutdowns', async (t) => {
  const jvm = await requireKafkaJvm(t);
  if (jvm === undefined) return;
  await handOver(t, jvm, [
    { who: 'ours', end: 'stop' },
    { who: 'JVM', end: 'stop' },
    { who: 'ours', end: 'stop' },
  ]);
});

test('Skarab, JVM Kafka and Skarab share a log directory, with kill -9', async (t) => {
  const jvm = await requireKafkaJvm(t);
  if (jvm === undefined) return;
  await handOver(t, jvm, [
    { who: 'ours', end: 'kill' },
    { who: 'JVM', end: 'kill' },
    { who: 'ours', end: 'stop' },
  ]);
});

test('Skarab uses a log directory that JVM Kafka has formatted', async (t) => {
  const jvm = await requireKafkaJvm(t);
  if (jvm === undefined) return;
  await handOver(t, jvm, [
    { who: 'JVM', end: 'stop' },
    { who: 'ours', end: 'kill' },
    { who: 'JVM', end: 'stop' },
  ]);
});

test('no acknowledged record is lost when both are killed alternately under load', async (t) => {
  const jvm = await requireKafkaJvm(t);
  if (jvm === undefined) return;

  const dataDir = await scratchDirectory(t);
  const partitions = 6;
  const ledgers = Array.from(
    { length: partitions },
    (_, i) => new PartitionLedger('load', i, compressionTypes[i % 5]!),
  );
  const producer = new LoadingProducer(ledgers, 1);

  for (const [i, distribution] of [skarab, jvm, skarab, jvm].entries()) {
    const broker = await startBroker(t, distribution, { dataDir, format: i === 0, properties });
    const client = await connectTo(t, broker.port);
    if (i === 0) await createTopics(client, [{ name: 'load', partitions, configs: { 'segment.bytes': '1048576' } }]);
    await waitForTopics(client, { load: partitions });
    for (const ledger of ledgers) await verifyPartition(client, ledger);
    const control = { stopped: false };
    const load = producer.run(broker.port, control);
    await Promise.race([simulateDelay(1_500), load]);
    await broker.kill();
    control.stopped = true;
    await load;
  }

  const broker = await startBroker(t, skarab, { dataDir, format: false, properties });
  const client = await connectTo(t, broker.port);
  for (const ledger of ledgers) await verifyPartition(client, ledger);
  t.diagnostic(`${ledgers.reduce((sum, { acknowledged }) => sum + acknowledged, 0)} records`);
  await broker.stop();
});

test('JVM Kafka reads a topic that Skarab has compacted', async (t) => {
  const jvm = await requireKafkaJvm(t);
  if (jvm === undefined) return;

  const dataDir = await scratchDirectory(t);
  const cleaning = { ...properties, 'log.cleaner.enable': 'true', 'log.cleaner.backoff.ms': '100' };
  const ours = await startBroker(t, skarab, { dataDir, properties: cleaning });
  const first = await connectTo(t, ours.port);
  await new SwapContent().create(first);

  // Later records supersede all those of the first batch, so that compaction removes it.
  const isCompacted = (view: ClusterView): boolean => {
    const topic = view.topics.find(({ name }) => name === 'compacted') as {
      partitions?: { batches: { offsets: [number, number] }[] }[];
    };
    return (topic.partitions?.[0]?.batches[0]?.offsets[0] ?? 0) > 0;
  };

  const left = await until(async () => {
    const view = await viewCluster(first);
    return isCompacted(view) && view;
  }, 'a compaction');
  await ours.stop();
  const theirs = await startBroker(t, jvm, { dataDir, format: false, properties });
  const second = await connectTo(t, theirs.port);
  assert.deepEqual(await viewCluster(second), left);
  await theirs.stop();
});

test('Kafka’s dump tool reads every file that Skarab has written', async (t) => {
  const jvm = await requireKafkaJvm(t);
  if (jvm === undefined) return;
  const dataDir = await handOver(t, jvm, [{ who: 'ours', end: 'stop' }]);
  using tools = jvm.toolServer();

  const dump = async (pattern: string, ...args: string[]): Promise<void> => {
    const files = globSync(pattern, { cwd: dataDir }).map((file) => join(dataDir, file));
    assert(files.length > 0, `no files ${pattern}`);
    const { code, stdout, stderr } = await tools.tool('dump-log', ['--files', files.join(','), ...args], {
      timeoutMs: 60_000,
    });
    assert.equal(code, 0, stderr);
    // The tool prints this for every file that does not start at offset 0.
    assert.equal(stderr.replace(/Non-consecutive offsets in \S+\n {2}-1 is followed by \d+\n/g, ''), '');
    assert.equal(stdout.split('Dumping ').length - 1, files.length);
    assert.doesNotMatch(
      stdout,
      /corrupt|isvalid: false|mismatch|Exception|Error|Found timestamp|out of order|failed/i,
      pattern,
    );
  };

  const ordinary = '{c,g,i,t}*-[0-9]';
  await dump(`${ordinary}/*.log`, '--print-data-log', '--deep-iteration');
  await dump(`${ordinary}/*.index`, '--index-sanity-check');
  await dump(`${ordinary}/*.index`, '--verify-index-only');
  await dump(`${ordinary}/*.timeindex`);
  await dump('idempotent-[0-9]/*.snapshot');
  await dump('__consumer_offsets-*/*.log', '--offsets-decoder', '--print-data-log');
  await dump('__cluster_metadata-0/*.log', '--cluster-metadata-decoder', '--print-data-log');
  await dump('__cluster_metadata-0/*.checkpoint', '--cluster-metadata-decoder');
});
