import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '@skarab/base';
import { placeReplicas, type UsableBroker } from './striped-replica-placer.ts';

const broker = (id: number, rack: string | null = null, fenced = false): UsableBroker => ({ id, rack, fenced });

test('assigns every partition to a single broker', () => {
  assert.deepEqual(placeReplicas(seededRandom(1), { partitionCount: 3, replicationFactor: 1 }, [broker(5)]), {
    ok: true,
    assignments: [[5], [5], [5]],
  });
});

test('rejects impossible placements with Kafka’s messages', () => {
  const random = seededRandom(1);
  const reason = (replicationFactor: number, brokers: UsableBroker[]) =>
    placeReplicas(random, { partitionCount: 1, replicationFactor }, brokers);
  assert.deepEqual(reason(0, [broker(1)]), {
    ok: false,
    reason: 'Invalid replication factor 0: the replication factor must be positive.',
  });
  assert.deepEqual(reason(1, [broker(1, null, true)]), {
    ok: false,
    reason: 'All brokers are currently fenced, or have all their log directories cordoned.',
  });
  assert.deepEqual(reason(3, [broker(1), broker(2)]), {
    ok: false,
    reason:
      'The target replication factor of 3 cannot be reached because only 2 broker(s) are registered or some ' +
      'brokers have all their log directories cordoned.',
  });
});

test('replicas of a partition are distinct, cover all racks, and are evenly distributed', () => {
  const brokers = Array.from({ length: 9 }, (_, id) => broker(id, 'abc'[Math.floor(id / 3)]!));
  for (let seed = 0; seed < 20; seed++) {
    const placed = placeReplicas(seededRandom(seed), { partitionCount: 90, replicationFactor: 3 }, brokers);
    assert.ok(placed.ok);
    const counts = new Map<number, number>();
    for (const replicas of placed.assignments) {
      assert.equal(new Set(replicas).size, 3);
      assert.deepEqual(new Set(replicas.map((id) => Math.floor(id / 3))), new Set([0, 1, 2]));
      for (const id of replicas) counts.set(id, (counts.get(id) ?? 0) + 1);
    }
    assert.deepEqual(
      [...counts.values()],
      Array.from({ length: 9 }, () => 30),
    );
  }
});

test('a fenced broker becomes a follower if needed, but never a leader', () => {
  const brokers = [broker(0), broker(1), broker(2, null, true)];
  const placed = placeReplicas(seededRandom(3), { partitionCount: 20, replicationFactor: 3 }, brokers);
  assert.ok(placed.ok);
  for (const replicas of placed.assignments) {
    assert.notEqual(replicas[0], 2);
    assert.deepEqual([...replicas].sort(), [0, 1, 2]);
  }
});

test('puts the replicas of a partition on different hosts, whether each host has its own rack or all have the same', () => {
  for (const rackOf of [(host: number) => `rack-${host}`, () => 'zone']) {
    const brokers = [1, 2, 3].flatMap((host) =>
      [0, 10_000, 20_000].map((step) => ({ ...broker(host + step, rackOf(host)), host })),
    );
    const placement = placeReplicas(seededRandom(1), { partitionCount: 90, replicationFactor: 3 }, brokers);
    assert.ok(placement.ok);
    for (const replicas of placement.assignments) assert.equal(new Set(replicas.map((id) => id % 10_000)).size, 3);
    assert.equal(new Set(placement.assignments.map(([leader]) => leader)).size, 9);
  }
});

test('uses as many hosts and racks as possible for each partition, in any layout', () => {
  const random = seededRandom(2);

  for (let layout = 0; layout < 200; layout++) {
    const [rackCount, hostCount] = [1 + random.int(3), 1 + random.int(6)];
    const brokers = Array.from({ length: hostCount }, (_, host) => {
      const rack = `rack-${random.int(rackCount)}`;
      return Array.from({ length: 1 + random.int(4) }, (_, node) => ({ ...broker(host + node * 10_000, rack), host }));
    }).flat();
    const replicationFactor = 1 + random.int(Math.min(4, brokers.length));
    const placement = placeReplicas(random, { partitionCount: 24, replicationFactor }, brokers);
    assert.ok(placement.ok);

    const distinct = (key: 'host' | 'rack', ids: readonly number[]): number =>
      new Set(brokers.filter(({ id }) => ids.includes(id)).map((each) => each[key])).size;
    const all = brokers.map(({ id }) => id);
    for (const replicas of placement.assignments) {
      for (const key of ['host', 'rack'] as const)
        assert.equal(
          distinct(key, replicas),
          Math.min(replicationFactor, distinct(key, all)),
          `${key}s of ${replicas}`,
        );
    }
  }
});
