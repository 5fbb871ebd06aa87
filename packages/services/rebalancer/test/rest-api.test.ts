/** The requests are those of Strimzi's operators, and the assertions are what they read from the responses. */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { silentLogger, systemClock } from '@skarab/base';
import { startService } from '@skarab/service/start';
import { until } from '../../../../tests/harness/eventually.ts';
import { rebalancerService } from '../src/definition.ts';
import { RebalancerServer } from '../src/index.ts';
import { QUICK, unevenCluster } from './test-cluster.ts';

/** Repeats a request with its task's ID until the response is final. */
async function call({ url }: { url: string }, request: string, init: RequestInit = {}) {
  const [method, path] = request.split(' ') as [string, string];
  for (let headers = init.headers as Record<string, string> | undefined, polls = 0; ; polls++) {
    const response = await fetch(`${url}/kafkacruisecontrol/${path}`, { ...init, method, headers: { ...headers } });
    const [text, id] = [await response.text(), response.headers.get('user-task-id')!];
    const body = response.headers.get('content-type') === 'application/json' ? JSON.parse(text) : text;
    if (response.status !== 202) return { status: response.status, body, id, polls };
    assert.ok(body.progress);
    headers = { ...headers, 'user-task-id': id };
  }
}

const taskOf = async (service: { url: string }, id: string) =>
  (await call(service, `GET user_tasks?json=true&fetch_completed_task=true&user_task_ids=${id}`)).body.userTasks[0];

const ended = (service: { url: string }, id: string) =>
  until(async () => {
    const task = await taskOf(service, id);
    return task.Status.startsWith('Completed') && task;
  }, 'the task has ended');

test("serves Strimzi's way from a proposal to its execution, and knows the task after a restart", async () => {
  await using world = await unevenCluster();
  const { kafka, replicasOn, states } = world;
  await using service = await RebalancerServer.start({
    kafka,
    port: 0,
    settings: { ...QUICK, maxBlockMs: 20, firstSampleMs: 500 },
  });
  const goals = 'com.linkedin.kafka.cruisecontrol.analyzer.goals.ReplicaDistributionGoal';
  const query = `json=true&verbose=true&skip_hard_goal_check=false&goals=${goals}&concurrent_leader_movements=9`;

  const { body } = await call(service, `POST rebalance?${query}&dryrun=true&rebalance_disk=false`);
  assert.equal(body.summary.numReplicaMovements, 4);
  assert.deepEqual(body.goalSummary.at(-1).status, 'FIXED');
  assert.ok(body.summary.onDemandBalancednessScoreBefore < body.summary.onDemandBalancednessScoreAfter);
  assert.deepEqual(body.proposals[0].oldReplicas, [1, 2]);

  const replicas = (load: { brokers: { Broker: number; Replicas: number }[] }) =>
    load.brokers.map((one) => `${one.Broker}:${one.Replicas}`).join();
  assert.deepEqual(
    [replicas(body.loadBeforeOptimization), replicas(body.loadAfterOptimization)],
    ['1:6,2:6,3:0', '1:4,2:4,3:4'],
  );

  for (const key of [
    'Leaders',
    'CpuPct',
    'DiskPct',
    'DiskMB',
    'NwOutRate',
    'LeaderNwInRate',
    'FollowerNwInRate',
    'PnwOutRate',
  ])
    assert.equal(typeof body.loadAfterOptimization.brokers[0][key], 'number', key);

  assert.equal(replicasOn(3), 0);

  const { id } = await call(service, `POST add_broker?${query}&dryrun=false&brokerid=3`);
  assert.equal((await ended(service, id)).Status, 'Completed');
  assert.equal(replicasOn(3), 4);
  await service.close();
  await using next = await RebalancerServer.start({ kafka, port: 0, settings: QUICK });
  assert.equal(JSON.parse((await taskOf(next, id)).originalResponse).summary.numReplicaMovements, 4);

  const factors = JSON.stringify({ replication_factor: { topic_by_replication_factor: { 3: 'orders|other' } } });
  const change = await call(next, 'POST topic_configuration?skip_rack_awareness_check=true&dryrun=false&json=true', {
    body: factors,
  });
  assert.equal((await ended(next, change.id)).Status, 'Completed');
  assert.ok(states().every((state) => state.replicas.length === 3));
  await ended(
    next,
    (await call(next, 'POST demote_broker?brokerid=1&dryRun=False&exclude_follower_demotion=false&json=true')).id,
  );
  assert.ok(states().every((state) => state.leader !== 1 && state.replicas.at(-1) === 1));
  await ended(next, (await call(next, 'POST undo?dryrun=false&json=true')).id);
  assert.ok(states().some((state) => state.leader === 1));
  const repeated = await call(next, 'POST undo?dryrun=false&json=true', { headers: { 'user-task-id': 'forgotten' } });
  assert.match(repeated.body.errorMessage, /has no such task/);
});

test('executes a reviewed proposal unless it is stale, changes its throttle, and remembers the removed broker', async () => {
  await using world = await unevenCluster({ bytes: 100_000 });
  await using service = await RebalancerServer.start({ kafka: world.kafka, port: 0, settings: QUICK });
  const review = async (request: string) =>
    `${request}&dryrun=false&proposal_id=${(await call(service, request)).body.proposalId}`;
  const rebalance = await review('POST rebalance?json=true');
  const { id } = await call(service, await review('POST remove_broker?json=true&brokerid=2&replication_throttle=2'));

  const state = async () => (await call(service, 'GET state?json=true')).body.ExecutorState;
  await until(async () => (await state()).latestExecution.throttle === 2, 'it runs with the reviewed throttle');
  await call(service, 'POST admin?concurrent_partition_movements_per_broker=3');
  assert.equal((await state()).maximumConcurrentPartitionMovementsPerBroker, 3);
  await call(service, 'POST admin?replication_throttle=100000000');
  assert.equal((await ended(service, id)).Status, 'Completed');

  assert.match((await call(service, rebalance)).body.errorMessage, /stale: broker 2 has been removed/);
  const onSecond = async (query: string) =>
    (await call(service, `GET proposals?json=true${query}`)).body.loadAfterOptimization.brokers[1].Replicas;
  assert.deepEqual([await onSecond(''), await onSecond('&exclude_recently_removed_brokers=false')], [0, 4]);
  await call(service, 'POST admin?drop_recently_removed_brokers=2');
  assert.equal(await onSecond(''), 4);
});

test('responds with 202 while it computes, and gives a repeated request the same task', async () => {
  await using world = await unevenCluster();
  const settings = { maxBlockMs: 1, maxActiveTasks: 1, firstSampleMs: 600_000 };
  await using service = await RebalancerServer.start({ kafka: world.kafka, port: 0, settings });
  const get = (query: string) => fetch(`${service.url}/kafkacruisecontrol/proposals?${query}`);
  const [first, second] = [await get('json=true'), await get('json=true')];
  assert.deepEqual([first.status, second.headers.get('user-task-id')], [202, first.headers.get('user-task-id')]);
  assert.equal((await taskOf(service, first.headers.get('user-task-id')!)).Status, 'Active');
  assert.match(await (await get('verbose=true')).text(), /There are already 1 active user tasks/);
  const executing = await fetch(`${service.url}/kafkacruisecontrol/rebalance?dryrun=false`, { method: 'POST' });
  assert.equal(executing.status, 202);
  assert.equal((await fetch(`${service.url}/readyz`)).status, 503);
});

test('shows the progress of an execution, refuses a second one until a stop, and reports a stopped one as no success', async () => {
  await using world = await unevenCluster({ bytes: 200_000 });
  await using service = await RebalancerServer.start({ kafka: world.kafka, port: 0, settings: QUICK });
  const { id } = await call(
    service,
    'POST remove_broker?brokerid=2&dryrun=false&json=true&replication_throttle=100&reason=shrink',
  );

  const state = await until(async () => {
    const { ExecutorState } = (await call(service, 'GET state?verbose=false&json=true')).body;
    return ExecutorState.numInProgressPartitionMovements > 0 && ExecutorState;
  }, 'moves are in flight');
  assert.equal(state.state, 'INTER_BROKER_REPLICA_MOVEMENT_TASK_IN_PROGRESS');
  assert.match(state.triggeredTaskReason, /^shrink .*Date: \d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ/);
  assert.deepEqual([state.totalDataToMove, typeof state.finishedDataMovement], [1, 'number']);
  assert.equal((await taskOf(service, id)).Status, 'InExecution');
  assert.match(
    (await call(service, 'POST rebalance?dryrun=false&json=true')).body.errorMessage,
    /^Cannot start a new execution/,
  );
  assert.equal((await call(service, 'POST stop_proposal_execution?json=true')).status, 200);

  // Strimzi refreshes a rebalance in this way, without waiting for the stop.
  const [proposed, next] = await Promise.all([
    call(service, 'POST remove_broker?brokerid=2&json=true'),
    call(service, 'POST add_broker?brokerid=3&dryrun=false&json=true&excluded_topics=orders'),
  ]);
  assert.deepEqual([proposed.body.warnings, next.status], [[], 200]);

  const task = await ended(service, id);
  assert.equal(task.Status, 'CompletedWithError');
  assert.match(task.originalResponse, /has stopped/);
});

test('describes the cluster, and explains what is wrong with a request', async () => {
  await using world = await unevenCluster();
  await world.cluster.produce('orders', { partition: 4, value: 'x'.repeat(1000) });
  await using service = await RebalancerServer.start({ kafka: world.kafka, port: 0, settings: QUICK });
  await until(async () => (await fetch(`${service.url}/readyz`)).ok, 'it is ready');
  assert.match((await call(service, 'GET load')).body, /^1 +- +█+ 6 /m);

  const [first] = (await call(service, 'GET load?json=true&populate_disk_info=true')).body.brokers;
  assert.equal(Object.values<{ NumLeaderReplicas: number }>(first.DiskState)[0]!.NumLeaderReplicas, 6);
  const { records } = (await call(service, 'GET partition_load?json=true&entries=2&partition=3-5')).body;
  assert.deepEqual([records.length, records[0].partition, records[0].followers], [2, 4, [2]]);

  const { KafkaBrokerState, KafkaPartitionState } = (
    await call(service, 'GET kafka_cluster_state?json=true&verbose=true')
  ).body;
  assert.deepEqual(
    [KafkaBrokerState.ReplicaCountByBrokerId, KafkaPartitionState.other.length],
    [{ 1: 6, 2: 6, 3: 0 }, 6],
  );
  assert.match((await call(service, 'GET proposals')).body, /partitions would change/);
  assert.equal((await call(service, 'POST fix_offline_replicas?json=true')).body.summary.numReplicaMovements, 0);

  for (const request of [
    'GET load?capacity_only=true',
    'GET partition_load?max_load=false&avg_load=true',
    'POST demote_broker?brokerid=1&skip_urp_demotion=true&broker_concurrent_leader_movements=5',
  ])
    assert.equal((await call(service, request)).status, 200, request);

  const { AnomalyDetectorState: detector } = (await call(service, 'GET state?json=true')).body;
  assert.deepEqual(
    [
      detector.balancednessScore,
      detector.selfHealingEnabledRatio.BROKER_FAILURE,
      detector.metrics.numSelfHealingStarted,
    ],
    [100, 0, 0],
  );

  const { paths } = (await (await fetch(`${service.url}/openapi.json`)).json()) as { paths: object };
  assert.equal(Object.keys(paths).filter((path) => path.startsWith('/kafkacruisecontrol/')).length, 16);

  await world.cluster.createTopic({ topic: 'a'.repeat(60), replicationFactor: 1 });
  const mistakes: [string, number, RegExp][] = [
    ['POST add_broker?brokerid=9', 500, /IllegalArgumentException.*Broker 9 does not exist\./],
    ['POST remove_broker?brokerid=1,2', 500, /EvacuationGoal cannot be met/],
    ['POST remove_disks?brokerid_and_logdirs=1-/nowhere', 500, /Broker 1 has no disk \/nowhere/],
    ['POST rebalance?goals=RakAwareGoal', 500, /did you mean RackAwareGoal/],
    ['POST rebalance?excluded_topics=(a|a){1,99}b', 500, /takes too long/],
    ['POST rebalance?dry_run=false', 400, /did you mean dryrun/],
    ['POST rebalance?dryrun=no', 400, /true or false/],
    ['POST rebalance?kafka_assigner=true', 400, /must be false/],
    ['POST remove_broker', 400, /brokerid/],
  ];

  for (const [request, status, message] of mistakes) {
    const response = await call(service, request);
    assert.match(response.body.errorMessage, message);
    assert.equal(response.status, status, request);
  }

  assert.equal(
    (await call(service, 'POST rebalance?dryrun=false', { headers: { origin: 'https://evil.example' } })).status,
    415,
  );
  assert.equal(world.replicasOn(3), 0);
});

test('reports neither an idle executor nor a healthy cluster while it cannot read the cluster', async () => {
  await using world = await unevenCluster();
  world.cluster.faults.fail('DescribeCluster', 'CLUSTER_AUTHORIZATION_FAILED', Number.POSITIVE_INFINITY);
  world.cluster.faults.fail('ListPartitionReassignments', 'CLUSTER_AUTHORIZATION_FAILED', Number.POSITIVE_INFINITY);
  await world.admin.createTopics({ name: '__skarab_rebalancer', assignment: [[1]] });
  await using service = await RebalancerServer.start({ kafka: world.kafka, port: 0, settings: QUICK });
  const executor = await call(service, 'GET state?json=true&substates=executor');
  assert.equal(executor.status, 503);
  assert.match(executor.body.errorMessage, /unknown whether an execution .* needs Describe on the cluster/);

  const { body } = await call(service, 'GET state?json=true&substates=monitor,analyzer,anomaly_detector');
  assert.deepEqual(
    [
      body.MonitorState.monitoringCoveragePct,
      body.AnalyzerState.isProposalReady,
      body.AnomalyDetectorState.balancednessScore,
    ],
    [0, false, undefined],
  );
  assert.doesNotMatch(await (await fetch(`${service.url}/metrics`)).text(), /^skarab_rebalancer_anomalies/m);
});

test('requires authentication if the properties say so, and lets only admin.users change the cluster', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'skarab-rebalancer-'));
  t.after(() => rmSync(directory, { recursive: true }));
  writeFileSync(join(directory, 'users'), 'alice: secret\nbob: secret\n');
  await using world = await unevenCluster();

  await using service = await startService(
    { ...rebalancerService, load: () => import('../src/index.ts') },
    {
      file: new Map(
        Object.entries({ 'authentication.method': 'BASIC', 'authentication.users.file': join(directory, 'users') }),
      ),
      env: { REBALANCER_ADMIN_USERS: 'alice', REBALANCER_METRIC_FIRST_SAMPLE_MS: '0' },
      bootstrapServers: world.cluster.bootstrapServers,
      port: 0,
      clock: systemClock,
      logger: silentLogger,
    },
  );

  const statusFor = async (user: string, request: string) =>
    (await call(service, request, { headers: { authorization: `Basic ${btoa(`${user}:secret`)}` } })).status;
  assert.equal((await call(service, 'GET state')).status, 401);
  assert.equal(await statusFor('bob', 'POST rebalance?json=true'), 200);
  assert.equal(await statusFor('bob', 'POST rebalance?dryrun=false'), 403);
  assert.equal(await statusFor('bob', 'POST stop_proposal_execution'), 403);
  assert.equal(await statusFor('bob', 'POST admin?replication_throttle=1'), 403);
  assert.equal(await statusFor('alice', 'POST stop_proposal_execution'), 200);
});
