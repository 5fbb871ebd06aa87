/** Two brokers in the test's process, and a file that copies from the first into the second. */
import assert from 'node:assert/strict';
import type { TestContext } from 'node:test';
import type { LogFields, Logger } from '@skarab/base';
import { type Admin, Kafka } from '@skarab/client';
import { BatchReader } from '@skarab/client/batches';
import type { Properties } from '@skarab/connector';
import type { RecordBatch } from '@skarab/records';
import { type StartBrokerOptions, startBroker, type TestBroker } from '@skarab/testing';

export interface Side {
  readonly broker: TestBroker;
  readonly kafka: Kafka;
  readonly admin: Admin;
}

export async function startSide(t: TestContext, options: StartBrokerOptions = {}): Promise<Side> {
  const config = { 'auto.create.topics.enable': false, ...options.config };
  const broker = await startBroker({ ...options, config });
  const kafka = new Kafka({ bootstrapServers: broker.bootstrapServers });
  const admin = kafka.admin();
  t.after(() => admin.close().then(() => broker.close()));
  return { broker, kafka, admin };
}

/** Returns a file for the flow `A->B` without heartbeats, whose rounds are as short as possible. */
export function fileOf(a: string, b: string, more: Properties = {}): Properties {
  const rounds = [
    'refresh.topics',
    'refresh.groups',
    'sync.topic.configs',
    'sync.topic.acls',
    'emit.checkpoints',
    'sync.group.offsets',
  ];

  return {
    clusters: 'A, B',
    'A.bootstrap.servers': a,
    'B.bootstrap.servers': b,
    'A->B.enabled': 'true',
    'emit.heartbeats.enabled': 'false',
    'offset.storage.partitions': '1',
    'status.storage.partitions': '1',
    ...Object.fromEntries(rounds.map((name) => [`${name}.interval.seconds`, '0'])),
    ...more,
  };
}

/** Slower rounds, for tests that mostly wait. */
export const EACH_SECOND = {
  'emit.checkpoints.interval.seconds': '1',
  'refresh.groups.interval.seconds': '1',
  'refresh.topics.interval.seconds': '1',
  'sync.group.offsets.interval.seconds': '1',
  'sync.topic.configs.enabled': 'false',
  'sync.topic.acls.enabled': 'false',
};

/** Returns the committed batches of a partition. */
export async function batchesIn(
  { kafka, admin }: Omit<Side, 'broker'>,
  topic: string,
  partition = 0,
): Promise<RecordBatch[]> {
  await admin.describeTopics(topic);
  await using reader = new BatchReader(kafka, { isolationLevel: 'read_committed' });
  let [offset] = await reader.offsetsAt('earliest', [{ topic, partition }]);
  const [end] = await reader.offsetsAt('latest', [{ topic, partition }]);
  reader.seek({ topic, partition }, offset!);
  const batches: RecordBatch[] = [];
  while (offset! < end! && (await reader.ready()))
    for (const fetched of reader.take()) {
      assert.ok(fetched.kind === 'batches', JSON.stringify(fetched));
      batches.push(...fetched.batches);
      offset = fetched.nextOffset;
    }
  return batches;
}

export async function recordsIn(side: Omit<Side, 'broker'>, topic: string, partition = 0) {
  const text = (bytes: Uint8Array | null) => bytes && Buffer.from(bytes).toString();
  return (await batchesIn(side, topic, partition))
    .flatMap((batch) => [...batch.records()])
    .map(({ offset, timestamp, key, value, headers }) => {
      return {
        offset,
        timestamp,
        key: text(key),
        value: text(value),
        headers: headers.map((one) => [one.key, text(one.value)]),
      };
    });
}

export const valuesIn = async (side: Omit<Side, 'broker'>, topic: string, partition = 0) =>
  (await recordsIn(side, topic, partition)).map(({ value }) => value);

export const numbers = (from: number, to: number): string[] =>
  Array.from({ length: to - from }, (_, i) => String(from + i));

export async function produce(
  { kafka }: Pick<Side, 'kafka'>,
  topic: string,
  values: readonly string[],
  partition = 0,
): Promise<void> {
  await using producer = kafka.producer();
  for (const value of values) if (!producer.write({ topic, partition, value })) await producer.drained();
}

export function recordingLogger(lines: string[], common: LogFields = {}): Logger {
  const log = (fields: LogFields, message: string): void => {
    const line = `${message} ${JSON.stringify({ ...common, ...fields }, (_, value) => (value instanceof Error ? value.stack : value))}`;
    lines.push(line);
  };
  return {
    debug: () => {},
    info: log,
    warn: log,
    error: log,
    child: (fields) => recordingLogger(lines, { ...common, ...fields }),
  };
}

export const EXACTLY_ONCE = {
  'B.exactly.once.source.support': 'enabled',
  'A.consumer.isolation.level': 'read_committed',
};

export const commit = ({ admin }: Pick<Side, 'admin'>, group: string, topic: string, offset: number): Promise<void> =>
  admin.alterGroupOffsets(group, { topic, partition: 0, offset });

/** Returns the value that a group would read next, or undefined if it has no offset or has read everything. */
export async function nextOf(
  side: Omit<Side, 'broker'>,
  group: string,
  topic: string,
): Promise<string | null | undefined> {
  const committed = (await side.admin.listGroupOffsets(group)).offsets.find((one) => one.topic === topic)?.offset;
  return (await recordsIn(side, topic)).find(({ offset }) => offset >= (committed ?? Number.POSITIVE_INFINITY))?.value;
}

/** Returns the upstream and the downstream offset of the latest checkpoint. */
export async function lastCheckpointIn(side: Omit<Side, 'broker'>): Promise<number[]> {
  const { value } = (await batchesIn(side, 'A.checkpoints.internal')).flatMap((batch) => [...batch.records()]).at(-1)!;
  return [2, 10].map((position) => Number(Buffer.from(value!).readBigInt64BE(position)));
}
