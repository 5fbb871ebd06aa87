import assert from 'node:assert/strict';
import { test } from 'node:test';
import { partitionName, seededRandom, type TopicPartition } from '@skarab/base';
import { assignCooperatively } from './cooperative-sticky.ts';
import type { MemberSubscription } from './partition-assignor.ts';
import { assignRanges } from './range.ts';
import { assignRoundRobin } from './round-robin.ts';

function member(
  memberId: string,
  topics: readonly string[],
  owned: readonly TopicPartition[] = [],
): MemberSubscription {
  return { memberId, instanceId: null, topics, owned, generation: 1 };
}

function shown(assignment: ReadonlyMap<string, readonly TopicPartition[]>): Record<string, string> {
  return Object.fromEntries([...assignment].map(([memberId, those]) => [memberId, those.map(partitionName).join(' ')]));
}

test('assigns by range and round-robin as Java does', () => {
  const counts = new Map([
    ['a', 3],
    ['b', 2],
  ]);
  const members = [member('y', ['a', 'b']), member('x', ['a'])];
  assert.deepEqual(shown(assignRanges(counts, members)), { x: 'a-0 a-1', y: 'a-2 b-0 b-1' });
  assert.deepEqual(shown(assignRoundRobin(counts, members)), { x: 'a-0 a-2', y: 'a-1 b-0 b-1' });
});

test('static members keep their place', () => {
  const members = [member('a', ['t']), { ...member('z', ['t']), instanceId: 'i' }];
  assert.deepEqual(shown(assignRanges(new Map([['t', 3]]), members)), { a: 't-2', z: 't-0 t-1' });
});

/**
 * Repeats the rebalance until no member has revoked anything, as members do. Returns the number of partitions that have
 * moved.
 */
function settle(counts: ReadonlyMap<string, number>, owned: Map<string, TopicPartition[]>): number {
  let moved = 0;
  for (let round = 0; round < 3; round++) {
    const members = [...owned].map(([memberId, those]) => member(memberId, [...counts.keys()], those));
    const next = assignCooperatively(counts, members);
    const owners = new Map(
      [...owned].flatMap(([memberId, those]) => those.map((one) => [partitionName(one), memberId])),
    );
    let revoked = 0;
    for (const [memberId, those] of next) {
      const kept = new Set(those.map(partitionName));
      for (const one of owned.get(memberId)!) if (!kept.has(partitionName(one))) revoked++;
      for (const one of those) assert.ok([undefined, memberId].includes(owners.get(partitionName(one))), 'two owners');
      owned.set(memberId, those);
    }
    moved += revoked;
    if (revoked === 0) return moved;
  }
  return assert.fail('does not settle');
}

test('moves as few partitions as a balanced assignment allows, and never gives away what is still owned', () => {
  const random = seededRandom(3);
  const counts = new Map([
    ['a', 17],
    ['b', 6],
  ]);
  const owned = new Map<string, TopicPartition[]>([['m0', []]]);

  for (let i = 1; i < 60; i++) {
    const isJoining = owned.size < 2 || (owned.size < 9 && random.int(2) === 0);
    const sizes = [...owned.values()].map(({ length }) => length);
    if (isJoining) owned.set(`m${i}`, []);
    else owned.delete([...owned.keys()][random.int(owned.size)]!);

    const moved = settle(counts, owned);
    const after = [...owned.values()].map(({ length }) => length);
    assert.equal(
      after.reduce((sum, size) => sum + size, 0),
      23,
    );
    assert.ok(Math.max(...after) - Math.min(...after) <= 1, `uneven: ${after}`);

    const share = Math.floor(23 / owned.size);
    if (isJoining && sizes[0] !== 0) assert.ok(moved <= share + 1, `${moved} partitions moved to a new member`);
    if (!isJoining) assert.equal(moved, 0);
  }
});

test('contradictory claims count for nobody, unless one is newer', () => {
  const partition = { topic: 't', partition: 0 };
  const old = member('a', ['t'], [partition]);
  const counts = new Map([['t', 1]]);
  assert.equal([...assignCooperatively(counts, [old, member('b', ['t'], [partition])]).values()].flat().length, 1);
  const newer = { ...member('b', ['t'], [partition]), generation: 2 };
  assert.deepEqual(shown(assignCooperatively(counts, [old, newer])), { a: '', b: 't-0' });
});
