import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seededRandom } from '@skarab/base';
import { seeds } from '../../../../../../tests/harness/seeds.ts';
import { assignClassic } from './classic-assignor.ts';

/** The offset of every changelog, which is far above the acceptable lag. */
const END = 1000;

interface Process {
  readonly id: string;
  readonly topology: string;
  active: readonly string[];
  standby: readonly string[];
  readonly disk: Map<string, number>;
}

/** A group with a stateless subtopology 0 and a stateful subtopology 1, whose members follow their assignments. */
class Group {
  members: Process[] = [];
  /** How many tasks have started on a member that lacked their state. */
  restores = 0;
  readonly #partitions: number;
  readonly #standbyReplicas: number;

  constructor(partitions: number, standbyReplicas = 0) {
    this.#partitions = partitions;
    this.#standbyReplicas = standbyReplicas;
  }

  start(id: string, disk = new Map<string, number>(), topology = 'old'): void {
    this.members.push({ id, topology, active: [], standby: [], disk });
  }

  stop(index: number): Process {
    return this.members.splice(index, 1)[0]!;
  }

  /** Runs one rebalance, in which all states catch up afterwards. Returns whether it has changed anything. */
  rebalance(): boolean {
    const before = this.members.map((member) => ({ ...member }));
    const subtopologies = [0, 1].map((id) => ({
      id,
      inputs: [[`in${id}`, this.#partitions] as const],
      isStateful: id === 1,
    }));
    const subscribers = this.members.map(({ id, topology, active, standby, disk }) => {
      const states = [...disk].map(([task, offset]) => ({
        task,
        offset,
        isCaughtUp: [...active, ...standby].includes(task),
      }));
      return {
        memberId: id,
        incarnation: id,
        generation: 1,
        topology,
        subtopologies,
        active,
        standby,
        states,
        endpoint: null,
      };
    });
    const assignments = assignClassic(subscribers, {
      standbyReplicas: this.#standbyReplicas,
      acceptableRecoveryLag: 10,
    });

    for (const [index, member] of this.members.entries()) {
      const { active, standby } = assignments.get(subscribers[index]!)!;
      for (const other of before.filter(({ id }) => id !== member.id)) {
        assert.deepEqual(
          active.filter((task) => other.active.includes(task)),
          [],
          `${other.id} may still commit these`,
        );
        assert.ok(
          other.topology === member.topology || active.length * other.active.length === 0,
          'two topologies run',
        );
      }
      this.restores += active.filter((task) => task.startsWith('1_') && member.disk.get(task) !== END).length;
      Object.assign(member, { active, standby });
      for (const task of [...active, ...standby]) if (task.startsWith('1_')) member.disk.set(task, END);
    }
    const tasksOf = ({ active, standby }: Process): string => `${active.toSorted()} ${standby.toSorted()}`;
    return this.members.some((member, index) => tasksOf(member) !== tasksOf(before[index]!));
  }

  /** Rebalances until nothing changes, and checks that every task runs once. */
  settle(): void {
    for (let round = 0; this.rebalance(); round++) assert.ok(round < 12, 'the assignment does not settle');
    const all = this.members.flatMap(({ active }) => active);
    assert.deepEqual([all.length, new Set(all).size], [2 * this.#partitions, 2 * this.#partitions]);
  }

  get counts(): number[] {
    return this.members.map(({ active }) => active.length);
  }
}

test('settles on an even assignment after random changes, and never restores state that a member has', () => {
  for (const seed of seeds(150)) {
    const random = seededRandom(seed);
    const [partitions, standbys] = [1 + random.int(9), random.int(3)];
    const group = new Group(partitions, standbys);
    const stopped: Process[] = [];

    for (let change = 0; change < 12; change++) {
      for (let count = 1 + random.int(2); count > 0; count--) {
        if (group.members.length > 1 && random.int(5) < 2) stopped.push(group.stop(random.int(group.members.length)));
        else
          group.start(`${random.int(1000)}-${change}-${count}`, random.int(2) === 0 ? stopped.pop()?.disk : undefined);
      }
      const present = new Set(group.members.flatMap(({ disk }) => [...disk.keys()]));
      group.restores = 0;
      group.settle();

      assert.equal(group.restores, partitions - present.size, `seed ${seed}`);
      assert.ok(Math.max(...group.counts) - Math.min(...group.counts) <= 1, `seed ${seed}: ${group.counts}`);
      const copies = group.members.flatMap(({ standby }) => standby).length;
      assert.equal(copies, partitions * Math.min(standbys, group.members.length - 1), `seed ${seed}`);
    }
  }
});

test('gives each task to the disk with its latest state when all members restart', () => {
  const group = new Group(6);
  for (const id of 'abc') {
    group.start(id);
    group.settle();
  }
  const before = group.members.splice(0);
  for (const [index, { disk, active }] of before.entries()) {
    for (const task of disk.keys()) if (!active.includes(task)) disk.set(task, END - 1);
    group.start('zyx'[index]!, disk);
  }
  group.restores = 0;
  group.settle();
  assert.equal(group.restores, 0);
});

test('changes to the topology of most members once, during a rolling upgrade', () => {
  const group = new Group(4);
  for (const id of 'abcd') group.start(id);
  group.settle();
  const running = [];

  for (const id of 'abcd') {
    const { disk } = group.stop(0);
    group.settle();
    group.start(id, disk, 'new');
    group.settle();
    running.push(group.members.find(({ active }) => active.length > 0)!.topology);
  }
  assert.deepEqual(running, ['old', 'old', 'new', 'new']);
  assert.deepEqual(group.counts, [2, 2, 2, 2]);
});
