/**
 * Stages incidents in a real cluster, and watches the console's first page in Chromium. It must name each cause as the
 * only problem, and turn green again after the repair. With SKARAB_SCREENSHOTS=DIRECTORY, it saves a picture of each.
 */
import assert from 'node:assert/strict';
import { Buffer } from 'node:buffer';
import { rmSync, statfsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { ApiKey, type ProduceResponse } from '@skarab/protocol';
import { buildBatch } from '@skarab/records';
import { ConnectClient } from '../../harness/connect/connect-client.ts';
import { simulateDelay } from '../../harness/delays.ts';
import { eventually, until } from '../../harness/eventually.ts';
import { type Distribution, requireKafkaJvm } from '../../harness/kafka-jvm/jvm.ts';
import { RawClient } from '../../harness/raw-client/raw-client.ts';
import { requireThirdParty, skarab } from '../../interop/harness.ts';
import { CONTROLLER, openStage, type Stage } from './stage.ts';

const PATIENCE = { timeoutMs: 180_000 };
const STRINGS = 'org.apache.kafka.connect.storage.StringConverter';

/** Waits until the page has one problem, whose text and effects match. */
type Sees = (cause: RegExp, ...effects: RegExp[]) => Promise<void>;

const write = ({ producer }: Stage, topic: string, values: readonly string[]) =>
  Promise.all(values.map((value) => producer.send({ topic, value })));
const orders = (count: number): string[] => Array.from({ length: count }, (_, id) => `{"id":${id}}`);

/** Reads a topic in the group of the same name, and commits after each record. */
function consume({ kafka }: Stage, topic: string, handle: (value: string) => Promise<unknown> | undefined) {
  const options = { autoOffsetReset: 'earliest', isolationLevel: 'read_committed', autoCommit: false } as const;
  const consumer = kafka.consumer({ groupId: topic, topics: topic, ...options });
  const run = async (): Promise<void> => {
    for await (const { partition, offset, value } of consumer) {
      await handle(String(value));
      await consumer.commit([{ topic, partition, offset: offset + 1 }]);
    }
  };
  run().catch(() => {});
  return consumer;
}

const untilCommitted = ({ admin }: Stage, group: string, offset: number) =>
  eventually(async () => (await admin.listGroupOffsets(group)).offsets[0]?.offset === offset);

const INCIDENTS: Record<string, (stage: Stage, sees: Sees) => Promise<void>> = {
  async 'dead-broker'({ cluster, admin }, sees) {
    await admin.createTopics([
      { name: 'payments', assignment: [[1, 2]], configs: { 'min.insync.replicas': 2 } },
      { name: 'clicks', assignment: [[2]] },
    ]);
    await cluster.node(2).kill();
    await sees(
      /^Broker 2 at .* is down/,
      /payments rejects writes/,
      /clicks has 1 partition without a leader/,
      /under-replicated/,
    );
    await cluster.node(2).start();
  },

  async 'poison-record'(stage, sees) {
    const repaired = Promise.withResolvers<void>();
    await stage.admin.createTopics({ name: 'billing' });
    await write(stage, 'billing', [...orders(41), 'not JSON', ...orders(100)]);
    await using _consumer = consume(stage, 'billing', (value) =>
      value.startsWith('{') ? undefined : repaired.promise,
    );
    await sees(/^The group billing is stuck at offset 41 of billing-0/);

    const { user } = stage;
    await user.follow('Open record');
    assert.match((await user.row(/./).first().textContent())!, /41.*not JSON/);
    await user.follow('Groups');
    // The row also links to the topic of the same name.
    await user.row('Stuck for').getByRole('link').first().click();
    await user.sees('Committed');
    await user.row('Stuck for').waitFor();
    await user.inspect('stuck-group');
    await user.follow('Overview');
    repaired.resolve();
    await untilCommitted(stage, 'billing', 142);
  },

  async 'hanging-transaction'(stage, sees) {
    const { admin, cluster } = stage;
    const [topic, producerId] = ['ledger', 4242];
    await admin.createTopics({ name: topic, assignment: [[1]] });
    await write(stage, topic, orders(5));

    const raw = await RawClient.connect(cluster.node(1).port!);
    const record = { timestamp: Date.now(), key: null, value: Buffer.from('{}'), headers: [] };
    const records = buildBatch({
      producerId,
      producerEpoch: 0,
      baseSequence: 0,
      isTransactional: true,
      records: [record],
    });
    const topicData = [{ name: topic, partitionData: [{ index: 0, records }] }];
    const request = { transactionalId: 'forgotten', acks: -1, timeoutMs: 30_000, topicData };
    const { responses } = await raw.call<ProduceResponse>(ApiKey.PRODUCE, 9, request);
    raw.close();
    assert.equal(responses[0]!.partitionResponses[0]!.errorCode, 0);

    await write(stage, topic, orders(20));
    await using _consumer = consume(stage, topic, () => undefined);
    await sees(/^A transaction in ledger-0 has been silent.*--start-offset 5/s, /group ledger is stuck at offset 5/);
    await admin.abortTransaction({ topic, partition: 0, producerId, producerEpoch: 0, coordinatorEpoch: 0 });
    await untilCommitted(stage, topic, 26);
  },

  async 'full-disk'({ disks }, sees) {
    const { directory } = disks[0]!;
    const { bavail, bsize, blocks } = statfsSync(directory);
    writeFileSync(join(directory, 'ballast'), Buffer.alloc(Math.floor(bavail - 0.01 * blocks) * bsize));
    await sees(/^The disk with .* of broker 1 is 9\d% full/);
    rmSync(join(directory, 'ballast'));
  },

  async 'sink-target-down'(stage, sees) {
    const { admin, endpoint, connectUrl } = stage;
    await admin.createTopics({ name: 'shipments' });
    await new ConnectClient(connectUrl).run('warehouse', {
      'connector.class': 'io.aiven.kafka.connect.http.HttpSinkConnector',
      topics: 'shipments',
      'http.url': endpoint.url,
      'retry.backoff.ms': '200',
      'key.converter': STRINGS,
      'value.converter': STRINGS,
    });
    await write(stage, 'shipments', orders(10));
    await untilCommitted(stage, 'connect-warehouse', 10);

    await endpoint.stop();
    await write(stage, 'shipments', orders(10));
    await sees(/^The connector warehouse has 1 waiting task/, /group connect-warehouse is stuck at offset 10/);
    await endpoint.start();
  },

  async 'failed-task'(stage, sees) {
    const { endpoint, user } = stage;
    endpoint.status = 404;
    await write(stage, 'shipments', orders(10));
    await sees(/^The connector warehouse has 1 failed task.*404/, /group connect-warehouse/);
    endpoint.status = 204;
    await user.follow('Open connector');
    await user.change('Restart', {}, user.page.locator('.heading'));
    await user.follow('Overview');
  },

  async 'connect-down'({ connect }, sees) {
    await connect.stop();
    await sees(/^Kafka Connect is not available/);
    await connect.start();
  },

  async 'registry-down'({ registry }, sees) {
    await registry.stop();
    await sees(/^The schema registry is not available/);
    await registry.start();
  },

  async 'slow-consumer'(stage, sees) {
    let eachMs = 200;
    await stage.admin.createTopics({ name: 'invoices' });
    await write(stage, 'invoices', orders(1000));
    await using _consumer = consume(stage, 'invoices', () => (eachMs > 0 ? simulateDelay(eachMs) : undefined));
    await sees(/^The group invoices is .* behind.* It will catch up in about/);
    eachMs = 0;
    await untilCommitted(stage, 'invoices', 1000);
  },

  async 'crashed-consumers'(stage, sees) {
    await write(stage, 'invoices', orders(10));
    await sees(/^The group invoices has lost all its members/);
    await using _consumer = consume(stage, 'invoices', () => undefined);
    await untilCommitted(stage, 'invoices', 1010);
  },

  async 'lost-quorum'({ cluster }, sees) {
    await cluster.node(CONTROLLER).kill();
    await sees(/^No active controller responds/);
    await cluster.node(CONTROLLER).start();
  },

  async 'frozen-cluster'({ cluster }, sees) {
    for (const node of cluster.nodes) node.pause();
    await sees(/^The cluster does not respond/).finally(() => cluster.nodes.forEach((node) => void node.resume()));
  },
};

function watch({ user }: Stage) {
  const { page } = user;
  const textsOf = (selector: string) => page.locator(selector).allInnerTexts();
  const untilHealthy = () =>
    eventually(async () => assert.match((await textsOf('.health')).join(), /^The cluster is healthy/), PATIENCE);
  const untilOnly: Sees = (cause, ...effects) =>
    eventually(async () => {
      const [problems, shown] = [await textsOf('.problems > li'), (await textsOf('.effects > li')).join('\n')];
      assert.equal(problems.length, 1, problems.join('\n'));
      assert.match(problems[0]!.replace(/^(Critical|Warning):\s*/, ''), cause);
      for (const effect of effects) assert.match(shown, effect);
      assert.deepEqual(await textsOf('.health > h2'), ['1 problem needs attention']);
    }, PATIENCE);
  return { untilHealthy, untilOnly };
}

/** Starts the proposed moves on the rebalance page, and follows them to their end. */
async function rebalance(stage: Stage): Promise<void> {
  const { admin, producer, user } = stage;
  const partitions = Array.from({ length: 40 }, (_, partition) => partition);
  await admin.createTopics({ name: 'lopsided', assignment: partitions.map(() => [1]) });
  await Promise.all(
    partitions.map((partition) => producer.send({ topic: 'lopsided', partition, value: Buffer.alloc(600_000) })),
  );
  const countMoved = async () =>
    (await admin.describeTopics('lopsided')).partitions.filter(({ replicas }) => replicas.join() === '2').length;

  await user.follow('Rebalance');
  await user.sees(/proposes to move \d+ replicas with [\d.]+ MiB/);
  await user.inspect('proposal');
  await user.change('Start rebalance');
  await user.sees(/\d+ of \d+ moves finished/);
  await user.inspect('moving');
  await user.page.getByText('A rebalance is running.').waitFor({ state: 'detached' });
  await until(async () => (await admin.listPartitionReassignments()).length === 0);
  assert.ok((await countMoved()) > 0);
  await user.sees('The latest rebalance has succeeded.');
  await user.sees(/Requested by \w+ in the console/);
  await user.sees('Balancedness now');
  await user.inspect('rebalanced');
  await user.follow('Overview');
}

async function stageAll(t: TestContext, distribution: Distribution | undefined): Promise<void> {
  if (distribution === undefined || !(await requireThirdParty(t, 'chromium'))) return;
  await using stage = await openStage(t, distribution);
  if (stage === undefined) return;
  const { untilHealthy, untilOnly } = watch(stage);
  await untilHealthy();
  await stage.user.inspect('healthy');

  for (const [name, play] of Object.entries<(typeof INCIDENTS)[string]>({ ...INCIDENTS, rebalance })) {
    const sees: Sees = (...expected) => untilOnly(...expected).then(() => stage.user.inspect(name));
    await play(stage, sees)
      .then(untilHealthy)
      .catch((cause: unknown) => Promise.reject(new Error(`The step ${name} has failed: ${cause}`, { cause })));
    t.diagnostic(`${name}: passed`);
  }
  assert.deepEqual(stage.user.faults, []);
}

const NAME =
  'the first page names the cause of each incident and turns green again, and a rebalance runs from its page';
test(NAME, (t) => stageAll(t, skarab));
test(`${NAME}, on JVM Kafka`, async (t) => stageAll(t, await requireKafkaJvm(t)));
