import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type AssignedMember, assignTasks } from './sticky-assignor.ts';
import { NO_TASKS, sortedTaskIds, type Tasks } from './tasks.ts';

const stateful = (taskCount: number) => [{ subtopologyId: '0', taskCount, isStateful: true }];

function member(memberId: string, processId: string, tasks: Tasks = NO_TASKS): AssignedMember {
  return { memberId, processId, tasks };
}

/** Formats the tasks of each member as `active / standby`. */
function texts(assigned: ReadonlyMap<string, Tasks>): Record<string, string> {
  const text = (tasks: Tasks['active']): string =>
    sortedTaskIds(tasks)
      .flatMap(({ partitions }) => partitions)
      .join('+');
  return Object.fromEntries(
    [...assigned].map(([id, { active, standby }]) => [id, `${text(active)} / ${text(standby)}`]),
  );
}

test('tasks are spread evenly over processes, and then over members', () => {
  const members = [member('a', 'p'), member('b', 'q'), member('c', 'q')];
  const assigned = assignTasks(members, stateful(6), 0);
  assert.deepEqual(
    [...assigned.values()].map(({ active }) => active.get('0')?.size),
    [2, 2, 2],
  );
});

test('a new member takes over only as many tasks as the balance requires', () => {
  const before = assignTasks([member('a', 'p'), member('b', 'q')], stateful(6), 0);
  const members = [member('a', 'p', before.get('a')), member('b', 'q', before.get('b')), member('c', 'r')];
  const after = assignTasks(members, stateful(6), 0);
  for (const id of ['a', 'b']) {
    const kept = after.get(id)!.active.get('0')!;
    assert.equal(kept.size, 2);
    assert.ok(kept.isSubsetOf(before.get(id)!.active.get('0')!));
  }
});

test('standby tasks run in other processes, and become active when the member with the active task leaves', () => {
  const members = [member('a', 'p'), member('b', 'q')];
  const before = assignTasks(members, stateful(4), 1);
  for (const { active, standby } of before.values()) assert.ok(active.get('0')!.isDisjointFrom(standby.get('0')!));
  const left = [member('a', 'p', before.get('a'))];
  assert.deepEqual(texts(assignTasks(left, stateful(4), 1)), { a: '0+1+2+3 / ' });
});

test('a stateless subtopology has no standby tasks', () => {
  const members = [member('a', 'p'), member('b', 'q')];
  const assigned = assignTasks(members, [{ subtopologyId: '0', taskCount: 2, isStateful: false }], 1);
  assert.deepEqual(Object.values(texts(assigned)).sort(), ['0 / ', '1 / ']);
});

test('assigns nothing when there are no subtopologies', () => {
  assert.deepEqual(texts(assignTasks([member('a', 'p')], [], 0)), { a: ' / ' });
});

test('a task without an owner goes to the member with the newest copy on disk', () => {
  const withState = (id: string, ...offsets: bigint[]): AssignedMember => ({
    ...member(id, id),
    offsets: offsets.map((offset, partition) => ({ subtopologyId: '0', partition, offset })),
  });
  assert.equal(texts(assignTasks([withState('a', 5n), withState('b', 9n)], stateful(1), 0))['b'], '0 / ');
  assert.equal(texts(assignTasks([withState('a', 9n), withState('b', 5n)], stateful(1), 0))['a'], '0 / ');
});

test('a standby task stays where it is when another standby task becomes active', () => {
  const standby = { ...NO_TASKS, standby: new Map([['0', new Set([0])]]) };
  const others = ['c', 'd', 'e'].map((id) => member(id, id));
  const after = texts(assignTasks([member('a', 'x', standby), member('b', 'y', standby), ...others], stateful(1), 1));
  assert.deepEqual([after['a'], after['b']], ['0 / ', ' / 0']);
});
