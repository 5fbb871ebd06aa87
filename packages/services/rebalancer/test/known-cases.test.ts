/** Small clusters after the pattern of Cruise Control's tests of its goals, and after its users' reports. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { finishNow } from '@skarab/base';
import { resolveSettings } from '@skarab/config/settings';
import { findAnomalies } from '../src/core/anomalies/find-anomalies.ts';
import { anomalySettings } from '../src/core/anomaly-settings.ts';
import type { ClusterSnapshot } from '../src/core/cluster/snapshot.ts';
import type { Proposal } from '../src/engine.ts';
import { afterMoves, inputsFor, proposeNow } from '../src/testing/random-cluster.ts';
import { smallCluster, times } from '../src/testing/small-cluster.ts';

const REBALANCE = { kind: 'rebalance' } as const;
const inRacks = (racks: string) => [...racks].map((rack) => ({ rack }));
/** `01 2` stands for a partition on the brokers 0 and 1, and one on broker 2. */
const partitions = (layout: string, topic = 't') =>
  layout.split(' ').map((ids) => ({ topic, replicas: [...ids].map(Number) }));
const changes = ({ moves }: Proposal) => moves.map(({ partition, to }) => `${partition}:${to.join('')}`).sort();
const find = (snapshot: ClusterSnapshot, settings = {}) =>
  finishNow(findAnomalies(inputsFor(snapshot, REBALANCE), resolveSettings(anomalySettings, settings)));
const withSilent = (snapshot: ClusterSnapshot, id: number): ClusterSnapshot => ({
  ...snapshot,
  brokers: snapshot.brokers.map((one) => (one.id === id ? { ...one, disks: [] } : { ...one, latencyMs: 1 })),
  topics: snapshot.topics.map((topic) => ({
    ...topic,
    partitions: topic.partitions.map((state) => ({ ...state, logs: state.logs.filter(({ broker }) => broker !== id) })),
  })),
});

test('gives every broker its minimum of leaders where that is possible, and with 0 an equal share', () => {
  const twice = (layout: string) => [...partitions(layout), ...partitions(layout, 'u')];
  const cases = [
    ['abb', partitions('01 02 12'), 1, 1],
    ['abb', partitions('02 01 02'), 1, 1],
    ['abbb', partitions('13 13 13 13 21 21 21 21 21 21 32 32 32 32 32 32'), 4, 4],
    ['abb', twice('01 01 01'), 1, 1],
    ['abb', twice('01 01 01 01'), 0, 1],
    ['abb', twice('01 01 01 01 01 01 01'), 0, 2],
  ] as const;
  const request = { operation: REBALANCE, goals: ['MinTopicLeadersPerBrokerGoal'], skipsHardGoals: true };

  for (const [racks, sketches, minTopicLeaders, least] of cases) {
    const cluster = smallCluster(inRacks(racks), sketches);
    // Cruise Control's tests use no rack goal.
    const { moves } = proposeNow(cluster, request, {
      minLeaderTopics: 't|u',
      minTopicLeaders,
      allowsLowerRackSpread: true,
    });
    for (const topic of afterMoves(cluster, moves).topics)
      for (const { id } of cluster.brokers)
        assert.ok(topic.partitions.filter(({ leader }) => leader === id).length >= least, `${racks} ${id}`);
  }

  assert.throws(() => proposeNow(smallCluster(inRacks('abb'), partitions('01')), request, { minLeaderTopics: 't' }), {
    code: 'IMPOSSIBLE',
  });
});

test('RackAwareGoal moves one replica if a rack is free, and none if the racks differ', () => {
  const propose = (racks: string, layout: string) =>
    proposeNow(smallCluster(inRacks(racks), partitions(layout)), { operation: REBALANCE, goals: ['RackAwareGoal'] });
  assert.match(changes(propose('aab', '01')).join(), /^0:(02|21|12)$/);
  assert.deepEqual(changes(propose('abb', '02')), []);
  assert.throws(() => propose('aab', '012'), { code: 'IMPOSSIBLE' });
});

test('evens out brokers and disks by swaps where every single move would overshoot', () => {
  const sketches = [51, 54, 57, 60, 63, 66, 69, 72].map((size, at) => ({
    replicas: [at >> 2],
    disk: (at >> 1) % 2,
    size,
  }));
  const cluster = smallCluster(times(2, { disks: [500, 500] }), sketches);
  const settings = { diskBalance: 1.01, diskMinGap: 0 };
  const ofBrokers = proposeNow(cluster, { operation: REBALANCE, goals: ['DiskUsageDistributionGoal'] }, settings);
  for (const { goals } of [ofBrokers, proposeNow(cluster, { kind: 'rebalance-disks' }, settings)]) {
    const { before, after } = goals.at(-1)!;
    assert.deepEqual([before.problems > 0, after.problems], [true, 0], goals.at(-1)!.name);
  }
});

test('replaces the replicas of a dead broker, and moves no others', () => {
  const brokers = [...inRacks('abcd'), { rack: 'e', isDead: true }];
  const cluster = smallCluster(brokers, [...partitions('01 02 03 14'), ...partitions('01 02 03 14', 'u')]);
  assert.equal(proposeNow(cluster, { kind: 'fix-offline-replicas' }).totals.replicaMoves, 2);
});

test("excludes topics by Java's regular expressions", () => {
  const cluster = smallCluster(times(2, {}), partitions('0 0 0 0', 'a.b'));
  for (const excludedTopics of ['\\Qa.b\\E', '(?i)A.*', '\\p{Lower}\\.b', '\\Aa.*'])
    assert.deepEqual(proposeNow(cluster, { operation: REBALANCE, excludedTopics }).moves, [], excludedTopics);
});

test('refuses to call a broker removed while it has replicas that cannot be moved now', () => {
  const remove = { kind: 'remove-brokers', brokers: [0] } as const;
  const moving = smallCluster(times(2, {}), [{ replicas: [1, 0], reassignment: { adding: [1], removing: [0] } }]);
  assert.throws(() => proposeNow(moving, remove), /broker 0 has 1 replica of partitions that are already being/);
  const empty = smallCluster(times(2, {}), partitions('1'));
  assert.deepEqual(proposeNow(empty, remove).moves, []);
  const hidden = { ...empty, brokers: empty.brokers.map((one) => ({ ...one, unknownReplicas: 3 })) };
  assert.throws(() => proposeNow(hidden, remove), /3 replicas of topics that are new, deleted, or hidden/);
});

test('refuses a request with parts that contradict each other', () => {
  const cluster = smallCluster(times(2, { disks: [100, 100] }), partitions('0 0'));
  const operation = { kind: 'remove-brokers', brokers: [0] } as const;
  assert.throws(() => proposeNow(cluster, { operation, excludedBrokers: [0] }), /Broker 0 is excluded/);
  assert.throws(
    () => proposeNow(cluster, { operation: { kind: 'rebalance-disks' }, goals: ['RackAwareGoal'] }),
    /cannot improve RackAwareGoal/,
  );
});

test('a demotion leaves out excluded topics, and on request followers and partitions that are out of sync', () => {
  const cluster = smallCluster(times(3, {}), [...partitions('01 102'), { replicas: [0, 1, 2], isr: [0, 1] }]);
  const demote = (options: object, excludedTopics = '') =>
    changes(proposeNow(cluster, { operation: { kind: 'demote-brokers', brokers: [0], ...options }, excludedTopics }));
  assert.deepEqual(demote({}), ['0:10', '1:120', '2:120']);
  assert.deepEqual(demote({ skipsFollowers: true }), ['0:10', '2:120']);
  assert.deepEqual(demote({ skipsUnderReplicated: true }), ['0:10', '1:120']);
  assert.deepEqual(demote({}, 't'), []);
});

test('a broker that is registered but does not respond counts as slow, and can be demoted', () => {
  const cluster = withSilent(smallCluster(times(2, {}), partitions('01 10')), 0);
  const [{ kind, fix }] = find(cluster) as [ReturnType<typeof find>[number]];
  assert.equal(kind, 'slow-broker');
  assert.deepEqual(changes(proposeNow(cluster, fix!)), ['0:10']);
});

test('only the goals of anomaly.detection.goals are anomalies, and healing pursues self.healing.goals', () => {
  const cluster = smallCluster(times(3, {}), partitions('0 0 0 0 0 0'));
  assert.deepEqual(find(cluster, { detectionGoals: ['DiskCapacityGoal'] }), []);
  const goals = ['LeaderReplicaDistributionGoal'];
  assert.deepEqual(
    find(cluster, { detectionGoals: ['a.b.ReplicaDistributionGoal'], healingGoals: goals }).map(({ subject, fix }) => [
      subject,
      fix?.goals,
    ]),
    [['ReplicaDistributionGoal', goals]],
  );
});

test("empties a disk although another broker's volume is too full, and says how full that is", () => {
  const sketch = smallCluster([{ disks: [100, 100] }, {}], partitions('0 1'));
  const [first, second] = sketch.brokers;
  const cluster = { ...sketch, brokers: [first!, { ...second!, disks: [{ ...second!.disks[0]!, usedBytes: 900 }] }] };
  assert.equal(proposeNow(cluster, { kind: 'remove-disks', disks: [{ brokerId: 0, path: '/0' }] }).totals.diskMoves, 1);
  assert.match(
    proposeNow(cluster, REBALANCE).moves[0]!.reasons[0]!.text,
    /100 B available of 1000 B, so they are 90% full before any move, with all other files/,
  );
});
