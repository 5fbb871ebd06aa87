/**
 * Checks proposals for random clusters against rules that are written down here again, without the code of the goals.
 */
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Random, seededRandom } from '@skarab/base';
import { seeds } from '../../../../tests/harness/seeds.ts';
import { type ClusterSnapshot, freeBytesOn } from '../src/core/cluster/snapshot.ts';
import type { Proposal } from '../src/core/proposal/proposal.ts';
import type { Operation } from '../src/core/proposal/request.ts';
import { RebalanceError } from '../src/core/rebalance-error.ts';
import { afterMoves, proposeNow, randomCluster } from '../src/testing/random-cluster.ts';

const SEEDS = seeds(149, [0]);

function scenario(random: Random) {
  const brokers = 4 + random.int(random.int(8) === 0 ? 40 : 6);
  const shape = {
    brokers,
    partitions: brokers * (4 + random.int(12)),
    factors: [[3], [2], [1, 2, 3]][random.int(3)]!,
    topicSize: 1 + random.int(20),
    racks: random.int(5),
    disks: 1 + random.int(3),
    emptyBrokers: random.int(2),
    skew: random.int(4),
    ignoresRacks: random.int(2) === 0,
    fullness: 0.1 + random.next() * 0.5,
  };

  const operations: Operation[] = [
    { kind: 'rebalance' },
    { kind: 'rebalance' },
    { kind: 'add-brokers', brokers: [brokers - 1] },
    { kind: 'remove-brokers', brokers: [random.int(brokers)] },
    { kind: 'change-replication-factor', changes: [{ topics: '.*[024]', factor: 1 + random.int(4) }] },
  ];
  const maxReplicas = Math.ceil((shape.partitions * 4 * 1.1) / (brokers - 1));
  return { snapshot: randomCluster(random, shape), operation: operations[random.int(5)]!, settings: { maxReplicas } };
}

function checkHardGoals({ brokers, topics }: ClusterSnapshot, leaving: readonly number[], maxReplicas: number): void {
  const partitions = topics.flatMap((topic) => topic.partitions);
  const racks = [
    ...Map.groupBy(
      brokers.filter(({ id }) => !leaving.includes(id)),
      ({ id, rack }) => rack ?? id,
    ).values(),
  ];

  for (const { replicas, leader } of partitions) {
    assert.equal(new Set(replicas).size, replicas.length);
    assert.ok(replicas.includes(leader));
    const counts = racks.map((rack) => rack.filter(({ id }) => replicas.includes(id)).length);
    const fewestWithRoom = Math.min(...counts.filter((count, rack) => count < racks[rack]!.length));
    assert.ok(Math.max(...counts) <= fewestWithRoom + 1, `${replicas} are spread as ${counts}`);
  }

  for (const { id, disks } of brokers) {
    const count = partitions.filter(({ replicas }) => replicas.includes(id)).length;
    assert.ok(count <= (leaving.includes(id) ? 0 : maxReplicas), `broker ${id} has ${count} replicas`);
    for (const disk of disks) assert.ok(freeBytesOn(disk, 0.8) >= 0, `${disk.path} of broker ${id} is too full`);
  }
}

/** A copy takes its room before the old replica is deleted. */
function checkEveryStep({ brokers }: ClusterSnapshot, { moves }: Proposal): void {
  const freeBytes = new Map(
    brokers.flatMap(({ id, disks }) => disks.map((disk) => [id + disk.path, freeBytesOn(disk, 0.8)])),
  );
  for (const { copies, drops, size, reasons } of moves) {
    assert.ok(reasons.length > 0);
    for (const { brokerId, path } of copies) {
      freeBytes.set(brokerId + path, freeBytes.get(brokerId + path)! - size);
      assert.ok(freeBytes.get(brokerId + path)! >= 0);
    }
    for (const { brokerId, path } of drops) freeBytes.set(brokerId + path, freeBytes.get(brokerId + path)! + size);
  }
}

/** A reason that names a broker's surplus or shortage belongs to a move that changes it in the right direction. */
function checkReasons({ moves }: Proposal): void {
  for (const move of moves) {
    const { from, to, oldLeader, leader, reasons } = move;
    for (const { text } of reasons) {
      const [, preferred = leader] = /^\S+ is not led by its preferred leader, broker (\d+)/.exec(text) ?? [];
      assert.equal(Number(preferred), leader, JSON.stringify(move));
      const [, id, verb, side] = /^broker (\d+) (has|stores|leads) .*, (above|below) the limit/.exec(text) ?? [];
      if (id === undefined) continue;
      const [before, after] = verb === 'leads' ? [[oldLeader], [leader]] : [from, to];
      const gain = Number(after.includes(Number(id))) - Number(before.includes(Number(id)));
      assert.equal(gain, side === 'below' ? 1 : -1, JSON.stringify(move));
    }
  }
}

test('on random clusters, hard goals hold, every step fits on its disk, and a second run proposes nothing', (t) => {
  let rejected = 0;

  for (const seed of SEEDS) {
    const { snapshot, operation, settings } = scenario(seededRandom(seed));

    try {
      const proposal = proposeNow(snapshot, operation, settings);
      const after = afterMoves(snapshot, proposal.moves);
      checkHardGoals(after, operation.kind === 'remove-brokers' ? operation.brokers : [], settings.maxReplicas);
      checkEveryStep(snapshot, proposal);
      checkReasons(proposal);
      const second = proposeNow(after, operation, settings);
      assert.deepEqual(second.moves, []);
      assert.deepEqual(
        second.brokers.map(({ before }) => before),
        proposal.brokers.map((broker) => broker.after),
      );
    } catch (error) {
      if (!(error instanceof RebalanceError)) throw new Error(`seed ${seed}: ${operation.kind}`, { cause: error });
      assert.equal(error.code, 'IMPOSSIBLE');
      rejected++;
    }
  }

  t.diagnostic(`${rejected} of ${SEEDS.length} requests were refused`);
  assert.ok(rejected < SEEDS.length / 4, `${rejected} requests were refused`);
});

test('adding and removing brokers copies at most 1.2 times the bytes that it must', () => {
  const all = randomCluster(seededRandom(1), {
    brokers: 15,
    emptyBrokers: 3,
    partitions: 1500,
    racks: 3,
    topicSize: 30,
  });
  const old = { ...all, brokers: all.brokers.slice(0, 12) };
  const even = afterMoves(all, proposeNow(old, { kind: 'rebalance' }).moves);
  const added = proposeNow(even, { kind: 'add-brokers', brokers: [12, 13, 14] });
  const mean = added.brokers.reduce((sum, { before }) => sum + before.diskBytes, 0) / 15;
  for (const { after } of added.brokers.slice(12)) assert.ok(after.diskBytes >= 0.9 * mean - 1);
  assert.ok(added.totals.replicaBytes <= 1.2 * 3 * 0.9 * mean, `${added.totals.replicaBytes / (3 * 0.9 * mean)}`);
  const removed = proposeNow(afterMoves(even, added.moves), { kind: 'remove-brokers', brokers: [0] });
  assert.equal(removed.totals.replicaBytes, removed.brokers[0]!.before.diskBytes);
});
