/**
 * Executions on brokers in this process, with faults in the middle. A throttle of a few bytes holds the moves in flight
 * until a test lets them go.
 */
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { test } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import { AdminCluster } from '@skarab/client/admin';
import { until } from '../../../../tests/harness/eventually.ts';
import { Rebalancer } from '../src/engine.ts';
import { RebalancerServer } from '../src/index.ts';
import { dynamicConfigs, ORIGIN, QUICK, unevenCluster } from './test-cluster.ts';

type World = Awaited<ReturnType<typeof unevenCluster>>;

const REMOVE = { operation: { kind: 'remove-brokers', brokers: [2] } } as const;
const TWO = {
  assignment: [
    [1, 2],
    [2, 1],
  ],
  bytes: 100_000,
};
const RATES = ['leader.replication.throttled.rate', 'follower.replication.throttled.rate'];

/** Starts to empty broker 2, and resolves when both partitions are being copied. */
async function startSlowly(rebalancer: Rebalancer, { admin }: World) {
  const running = await rebalancer.execute(await rebalancer.propose(REMOVE), {
    origin: ORIGIN,
    settings: { maxThrottle: 2 },
  });
  await until(
    async () => running.status().progress.inFlight === 2 && (await admin.listPartitionReassignments()).length === 2,
    'both moves are in flight',
  );
  return running;
}

/** Lifts the throttle as an administrator would. The rebalancer leaves such a change alone. */
async function letGo({ admin }: World): Promise<void> {
  const isAtMaximum = async () =>
    (await dynamicConfigs(admin, [])).some((line) => line.endsWith('leader.replication.throttled.rate=2'));
  await until(isAtMaximum, 'the throttle is at its maximum');
  await admin.alterConfigs({ type: 'BROKER', name: '', set: Object.fromEntries(RATES.map((rate) => [rate, 1e9])) });
}

/** Sets throttles on each level, and returns a function that waits until all configurations are like this again. */
async function withThrottles({ admin }: World): Promise<() => Promise<unknown>> {
  await admin.alterConfigs([
    { type: 'BROKER', name: '', set: { 'leader.replication.throttled.rate': 70_000_000 } },
    { type: 'BROKER', name: '1', set: { 'leader.replication.throttled.rate': 80_000_000 } },
    { type: 'TOPIC', name: 'orders', set: { 'follower.replication.throttled.replicas': '9:9' } },
  ]);
  const read = async () => (await dynamicConfigs(admin, [1, 2, 3])).filter((line) => /throttled|alter.log/.test(line));
  const before = await until(async () => (await read()).length === 8 && read(), 'the brokers know the throttles');
  return () => until(async () => isDeepStrictEqual(await read(), before), 'the throttles are as they were');
}

test('a stop takes the moves back, and puts the throttles back as they were', async () => {
  await using world = await unevenCluster(TWO);
  const untilRestored = await withThrottles(world);
  await using rebalancer = new Rebalancer({ kafka: world.kafka, settings: QUICK });
  await using other = new Rebalancer({ kafka: world.kafka, settings: QUICK });
  const { ended } = await startSlowly(rebalancer, world);

  await until(async () => {
    const configs = (await dynamicConfigs(world.admin, [1])).join('\n');
    return [
      /BROKER 1 DYNAMIC_BROKER_CONFIG leader.*=2$/m,
      /alter.log.dirs.io.max.bytes.per.second=2$/m,
      /follower.*replicas=9:9,\d:3,\d:3$/m,
    ].every((line) => line.test(configs));
  }, 'all levels are throttled');

  await assert.rejects(other.execute(await other.propose({ operation: { kind: 'rebalance' } }), { origin: ORIGIN }), {
    code: 'BUSY',
  });
  await assert.rejects(other.executions.resume(), { code: 'BUSY' });
  assert.equal(await other.executions.stop(), true);
  assert.equal((await ended).state, 'stopped');

  await until(
    () =>
      isDeepStrictEqual(
        world.states().map(({ replicas }) => replicas),
        TWO.assignment,
      ),
    'the replicas are as before',
  );
  await untilRestored();
});

test('another rebalancer continues after a crash, takes back the throttles, and the first one does nothing more', async () => {
  await using world = await unevenCluster(TWO);
  await withThrottles(world);
  const kafka = world.kafka.withProperties({
    'bootstrap.servers': world.cluster.bootstrapServers,
    'client.id': 'first',
  });
  await using first = new Rebalancer({ kafka, settings: { ...QUICK, leaseMs: 2000 } });
  await using second = new Rebalancer({ kafka: world.kafka, settings: QUICK });
  const running = await startSlowly(first, world);
  const outage = world.cluster.network.cut({ clientId: 'first' });
  const resumed = await until(() => second.executions.resume().catch(() => undefined), 'the lease has ended');
  assert.equal(resumed.status().id, running.status().id);

  outage.heal();
  await assert.rejects(running.ended, { code: 'LEASE_LOST' });
  await until(() => resumed.status().throttle === 2, 'it has taken over');
  await letGo(world);
  await world.admin.alterConfigs({ type: 'BROKER', name: '1', set: { 'leader.replication.throttled.rate': 1e9 } });
  assert.equal((await resumed.ended).state, 'succeeded');

  await until(() => world.replicasOn(2) === 0, 'broker 2 is empty');
  assert.equal((await world.cluster.messages('orders')).length, 20);
  const left = async () =>
    (await dynamicConfigs(world.admin, [1])).filter((line) => /DYNAMIC.*(throttled|alter.log)/.test(line));
  const isAsSet = (line: string) => /rate=1000000000$|replicas=9:9$/.test(line);
  await until(async () => (await left()).every(isAsSet), "only the administrator's throttles are left");
  assert.equal((await left()).length, 5);
});

test('a stop takes the moves back while the state topic is not writable, also from another rebalancer', async () => {
  await using world = await unevenCluster(TWO);
  await using rebalancer = new Rebalancer({ kafka: world.kafka, settings: QUICK });
  await using other = new Rebalancer({ kafka: world.kafka, settings: QUICK });
  const { ended } = await startSlowly(rebalancer, world);
  world.cluster.faults.fail('Produce', 'NOT_ENOUGH_REPLICAS', Number.POSITIVE_INFINITY);
  const stopping = other.executions.stop();
  await until(
    () =>
      isDeepStrictEqual(
        world.states().map(({ replicas }) => replicas),
        TWO.assignment,
      ),
    'the moves are taken back',
  );

  world.cluster.faults.clear();
  assert.deepEqual([await stopping, (await ended).state], [true, 'stopped']);
  assert.match((await ended).notes.join(), /Broker 2 may still have replicas/);
});

test('a first execution keeps its state off empty brokers, and explains a write that is not acknowledged', async () => {
  await using world = await unevenCluster({ brokers: 4, assignment: Array.from({ length: 3 }, () => [1, 2, 3]) });
  await using rebalancer = new Rebalancer({ kafka: world.kafka, settings: QUICK });
  const proposal = await rebalancer.propose({ operation: { kind: 'add-brokers', brokers: [4] } });
  world.cluster.faults.fail('Produce', 'NOT_ENOUGH_REPLICAS', Number.POSITIVE_INFINITY);
  await assert.rejects(
    rebalancer.execute(proposal, { origin: ORIGIN }),
    /state topic __skarab_rebalancer does not acknowledge writes .* leader and ISR .* Nothing was moved$/,
  );
  assert.deepEqual(world.cluster.partitionState('__skarab_rebalancer', 0).replicas.toSorted(), [1, 2, 3]);
});

test('reports that it waits for the lease of another rebalancer', async () => {
  await using world = await unevenCluster(TWO);
  const waits: number[] = [];
  const options = { kafka: world.kafka, settings: QUICK, onLeaseWait: (waitMs: number) => waits.push(waitMs) };
  await using first = new Rebalancer(options);
  await using second = new Rebalancer(options);
  (await startSlowly(first, world)).ended.catch(() => {});
  await assert.rejects(second.executions.resume(), { code: 'BUSY' });
  assert.deepEqual(waits, [QUICK.leaseMs]);
});

test('the status says that an execution was left open, until a rebalancer continues it', async () => {
  await using world = await unevenCluster(TWO);
  await using first = new Rebalancer({ kafka: world.kafka, settings: QUICK });
  await using second = new Rebalancer({ kafka: world.kafka, settings: QUICK });
  const notes = async () => (await second.executions.latest())!.status.notes.join();
  (await startSlowly(first, world)).ended.catch(() => {});
  await first.close();
  assert.match(await notes(), /^No rebalancer is working on it/);
  const resumed = (await second.executions.resume())!;
  resumed.ended.catch(() => {});
  assert.equal(resumed.status().progress.inFlight, 2, 'a takeover keeps the progress');
  assert.equal(await notes(), '');
});

test('sends no requests to a fenced broker, whose host may not even refuse connections', async () => {
  await using world = await unevenCluster();
  await world.cluster.stop(3);
  const { cluster, close } = world.kafka.open({}, false);
  const access = new AdminCluster({ cluster, timeoutMs: 30_000 });
  const described = await until(async () => {
    const { brokers } = await access.describeCluster({ includeFencedBrokers: true });
    return brokers.some((broker) => broker.isFenced) && brokers;
  }, 'the broker knows it');
  const asked = [...cluster.metadata.brokerIds].sort();
  await close();
  assert.deepEqual([described.length, asked], [3, [1, 2]]);
});

test('reads the cluster through the other brokers while one does not respond', async () => {
  await using world = await unevenCluster();
  await using rebalancer = new Rebalancer({ kafka: world.kafka, settings: QUICK });
  await rebalancer.sample();
  world.cluster.network.silence({ brokerId: 1 });
  const { moves } = await rebalancer.propose({ operation: { kind: 'demote-brokers', brokers: [1] } });
  assert.deepEqual(
    moves.map(({ leader }) => leader),
    [2, 2, 2, 2, 2, 2],
  );
  world.cluster.network.heal();
});

test('of two rebalancers that start at the same moment, one executes', async () => {
  await using world = await unevenCluster(TWO);
  await using one = new Rebalancer({ kafka: world.kafka, settings: { ...QUICK, maxThrottle: 2 } });
  await using two = new Rebalancer({ kafka: world.kafka, settings: { ...QUICK, maxThrottle: 2 } });
  const proposal = await one.propose(REMOVE);
  const outcomes = await Promise.allSettled([one, two].map((each) => each.execute(proposal, { origin: ORIGIN })));
  assert.deepEqual(outcomes.map((outcome) => (outcome.status === 'rejected' ? outcome.reason.code : 'runs')).sort(), [
    'BUSY',
    'runs',
  ]);
});

test('a deleted topic is reported, and a new topic on the emptied broker prevents the success', async () => {
  await using world = await unevenCluster(TWO);
  await using rebalancer = new Rebalancer({ kafka: world.kafka, settings: QUICK });
  const { ended } = await startSlowly(rebalancer, world);
  await world.admin.createTopics({ name: 'late', assignment: [[2]] });
  await world.admin.deleteTopics('orders');
  const { state, progress, notes } = await ended;
  assert.deepEqual([state, progress.obsolete], ['failed', 2]);
  assert.match(notes.join('\n'), /^Broker 2 still has 1 replica.*\norders-\d was not moved: its topic was deleted/);
});

test('a target that dies has its moves cancelled, and the execution fails', async () => {
  await using world = await unevenCluster(TWO);
  await using rebalancer = new Rebalancer({ kafka: world.kafka, settings: { ...QUICK, deadBrokerMs: 1000 } });
  const { ended } = await startSlowly(rebalancer, world);
  await world.cluster.stop(3);
  const { state, notes } = await ended;
  assert.equal(state, 'failed');
  assert.match(notes.join(), /orders-0 was not moved: (broker 3 is dead|the disk .* of broker 3 is not available)/);
  assert.deepEqual(await world.admin.listPartitionReassignments(), []);
});

test('a partition that another tool reassigns is left to it, and the execution fails', async () => {
  await using world = await unevenCluster({ ...TWO, brokers: 4 });
  await using rebalancer = new Rebalancer({ kafka: world.kafka, settings: { ...QUICK } });
  const running = await startSlowly(rebalancer, world);
  await world.admin.alterPartitionReassignments({ topic: 'orders', partition: 0, replicas: [4, 3, 1] });
  await until(() => running.status().progress.failed === 1, 'it has noticed');
  await letGo(world);
  const { state, progress, notes } = await running.ended;
  assert.deepEqual([state, progress.done], ['failed', 1]);
  assert.match(notes.join(), /orders-0 was not moved: another tool/);
  await until(() => world.states()[0]!.replicas.join() === '4,3,1', 'the other reassignment has ended');
});

test('proposes to empty a dead broker without any load metrics, although its own topic is offline', async () => {
  await using world = await unevenCluster();
  await world.admin.createTopics({
    name: '__skarab_rebalancer',
    assignment: [[2]],
    configs: { 'cleanup.policy': 'compact' },
  });
  await world.cluster.stop(2);
  await using service = await RebalancerServer.start({ kafka: world.kafka, port: 0, settings: QUICK });
  const post = async (query: string) =>
    (await fetch(`${service.url}/kafkacruisecontrol/remove_broker?brokerid=2${query}`, { method: 'POST' })).text();
  const text = await until(async () => /is dead/.test(await post('')) && post(''), 'broker 2 is known to be dead');
  assert.match(text, /^2 \(dead\) .* 7 → 0 /m);
  assert.match(await post('&dryrun=false'), /The topic __skarab_rebalancer is offline/);
  const id = (await fetch(`${service.url}/kafkacruisecontrol/proposals`)).headers.get('user-task-id');
  assert.equal((await fetch(`${service.url}/kafkacruisecontrol/user_tasks?user_task_ids=${id}`)).status, 200);
});

test("takes each partition's rates from Skarab's brokers", async () => {
  await using world = await unevenCluster();
  await using rebalancer = new Rebalancer({ kafka: world.kafka, settings: { firstSampleMs: 1 } });
  await using producer = world.kafka.producer();
  await rebalancer.sample();
  await producer.send({ topic: 'orders', partition: 3, value: 'x'.repeat(5000) });
  const { load, brokers } = await rebalancer.propose({ operation: { kind: 'rebalance' } });
  const rates = rebalancer.latest!.topics[0]!.partitions.map((partition) => partition.rates);
  assert.deepEqual(rates.map(Boolean), [false, false, false, true, false, false]);
  const bytesPerRecord = rates[3]!.bytesIn / rates[3]!.records;
  assert.ok(bytesPerRecord > 5000 && bytesPerRecord < 5100);
  assert.deepEqual([load, brokers.map(({ before }) => before.leaderBytesIn > 0)], ['measured', [true, false, false]]);
});

test('the service reports a dead broker as a metric and by webhook, and heals it if that is allowed', async (t) => {
  const events: { event: string; id: string }[] = [];
  let requests = 0;
  const webhook = createServer(async (request, response) => {
    const event = (await json(request)) as (typeof events)[number];
    if (requests++ > 0) events.push(event);
    response.writeHead(requests === 1 ? 503 : 204).end();
  }).listen(0, '127.0.0.1');
  await once(webhook, 'listening');
  t.after(() => webhook.close());
  await using world = await unevenCluster();
  await world.cluster.stop(2);
  const webhookUrl = `http://127.0.0.1:${(webhook.address() as AddressInfo).port}/`;
  const settings = { ...QUICK, samplingMs: 50, alertMs: 0, deadHealingMs: 0, healsGoals: false };
  const ofBroker = () => events.filter(({ id }) => id === 'dead-broker/2').map(({ event }) => event);

  await using watching = await RebalancerServer.start({
    kafka: world.kafka,
    port: 0,
    settings: { ...settings, webhookUrl },
  });
  await until(() => ofBroker().length > 0, 'the webhook has been retried');
  assert.match(
    await (await fetch(`${watching.url}/metrics`)).text(),
    /^skarab_rebalancer_anomalies\{kind="dead-broker"\} 1$/m,
  );
  assert.equal(world.replicasOn(2), 6);
  await watching.close();

  events.length = 0;
  await using _healing = await RebalancerServer.start({
    kafka: world.kafka,
    port: 0,
    settings: { ...settings, webhookUrl, heals: true },
  });
  await until(() => ofBroker().includes('ended'), 'the anomaly has ended');
  assert.deepEqual(ofBroker().slice(-3), ['found', 'healing', 'ended']);
  await until(() => world.replicasOn(2) === 0, 'broker 2 is empty');
});
