/** Drives one task by hand, as its host does. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { getOrInsert } from '@skarab/base';
import { text } from '@skarab/client';
import type { ByteStore } from '../src/core/state/byte-store.ts';
import { MemoryStore } from '../src/core/state/memory-store.ts';
import { Task } from '../src/core/task/task.ts';
import type { OutgoingRecord, TaskEvent, TaskOffset, TaskSettings } from '../src/core/task/task-ports.ts';
import { WriteLimits } from '../src/core/task/write-limits.ts';
import { Topology, topic } from '../src/index.ts';

export const [a, b, out] = ['a', 'b', 'out'].map((name) => topic(name, { key: text, value: text })) as [
  Text,
  Text,
  Text,
];
type Text = ReturnType<typeof topic<string, string>>;
export type Entry = readonly [key: string, value: string, timestamp: number];

export class Host {
  readonly task: Task;
  readonly sent: OutgoingRecord[] = [];
  readonly limits: WriteLimits = new WriteLimits();
  readonly events: TaskEvent[] = [];
  readonly #offsets = new Map<string, number>();
  #wakes = 0;

  constructor(
    app: Topology,
    settings: Partial<TaskSettings> = {},
    stores = new Map<string, ByteStore>(),
    committed: TaskOffset[] = [],
    subtopology = 0,
  ) {
    const store = (name: string) => getOrInsert(stores, name, () => new MemoryStore());
    const ports = {
      store,
      globalStore: store,
      limits: this.limits,
      send: (record: OutgoingRecord) => void this.sent.push(record),
      report: (event: TaskEvent) => this.events.push(event),
      wake: () => void this.#wakes++,
    };
    const all = { cacheBytes: 0, maxQueuedRecords: 3, maxIdleMs: 0, partitionIdleMs: 0, ...settings };
    for (const { topic, offset } of committed) this.#offsets.set(topic, offset);
    this.task = new Task(app.plan('app'), { subtopology, partition: 0 }, committed, ports, all);
  }

  add(name: string, ...entries: Entry[]): void {
    const first = this.#offsets.get(name) ?? 0;
    this.#offsets.set(name, first + entries.length);
    this.task.add(
      name,
      entries.map(([key, value, timestamp], index) => ({
        offset: first + index,
        timestamp,
        keyBytes: Buffer.from(key),
        valueBytes: Buffer.from(value),
        headers: [],
      })),
    );
    this.task.setPosition(name, first + entries.length, 0);
  }

  run(nowMs = 0): unknown[] {
    while (this.task.process(nowMs, 1000) > 0);
    return this.results();
  }

  /** Runs the task until all calls that can finish have finished. */
  async settle(nowMs = 0): Promise<unknown[]> {
    const results = this.run(nowMs);
    for (let wakes = -1; wakes < this.#wakes; results.push(...this.run(nowMs))) {
      wakes = this.#wakes;
      await nextTurn();
    }
    return results;
  }

  commit(nowMs = 0): TaskOffset[] {
    for (;;) {
      const offsets = this.task.prepareCommit(nowMs);
      if (offsets !== undefined) return offsets;
    }
  }

  results(): unknown[] {
    return this.sent
      .splice(0)
      .filter((record) => record.topic === 'out')
      .map(({ value }) => value);
  }
}

export function built(build: (app: Topology) => void): Topology {
  const app = new Topology();
  build(app);
  return app;
}
