import assert from 'node:assert/strict';
import { test } from 'node:test';
import { afterMoves, proposeNow } from '../../testing/random-cluster.ts';
import { smallCluster, times } from '../../testing/small-cluster.ts';
import type { ClusterSnapshot } from '../cluster/snapshot.ts';
import type { Proposal } from './proposal.ts';
import { proposalLines } from './proposal-text.ts';

const REBALANCE = { kind: 'rebalance' } as const;
const after = ({ brokers }: Proposal, field: keyof Proposal['brokers'][0]['after']) =>
  brokers.map((one) => one.after[field]);
const usage = ({ brokers }: ClusterSnapshot) => brokers.map(({ disks }) => disks.map(({ usedBytes }) => usedBytes));
const traffic = (bytesIn: number, bytesOut = 0) => ({ bytesIn, bytesOut, appends: 0, records: 0 });

test('with fewer racks than replicas, it spreads them evenly, and only RackAwareGoal refuses', () => {
  const racks = ['a', 'a', 'a', 'b', 'b', 'b'].map((rack) => ({ rack }));
  const cluster = smallCluster(racks, [{ replicas: [0, 1, 2, 3] }]);
  const [move] = proposeNow(cluster, { operation: REBALANCE, goals: [] }).moves;
  assert.equal(move!.to.filter((id) => id < 3).length, 2);
  assert.match(move!.reasons[0]!.text, /shares the rack a/);
  assert.throws(() => proposeNow(cluster, { operation: REBALANCE, goals: ['RackAwareGoal'] }), {
    message: /^RackAwareGoal cannot be met: the replica of t-0 on broker \d shares the rack/,
  });
});

test('an impossible request names the goal and the broker', () => {
  const cluster = smallCluster(
    times(3, {}),
    [0, 1, 2].map((id) => ({ replicas: [id], size: 500 })),
  );
  assert.throws(() => proposeNow(cluster, { kind: 'remove-brokers', brokers: [1, 2] }), {
    code: 'IMPOSSIBLE',
    obstacle: { goal: 'DiskCapacityGoal', brokerId: 0 },
  });
  const pair = smallCluster(times(2, {}), [{ replicas: [0, 1] }], 2);
  assert.throws(() => proposeNow(pair, { kind: 'remove-brokers', brokers: [1] }), {
    obstacle: { goal: 'EvacuationGoal', brokerId: 1 },
  });
  const toFactor = (factor: number) =>
    proposeNow(pair, { kind: 'change-replication-factor', changes: [{ topics: 't', factor }] });
  assert.throws(() => toFactor(3), /the cluster has 2 brokers/);
  assert.throws(() => toFactor(1), /min.insync.replicas=2/);
});

test('two nearly full brokers swap partitions only if one half fits first', () => {
  const propose = (sizes: number[]) =>
    proposeNow(
      smallCluster(
        times(2, {}),
        sizes.map((size, at) => ({ replicas: [at >> 1], size })),
      ),
      REBALANCE,
      { diskMinGap: 0, diskBalance: 1.01 },
    );
  assert.deepEqual(propose([600, 190, 540, 130]).moves, []);

  const { moves } = propose([670, 120, 610, 60]);
  assert.deepEqual(
    moves.map(({ size, to }) => [size, to]),
    [
      [120, [1]],
      [60, [0]],
    ],
  );
});

test('each capacity goal moves load off a broker that is above its limit', () => {
  const cases = [
    ['ReplicaCapacityGoal', {}, { maxReplicas: 2 }],
    ['DiskCapacityGoal', { size: 300 }, {}],
    ['NetworkInboundCapacityGoal', { rates: traffic(40) }, { networkInCapacity: 100 }],
    ['NetworkOutboundCapacityGoal', { rates: traffic(0, 40) }, { networkOutCapacity: 100 }],
    ['CpuCapacityGoal', { rates: traffic(30) }, { cpuCapacity: 100 }],
  ] as const;
  for (const [name, load, settings] of cases) {
    const cluster = smallCluster(times(2, {}), times(3, { replicas: [0], ...load }));
    const { moves } = proposeNow(cluster, { operation: REBALANCE, goals: [] }, settings);
    assert.deepEqual(
      moves.map(({ reasons }) => reasons[0]!.goal),
      [name],
    );
  }
});

test('each distribution goal evens its resource, and copies nothing where a change of leaders is enough', () => {
  const cases = [
    ['ReplicaDistributionGoal', 'replicas', [0]],
    ['DiskUsageDistributionGoal', 'diskBytes', [0]],
    ['NetworkInboundUsageDistributionGoal', 'bytesIn', [0]],
    ['TopicReplicaDistributionGoal', 'replicas', [0]],
    ['NetworkOutboundUsageDistributionGoal', 'bytesOut', [0, 1]],
    ['CpuUsageDistributionGoal', 'cpu', [0, 1]],
    ['LeaderReplicaDistributionGoal', 'leaders', [0, 1]],
    ['LeaderBytesInDistributionGoal', 'leaderBytesIn', [0, 1]],
  ] as const;
  const settings = { diskMinGap: 0, networkMinGap: 0, cpuMinGap: 0, topicMinGap: 0, topicBalance: 1 };
  for (const [name, field, replicas] of cases) {
    const cluster = smallCluster(times(2, {}), times(4, { replicas, size: 100, rates: traffic(1000, 1000) }));
    const proposal = proposeNow(cluster, { operation: REBALANCE, goals: [name] }, settings);
    assert.equal(new Set(after(proposal, field)).size, 1, name);
    assert.equal(proposal.totals.replicaBytes, replicas.length === 1 ? 200 : 0);
  }
});

test('gives every broker a leader of the topics that need one, and elects preferred leaders that are in sync', () => {
  const cluster = smallCluster(times(3, {}), times(3, { topic: 'probe', replicas: [0, 1] }));
  assert.deepEqual(
    after(proposeNow(cluster, { operation: REBALANCE, goals: [] }, { minLeaderTopics: 'pro.*' }), 'leaders'),
    [1, 1, 1],
  );
  const restarted = smallCluster(times(2, {}), [
    { replicas: [0, 1], leader: 1 },
    { replicas: [0, 1], leader: 1, isr: [1] },
  ]);
  const { moves } = proposeNow(restarted, { operation: REBALANCE, goals: ['PreferredLeaderElectionGoal'] });
  assert.deepEqual(
    moves.map(({ partition, to, leader }) => [partition, to, leader]),
    [[0, [0, 1], 0]],
  );
});

test('leaves excluded topics and brokers and running reassignments alone, but empties a broker of excluded topics', () => {
  const moving = { topic: 'moving', replicas: [1, 0], leader: 0, reassignment: { adding: [1], removing: [0] } };
  const cluster = smallCluster(times(3, {}), [
    ...times(6, { topic: 'fixed', replicas: [0] }),
    ...times(6, { replicas: [0] }),
    moving,
  ]);

  const { moves, warnings } = proposeNow(cluster, {
    operation: REBALANCE,
    excludedTopics: 'fix.*',
    excludedBrokers: [2],
  });
  assert.deepEqual(new Set(moves.map(({ topic, to }) => `${topic} ${to}`)), new Set(['t 1']));
  assert.match(warnings.join(), /already being reassigned.*moving-0/);

  const removal = proposeNow(cluster, {
    operation: { kind: 'remove-brokers', brokers: [0] },
    excludedTopics: '.*',
    destinations: [2],
  });
  assert.deepEqual(after(removal, 'replicas'), [0, 1, 12]);
});

test('moves replicas between disks: off a full one, off one that is removed, and until they are even', () => {
  const cluster = smallCluster([{ disks: [1000, 1000, 1000] }], times(6, { replicas: [0], size: 150 }));
  const usageAfter = (...args: [Parameters<typeof proposeNow>[1]]) =>
    usage(afterMoves(cluster, proposeNow(cluster, ...args, { diskMinGap: 0 }).moves));
  assert.deepEqual(usageAfter(REBALANCE), [[750, 150, 0]]);
  assert.deepEqual(usageAfter({ kind: 'rebalance-disks' }), [[300, 300, 300]]);
  assert.deepEqual(usageAfter({ kind: 'remove-disks', disks: [{ brokerId: 0, path: '/0/' }] }), [[0, 450, 450]]);
  const disks = ['/0', '/1'].map((path) => ({ brokerId: 0, path }));
  assert.throws(() => usageAfter({ kind: 'remove-disks', disks }), {
    obstacle: { goal: 'IntraBrokerDiskCapacityGoal', brokerId: 0 },
  });
});

test('replaces replicas on dead brokers and failed disks only when it is asked to', () => {
  const failed = { replicas: [1, 0], isr: [1], offline: [0] };
  const cluster = smallCluster([{}, {}, { isDead: true }, {}], [{ replicas: [2, 1] }, failed]);
  const plain = proposeNow(cluster, REBALANCE);
  assert.ok(plain.moves.every(({ to, partition }) => to.includes(partition === 0 ? 2 : 0)));
  assert.match(plain.warnings.join(), /Broker 2 is dead/);
  const { moves } = proposeNow(cluster, { kind: 'fix-offline-replicas' });
  assert.deepEqual(
    moves.toSorted((a, b) => a.partition - b.partition).map(({ to }) => to.toSorted()),
    [
      [0, 1],
      [1, 3],
    ],
  );
});

test('a lower replication factor drops replicas that are out of sync, and never the leader', () => {
  const cluster = smallCluster(times(3, {}), [{ replicas: [0, 1, 2], leader: 2, isr: [1, 2] }]);
  const toFactor = (factor: number) =>
    proposeNow(cluster, { kind: 'change-replication-factor', changes: [{ topics: 't', factor }] });
  assert.deepEqual([toFactor(2).moves[0]!.to, toFactor(1).moves[0]!.to], [[1, 2], [2]]);
});

test('orders the moves as the request prefers', () => {
  const cluster = smallCluster(
    times(2, {}),
    [20, 40, 10].map((size) => ({ replicas: [0], size })),
  );
  const sizes = (priority: 'large-first' | 'small-first') =>
    proposeNow(cluster, { operation: { kind: 'remove-brokers', brokers: [0] }, priorities: [priority] }).moves.map(
      ({ size }) => size,
    );
  assert.deepEqual(
    [sizes('large-first'), sizes('small-first')],
    [
      [40, 20, 10],
      [10, 20, 40],
    ],
  );
});

test('a shortened list of moves shows those that copy the most', () => {
  const cluster = smallCluster(
    times(2, {}),
    [1, 2, 90, 3].map((size) => ({ replicas: [0], size })),
  );
  const proposal = proposeNow(cluster, { kind: 'remove-brokers', brokers: [0] });
  for (const moves of [proposal.moves, proposal.moves.toReversed()])
    assert.match(proposalLines({ ...proposal, moves }, 1).join('\n'), /^t-2 .* 90 B$.*3 further moves/ms);
});

test('the leaders of a proposal stay balanced when the controller elects the preferred leaders', () => {
  // After a rolling restart, broker 0 leads nothing, although it is the preferred leader of a third.
  const partitions = Array.from({ length: 36 }, (_, at) => {
    const replicas = [0, 1, 2].map((step) => (at + step) % 3);
    return { replicas, leader: replicas[0] === 0 ? 2 : replicas[0]! };
  });
  const cluster = smallCluster(times(6, {}), partitions);
  for (const operation of [REBALANCE, { kind: 'add-brokers', brokers: [3, 4, 5] }] as const) {
    const proposal = proposeNow(cluster, operation);
    const preferred = afterMoves(cluster, proposal.moves).topics[0]!.partitions.map(({ replicas }) => replicas[0]);
    const counts = cluster.brokers.map(({ id }) => preferred.filter((leader) => leader === id).length);
    assert.deepEqual(after(proposal, 'leaders'), counts);
    assert.deepEqual(counts, times(6, 6));
  }
});
