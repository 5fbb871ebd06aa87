import { Buffer } from 'node:buffer';
import { getOrInsert } from '@skarab/base';
import { partitionForKey } from '@skarab/records';
import { bytesOf } from '../core/formats/fields.ts';
import type { ByteStore } from '../core/state/byte-store.ts';
import { changelogApplier } from '../core/state/changelog-applier.ts';
import { MemoryStore } from '../core/state/memory-store.ts';
import { sourceFilter } from '../core/task/source-filter.ts';
import { Task } from '../core/task/task.ts';
import type {
  InputRecord,
  OutgoingRecord,
  TaskEvent,
  TaskId,
  TaskOffset,
  TaskSettings,
} from '../core/task/task-ports.ts';
import type { Plan, StorePlan, Subtopology } from '../core/topology/plan.ts';

export interface LoggedRecord extends InputRecord {
  readonly topic: string;
  readonly partition: number;
}

interface Running {
  readonly id: TaskId;
  readonly task: Task;
}

/**
 * Runs all tasks of an application for the `TestDriver`. It replaces the brokers and the runtime with in-memory topics
 * and stores.
 */
export class TestTaskRunner {
  readonly plan: Plan;
  readonly events: TaskEvent[] = [];
  /** The records of each topic, across all partitions, in the order in which they were written. */
  readonly logs = new Map<string, LoggedRecord[]>();
  nowMs = 0;
  /** Called when an asynchronous operation that a task was waiting for has finished. */
  onWake = (): void => undefined;
  readonly #partitions: number;
  readonly #settings: TaskSettings;
  readonly #endOffsets = new Map<string, number>();
  readonly #committed = new Map<string, TaskOffset[]>();
  readonly #undelivered: LoggedRecord[] = [];
  #stores = new Map<string, ByteStore>();
  #running: Running[] = [];

  constructor(plan: Plan, partitions: number, settings: TaskSettings) {
    this.plan = plan;
    this.#partitions = partitions;
    this.#settings = settings;
  }

  /** Closes all tasks and creates new ones, which start from only the changelogs and the committed offsets. */
  start(): void {
    this.close();
    this.#stores = new Map();
    const { plan } = this;

    this.#running = plan.subtopologies.flatMap(({ id: subtopology, stores }) =>
      Array.from({ length: this.#partitions }, (_, partition) => {
        const id = { subtopology, partition };
        const named = (plans: readonly StorePlan[], name: string) => plans.find((each) => each.name === name)!;
        const ports = {
          store: (name: string) => this.store(named(stores, name), partition),
          globalStore: (name: string) => this.store(named(plan.globalStores, name), undefined),
          send: (record: OutgoingRecord) => void this.append(record),
          report: (event: TaskEvent) => this.events.push(event),
          wake: () => this.onWake(),
        };
        const task = new Task(plan, id, this.#committed.get(keyOf(id)) ?? [], ports, this.#settings);
        for (const topic of task.inputs) task.setPosition(topic, this.#endOffsets.get(`${topic}/${partition}`) ?? 0, 0);
        return { id, task };
      }),
    );
  }

  close(): void {
    for (const { task } of this.#running.splice(0)) task.close();
  }

  /** Returns a store, restoring it from its changelog on first use. `partition` is undefined for a global store. */
  store(plan: StorePlan, partition: number | undefined): ByteStore {
    return getOrInsert(this.#stores, `${plan.name}/${partition}`, () => {
      const bytes = new MemoryStore();
      const apply = this.#applierOf(plan, bytes);
      for (const record of this.logs.get(plan.changelog ?? '') ?? [])
        if ((partition ?? record.partition) === record.partition && !this.#undelivered.includes(record)) apply(record);
      return bytes;
    });
  }

  /** Appends a record to an in-memory topic. A record with neither a key nor a partition goes to partition 0. */
  append({ topic, partition: given, partitionKey, key, value, headers, timestamp }: OutgoingRecord): void {
    const hashed = partitionKey ?? key;
    const partition = given ?? (hashed === null ? 0 : partitionForKey(bytesOf(hashed), this.#partitions));
    if (!(partition >= 0 && partition < this.#partitions))
      throw new RangeError(`${topic} has no partition ${partition}: raise the option partitions of the test driver`);
    const offset = this.#endOffsets.get(`${topic}/${partition}`) ?? 0;
    this.#endOffsets.set(`${topic}/${partition}`, offset + 1);
    const copy = (field: Uint8Array | string | null) => (field === null ? null : Buffer.from(field));
    const record = { topic, partition, offset, timestamp, keyBytes: copy(key), valueBytes: copy(value), headers };
    getOrInsert(this.logs, topic, () => []).push(record);
    if (this.reads(topic)) this.#undelivered.push(record);
  }

  reads(topic: string): boolean {
    return (
      this.#running.some(({ task }) => task.inputs.includes(topic)) ||
      this.plan.globalStores.some(({ changelog }) => changelog === topic)
    );
  }

  /** Whether the topology reads or may write this topic. */
  knows(topic: string): boolean {
    const mayWrite = ({ sinkTopics, stores, nodes }: Subtopology): boolean =>
      sinkTopics.includes(topic) ||
      stores.some(({ changelog }) => changelog === topic) ||
      nodes.some(({ sink }) => sink === 'routed');
    const { subtopologies } = this.plan;
    return (
      this.logs.has(topic) || topic === this.#settings.deadLetters || this.reads(topic) || subtopologies.some(mayWrite)
    );
  }

  /**
   * Processes and commits one record at a time until none is left. Returns false if a task is waiting for an
   * asynchronous operation.
   */
  run(): boolean {
    for (let due = this.#running; ; ) {
      const waiting = due.filter((running) => !this.#finish(running));
      if (waiting.length > 0) return false;
      const record = this.#undelivered[0];
      if (record === undefined) return true;
      const global = this.plan.globalStores.find(({ changelog }) => changelog === record.topic);
      if (global !== undefined) this.#applierOf(global, this.store(global, undefined))(record);
      this.#undelivered.shift();
      due = this.#running.filter(
        ({ id, task }) => id.partition === record.partition && task.inputs.includes(record.topic),
      );
      due[0]?.task.add(record.topic, [record]);
    }
  }

  #applierOf(plan: StorePlan, bytes: ByteStore): (record: LoggedRecord) => void {
    const report = (event: TaskEvent): void => void this.events.push(event);
    const apply = changelogApplier(plan, bytes);
    return (record) => {
      const accepted = sourceFilter(plan, record.partition, { ...this.#settings, report })(record);
      if (accepted !== undefined) apply(accepted);
    };
  }

  #finish({ id, task }: Running): boolean {
    do {
      while (task.process(this.nowMs, 1000) > 0);
      let offsets = task.prepareCommit(this.nowMs);
      while (offsets === undefined && task.deadlineMs <= this.nowMs) offsets = task.prepareCommit(this.nowMs);
      if (offsets === undefined) return false;
      this.#committed.set(keyOf(id), offsets);
    } while (task.process(this.nowMs, 1000) > 0 || task.needsCommit);
    return !task.hasPendingWork;
  }
}

const keyOf = ({ subtopology, partition }: TaskId): string => `${subtopology}_${partition}`;
