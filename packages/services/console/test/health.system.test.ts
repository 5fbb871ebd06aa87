/** The overview against real brokers: it names each cause, and whatever it cannot measure is not healthy. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '@skarab/base';
import type { Kafka } from '@skarab/client';
import { startBroker, startCluster } from '@skarab/testing';
import { eventually, until } from '../../../../tests/harness/eventually.ts';
import { seeds } from '../../../../tests/harness/seeds.ts';
import type { Brokers } from '../src/api/cluster.ts';
import type { Page } from '../src/api/common.ts';
import type { GroupDetails, ResetPreview } from '../src/api/groups.ts';
import type { Activity, CheckName, CheckResult } from '../src/api/health.ts';
import type { TopicDetails, TopicRow } from '../src/api/topics.ts';
import { type Check, judgeCluster } from '../src/core/health/verdict.ts';
import { startConsole, Visitor } from './visitor.ts';

const CHECKS: readonly CheckName[] = [
  'brokers',
  'quorum',
  'partitions',
  'disks',
  'groups',
  'transactions',
  'visibility',
];
const HOUR_MS = 3_600_000;
/** A sample that begins before a dead broker is fenced waits for it until the timeout, so that must be short. */
const DEFAULT_TIMEOUT = { 'client.default.api.timeout.ms': '10000' };

/** Runs the checks as the page does. */
function runChecks(visitor: Visitor, names = CHECKS): Promise<Check[]> {
  return Promise.all(
    names.map(async (name) => {
      const response = await visitor.send('GET', `health/${name}`);
      const [{ ok, status }, body] = [response, await response.json()];
      assert.notEqual(status, 500, name);
      return {
        name,
        ageMs: 0,
        ...(ok ? { result: body as CheckResult } : { failure: { ...(body as Error), status } }),
      };
    }),
  );
}

/** Waits until the overview matches. It has a line for each cause, and an indented one for each effect. */
function untilOverview(visitor: Visitor, expected: RegExp, names?: CheckName[]): Promise<void> {
  return eventually(async () => {
    const { headline, causes } = judgeCluster(await runChecks(visitor, names));
    const lines = causes.flatMap(({ severity, text, effects }) => [
      `${severity}: ${text}`,
      ...effects.map((effect) => `  ${effect.severity}: ${effect.text}`),
    ]);
    assert.match([headline, ...lines].join('\n'), expected);
  });
}

async function writeOld(kafka: Kafka, topic: string, partition: number, count: number): Promise<void> {
  await using producer = kafka.producer();
  const timestamp = Date.now() - HOUR_MS;
  await Promise.all(
    Array.from({ length: count }, (_, n) => producer.send({ topic, partition, value: 'x', timestamp: timestamp + n })),
  );
}

/** Joins a group, and commits nothing. */
async function joinIdly(kafka: Kafka, groupId: string, topics: string, groupProtocol: 'classic' | 'consumer') {
  const consumer = kafka.consumer({
    groupId,
    topics,
    groupProtocol,
    autoCommit: false,
    sessionTimeoutMs: groupProtocol === 'classic' ? 300_000 : undefined,
  });
  void consumer.forEach(() => {}).catch(() => {});
  await until(() => consumer.assignment.length > 0);
  return consumer;
}

test('a dead broker is one critical problem, with rejected writes first among its effects, until it is back', async () => {
  await using cluster = await startCluster({ brokers: 3 });
  await using admin = (await cluster.client()).admin();
  const configs = { 'min.insync.replicas': 2 };
  await admin.createTopics([
    ...Array.from({ length: 10 }, (_, n) => ({ name: `logs-${n}`, assignment: [[1, 2, 3]], configs })),
    { name: 'payments', assignment: [[1, 3]], configs },
    { name: 'single', assignment: [[3]] },
  ]);
  await using server = await startConsole(cluster.bootstrapServers, DEFAULT_TIMEOUT);
  const visitor = new Visitor(server);
  await untilOverview(visitor, /^The cluster is healthy$/);

  await cluster.stop(3);
  const lines = [
    '1 problem needs attention',
    'critical: Broker 3 at .* is down.',
    '  critical: The topic payments rejects writes with acks=all in 1 partition, below its min.insync.replicas of 2.',
    '  critical: The topic single has 1 partition without a leader.*',
    '  warning: 10 topics are under-replicated: logs-0, logs-1, logs-2 and 7 more',
    '  unknown: .* disk usage of broker 3: it is down',
    '  unknown: .* transaction state of topic single: single-0 has no leader',
  ];
  await untilOverview(visitor, new RegExp(`^${lines.join('\n')}$`));
  await visitor.until<Page<TopicRow>>('topics?search=pay', ({ rows }) => assert.equal(rows[0]!.underMinIsrCount, 1));
  await visitor.until<Activity>('activity', ({ throughput }) => assert.equal(throughput.unknownCount, 1));

  await cluster.start(3);
  await untilOverview(visitor, /^The cluster is healthy$/);
});

test('a broker that does not respond is not counted as up, although it has not been fenced', async () => {
  await using broker = await startBroker();
  broker.faults.dropConnection('DescribeConfigs', { clientId: 'console', times: Number.POSITIVE_INFINITY });
  const timeouts = { 'client.default.api.timeout.ms': '2000', 'client.request.timeout.ms': '2000' };
  await using server = await startConsole(broker.bootstrapServers, timeouts);
  await new Visitor(server).until<CheckResult>('health/brokers', ({ scope, problems }) =>
    assert.match(`${scope}: ${problems[0]?.text}`, /^0 of 1 up: Broker \d+ at .* does not respond/),
  );
  await new Visitor(server).until<Brokers>('brokers', ({ brokers }) => assert.ok(brokers[0]!.isSilent));
});

test('an offset that a leader does not report has that broker as its cause', async () => {
  await using broker = await startBroker({ topics: ['orders'] });
  await using admin = (await broker.client()).admin();
  await admin.alterGroupOffsets('billing', { topic: 'orders', partition: 0, offset: 0 });
  const { leader } = (await admin.describeTopics('orders')).partitions[0]!;
  broker.faults.fail('ListOffsets', 'UNKNOWN_SERVER_ERROR', Number.POSITIVE_INFINITY);
  await using server = await startConsole(broker.bootstrapServers);
  for (const check of ['transactions', 'groups'])
    await new Visitor(server).until<CheckResult>(`health/${check}`, ({ problems }) =>
      assert.deepEqual(new Set(problems.map(({ causes }) => String(causes))), new Set([`broker:${leader}`])),
    );
});

test('without READ permission, a lag has its age, and a group that does not move is stuck at its record', async () => {
  await using broker = await startBroker({ topics: ['orders'] });
  const kafka = await broker.client();
  await using admin = kafka.admin();
  await writeOld(kafka, 'orders', 0, 100);
  await admin.alterGroupOffsets('billing', { topic: 'orders', partition: 0, offset: 7 });
  await using consumer = await joinIdly(kafka, 'billing', 'orders', 'consumer');
  broker.faults.fail('Fetch', 'TOPIC_AUTHORIZATION_FAILED', { clientId: 'console', times: Number.POSITIVE_INFINITY });

  await using server = await startConsole(broker.bootstrapServers, { 'lag.warning.ms': '1000' });
  const visitor = new Visitor(server);
  const stuck =
    /\ncritical: The group billing is stuck at offset 7 of orders-0.* is (5\d|6\d) minutes behind, by about 93 records.$/;
  await untilOverview(visitor, stuck);
  await visitor.until<GroupDetails>('groups/billing', ({ progress, recordsPerSecond, lagHistory, offsets }) =>
    assert.deepEqual(
      [progress, recordsPerSecond, lagHistory.at(-1)![1], offsets[0]!.stuckMs! > 0],
      ['stuck', 0, 93, true],
    ),
  );

  await consumer.commit([{ topic: 'orders', partition: 0, offset: 100 }]);
  await untilOverview(visitor, /^The cluster is healthy$/);
  await visitor.until<GroupDetails>('groups/billing', ({ recordsPerSecond }) => assert.ok(recordsPerSecond! > 0));
});

test('a partition in which its consumer has never committed counts from its start', async () => {
  await using broker = await startBroker({ topics: [{ topic: 'orders', partitions: 2 }] });
  const kafka = await broker.client();
  await using admin = kafka.admin();
  for (const partition of [0, 1]) await writeOld(kafka, 'orders', partition, 1000);
  await admin.alterGroupOffsets('billing', { topic: 'orders', partition: 0, offset: 1000 });
  await using _consumer = await joinIdly(kafka, 'billing', 'orders', 'classic');

  await using server = await startConsole(broker.bootstrapServers);
  const visitor = new Visitor(server);
  await untilOverview(
    visitor,
    /\nwarning: The group billing has never committed in orders-1, where about 1,000 records/,
  );
  assert.equal((await visitor.get<GroupDetails>('groups/billing')).lag, 1000);
});

test('a group whose unread records were deleted has missed them, until it commits', async () => {
  await using broker = await startBroker({ topics: ['orders'] });
  const kafka = await broker.client();
  await using admin = kafka.admin();
  await writeOld(kafka, 'orders', 0, 43);
  await admin.alterGroupOffsets('billing', { topic: 'orders', partition: 0, offset: 3 });
  await using consumer = await joinIdly(kafka, 'billing', 'orders', 'consumer');
  await using server = await startConsole(broker.bootstrapServers, { 'lag.warning.ms': '1' });
  const visitor = new Visitor(server);

  await admin.deleteRecords({ topic: 'orders', partition: 0, before: 41 });
  await untilOverview(
    visitor,
    /stuck at offset 3 .* about 2 records.\nwarning: .* missed about 38 records of orders-0/,
  );
  assert.doesNotMatch(await visitor.outcome('GET', 'health/groups'), /"at":/);
  await admin.deleteRecords({ topic: 'orders', partition: 0, before: 43 });
  await untilOverview(visitor, /^1 problem.*\nwarning: The group billing has missed about 40 records.*$/);
  await visitor.until<GroupDetails>('groups/billing', ({ lag, lostCount }) =>
    assert.deepEqual([lag, lostCount], [0, 40]),
  );
  await consumer.commit([{ topic: 'orders', partition: 0, offset: 43 }]);
  await untilOverview(visitor, /^The cluster is healthy$/);
});

test('a member that has come and gone shows that a group is not abandoned', async () => {
  await using broker = await startBroker({ topics: ['orders'] });
  const kafka = await broker.client();
  await using admin = kafka.admin();
  await writeOld(kafka, 'orders', 0, 10);
  await admin.alterGroupOffsets('billing', { topic: 'orders', partition: 0, offset: 3 });
  const crash = async () => (await joinIdly(kafka, 'billing', 'orders', 'consumer')).close();
  await crash();

  await using server = await startConsole(broker.bootstrapServers, { 'offsets.sample.interval.ms': '600000' });
  const visitor = new Visitor(server);
  await untilOverview(visitor, /\nnotice: The group billing has no members/, ['groups']);
  await eventually(async () => {
    await crash();
    assert.match(await visitor.outcome('GET', 'health/groups'), /billing has lost all its members/);
  });
});

test('a share group that starts at the end has no lag in older records', async () => {
  const config = { 'group.share.heartbeat.interval.ms': 500, 'group.share.min.heartbeat.interval.ms': 500 };
  await using broker = await startBroker({ topics: ['jobs'], config });
  const kafka = await broker.client();
  await writeOld(kafka, 'jobs', 0, 8);
  broker.faults.fail('ShareFetch', 'NOT_LEADER_OR_FOLLOWER', Number.POSITIVE_INFINITY);
  await using consumer = kafka.shareConsumer({ groupId: 'workers', topics: 'jobs' });
  void consumer.forEach(() => {}).catch(() => {});

  await using server = await startConsole(broker.bootstrapServers, { 'lag.warning.ms': '1' });
  const visitor = new Visitor(server);
  await visitor.until<Activity>('activity', ({ slowestGroups }) => assert.equal(slowestGroups[0]?.lag, 0));
  await untilOverview(visitor, /^The cluster is healthy$/);
  await writeOld(kafka, 'jobs', 0, 3);
  await untilOverview(visitor, /critical: The group workers is stuck at offset 8 .* about 3 records/);
});

test('a partition without a leader makes the lag of a share group unknown, and a reset leaves it out', async () => {
  await using cluster = await startCluster({ brokers: 3 });
  await using admin = (await cluster.client()).admin();
  await admin.createTopics({ name: 'jobs', assignment: [[1], [3]] });
  const offsets = [0, 1].map((partition) => ({ topic: 'jobs', partition, offset: 0 }));
  await eventually(() => admin.alterShareGroupOffsets('workers', offsets));
  await eventually(() => admin.alterGroupOffsets('billing', offsets));
  await cluster.stop(3);

  await using server = await startConsole(cluster.brokers[0]!, DEFAULT_TIMEOUT);
  const visitor = new Visitor(server);
  await untilOverview(visitor, /unknown: .* lag of group workers: .*jobs-1/, ['groups']);
  await visitor.until<ResetPreview>('groups/billing/reset-preview?to=latest', ({ rows, offline }) =>
    assert.deepEqual([rows.map(({ partition }) => partition), offline], [[0], ['jobs-1']]),
  );
});

test('a topic says that it may have more readers if the offsets of a group are forbidden', async () => {
  await using broker = await startBroker({ topics: ['jobs'] });
  await using admin = (await broker.client()).admin();
  await admin.alterGroupOffsets('billing', { topic: 'jobs', partition: 0, offset: 0 });
  broker.faults.fail('OffsetFetch', 'GROUP_AUTHORIZATION_FAILED', Number.POSITIVE_INFINITY);
  await using server = await startConsole(broker.bootstrapServers);
  const { warning } = await new Visitor(server).get<Page<unknown>>('groups?topic=jobs');
  assert.match(warning!, /hide the offsets of 1 group/);
});

test('an open transaction is a problem if it is old or no coordinator knows it, and explains a group that waits', async () => {
  await using broker = await startBroker({ topics: ['orders'] });
  const kafka = await broker.client();
  await using admin = kafka.admin();
  await using producer = kafka.producer({ transactionalId: 'replay', transactionTimeoutMs: 600_000 });
  const transaction = await producer.beginTransaction();
  for (const value of 'ab') await transaction.send({ topic: 'orders', value, timestamp: Date.now() - HOUR_MS });
  await admin.alterGroupOffsets('billing', { topic: 'orders', partition: 0, offset: 0 });

  await using patient = await startConsole(broker.bootstrapServers, { 'lag.warning.ms': '600000' });
  await using strict = await startConsole(broker.bootstrapServers, { 'lag.warning.ms': '1' });
  assert.deepEqual(await new Visitor(patient).get('health/transactions'), {
    scope: 'Open in 1 partition',
    problems: [],
  });
  await untilOverview(
    new Visitor(strict),
    /^1 problem.*\nwarning: The transaction of replay in orders-0 has been open.*\n {2}notice: The group billing/,
  );
  broker.faults.fail('DescribeTransactions', 'TRANSACTIONAL_ID_NOT_FOUND', Number.POSITIVE_INFINITY);
  await untilOverview(new Visitor(patient), /^1 problem.*\ncritical: A transaction in orders-0 has been silent/);
  await transaction.abort();
});

test('a group is not stuck before aborted records, or in a topic from which it has unsubscribed', async () => {
  await using broker = await startBroker({ topics: ['orders', 'former'] });
  const kafka = await broker.client();
  await using admin = kafka.admin();
  await using producer = kafka.producer({ transactionalId: 'shop' });
  const transaction = await producer.beginTransaction();
  await transaction.send({ topic: 'orders', value: 'x', timestamp: Date.now() - HOUR_MS });
  await transaction.abort();
  await writeOld(kafka, 'former', 0, 10);
  await admin.alterGroupOffsets(
    'billing',
    ['orders', 'former'].map((topic) => ({ topic, partition: 0, offset: 0 })),
  );
  await using _consumer = await joinIdly(kafka, 'billing', 'orders', 'consumer');

  await using server = await startConsole(broker.bootstrapServers, { 'lag.warning.ms': '1' });
  await untilOverview(
    new Visitor(server),
    /^Nothing is urgent\nnotice: The group billing has unread records in former, .*$/,
  );
});

test('a service that is down is a problem', async () => {
  await using broker = await startBroker();
  const nowhere = { 'connect.url': 'http://127.0.0.1:1', 'schema.registry.url': 'http://127.0.0.1:1' };
  await using server = await startConsole(broker.bootstrapServers, nowhere);
  const expected = /^2 problems.*\ncritical: Kafka Connect is not available.*\ncritical: The schema registry is not/;
  await untilOverview(new Visitor(server), expected, ['connectors', 'registry']);
});

/** The requests of the checks, each with the error for a missing permission. */
const REQUESTS = {
  ConsumerGroupDescribe: 'GROUP_AUTHORIZATION_FAILED',
  DescribeCluster: 'CLUSTER_AUTHORIZATION_FAILED',
  DescribeConfigs: 'TOPIC_AUTHORIZATION_FAILED',
  DescribeGroups: 'GROUP_AUTHORIZATION_FAILED',
  DescribeLogDirs: 'CLUSTER_AUTHORIZATION_FAILED',
  DescribeProducers: 'TOPIC_AUTHORIZATION_FAILED',
  DescribeShareGroupOffsets: 'GROUP_AUTHORIZATION_FAILED',
  DescribeTransactions: 'TRANSACTIONAL_ID_AUTHORIZATION_FAILED',
  Fetch: 'TOPIC_AUTHORIZATION_FAILED',
  FindCoordinator: 'GROUP_AUTHORIZATION_FAILED',
  ListGroups: 'CLUSTER_AUTHORIZATION_FAILED',
  ListOffsets: 'TOPIC_AUTHORIZATION_FAILED',
  ListPartitionReassignments: 'CLUSTER_AUTHORIZATION_FAILED',
  ListTransactions: 'CLUSTER_AUTHORIZATION_FAILED',
  // The response for all topics has no place for an error.
  Metadata: undefined,
  OffsetFetch: 'GROUP_AUTHORIZATION_FAILED',
} as const;

/** What each check must name, as broken or as unknown, unless it fails as a whole. */
const BROKEN: Partial<Record<CheckName, readonly RegExp[]>> = {
  brokers: [/Broker 2/],
  partitions: [/payments rejects writes|cannot tell the \S+ of topic payments/],
  groups: [/group late/, /group last-record/, /group uncommitted/, /group shared/],
  transactions: [/ledger/],
};

test('whichever requests fail, are forbidden or are slow, nothing that is broken goes unmentioned', async () => {
  const single = ['offsets.topic', 'transaction.state.log', 'share.coordinator.state.topic'].map((name) => [
    `${name}.replication.factor`,
    1,
  ]);
  const config = {
    ...Object.fromEntries(single),
    'transaction.state.log.min.isr': 1,
    'share.coordinator.state.topic.min.isr': 1,
  };
  await using cluster = await startCluster({ brokers: 2, config });
  const kafka = await cluster.client();
  await using admin = kafka.admin();
  await admin.createTopics([
    { name: 'payments', assignment: [[1, 2]], configs: { 'min.insync.replicas': 2 } },
    ...['orders', 'ledger'].map((name) => ({ name, assignment: [[1]] })),
  ]);
  await cluster.stop(2);

  await writeOld(kafka, 'orders', 0, 10);
  await admin.alterGroupOffsets('late', { topic: 'orders', partition: 0, offset: 3 });
  await admin.alterGroupOffsets('last-record', { topic: 'orders', partition: 0, offset: 9 });
  await admin.alterShareGroupOffsets('shared', { topic: 'orders', partition: 0, offset: 5 });
  await using _consumer = await joinIdly(kafka, 'uncommitted', 'orders', 'classic');
  await using producer = kafka.producer({ transactionalId: 'slow', transactionTimeoutMs: 900_000 });
  const transaction = await producer.beginTransaction();
  await transaction.send({ topic: 'ledger', value: 'x', timestamp: Date.now() - HOUR_MS });

  // Each round has a console of its own, whose client ID selects its faults.
  const playRound = async (clientId: string, faults: readonly (readonly [keyof typeof REQUESTS, number, number])[]) => {
    for (const [api, kind, spared] of faults) {
      let count = 0;
      const options = { clientId, times: Number.POSITIVE_INFINITY, when: () => ++count > spared };
      if (kind === 0) cluster.faults.delay(api, 2000, options);
      else if (kind === 1 || REQUESTS[api] === undefined) cluster.faults.dropConnection(api, options);
      else cluster.faults.fail(api, kind === 2 ? REQUESTS[api] : 'UNKNOWN_SERVER_ERROR', options);
    }
    const timeouts = faults.length > 0 && {
      'client.default.api.timeout.ms': '1000',
      'client.request.timeout.ms': '1000',
    };
    await using server = await startConsole(cluster.brokers[0]!, {
      'client.client.id': clientId,
      'lag.warning.ms': '1',
      ...timeouts,
    });
    const checks = await runChecks(new Visitor(server), Object.keys(BROKEN) as CheckName[]);
    for (const { name, result } of checks)
      for (const pattern of result === undefined ? [] : BROKEN[name]!)
        assert.match(
          JSON.stringify(result),
          pattern,
          `${name} misses ${pattern} with ${faults.join(' ')}: ${JSON.stringify(result)}`,
        );
    return checks;
  };

  const apis = Object.keys(REQUESTS) as (keyof typeof REQUESTS)[];
  await eventually(async () =>
    assert.doesNotMatch(JSON.stringify(await playRound('plain', [])), /"failure"|"unknown"/),
  );
  for (const api of apis.filter((one) => REQUESTS[one] !== undefined)) await playRound(api, [[api, 2, 0]]);
  for (const batch of Map.groupBy(seeds(24), (_, index) => Math.floor(index / 8)).values())
    await Promise.all(
      batch.map((seed) => {
        const random = seededRandom(seed);
        const faults = apis
          .filter(() => random.int(5) === 0)
          .map((api) => [api, random.int(4), random.int(3)] as const);
        return playRound(`seed-${seed}`, faults);
      }),
    );
  await transaction.abort();
});

test('a group without members is not simply up to date if it has no offset in a partition with records', async () => {
  await using broker = await startBroker({ topics: [{ topic: 'orders', partitions: 4 }] });
  const kafka = await broker.client();
  await using admin = kafka.admin();
  for (const partition of [0, 1, 2]) await writeOld(kafka, 'orders', partition, 50);
  await admin.deleteRecords([10, 50].map((before, index) => ({ topic: 'orders', partition: index + 1, before })));
  await admin.alterGroupOffsets('flink', { topic: 'orders', partition: 0, offset: 50 });
  await using server = await startConsole(broker.bootstrapServers);
  const visitor = new Visitor(server);

  await untilOverview(visitor, /\nnotice: The group flink has no offset in orders-1, .* about 40 records/, ['groups']);
  const { untrackedCount, offsets } = await visitor.get<GroupDetails>('groups/flink');
  assert.deepEqual([untrackedCount, offsets.map(({ lag }) => lag)], [1, [0, 40]]);
  await admin.alterGroupOffsets('flink', { topic: 'orders', partition: 1, offset: 50 });
  await untilOverview(visitor, /^The cluster is healthy$/, ['groups']);
});

test('an offset beyond the end asks for a reset, counts from the end in its preview, and is no lag of 0', async () => {
  await using broker = await startBroker({ topics: ['orders'] });
  const kafka = await broker.client();
  await using admin = kafka.admin();
  await writeOld(kafka, 'orders', 0, 10);
  await admin.alterGroupOffsets('ahead', { topic: 'orders', partition: 0, offset: 500 });
  await using server = await startConsole(broker.bootstrapServers, { 'read.only': 'false' });
  const visitor = new Visitor(server);

  await visitor.until<CheckResult>('health/groups', ({ problems }) => assert.match(problems[0]!.nextStep, /reset/));
  const { lag } = await visitor.get<Activity>('activity');
  assert.deepEqual([lag.now, lag.history.at(-1)![1], lag.unknownCount], [undefined, null, 1]);
  const { rows } = await visitor.get<ResetPreview>('groups/ahead/reset-preview?to=earliest');
  assert.deepEqual(
    rows.map(({ from, clampedFrom, to }) => [from, clampedFrom, to]),
    [[500, 10, 0]],
  );
  await visitor.call('PUT', 'groups/ahead/offsets', { rows });
});

test('a replica that a reassignment is adding does not make its topic under-replicated', async () => {
  await using cluster = await startCluster({ brokers: 3 });
  await using admin = (await cluster.client()).admin();
  await admin.createTopics([
    { name: 'moving', assignment: [[1]] },
    { name: 'lacking', assignment: [[1, 3]] },
  ]);
  await cluster.stop(3);
  await admin.alterPartitionReassignments({ topic: 'moving', partition: 0, replicas: [3] });
  await using server = await startConsole(cluster.bootstrapServers, DEFAULT_TIMEOUT);
  const visitor = new Visitor(server);
  await visitor.until<TopicDetails>('topics/moving', ({ underReplicatedCount, partitions }) =>
    assert.deepEqual([underReplicatedCount, partitions.map((one) => one.addingReplicas)], [0, [[3]]]),
  );
  await visitor.until<Page<TopicRow>>('topics', ({ rows }) =>
    assert.deepEqual(
      rows.map((row) => row.underReplicatedCount),
      [1, 0],
    ),
  );
  await untilOverview(visitor, /notice: The topic moving is being reassigned in 1 partition/, ['partitions']);
});

test('a running group whose topic is gone is a problem', async () => {
  await using broker = await startBroker({ topics: ['gone'], config: { 'auto.create.topics.enable': false } });
  const kafka = await broker.client();
  await using admin = kafka.admin();
  await using _consumer = await joinIdly(kafka, 'orphan', 'gone', 'consumer');
  await using server = await startConsole(broker.bootstrapServers);
  await untilOverview(new Visitor(server), /^The cluster is healthy$/, ['groups']);
  await admin.deleteTopics('gone');
  await untilOverview(new Visitor(server), /warning: The group orphan has members, but none/, ['groups']);
});
