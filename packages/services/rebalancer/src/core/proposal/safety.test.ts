/** Proposals during outages, and proposals that wait for their approval. */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { finishNow } from '@skarab/base';
import { afterMoves, inputsFor, proposeNow } from '../../testing/random-cluster.ts';
import { type BrokerSketch, smallCluster, times } from '../../testing/small-cluster.ts';
import { limitDisk, parseCapacities } from '../cluster/capacities.ts';
import { deriveRates } from '../cluster/rates.ts';
import type { BrokerState, ClusterSnapshot } from '../cluster/snapshot.ts';
import { findUnmet } from '../execution/outcome.ts';
import { parsePlan } from './plan-file.ts';
import { findStaleness } from './preconditions.ts';
import { proposalLines } from './proposal-text.ts';
import { propose } from './propose.ts';
import { hasEffect, NONE_REMEMBERED, rememberAfter } from './remembered-brokers.ts';
import type { Operation } from './request.ts';

const REBALANCE = { kind: 'rebalance' } as const;
const remove = (...brokers: number[]) => ({ kind: 'remove-brokers', brokers }) as const;
const demote = (...brokers: number[]) => ({ kind: 'demote-brokers', brokers }) as const;

/** A capital letter stands for a broker that is down. */
const inRacks = (racks: string): BrokerSketch[] =>
  [...racks].map((rack) => ({ rack: rack.toLowerCase(), isDead: rack !== rack.toLowerCase() }));
const layout = (text: string) => text.split(' ').map((ids) => ({ replicas: [...ids].map(Number) }));
const withBrokers = (cluster: ClusterSnapshot, change: (broker: BrokerState) => Partial<BrokerState>) => ({
  ...cluster,
  brokers: cluster.brokers.map((broker) => ({ ...broker, ...change(broker) })),
});

test('keeps every partition in three racks while the only broker of a rack is down, even if its rack is unknown', () => {
  const cluster = smallCluster(inRacks('aabC'), times(4, layout('023 231 302 123 230 312')).flat());
  const unlisted = withBrokers(cluster, ({ isAlive }) => (isAlive ? {} : { rack: null }));
  const skipping = { operation: REBALANCE, goals: ['ReplicaDistributionGoal'], skipsHardGoals: true };
  for (const snapshot of [cluster, unlisted])
    for (const request of [REBALANCE, skipping])
      for (const { to } of proposeNow(snapshot, request).moves)
        assert.equal(new Set(to.map((id) => 'aabc'[id])).size, 3);
});

test('a removal during an outage moves replicas within their rack', () => {
  const { moves } = proposeNow(smallCluster(inRacks('aabbC'), layout('024 024 024 124 124 124')), remove(0));
  assert.deepEqual(new Set(moves.map(({ to }) => to.toSorted().join())), new Set(['1,2,4']));
});

test('gives up a rack only if allow.lower.rack.spread is set', () => {
  for (const [racks, operation] of [
    ['aabc', remove(3)],
    ['aabC', { kind: 'fix-offline-replicas' }],
  ] as const) {
    const cluster = smallCluster(inRacks(racks), layout('023'));
    assert.throws(() => proposeNow(cluster, operation), /in 2 racks instead of 3.*allow.lower.rack.spread/);
    assert.equal(proposeNow(cluster, operation, { allowsLowerRackSpread: true }).moves.length, 1);
  }
});

test('spreads replicas over hosts if the brokers have no racks', () => {
  const cluster = withBrokers(smallCluster(times(4, {}), layout('01 23')), ({ id }) => ({ host: `host${id >> 1}` }));
  const { moves } = proposeNow(cluster, REBALANCE);
  assert.deepEqual(
    moves.map(({ to }) => new Set(to.map((id) => id >> 1)).size),
    [2, 2],
  );
});

test('avoids removed and demoted brokers until they are added again', () => {
  const cluster = smallCluster(times(4, {}), layout('01 01 01 01'));
  const remembered = { removedBrokers: [3], demotedBrokers: [2] };
  const proposeFor = (operation: Operation) => finishNow(propose({ ...inputsFor(cluster, operation), remembered }));

  for (const proposal of [proposeFor(REBALANCE), proposeFor(remove(0))]) {
    assert.deepEqual([proposal.brokers[3]!.after.replicas, proposal.brokers[2]!.after.leaders], [0, 0]);
    assert.match(proposal.warnings.join(), /Broker 2 was demoted earlier.*Broker 3 was removed earlier/);
    assert.deepEqual(rememberAfter(proposal, remembered).demotedBrokers, [2]);
  }

  assert.deepEqual(rememberAfter(proposeFor({ kind: 'add-brokers', brokers: [2, 3] }), remembered), NONE_REMEMBERED);
  assert.deepEqual([hasEffect(proposeFor(remove(2))), hasEffect(proposeFor(remove(3)))], [true, false]);
});

test('names a removed broker that has replicas again, or that a rack needs', () => {
  const cluster = smallCluster(inRacks('aabb'), layout('02 13'));
  const { warnings } = proposeNow(cluster, { operation: REBALANCE, removedBrokers: [3] });
  assert.match(warnings.join(), /Broker 3 has 1 replica. Remove it again/);
  const dead = smallCluster(inRacks('aaBb'), layout('02'));
  assert.throws(
    () => proposeNow(dead, { operation: remove(2), removedBrokers: [3] }),
    /Broker 3 is up, but .* add it to use it again. To give up the rack/,
  );
});

test('advises waiting if another tool is moving a partition to the broker that is to be removed', () => {
  const moving = { replicas: [0, 1], reassignment: { adding: [1], removing: [0] } };
  const cluster = smallCluster(times(3, {}), [{ replicas: [1], size: 9 }, moving]);
  assert.throws(() => proposeNow(cluster, remove(1)), /t-1 must leave .* Wait for the end of that reassignment/);
});

test('promises neither a balance nor an empty broker while ACLs hide replicas', () => {
  const cluster = withBrokers(smallCluster(times(2, {}), layout('0 1')), () => ({ unknownReplicas: 5 }));
  assert.match(proposalLines(proposeNow(cluster, REBALANCE), 0).join(' '), /balance is unknown.* 10 replicas/);
  const proposal = proposeNow(cluster, remove(1));
  assert.match(proposal.warnings.join(), /Broker 1 will not be empty/);
  assert.match(finishNow(findUnmet(proposal, cluster)).join(), /still has 6 replicas. Allow .* describe all topics/);
});

test('a cordoned broker cannot be added, and makes a plan that fills it stale', () => {
  const cluster = smallCluster(times(2, {}), layout('0 0'));
  const add = { kind: 'add-brokers', brokers: [1] } as const;
  const cordoned = withBrokers(cluster, ({ disks }) => ({ disks: [{ ...disks[0]!, isCordoned: true }] }));
  assert.throws(() => proposeNow(cordoned, add), /Broker 1 is cordoned/);
  const change = finishNow(findStaleness(proposeNow(cluster, add), cordoned, NONE_REMEMBERED, 0.8));
  assert.equal(change, 'the disk /0 of broker 1 has been cordoned');
});

test('warns of a replication factor that leaves no spare replica, and of a plan whose moves were edited', () => {
  const cluster = smallCluster(times(4, {}), layout('012 012'), 2);
  const lowered = proposeNow(cluster, { kind: 'change-replication-factor', changes: [{ topics: 't', factor: 2 }] });
  assert.match(lowered.warnings.join(), /will stop writes with acks=all: t\./);
  const plan = proposeNow(cluster, remove(0));
  assert.deepEqual(parsePlan(JSON.stringify(plan)).warnings, []);
  assert.match(parsePlan(JSON.stringify({ ...plan, moves: plan.moves.slice(1) })).warnings.join(), /have been edited/);
});

test("the rebalancer's own topic does not prevent a removal while another broker is excluded", () => {
  const cluster = smallCluster(times(4, {}), [{ topic: '__skarab_rebalancer', replicas: [0, 1, 2] }]);
  assert.deepEqual(proposeNow(cluster, { operation: remove(2), excludedBrokers: [3] }).moves[0]!.to, [0, 1]);
});

test('a proposal is stale after changes of brokers and assignments, but not after new topics and partitions', () => {
  const partitions = [...layout('0 0 0 0 1 1 1 1'), { topic: 'other', replicas: [2] }];
  const proposal = proposeNow(smallCluster(inRacks('abc'), partitions), REBALANCE);
  const check = (racks: string, now = partitions, remembered = NONE_REMEMBERED) =>
    finishNow(findStaleness(proposal, smallCluster(inRacks(racks), now), remembered, 0.8));

  assert.equal(check('abc', [...partitions, { replicas: [2] }, { topic: 'new', replicas: [0] }]), undefined);
  assert.equal(
    check('abc', partitions.with(-1, { topic: 'other', replicas: [0] })),
    'partitions of other have been reassigned',
  );
  assert.equal(check('abc', partitions.slice(-1)), 'the topic t has been deleted');
  assert.match(
    check(
      'abc',
      partitions.map((one) => ({ ...one, size: 500 })),
    )!,
    /no longer has room/,
  );
  assert.equal(check('abc', partitions, { removedBrokers: [2], demotedBrokers: [] }), 'broker 2 has been removed');
  assert.equal(check('abc', partitions, { removedBrokers: [], demotedBrokers: [2] }), 'broker 2 has been demoted');
  assert.deepEqual(
    ['aBc', 'abcd', 'abb'].map((racks) => check(racks)),
    ['broker 1 has gone down', 'broker 3 has come up', 'broker 2 has changed its rack'],
  );
});

test('reads a saved plan, and rejects one that is damaged', () => {
  const proposal = proposeNow(smallCluster(times(2, {}), layout('0 0')), REBALANCE);
  const json = JSON.stringify(proposal);
  assert.equal(JSON.stringify(parsePlan(json)), json);
  assert.throws(() => parsePlan(json.slice(0, -9)), /not a valid plan/);
  assert.throws(() => parsePlan(json.replace('"to":[1]', '"to":[]')), /moves.0.to/);
  assert.throws(() => parsePlan(json.replace('"to":[1]', '"to":[1,5]')), /copies that do not match/);
  assert.throws(() => parsePlan(JSON.stringify({ ...proposal, preconditions: undefined })), /preconditions/);
});

test('a demotion or a new replication factor is unmet while one partition lacks it', () => {
  const cluster = smallCluster(times(2, {}), layout('01 0'));
  const demotion = proposeNow(cluster, demote(0));
  const demoted = afterMoves(cluster, demotion.moves);
  assert.match(demotion.warnings.join(), /will fail, because a demoted broker would still lead t-1/);
  assert.match(finishNow(findUnmet(demotion, demoted)).join(), /still leads t-1\./);
  assert.throws(() => proposeNow(demoted, demote(0)), { code: 'IMPOSSIBLE' });

  const raise = proposeNow(cluster, { kind: 'change-replication-factor', changes: [{ topics: 't', factor: 2 }] });
  assert.deepEqual(finishNow(findUnmet(raise, afterMoves(cluster, raise.moves))), []);
  const grown = afterMoves(smallCluster(times(2, {}), layout('01 0 0')), raise.moves);
  assert.match(finishNow(findUnmet(raise, grown)).join(), /Not all partitions of t have 2 replicas/);
});

test("the estimate includes the producers' traffic, and a throttle below that traffic gives a warning", () => {
  const rates = { bytesIn: 150_000, bytesOut: 0, appends: 0, records: 0 };
  const cluster = smallCluster(times(2, { disks: [1e12] }), times(10, { replicas: [1], size: 1e6, rates }));
  const proposeWith = (maxThrottle: number) => proposeNow(cluster, remove(1), { maxThrottle });
  assert.ok(proposeWith(1e6).totals.estimatedMs > 20_000);
  assert.deepEqual(proposeWith(1e6).warnings, []);
  assert.match(proposeWith(1e5).warnings.join(), /throttle is too low.*Raise it to 293 KiB\/s/);
});

test("plans for a peak that has passed, within each broker's own network capacity, until the peak is forgotten", () => {
  const at = (seconds: number, bytesIn: number): ClusterSnapshot => {
    const logs = [
      { broker: 0, disk: 0, size: 1, isFuture: false, counters: { bytesIn, bytesOut: 0, appends: 0, records: 0 } },
    ];
    const cluster = withBrokers(smallCluster(times(2, {}), times(2, { replicas: [0], logs })), ({ id }) => ({
      counters: { uptimeMs: seconds * 1000, busyMs: 0, produceRequests: 0, produceMs: 0 },
      networkIn: [2000, 1e9][id],
    }));
    return { ...cluster, readMs: seconds * 1000 };
  };

  const samples = [at(0, 0), at(30, 30_000), at(900, 30_000), at(1900, 30_000), at(2100, 30_000)];
  const moves = samples.slice(1).map((sample, index) => {
    finishNow(deriveRates(samples[index]!, sample, 60_000, 1_000_000));
    return proposeNow(sample, { operation: REBALANCE, goals: [] }).moves.length;
  });
  assert.deepEqual(moves, [1, 1, 1, 0]);
});

test("reads the three forms of Cruise Control's capacity files, which can only make a disk smaller", () => {
  const brokerCapacities = [
    { brokerId: '-1', capacity: { DISK: '100', CPU: '100', NW_IN: '10', NW_OUT: '20' }, doc: 'default' },
    { brokerId: '0', capacity: { DISK: { '/a': '1', '/b': '2' }, CPU: { 'num.cores': '8' }, NW_IN: '1', NW_OUT: '1' } },
  ];
  const capacities = parseCapacities(JSON.stringify({ brokerCapacities }), 'file');
  assert.deepEqual(capacities.get(-1), { disk: 100 << 20, networkIn: 10_240, networkOut: 20_480 });

  const disk = { path: '/b', isOnline: true, isCordoned: false, totalBytes: 10 << 20, usedBytes: 99 };
  assert.deepEqual(limitDisk(disk, capacities.get(0)!, 2, 7, 0.8), { ...disk, totalBytes: 2 << 20, usedBytes: 7 });
  assert.deepEqual(limitDisk(disk, capacities.get(-1)!, 2, 7, 0.8), disk);
  assert.throws(
    () => parseCapacities('{"brokerCapacities":[{"brokerId":"1","capacity":{"NW_IN":"x"}}]}', 'f'),
    /NW_IN/,
  );
});

test('no line of a proposal is wider than 80 columns', () => {
  const rates = { bytesIn: 5e6, bytesOut: 9e6, appends: 0, records: 0 };
  const brokers = [...'abc'].map((zone) => ({ rack: `europe-southwest1-${zone}`, disks: [1e13] }));
  const partitions = ['t', 'x'.repeat(200)].flatMap((topic) =>
    times(30, { topic, replicas: [0, 1], size: 1e10, rates }),
  );
  const lines = proposalLines(proposeNow(smallCluster(brokers, partitions), REBALANCE, { maxThrottle: 1e6 }), Infinity);
  assert.deepEqual(
    lines.filter((line) => line.length > 80),
    [],
  );
});
