/**
 * A share group on a log directory that Skarab and JVM Kafka use alternately, after clean shutdowns and after kill -9.
 *
 * The next broker must deliver all records that were neither accepted nor rejected, with the right delivery count. The
 * results are compared with those of JVM Kafka alone.
 */
import assert from 'node:assert/strict';
import { globSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import {
  ApiKey,
  type DescribeShareGroupOffsetsResponse,
  ErrorCode,
  type FetchResponse,
  type IncrementalAlterConfigsResponse,
  type MetadataResponse,
  newDescribeShareGroupOffsetsRequest,
  newDescribeShareGroupOffsetsRequestGroup,
  newDescribeShareGroupOffsetsRequestTopic,
  newFetchRequest,
  newFetchRequestFetchPartition,
  newFetchRequestFetchTopic,
  newIncrementalAlterConfigsRequest,
  newIncrementalAlterConfigsRequestAlterableConfig,
  newIncrementalAlterConfigsRequestAlterConfigsResource,
  newMetadataRequest,
  newMetadataRequestTopic,
  newPartitionProduceData,
  newProduceRequest,
  newTopicProduceData,
  newWriteShareGroupStateRequest,
  type ProduceResponse,
  type WriteShareGroupStateResponse,
} from '@skarab/protocol';
import { buildBatch, iterateBatches } from '@skarab/records';
import { until } from '../../harness/eventually.ts';
import { type KafkaJvm, requireKafkaJvm, runProgram } from '../../harness/kafka-jvm/jvm.ts';
import { connectTo, scratchDirectory, skarab, startBroker, waitForTopics } from '../../harness/raw-client/brokers.ts';
import type { RawClient } from '../../harness/raw-client/raw-client.ts';
import { Acknowledge, type Acquired, ShareReader } from './share-reader.ts';
import { createTopics, waitForCoordinator } from './topics.ts';

const TOPIC = 'shared';
const GROUP = 'sharers';
const GROUP_RESOURCE = 32;
const RECORDS = 10;

const properties = {
  'broker.session.timeout.ms': '3000',
  'broker.heartbeat.interval.ms': '500',
  'log.cleaner.enable': 'false',
};

type Server = 'ours' | 'JVM';

interface Setting {
  readonly jvm: KafkaJvm;
  readonly end: 'stop' | 'kill';
}

interface HandOver {
  readonly dataDir: string;
  readonly turns: readonly Turn[];
}

/** The records that one broker delivered, and the state that it left. */
interface Turn {
  readonly acquired: readonly Acquired[];
  readonly startOffset: number;
  readonly lag: number;
}

/** By default, a share group starts at the latest offset. */
async function startAtEarliest(client: RawClient, others: Readonly<Record<string, string>> = {}): Promise<void> {
  const configs = Object.entries({ 'share.auto.offset.reset': 'earliest', ...others }).map(([name, value]) =>
    newIncrementalAlterConfigsRequestAlterableConfig({ name, value }),
  );
  const resource = { resourceType: GROUP_RESOURCE, resourceName: GROUP, configs };
  const { responses } = await client.call<IncrementalAlterConfigsResponse>(
    ApiKey.INCREMENTAL_ALTER_CONFIGS,
    1,
    newIncrementalAlterConfigsRequest({
      resources: [newIncrementalAlterConfigsRequestAlterConfigsResource(resource)],
    }),
  );
  assert.equal(responses[0]?.errorCode, ErrorCode.NONE);
}

/** Appends a single batch, because batches are acquired as a whole. */
async function produce(client: RawClient): Promise<void> {
  const values = Array.from({ length: RECORDS }, (_, i) => ({ timestamp: 1, key: null, value: Buffer.from(`${i}`) }));
  const partitionData = [newPartitionProduceData({ index: 0, records: Buffer.from(buildBatch({ records: values })) })];
  const topicData = [newTopicProduceData({ name: TOPIC, partitionData })];
  const request = newProduceRequest({ acks: -1, timeoutMs: 10_000, topicData });
  const { responses } = await client.call<ProduceResponse>(ApiKey.PRODUCE, 12, request);
  assert.equal(responses[0]?.partitionResponses[0]?.errorCode, ErrorCode.NONE);
}

/** Returns the group's offsets; retries until the coordinators have loaded their partitions. */
async function offsets(client: RawClient): Promise<{ startOffset: number; lag: number }> {
  const topics = [newDescribeShareGroupOffsetsRequestTopic({ topicName: TOPIC, partitions: [0] })];
  const groups = [newDescribeShareGroupOffsetsRequestGroup({ groupId: GROUP, topics })];
  return await until(async () => {
    const { groups: described } = await client.call<DescribeShareGroupOffsetsResponse>(
      ApiKey.DESCRIBE_SHARE_GROUP_OFFSETS,
      1,
      newDescribeShareGroupOffsetsRequest({ groups }),
    );
    const partition = described[0]?.topics[0]?.partitions[0];
    const isKnown = described[0]?.errorCode === ErrorCode.NONE && partition?.errorCode === ErrorCode.NONE;
    return isKnown && { startOffset: Number(partition.startOffset), lag: Number(partition.lag) };
  });
}

/**
 * Runs the servers in turn. With each, a consumer acquires all records, accepts two, releases one, rejects one and
 * keeps the others.
 */
async function handOver(t: TestContext, { jvm, end }: Setting, servers: readonly Server[]): Promise<HandOver> {
  const dataDir = await scratchDirectory(t);
  const turns: Turn[] = [];
  let left = 0;

  for (const [i, one] of servers.entries()) {
    const distribution = one === 'ours' ? skarab : jvm;
    const broker = await startBroker(t, distribution, { dataDir, format: i === 0, properties });
    const client = await connectTo(t, broker.port);
    if (i === 0) {
      await createTopics(client, [{ name: TOPIC, partitions: 1 }]);
      await startAtEarliest(client);
    }

    await waitForTopics(client, { [TOPIC]: 1 });
    await waitForCoordinator(client, GROUP);
    const reader = new ShareReader(client, GROUP);
    await reader.join(TOPIC);
    await produce(client);
    left += RECORDS;

    const acquired = await reader.acquire(left);
    const [accepted, also, released, rejected] = acquired
      .flatMap(([first, last]) => Array.from({ length: last - first + 1 }, (_, n) => first + n))
      .slice(0, 4) as [number, number, number, number];
    await reader.acknowledge(accepted, Acknowledge.ACCEPT);
    await reader.acknowledge(also, Acknowledge.ACCEPT);
    await reader.acknowledge(released, Acknowledge.RELEASE);
    await reader.acknowledge(rejected, Acknowledge.REJECT);
    left -= 3;
    turns.push({ acquired, ...(await offsets(client)) });
    // A disconnect releases the remaining records. A kill after it would race with storing their delivery count.
    if (end === 'kill') await broker.kill();
    client.close();
    if (end === 'stop') await broker.stop();
  }

  return { dataDir, turns };
}

/** Returns the group's state as printed by Kafka's dump tool. */
async function dumpState({ jvm }: Setting, dataDir: string): Promise<string> {
  const files = globSync(join(dataDir, '__share_group_state-*', '*.log')).filter((file) => statSync(file).size > 0);
  const args = ['--share-group-state-decoder', '--files', files.join(',')];
  const { code, stdout, stderr } = await runProgram(jvm.bin('kafka-dump-log'), args, {});
  assert.equal(code, 0, stderr);
  return stdout;
}

for (const end of ['stop', 'kill'] as const) {
  test(`Skarab and JVM Kafka continue each other’s share group after a ${end}`, async (t) => {
    const jvm = await requireKafkaJvm(t);
    if (jvm === undefined) return;
    const setting = { jvm, end };
    const { turns: expected } = await handOver(t, setting, ['JVM', 'JVM']);
    const toJvm = await handOver(t, setting, ['ours', 'JVM']);
    assert.deepEqual(toJvm.turns, expected, 'from ours to the JVM');
    assert.deepEqual((await handOver(t, setting, ['JVM', 'ours'])).turns, expected, 'from the JVM to ours');
    assert.deepEqual(expected[0]!.acquired, [[0, RECORDS - 1, 1]]);
    assert.deepEqual(expected[1]!.acquired[0], [2, 2, 2], 'the released record is delivered a second time');
    const dump = await dumpState(setting, toJvm.dataDir);
    assert.match(dump, /"groupId":"sharers"/);
    assert.match(dump, /"deliveryState"/);
    assert.doesNotMatch(dump, /Error|Exception|Found invalid/);
  });
}

/** Stores offsets 0 and 1 in state ARCHIVING, as a leader does just before it appends their dead letters. */
async function persistArchiving(client: RawClient): Promise<void> {
  const metadata = newMetadataRequest({ topics: [newMetadataRequestTopic({ name: TOPIC })] });
  const { topicId } = (await client.call<MetadataResponse>(ApiKey.METADATA, 12, metadata)).topics[0]!;
  const stateBatches = [{ firstOffset: 0n, lastOffset: 1n, deliveryState: 3, deliveryCount: 1 }];
  const state = { stateEpoch: 100, leaderEpoch: 0, startOffset: 0n, deliveryCompleteCount: 0, stateBatches };
  const topics = [{ topicId, partitions: [{ partition: 0, ...state }] }];
  const request = newWriteShareGroupStateRequest({ groupId: GROUP, topics });
  const { results } = await client.call<WriteShareGroupStateResponse>(ApiKey.WRITE_SHARE_GROUP_STATE, 1, request);
  assert.equal(results[0]!.partitions[0]!.errorCode, ErrorCode.NONE);
}

async function valuesIn(client: RawClient, topic: string): Promise<string[]> {
  const partitions = [newFetchRequestFetchPartition({ partition: 0, partitionMaxBytes: 1 << 20 })];
  const request = newFetchRequest({ topics: [newFetchRequestFetchTopic({ topic, partitions })] });
  const { records } = (await client.call<FetchResponse>(ApiKey.FETCH, 12, request)).responses[0]!.partitions[0]!;
  const batches = [...iterateBatches(records as Uint8Array)];
  return batches.flatMap((batch) => [...batch.records()].map(({ value }) => Buffer.from(value!).toString()));
}

test('Skarab and JVM Kafka append the dead letters that the other has left in state ARCHIVING', async (t) => {
  const jvm = await requireKafkaJvm(t);
  if (jvm === undefined) return;
  const queue = 'dlq.shared';

  for (const distributions of [
    [jvm, skarab],
    [skarab, jvm],
  ]) {
    const dataDir = await scratchDirectory(t);
    for (const [i, distribution] of distributions.entries()) {
      const broker = await startBroker(t, distribution, { dataDir, format: i === 0, properties });
      const client = await connectTo(t, broker.port);
      if (i === 0) {
        const configs = { 'errors.deadletterqueue.group.enable': 'true' };
        await createTopics(client, [
          { name: TOPIC, partitions: 1 },
          { name: queue, partitions: 1, configs },
        ]);
        await startAtEarliest(client, {
          'errors.deadletterqueue.topic.name': queue,
          'errors.deadletterqueue.copy.record.enable': 'true',
        });
        await produce(client);
      }

      await waitForTopics(client, { [TOPIC]: 1, [queue]: 1 });
      await waitForCoordinator(client, GROUP);
      const reader = new ShareReader(client, GROUP);
      await reader.join(TOPIC);
      if (i === 0) await persistArchiving(client);
      else {
        assert.deepEqual(await reader.acquire(RECORDS - 2), [[2, RECORDS - 1, 1]]);
        await until(async () => (await offsets(client)).lag === RECORDS - 2);
        assert.deepEqual(await valuesIn(client, queue), ['0', '1']);
      }
      client.close();
      await broker.stop();
    }
  }
});
