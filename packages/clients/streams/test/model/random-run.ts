/**
 * Runs the tasks of an application in a random order. Each task acts as a member of its own: it fetches, processes,
 * commits and crashes independently, and the others see its records only once it has committed them.
 */
import { Buffer } from 'node:buffer';
import { getOrInsert, type Random } from '@skarab/base';
import { partitionForKey } from '@skarab/records';
import { bytesOf } from '../../src/core/formats/fields.ts';
import { UpstreamProgress } from '../../src/core/runtime/upstream-progress.ts';
import { changelogApplier } from '../../src/core/state/changelog-applier.ts';
import { MemoryStore } from '../../src/core/state/memory-store.ts';
import { Task } from '../../src/core/task/task.ts';
import type { InputRecord, OutgoingRecord, TaskEvent, TaskId, TaskOffset } from '../../src/core/task/task-ports.ts';
import type { Plan } from '../../src/core/topology/plan.ts';

interface Member {
  readonly id: TaskId;
  /** How likely the member is to get a turn. Slow members fall far behind the others. */
  readonly speed: number;
  task: Task;
  committed: readonly TaskOffset[];
  uncommitted: OutgoingRecord[];
  positions: Map<string, number>;
  stores: Map<string, MemoryStore> | undefined;
}

const PARTITION_IDLE_MS = 60_000;

export class RandomRun {
  readonly events: TaskEvent[] = [];
  nowMs = 1_000_000;
  readonly #plan: Plan;
  readonly #random: Random;
  readonly #partitions: number;
  readonly #cacheBytes: number;
  /** The functions that finish the pending asynchronous calls. */
  readonly #calls: (() => void)[];
  readonly #logs = new Map<string, InputRecord[]>();
  readonly #members: Member[];
  readonly #upstream: UpstreamProgress;

  constructor(plan: Plan, random: Random, calls: (() => void)[]) {
    this.#plan = plan;
    this.#random = random;
    this.#calls = calls;
    this.#partitions = 1 + random.int(4);
    this.#cacheBytes = [0, 1500, 1_000_000][random.int(3)]!;
    this.#upstream = new UpstreamProgress(plan, PARTITION_IDLE_MS);
    this.#members = plan.subtopologies.flatMap(({ id: subtopology }) =>
      this.#each((partition) => {
        const member = { id: { subtopology, partition }, speed: 1 + random.int(8), committed: [] as unknown } as Member;
        this.#restart(member);
        return member;
      }),
    );
  }

  append({ topic, partition, partitionKey, key, value, headers, timestamp }: OutgoingRecord): void {
    const log = this.#log(topic, partition ?? partitionForKey(bytesOf(partitionKey ?? key ?? ''), this.#partitions));
    const [keyBytes, valueBytes] = [key, value].map((field) => (field === null ? null : Buffer.from(field)));
    log.push({ offset: log.length, timestamp, keyBytes: keyBytes!, valueBytes: valueBytes as Buffer | null, headers });
  }

  read(topic: string): InputRecord[] {
    return this.#each((partition) => this.#log(topic, partition)).flat();
  }

  /** Returns the input partitions whose records are not all committed. */
  findLagging(): string[] {
    return this.#members.flatMap(({ id: { partition }, task, committed }) =>
      task.inputs
        .filter(
          (topic) => (committed.find((each) => each.topic === topic)?.offset ?? 0) < this.#log(topic, partition).length,
        )
        .map((topic) => `${topic}-${partition}`),
    );
  }

  step(): void {
    const random = this.#random;
    const member = this.#members[random.int(this.#members.length)]!;
    if (random.int(8) >= member.speed) return;
    const { task } = member;
    const choice = random.int(100);
    this.nowMs++;

    if (choice < 25) this.#fetch(member, task.inputs[random.int(task.inputs.length)]!, 1 + random.int(30));
    else if (choice < 60) task.process(this.nowMs, 1 + random.int(40));
    else if (choice < 75) this.#finishCalls(1 + random.int(10));
    else if (choice < 90) this.#commit(member);
    else if (choice < 98) this.#reportUpstream();
    else this.#restart(member);
  }

  /** Runs all members until none has anything left to do at the current time. */
  settle(): void {
    for (let isBusy = true; isBusy; ) {
      isBusy = this.#calls.length > 0;
      this.#finishCalls(this.#calls.length);
      for (const member of this.#members)
        for (const topic of member.task.inputs) this.#fetch(member, topic, Number.POSITIVE_INFINITY);
      this.#reportUpstream();
      for (const member of this.#members) {
        const { task } = member;
        while (task.process(this.nowMs, 1000) > 0) isBusy = true;
        if (!task.needsCommit) continue;
        isBusy = true;
        this.#commit(member);
      }
    }
  }

  #each<T>(create: (partition: number) => T): T[] {
    return Array.from({ length: this.#partitions }, (_, partition) => create(partition));
  }

  #log(topic: string, partition: number): InputRecord[] {
    return getOrInsert(this.#logs, `${topic}/${partition}`, () => []);
  }

  #restart(member: Member): void {
    const { id, committed } = member;
    const { stores } = this.#plan.subtopologies.find((each) => each.id === id.subtopology)!;
    const restored = new Map(
      stores.map((plan) => {
        const bytes = new MemoryStore();
        // An abort does not empty a store without a changelog.
        if (plan.changelog === undefined) return [plan.name, member.stores?.get(plan.name) ?? bytes];
        this.#log(plan.changelog, id.partition).forEach(changelogApplier(plan, bytes));
        return [plan.name, bytes];
      }),
    );

    const store = (name: string) => restored.get(name)!;
    const ports = {
      store,
      globalStore: store,
      send: (record: OutgoingRecord) => void member.uncommitted.push(record),
      report: (event: TaskEvent) => this.events.push(event),
      wake: () => undefined,
    };
    const settings = { cacheBytes: this.#cacheBytes, maxQueuedRecords: 1000, maxIdleMs: 0 };

    member.task?.close();
    member.uncommitted = [];
    member.stores = restored;
    member.positions = new Map(committed.map(({ topic, offset }) => [topic, offset]));
    member.task = new Task(this.#plan, id, committed, ports, { ...settings, partitionIdleMs: PARTITION_IDLE_MS });
  }

  #fetch({ id, task, positions }: Member, topic: string, count: number): void {
    const log = this.#log(topic, id.partition);
    const from = positions.get(topic) ?? 0;
    const to = Math.min(log.length, from + count);
    task.add(topic, log.slice(from, to));
    task.setPosition(topic, to, log.length - to);
    positions.set(topic, to);
  }

  #finishCalls(count: number): void {
    const calls = this.#calls;
    for (let left = count; left > 0 && calls.length > 0; left--) calls.splice(this.#random.int(calls.length), 1)[0]!();
  }

  #commit(member: Member): void {
    let offsets: TaskOffset[] | undefined;
    while (offsets === undefined) {
      offsets = member.task.prepareCommit(this.nowMs);
    }
    member.committed = offsets;
    for (const record of member.uncommitted.splice(0)) this.append(record);
  }

  #reportUpstream(): void {
    const partitionsOf = (topic: string) =>
      this.#members
        .filter(({ task }) => task.inputs.includes(topic))
        .map(({ id, committed }) => ({
          committed: committed.find((each) => each.topic === topic),
          endOffset: this.#log(topic, id.partition).length,
        }));
    const { repartitions } = this.#upstream;
    for (const { task } of this.#members) task.expectUpstream();
    for (const [topic, reports] of this.#upstream.update(this.nowMs, repartitions, partitionsOf))
      for (const { id, task } of this.#members)
        if (task.inputs.includes(topic)) task.setUpstream(topic, reports[id.partition]);
  }
}
