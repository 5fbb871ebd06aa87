import assert from 'node:assert/strict';
import { copyFileSync, globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import { silentLogger, type Uuid } from '@skarab/base';
import { readConfig } from '@skarab/command-line/read-config';
import { type Outcome, runProgram } from '@skarab/command-line/testing';
import { KAFKA_TOOLS } from '@skarab/kafka-tools';
import { toolScript } from '@skarab/kafka-tools/kafka-tool';
import { storageRecordCodecs, Writer } from '@skarab/protocol';
import { CompressionTypes, Kafka, logLevel } from 'kafkajs';
import { startNode } from '../../src/node/start-node.ts';
import { withoutLog } from './compare-tool.ts';
import { jvmTools } from './jvm-tools.ts';

const runTool = async (name: string, args: readonly string[]): Promise<Outcome> =>
  runProgram(toolScript(await KAFKA_TOOLS[name]!()), args);

/** Records as in __remote_log_metadata, one of each type, and an unknown one. */
function remoteMetadata(): Buffer[] {
  const topicIdPartition = { name: 'orders', id: '5L6g3nShT-eMCtK--X86sw' as Uuid, partition: 3 };
  const remoteLogSegmentId = { topicIdPartition, id: 'Zm9vYmFyZm9vYmFyZm9vYg' as Uuid };
  const segment = {
    startOffset: 5n,
    endOffset: 90n,
    segmentLeaderEpochs: [
      { leaderEpoch: 0, offset: 5n },
      { leaderEpoch: 3, offset: 40n },
    ],
    segmentSizeInBytes: 700,
  };

  const records: [number, object][] = [
    [0, { ...segment, remoteLogSegmentId, brokerId: 1, maxTimestampMs: 1000n, eventTimestampMs: 2000n }],
    [1, { remoteLogSegmentId, customMetadata: new Uint8Array(3), remoteLogSegmentState: 1, brokerId: 2 }],
    [2, { topicIdPartition, remotePartitionDeleteState: 2, eventTimestampMs: 5n }],
    [3, { ...segment, segmentId: remoteLogSegmentId.id, remoteLogSegmentState: 3, txnIndexEmpty: true }],
  ];

  const encoded = records.map(([type, fields]) => {
    const writer = new Writer();
    for (const number of [1, type, 0]) writer.unsignedVarint(number);
    const { codec } = storageRecordCodecs.get(type)!;
    codec.encode(writer, { ...codec.create(), ...fields }, 0);
    return Buffer.from(writer.toBytes());
  });
  return [...encoded, Buffer.from([2, 0, 0])];
}

/** Fills a log directory with records, transactions, groups and metadata. */
async function fillDirectory(directory: string): Promise<void> {
  const properties = join(directory, 'server.properties');

  const lines = [
    'process.roles=broker,controller',
    'node.id=1',
    'listeners=PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0',
    'controller.listener.names=CONTROLLER',
    'controller.quorum.bootstrap.servers=127.0.0.1:1',
    `log.dirs=${join(directory, 'data')}`,
    'offsets.topic.num.partitions=1',
    'transaction.state.log.num.partitions=1',
    'share.coordinator.state.topic.num.partitions=1',
    ...['offsets.topic', 'transaction.state.log', 'share.coordinator.state.topic'].map(
      (topic) => `${topic}.replication.factor=1`,
    ),
    'share.coordinator.state.topic.min.isr=1',
    'group.initial.rebalance.delay.ms=0',
    'log.index.interval.bytes=100',
    'broker.rack=a',
    'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer',
    'super.users=User:ANONYMOUS',
  ];

  writeFileSync(properties, lines.join('\n'));
  const formatted = await runTool('kafka-storage', ['format', '-c', properties, '-t', 'x', '--standalone']);
  assert.equal(formatted.code, 0, formatted.stderr);
  const node = await startNode(await readConfig(properties, {}), silentLogger);

  try {
    await node.createTopic('orders', 1, {});
    await node.createTopic('remote', 1, {});
    const kafka = new Kafka({ clientId: 'test', brokers: [node.bootstrapServers], logLevel: logLevel.NOTHING });
    const producer = kafka.producer({ transactionalId: 'x', maxInFlightRequests: 1, idempotent: true });
    await producer.connect();

    for (const action of ['commit', 'abort'] as const) {
      const transaction = await producer.transaction();
      for (const value of ['a', 'é', null])
        await transaction.send({ topic: 'orders', messages: [{ key: 'k', value, headers: { h: '1', i: '2' } }] });
      await transaction[action]();
    }

    await producer.disconnect();
    const plain = kafka.producer();
    await plain.connect();
    const messages = Array.from({ length: 20 }, (_, index) => ({ value: `message ${index}` }));
    await plain.send({ topic: 'orders', messages, compression: CompressionTypes.GZIP });
    await plain.send({ topic: 'remote', messages: remoteMetadata().map((value) => ({ value })) });
    await plain.disconnect();

    const consumer = kafka.consumer({ groupId: 'g' });
    await consumer.connect();
    await consumer.subscribe({ topic: 'orders', fromBeginning: true });
    const consumed = Promise.withResolvers<void>();
    await consumer.run({ eachMessage: async () => consumed.resolve() });
    await consumed.promise;
    await consumer.disconnect();

    for (const call of [
      'kafka-share-groups --reset-offsets --group s --topic orders --to-latest --execute',
      'kafka-acls --add --allow-principal User:alice --operation Read --topic o --resource-pattern-type prefixed',
      'kafka-configs --alter --entity-type users --entity-name a(b --add-config producer_byte_rate=12345678',
      'kafka-configs --alter --entity-type users --entity-name alice --add-config SCRAM-SHA-512=[password=x]',
      'kafka-configs --alter --entity-type topics --entity-name orders --add-config retention.ms=1000',
      'kafka-configs --alter --entity-type brokers --entity-default --add-config log.cleaner.threads=2',
    ]) {
      const [name = '', ...args] = call.split(' ');
      const outcome = await runTool(name, ['--bootstrap-server', node.bootstrapServers, ...args]);
      assert.equal(outcome.code, 0, outcome.stdout + outcome.stderr);
    }
  } finally {
    await node.stop();
  }
}

const DECODERS: Readonly<Record<string, string>> = {
  __cluster_metadata: '--cluster-metadata-decoder',
  __consumer_offsets: '--offsets-decoder',
  __transaction_state: '--transaction-log-decoder',
  __share_group_state: '--share-group-state-decoder',
  orders: '--print-data-log',
  remote: '--remote-log-metadata-decoder',
};

/**
 * A segment from the time before Kafka 0.11: a message of format v0, then three of v1, of which one contains two others
 * in gzip and one has the timestamp of its append.
 */
const OLD_SEGMENT = [
  'AAAAAAAAAAAAAAAQnD9SzQAAAAAAAWsAAAABYQAAAAAAAAABAAAAFynvBWgBAAAAAV0+95gA/////wAAAAFiAAAAAAAAAAMAAABVD1N29AEBAA',
  'ABXT73mAL/////AAAAPx+LCAAAAAAAAANjYIAD8Y1acQcYGRgYGGPtvs9g/P///38QJxkqDZKRELl0ZCpcCROIkQ0iUgAUVQZfRwAAAAAAAAAA',
  'AAAEAAAAFk+H4xMBCAAAAV0+95gD//////////8=',
].join('');

/** Returns calls for all files, and for some that are damaged. */
function callsFor(directory: string): string[][] {
  const files = globSync(join(directory, 'data', '**', '*.{log,index,timeindex,txnindex,snapshot,checkpoint}')).sort();
  const orders = join(directory, 'data', 'orders-0', '00000000000000000000');
  const damaged = join(directory, '00000000000000000000');
  for (const suffix of ['.log', '.index', '.timeindex']) copyFileSync(orders + suffix, damaged + suffix);
  const index = readFileSync(`${damaged}.index`);
  index[3]!++;
  writeFileSync(`${damaged}.index`, index);

  const time = readFileSync(`${damaged}.timeindex`);
  time[7]!++;
  writeFileSync(`${damaged}.timeindex`, time);
  writeFileSync(`${damaged}.log`, Buffer.concat([readFileSync(`${damaged}.log`), Buffer.from('left over')]));
  const old = join(directory, 'old', '00000000000000000000.log');
  mkdirSync(dirname(old));
  writeFileSync(old, Buffer.from(OLD_SEGMENT, 'base64'));

  return [
    [],
    ['--files', old],
    ['--files', old, '--print-data-log'],
    ['--files'],
    ['--files', `${directory}/nope,${directory}/server.properties`],
    ...files.map((file) => {
      const topic = Object.keys(DECODERS).find((name) => file.includes(name));
      return ['--files', file, ...(topic === undefined ? [] : [DECODERS[topic]!])];
    }),
    ['--files', `${orders}.log,${orders}.index`, '--deep-iteration'],
    ['--files', `${orders}.log`, '--max-bytes', '300'],
    ['--files', `${orders}.log`, '--skip-record-metadata', '--print-data-log'],
    ['--files', `${orders}.index,${orders}.timeindex`, '--verify-index-only'],
    ['--files', `${orders}.index,${orders}.timeindex`, '--index-sanity-check'],
    ['--files', `${damaged}.log,${damaged}.index,${damaged}.timeindex`],
  ];
}

const SHELL_CALLS = [
  ['tree', '/image'],
  [
    'cat',
    '/local/version',
    '/image',
    '/image/topics/byName/orders/{0,name}',
    'nope',
    '/image/topics/byName/orders/0/x',
  ],
  ['cat'],
  ['find', 'image'],
  ['find', '/image/topics/../cluster', 'image/c*', 'nope'],
  ['ls'],
  ['ls', '/image/*', 'image/features/metadataVersion', '/nope', '/image/acls/byId'],
  ['ls', '/image/topics/byName/?rder{s,x}', '/image/{a,b'],
  ['l'],
  ['t', '/'],
  ['pwd'],
];

test('tools for files print what the JVM’s print', async (t: TestContext) => {
  const tools = await jvmTools(t);
  if (tools === undefined) return;

  const directory = mkdtempSync(join(tmpdir(), 'file-tools-'));
  t.after(() => rmSync(directory, { recursive: true }));
  await fillDirectory(directory);

  const shape = ({ code, stdout, stderr }: Outcome) => ({
    code,
    stdout,
    stderr: withoutLog(stderr)
      .replace(/^ *Option {2,}Description *\n[\s\S]*/m, '')
      .replace(/^\tat .*\n|^Exception in thread "main" [\w.]*: /gm, ''),
  });

  const compare = async (name: string, call: readonly string[], attempts = 1): Promise<void> => {
    const ours = shape(await runTool(`kafka-${name}`, call));
    let theirs = shape(await tools.tool(name, call));
    for (let left = attempts; left > 1 && !isDeepStrictEqual(ours, theirs); left--)
      theirs = shape(await tools.tool(name, call));
    await t.test([name, ...call].join(' ').replaceAll(directory, ''), () => assert.deepEqual(ours, theirs));
  };

  for (const call of callsFor(directory)) await compare('dump-log', call);
  const log = join(directory, 'data', '__cluster_metadata-0', '00000000000000000000.log');
  // The JVM's sometimes runs the command before it has read the file.
  for (const call of SHELL_CALLS) await compare('metadata-shell', ['--snapshot', log, ...call], 10);
});
