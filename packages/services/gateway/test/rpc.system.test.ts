/** The services of packages/services/gateway/proto, called by clients of gRPC, gRPC-Web and Connect. */
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { fromBinary } from '@bufbuild/protobuf';
import { FileDescriptorProtoSchema } from '@bufbuild/protobuf/wkt';
import { type Client, Code, ConnectError, createClient, type Transport } from '@connectrpc/connect';
import { createConnectTransport, createGrpcTransport, createGrpcWebTransport } from '@connectrpc/connect-node';
import { GatewayServer } from '@skarab/gateway';
import { startBroker, type TestBroker } from '@skarab/testing';
import { assertFasterThan } from '../../../../tests/harness/time-limits.ts';
import { ServerReflection } from '../src/rpc/generated/grpc/reflection/v1/reflection_pb.ts';
import {
  AcknowledgeType,
  type AcquiredRecord,
  AdminService,
  FailureSchema,
  QueueService,
  RecordService,
  ResourceType,
  type SubscribeResponse,
} from '../src/rpc/generated/skarab/v1/skarab_pb.ts';

let broker: TestBroker;
let gateway: GatewayServer;
let grpc: Transport;
let records: Client<typeof RecordService>;
let admin: Client<typeof AdminService>;

before(async () => {
  broker = await startBroker({
    topics: ['grpc', 'grpc-web', 'connect', 'stream', 'jobs'],
    config: { 'group.share.assignment.interval.ms': '0' },
  });
  gateway = await GatewayServer.start({ kafka: await broker.client(), port: 0 });
  grpc = createGrpcTransport({ baseUrl: gateway.url });
  records = createClient(RecordService, grpc);
  admin = createClient(AdminService, grpc);
});

after(async () => {
  await gateway?.close();
  await broker?.close();
});

const bytes = (text: string): Uint8Array => new TextEncoder().encode(text);
const text = (value: Uint8Array | undefined): string => new TextDecoder().decode(value);

/** Reads until a record has this value. */
async function readUntil(last: string, responses: AsyncIterable<SubscribeResponse>) {
  const values: string[] = [];
  for await (const response of responses) {
    values.push(...response.records.map(({ value }) => text(value)));
    if (values.at(-1) === last) return { values, cursor: response.cursor };
  }
  return assert.fail(`the subscription has ended after ${values}`);
}

async function failureOf(call: Promise<unknown> | AsyncIterable<unknown>) {
  try {
    if (call instanceof Promise) await call;
    else for await (const _ of call);
  } catch (error) {
    const { code, rawMessage } = ConnectError.from(error);
    return { code, message: rawMessage, failure: ConnectError.from(error).findDetails(FailureSchema)[0] };
  }
  return assert.fail('the call succeeds');
}

for (const [topic, createTransport] of Object.entries({
  grpc: () => grpc,
  'grpc-web': () => createGrpcWebTransport({ baseUrl: gateway.url, httpVersion: '1.1' }),
  connect: () => createConnectTransport({ baseUrl: gateway.url, httpVersion: '1.1', useBinaryFormat: false }),
})) {
  test(`a subscription by ${topic} continues at its cursor`, async () => {
    const client = createClient(RecordService, createTransport());
    const headers = [{ name: 'trace', value: bytes('abc') }];
    const written = await client.produce({ topic, records: [{ value: bytes('a'), headers }, { key: bytes('k') }] });
    assert.deepEqual(
      written.records.map(({ offset }) => offset),
      [0n, 1n],
    );
    await client.produce({ topic, records: [{ value: bytes('b') }] });
    const first = await readUntil('b', client.subscribe({ topic, start: { case: 'fromBeginning', value: true } }));
    assert.deepEqual(first.values, ['a', '', 'b']);
    await client.produce({ topic, records: [{ value: bytes('c') }] });
    const next = await readUntil('c', client.subscribe({ topic, start: { case: 'cursor', value: first.cursor } }));
    assert.deepEqual(next.values, ['c']);
  });
}

test('a failed call lists the records that were written nevertheless', async () => {
  const large = { value: new Uint8Array(2 << 20) };
  const { code, failure } = await failureOf(
    records.produce({ topic: 'stream', records: [{ value: bytes('a') }, large, { value: bytes('b') }] }),
  );
  assert.equal(code, Code.InvalidArgument);
  assert.equal(failure?.code, 'MESSAGE_TOO_LARGE');
  assert.deepEqual(failure?.written, [0, 2]);
});

test('a stream of requests continues after a failure', async () => {
  async function* requests() {
    yield { topic: 'stream', records: [{ value: bytes('a') }] };
    yield { topic: '', records: [{ value: bytes('b') }] };
    yield { topic: 'stream', records: [{ value: bytes('c') }] };
    yield { topic: 'stream', records: [{ value: bytes('d'), partition: 99 }] };
  }
  const outcomes: (string | undefined)[] = [];
  for await (const { outcome } of records.produceStream(requests()))
    outcomes.push(outcome.case === 'failure' ? outcome.value.message : outcome.case);
  const missing = 'stream has no such partition; its highest is 0';
  assert.deepEqual(outcomes, ['written', 'topic is missing', 'written', missing]);
});

test('a repetition with the same idempotency key writes nothing', async () => {
  const request = { topic: 'stream', records: [{ value: bytes('once') }], idempotencyKey: 'order-7' };
  const [first, second] = [await records.produce(request), await records.produce(request)];
  assert.deepEqual(second.records, first.records);
});

test('an invalid start is refused', async () => {
  const cursor = await failureOf(records.subscribe({ topic: 'stream', start: { case: 'cursor', value: 'latest' } }));
  const since = { case: 'since' as const, value: { seconds: 10n ** 15n } };
  const { code } = await failureOf(records.subscribe({ topic: 'stream', start: since }));
  assert.deepEqual([cursor.code, code], [Code.InvalidArgument, Code.InvalidArgument]);
});

test('a subscription ends at its deadline', async () => {
  const { code } = await failureOf(records.subscribe({ topic: 'stream' }, { timeoutMs: 300 }));
  assert.equal(code, Code.DeadlineExceeded);
});

test('a released record is delivered again, and an accepted one is not', async () => {
  const queues = createClient(QueueService, grpc);
  const queue = { topic: 'jobs', groupId: 'workers' };
  const acquire = async (): Promise<AcquiredRecord> => {
    for (;;) {
      const { records: acquired } = await queues.acquire(queue);
      if (acquired[0] !== undefined) return acquired[0];
    }
  };

  await records.produce({ topic: 'jobs', records: [{ value: bytes('a') }] });
  const { receipt: first } = await acquire();
  assert.deepEqual((await queues.acknowledge({ receipts: [first], type: AcknowledgeType.RELEASE })).expired, []);

  const { record, deliveryCount, receipt: second } = await acquire();
  assert.deepEqual([text(record?.value), deliveryCount], ['a', 2]);
  assert.deepEqual((await queues.acknowledge({ receipts: [first, second] })).expired, [first]);

  const none = await queues.acquire({ ...queue, wait: { seconds: 0n, nanos: 100_000_000 } });
  assert.deepEqual(none.records, []);
  const { code } = await failureOf(queues.acquire({ ...queue, maxRecords: 1000 }));
  assert.equal(code, Code.InvalidArgument);
});

test('topics, configurations and groups are administered', async () => {
  const name = 'managed';
  await admin.createTopic({ name, partitions: 2, configs: { 'retention.ms': '1000' } });
  await admin.addPartitions({ topic: name, total: 3 });
  const { partitions } = await admin.describeTopic({ name });
  assert.deepEqual(
    partitions.map(({ partition, latestOffset }) => [partition, latestOffset]),
    [0, 1, 2].map((partition) => [partition, 0n]),
  );

  const resource = { type: ResourceType.TOPIC, name };
  await admin.alterConfigs({ ...resource, set: { 'cleanup.policy': 'compact' }, delete: ['retention.ms'] });
  const { configs } = await admin.describeConfigs(resource);
  const changed = configs.filter(({ source }) => source === 'DYNAMIC_TOPIC_CONFIG');
  assert.deepEqual(
    changed.map((config) => [config.name, config.value]),
    [['cleanup.policy', 'compact']],
  );

  await records.produce({ topic: name, records: [0, 1, 2].map(() => ({ key: bytes('k'), partition: 1 })) });
  const kafka = await broker.client();
  await using own = kafka.admin();
  await own.alterGroupOffsets('readers', { topic: name, partition: 1, offset: 1 });
  const group = await admin.describeGroup({ groupId: 'readers' });
  assert.deepEqual([group.state, group.lag, group.offsets[0]?.offset], ['Empty', 2n, 1n]);
  await admin.deleteGroup({ groupId: 'readers' });
  const { groups } = await admin.listGroups({});
  assert.ok(!groups.some(({ groupId }) => groupId === 'readers'));

  await admin.deleteTopic({ name });
  const { topics } = await admin.listTopics({});
  assert.ok(!topics.some((topic) => topic.name === name));
  const { code, failure } = await failureOf(admin.describeTopic({ name }));
  assert.deepEqual([code, failure?.code], [Code.NotFound, 'UNKNOWN_TOPIC_OR_PARTITION']);
});

test('reflection describes the services', async () => {
  async function* requests() {
    yield { messageRequest: { case: 'listServices' as const, value: '' } };
    yield { messageRequest: { case: 'fileContainingSymbol' as const, value: 'skarab.v1.RecordService.Produce' } };
    yield { messageRequest: { case: 'fileByFilename' as const, value: 'unknown.proto' } };
  }

  const responses = [];
  for await (const { messageResponse } of createClient(ServerReflection, grpc).serverReflectionInfo(requests()))
    responses.push(messageResponse);

  const [services, files, unknown] = responses;
  assert.ok(services?.case === 'listServicesResponse' && files?.case === 'fileDescriptorResponse');
  assert.deepEqual(
    services.value.service.map(({ name }) => name),
    [
      'skarab.v1.RecordService',
      'skarab.v1.QueueService',
      'skarab.v1.AdminService',
      'grpc.reflection.v1.ServerReflection',
    ],
  );

  const names = files.value.fileDescriptorProto.map((file) => fromBinary(FileDescriptorProtoSchema, file).name);
  assert.deepEqual(names, [
    'skarab/v1/skarab.proto',
    'google/protobuf/timestamp.proto',
    'google/protobuf/duration.proto',
  ]);
  assert.equal(unknown?.case, 'errorResponse');
});

test('streams end with UNAVAILABLE when the gateway stops', async () => {
  const subscription = failureOf(records.subscribe({ topic: 'stream' }));
  const { promise: stopped, resolve: onStopped } = Promise.withResolvers<void>();
  async function* requests() {
    yield { topic: 'stream', records: [{ value: bytes('a') }] };
    await stopped;
  }
  const production = records.produceStream(requests())[Symbol.asyncIterator]();
  assert.equal((await production.next()).value?.outcome.case, 'written');
  const startMs = performance.now();
  await gateway.close();
  assert.equal((await subscription).code, Code.Unavailable);
  await assert.rejects(production.next(), { code: Code.Unavailable });
  onStopped();
  assertFasterThan(4000, performance.now() - startMs, 'ending the streams');
});
