/**
 * The dead letter queue of a share group in a simulated cluster, with faults of its source, its topic and its leader.
 */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { toBytes, ZERO_UUID } from '@skarab/base';
import { ConfigResourceType } from '@skarab/config';
import type { ClusterClient } from '@skarab/connections';
import {
  deleteTopicsApi,
  ErrorCode,
  findCoordinatorApi,
  initializeShareGroupStateApi,
  newDeleteTopicsRequest,
  newFindCoordinatorRequest,
  newInitializeShareGroupStateRequest,
  newReadShareGroupStateSummaryRequest,
  newShareFetchRequest,
  newUpdateFeaturesRequest,
  readShareGroupStateSummaryApi,
  shareFetchApi,
  updateFeaturesApi,
} from '@skarab/protocol';
import { iterateBatches } from '@skarab/records';
import { renderPrometheus } from '@skarab/telemetry';
import { TieredCluster, TOPIC, valuesUpTo } from '../tiering/tiered-cluster.ts';
import { clientOf } from './cluster-client.ts';
import { TransactionClient } from './transaction-client.ts';

type Configs = Readonly<Record<string, string>>;

const GROUP = 'workers';
const QUEUE = 'dlq.orders';
const [RELEASE, REJECT] = [2, 3];
/** The broker that coordinates the group's state, and leads the queue. Brokers 1 and 2 have the source. */
const THIRD = 3;
const LOCAL = { 'remote.storage.enable': 'false' };

class Workers {
  readonly tiered: TieredCluster;
  #epoch = 0;
  #client: ClusterClient | undefined;

  static async start(t: TestContext, source: Configs = LOCAL, group: Configs = {}): Promise<Workers> {
    const properties = { 'share.coordinator.state.topic.num.partitions': '1' };
    const tiered = await TieredCluster.start(t, { brokers: 3, replicas: [[1, 2]], properties, configs: source });
    await tiered.run(tiered.cluster.createTopic({ topic: '__share_group_state', partitions: -1, replicas: [[THIRD]] }));
    const settings = {
      'errors.deadletterqueue.topic.name': QUEUE,
      'errors.deadletterqueue.copy.record.enable': 'true',
    };
    await tiered.alter({ ...settings, ...group }, ConfigResourceType.GROUP, GROUP);

    const workers = new Workers(tiered);
    t.after(() => workers.leave());
    const { topicId } = workers;
    const find = newFindCoordinatorRequest({ keyType: 2, coordinatorKeys: [`${GROUP}:${topicId}:0`] });
    await tiered.call(findCoordinatorApi, find);
    await tiered.simulation.pass(200);
    const topics = [{ topicId, partitions: [{ partition: 0, stateEpoch: 1, startOffset: 0n }] }];
    const initialize = newInitializeShareGroupStateRequest({ groupId: GROUP, topics });
    const { results } = await tiered.call(initializeShareGroupStateApi, initialize, THIRD);
    assert.equal(results[0]!.partitions[0]!.errorCode, ErrorCode.NONE);
    return workers;
  }

  private constructor(tiered: TieredCluster) {
    this.tiered = tiered;
  }

  get topicId(): string {
    return this.tiered.log().topicId!;
  }

  createQueue(configs: Configs = {}, replicas = [THIRD]): Promise<void> {
    const all = { 'errors.deadletterqueue.group.enable': 'true', ...configs };
    const topic = { topic: QUEUE, partitions: -1, replicas: [replicas], configs: all };
    return this.tiered.run(this.tiered.cluster.createTopic(topic));
  }

  /** Returns the number of acquired offsets. */
  async fetch(maxRecords = 100, acknowledged?: readonly [number, number, number]): Promise<number> {
    const acknowledgementBatches = (acknowledged ? [acknowledged] : []).map(([first, last, type]) => ({
      firstOffset: BigInt(first),
      lastOffset: BigInt(last),
      acknowledgeTypes: [type],
    }));
    const partitions = [{ partitionIndex: 0, partitionMaxBytes: 0, acknowledgementBatches }];
    const limits = { maxWaitMs: 400, minBytes: 1, maxBytes: 100_000, maxRecords, batchSize: 100 };
    const member = { groupId: GROUP, memberId: 'anna', shareSessionEpoch: this.#epoch++ };
    const request = newShareFetchRequest({ ...member, ...limits, topics: [{ topicId: this.topicId, partitions }] });
    if (this.#client === undefined) {
      this.#client = clientOf(this.tiered.simulation);
      await this.tiered.run(this.#client.refreshMetadata());
    }
    const { errorCode, responses } = await this.tiered.run(
      this.#client.send(this.tiered.leader, shareFetchApi, request),
    );
    assert.equal(errorCode, ErrorCode.NONE);
    const results = responses.flatMap((topic) => topic.partitions);
    for (const { acknowledgeErrorCode } of results) assert.equal(acknowledgeErrorCode, ErrorCode.NONE);
    const ranges = results.flatMap(({ acquiredRecords }) => acquiredRecords);
    return ranges.reduce((sum, { firstOffset, lastOffset }) => sum + Number(lastOffset - firstOffset) + 1, 0);
  }

  async acquire(count: number): Promise<void> {
    for (let left = count, attempts = 0; left > 0; left -= await this.fetch()) assert.ok(++attempts < 20);
  }

  async reject(first: number, last: number): Promise<void> {
    await this.fetch(0, [first, last, REJECT]);
  }

  /** Disconnects the only member, so that the broker removes the share partition. The next fetch connects again. */
  leave(): void {
    this.#client?.close();
    this.#client = undefined;
    this.#epoch = 0;
  }

  /** Returns the number of offsets that the share coordinator knows as completed, after some time has passed. */
  async completedAfter(durationMs: number): Promise<number> {
    await this.tiered.simulation.pass(durationMs);
    const topics = [{ topicId: this.topicId, partitions: [{ partition: 0, leaderEpoch: -1 }] }];
    const request = newReadShareGroupStateSummaryRequest({ groupId: GROUP, topics });
    const { results } = await this.tiered.call(readShareGroupStateSummaryApi, request, THIRD);
    const { startOffset, deliveryCompleteCount } = results[0]!.partitions[0]!;
    return Number(startOffset) + deliveryCompleteCount;
  }

  /** The source offset and the value of each dead letter. */
  get letters(): [number, string | null][] {
    const { cluster } = this.tiered;
    const { log } = cluster.broker(cluster.registration(QUEUE, 0)!.leader).server.replicas.get(QUEUE, 0)!;
    const { records } = log.read({ startOffset: 0, maxBytes: 1 << 20, minOneMessage: true, upperBound: 'logEnd' });
    return [...iterateBatches(toBytes(records))]
      .flatMap((batch) => [...batch.records()])
      .map(({ headers, value }) => [Number(Buffer.from(headers[2]!.value!)), value && Buffer.from(value).toString()]);
  }

  /** Returns a metric of the group at a broker, by default the leader of the source. */
  metric(name: string, brokerId = this.tiered.leader): number {
    const text = [...renderPrometheus(this.tiered.cluster.broker(brokerId).metrics, () => 0)].join('');
    return Number(new RegExp(`^\\w*${name}\\{group="${GROUP}"\\} (\\d+)`, 'm').exec(text)?.[1]);
  }

  /** Creates a queue that has too few in-sync replicas until broker 2 starts again. */
  async createBrokenQueue(): Promise<void> {
    await this.createQueue({ 'min.insync.replicas': '2' }, [THIRD, 2]);
    await this.tiered.run(this.tiered.cluster.broker(2).stop());
  }

  async deleteTopic(name: string): Promise<void> {
    const request = newDeleteTopicsRequest({ topics: [{ name, topicId: ZERO_UUID }], timeoutMs: 1000 });
    await this.tiered.call(deleteTopicsApi, request);
  }

  async killLeader(): Promise<void> {
    await this.tiered.run(this.tiered.cluster.broker(1).kill());
    await this.tiered.until(() => this.tiered.cluster.broker(2).server.replicas.get(TOPIC, 0)!.isLeader);
    this.#epoch = 0;
  }
}

const copiesUpTo = (end: number) => valuesUpTo(end).map((value, offset) => [offset, value]);

test('copies records from remote storage to a queue on another broker, after an outage of the storage', async (t) => {
  const workers = await Workers.start(t, { 'local.retention.bytes': '1' });
  const { tiered } = workers;
  await workers.createQueue({ 'max.message.bytes': '1000' });
  tiered.store.script = () => 'error';
  await tiered.produce(12);
  await workers.acquire(12);
  tiered.store.script = () => undefined;
  await tiered.untilRemote(10);

  tiered.store.script = () => 'error';
  await workers.reject(0, 11);
  assert.equal(await workers.completedAfter(1000), 0);
  tiered.store.script = () => undefined;
  assert.equal(await workers.completedAfter(5000), 12);
  assert.deepEqual(workers.letters, copiesUpTo(12));
  assert.equal(workers.metric('deadletterqueuerecordcount_total'), 12);
  assert.equal(workers.metric('deadletterqueuetotalproducerequests_total'), 4, 'three records fit in a batch');
});

test('keeps records in state ARCHIVING during an outage of the queue, and reports that', async (t) => {
  const workers = await Workers.start(t);
  const { tiered } = workers;
  await tiered.produce(3);
  await workers.createBrokenQueue();
  await workers.acquire(3);
  await workers.reject(0, 2);
  assert.equal(await workers.completedAfter(12_000), 0);
  assert.ok(tiered.hasWarned('records are waiting for the dead letter queue'));
  assert.ok(tiered.hasWarned('NOT_ENOUGH_REPLICAS'));
  assert.equal(workers.metric('dead_letters_pending'), 3);
  assert.ok(workers.metric('deadletterqueuefailedproducerequests_total') > 0);

  // The next member does not wait for the outage, and the work continues when the group is empty.
  workers.leave();
  await tiered.simulation.pass(200);
  await tiered.produce(1);
  await workers.acquire(1);
  await workers.reject(3, 3);
  workers.leave();
  await tiered.run(tiered.cluster.broker(2).start());
  assert.equal(await workers.completedAfter(4000), 4);
  assert.deepEqual(workers.letters, copiesUpTo(4));
  assert.deepEqual([workers.metric('dead_letters_pending'), workers.metric('dead_letters_lost_total')], [0, 0]);
});

test('a new leader appends the dead letters that a killed leader has left', async (t) => {
  const workers = await Workers.start(t);
  const { tiered } = workers;
  await workers.createQueue();
  await tiered.produce(3);
  await workers.acquire(3);
  // Without its queue, the leader does not get further than the state ARCHIVING.
  await tiered.alter({ 'errors.deadletterqueue.topic.name': 'dlq.other' }, ConfigResourceType.GROUP, GROUP);
  await workers.reject(0, 2);
  await workers.killLeader();
  await tiered.alter({ 'errors.deadletterqueue.topic.name': QUEUE }, ConfigResourceType.GROUP, GROUP);
  assert.equal(await workers.fetch(), 0);
  assert.equal(await workers.completedAfter(200), 3);
  assert.deepEqual(workers.letters, copiesUpTo(3));
});

test('appends pending dead letters without their copies after the source is deleted', async (t) => {
  const workers = await Workers.start(t);
  const { tiered } = workers;
  await tiered.produce(1);
  await workers.createBrokenQueue();
  await workers.acquire(1);
  await workers.reject(0, 0);
  await workers.deleteTopic(TOPIC);
  await tiered.simulation.pass(3000);
  assert.equal(workers.metric('dead_letters_pending', 1), 1);

  await tiered.run(tiered.cluster.broker(2).start());
  await tiered.until(() => workers.metric('dead_letters_pending', 1) === 0);
  assert.deepEqual(workers.letters, [[0, null]]);
  assert.equal(workers.metric('dead_letters_uncopied_total', 1), 1);
});

test('waits briefly for a missing queue, then reports the lost offsets, and uses a recreated queue', async (t) => {
  const workers = await Workers.start(t);
  const { tiered } = workers;
  await tiered.produce(4);
  await workers.acquire(4);
  await workers.reject(0, 0);
  assert.equal(await workers.completedAfter(1000), 0);
  await workers.createQueue();
  assert.equal(await workers.completedAfter(2000), 1);
  assert.deepEqual(workers.letters, copiesUpTo(1));

  await workers.deleteTopic(QUEUE);
  await workers.reject(1, 2);
  assert.equal(await workers.completedAfter(8000), 3);
  assert.equal(workers.metric('dead_letters_lost_total'), 2);
  assert.match(
    tiered.warnings.join('\n'),
    /archived records without dead letters.*"1-1, 2-2".*dlq.orders does not exist/,
  );

  await workers.createQueue({}, [1]);
  await workers.reject(3, 3);
  assert.equal(await workers.completedAfter(200), 4);
  assert.deepEqual(workers.letters, copiesUpTo(4).slice(3));
});

test('appends a dead letter without its copy if only the headers make it too large', async (t) => {
  const workers = await Workers.start(t);
  await workers.createQueue({ 'max.message.bytes': '1000' });
  await workers.tiered.run(workers.tiered.send(['a', 'x'.repeat(900), 'c']));
  await workers.acquire(3);
  await workers.reject(0, 2);
  assert.equal(await workers.completedAfter(300), 3);
  assert.deepEqual(workers.letters, [
    [0, 'a'],
    [1, null],
    [2, 'c'],
  ]);
  assert.equal(workers.metric('dead_letters_uncopied_total'), 1);
  assert.ok(workers.tiered.hasWarned('max.message.bytes'));
});

test('loses only the dead letters that the queue rejects', async (t) => {
  const workers = await Workers.start(t);
  await workers.createQueue({ 'cleanup.policy': 'compact' });
  await workers.tiered.run(workers.tiered.send(['a', 'b', 'c'], { keys: ['k', null, 'k'] }));
  await workers.acquire(3);
  await workers.reject(0, 2);
  assert.equal(await workers.completedAfter(500), 3);
  assert.deepEqual(workers.letters, [
    [0, 'a'],
    [2, 'c'],
  ]);
  assert.equal(workers.metric('dead_letters_lost_total'), 1);
  assert.match(workers.tiered.warnings.join('\n'), /archived records without dead letters.*"1".*INVALID_RECORD/);
});

test('copies neither aborted records nor transaction markers', async (t) => {
  const settings = { 'share.isolation.level': 'read_committed', 'share.delivery.count.limit': '2' };
  const workers = await Workers.start(t, LOCAL, settings);
  const { tiered } = workers;
  await workers.createQueue();
  const client = new TransactionClient(clientOf(tiered.simulation), 'id', 'addedByBrokers');
  t.after(() => client.close());
  await tiered.run(client.producer.initialize());
  for (const value of ['aborted', 'committed']) {
    await tiered.run(client.producer.send(TOPIC, 0, [value]));
    await tiered.run(client.producer.end(value === 'committed'));
  }
  await tiered.until(() => tiered.log().lastStableOffset === 4);

  for (let delivery = 0; delivery < 2; delivery++) {
    await workers.acquire(3);
    await workers.fetch(0, [1, 3, RELEASE]);
  }
  assert.equal(await workers.completedAfter(300), 4);
  assert.deepEqual(workers.letters, [
    [1, null],
    [2, 'committed'],
    [3, null],
  ]);
});

test('archives rejected records at once while share.version is 1, and warns of that', async (t) => {
  const workers = await Workers.start(t);
  const { tiered } = workers;
  await workers.createQueue();
  const featureUpdates = [{ feature: 'share.version', maxVersionLevel: 1, allowDowngrade: false, upgradeType: 2 }];
  const response = await tiered.call(updateFeaturesApi, newUpdateFeaturesRequest({ featureUpdates }));
  assert.equal(response.errorCode, ErrorCode.NONE);
  await tiered.produce(1);
  await workers.acquire(1);
  await workers.reject(0, 0);
  assert.equal(await workers.completedAfter(200), 1);
  assert.deepEqual(workers.letters, []);
  assert.ok(tiered.hasWarned('needs share.version 2'));
});
