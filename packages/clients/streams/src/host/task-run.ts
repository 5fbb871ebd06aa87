/**
 * Connects a restored, active `Task` to its input partitions, its stores and the producer. It lasts until the task is
 * closed or a transaction is aborted.
 */
import type { OffsetToCommit } from '@skarab/client';
import type { AssignedPartition } from '@skarab/client/internal';
import type { NamedTime } from '../core/formats/commit-metadata.ts';
import { taskName } from '../core/runtime/assignment.ts';
import { StreamsError } from '../core/streams-error.ts';
import { Task } from '../core/task/task.ts';
import type { InputRecord, TaskPorts, UpstreamReport } from '../core/task/task-ports.ts';
import { CorruptedStateError } from '../engines/engine.ts';
import type { GlobalTables } from './global-tables.ts';
import type { InputStart } from './input-reader.ts';
import type { MemberDependencies } from './member-dependencies.ts';
import type { RecordCollector } from './record-collector.ts';
import { TableLag } from './table-lag.ts';
import { TaskChangelogs } from './task-changelogs.ts';
import type { TaskStart } from './task-start.ts';
import { tracedPorts } from './traced-ports.ts';

export interface RunDependencies {
  readonly collector: RecordCollector;
  readonly globals: GlobalTables;
  /** This task's share of `recordCacheBytes`. */
  readonly cacheBytes: number;
}

const RECORDS_PER_TAKE = 250;
const MAX_STEP_RECORDS = 512;
/**
 * The target duration of one `step`. The number of records per step adapts to it, so slow user functions do not block
 * the event loop.
 */
const STEP_MS = 2;

export class TaskRun {
  readonly #dependencies: MemberDependencies;
  readonly #start: TaskStart;
  readonly #task: Task;
  readonly #inputs: readonly AssignedPartition[];
  readonly #changelogs: TaskChangelogs;
  readonly #tableLag: TableLag;
  readonly #backedUp = new Set<AssignedPartition>();
  readonly #stamp: readonly NamedTime[];
  /** Whether the offset of an input is missing or lacks the stamp of the changelogs; see changelog-stamps.ts. */
  #needsStamp: boolean;
  #stepRecords = 1;

  constructor(dependencies: MemberDependencies, start: TaskStart, { collector, globals, cacheBytes }: RunDependencies) {
    const { plan, config, telemetry, inputs, checks } = dependencies;
    const { id, state, committed } = start;
    const task = taskName(id);
    this.#dependencies = dependencies;
    this.#start = start;
    const changelogs = new TaskChangelogs(dependencies, id, state, collector);
    const { written } = changelogs;
    this.#changelogs = changelogs;
    changelogs.checkRestored(committed);

    const ports: TaskPorts = {
      store: (name) => state!.stores.get(name)!.bytes,
      globalStore: (name) => globals.store(name)!.bytes,
      send: (record) => collector.send(record, written.get(record.topic)),
      savedTimes: changelogs.restoredTimes,
      limits: collector.limits,
      report: (event) => telemetry.report({ ...event, task }),
      wake: dependencies.wake,
    };
    const { tracing } = dependencies.context;
    const { maxQueuedRecords, maxTaskIdleMs: maxIdleMs, partitionIdleMs, onError, deadLetters } = config;
    const settings = { cacheBytes, maxQueuedRecords, maxIdleMs, partitionIdleMs, onError, deadLetters };

    this.#task = new Task(
      plan,
      id,
      changelogs.complete(committed),
      tracing === undefined ? ports : tracedPorts(ports, tracing, config.applicationId, written),
      settings,
    );
    this.#inputs = start.inputs.map((input) => inputs.start(input));
    this.#tableLag = new TableLag(dependencies, start, this.#inputs);
    for (const topic of this.#task.inputs) {
      const input = start.inputs.find((one) => one.topic === topic);
      this.#task.setPosition(topic, input?.offset ?? -1, input === undefined ? 0 : undefined);
    }

    const isStamped = ({ topic }: InputStart): boolean =>
      committed.some((one) => one.topic === topic && checks.stamps.compare(id.subtopology, one.metadata) === 'same');
    this.#stamp = checks.stamps.entriesOf(id.subtopology);
    this.#needsStamp = this.#stamp.length > 0 && !start.inputs.every(isStamped);
  }

  /**
   * Whether the task processes nothing before its first commit. Without a transaction, a crash could otherwise leave
   * state without offsets, which looks as if the offsets had been lost.
   */
  get awaitsCommit(): boolean {
    return this.#needsStamp && this.#dependencies.config.guarantee === 'at-least-once';
  }

  get needsCommit(): boolean {
    return this.#task.needsCommit || this.#needsStamp || this.#isRenewalDue;
  }

  /**
   * The wall-clock time at which `step` or `prepareCommit` next has work to do even without new input, such as a timer.
   */
  get deadlineMs(): number {
    return Math.min(this.#task.deadlineMs, this.#isRenewalDue ? Number.POSITIVE_INFINITY : this.#changelogs.renewAtMs);
  }

  get hasPendingWork(): boolean {
    return this.#task.hasPendingWork;
  }

  get eventTimes(): Task['eventTimes'] {
    return this.#task.eventTimes;
  }

  get timedInputs(): readonly string[] {
    return this.#task.timedInputs;
  }

  expectUpstream(): void {
    this.#task.expectUpstream();
  }

  /** Passes on the reports for `timedInputs`, by topic and partition. Undefined means that they cannot be obtained. */
  setUpstream(reports: ReadonlyMap<string, readonly UpstreamReport[]> | undefined): void {
    for (const topic of this.timedInputs) {
      const all = reports?.get(topic);
      // Merged inputs may have different partition counts. No record ever comes from a partition that does not exist.
      const isAbsent = all !== undefined && !this.#inputs.some((input) => input.topic === topic);
      this.#task.setUpstream(topic, isAbsent ? { ...all[0]!, endOffset: -1 } : all?.[this.#start.id.partition]);
    }
  }

  stopInput(closesGaps: boolean): void {
    this.#task.stopInput(closesGaps);
  }

  get hasGaps(): boolean {
    return this.#task.hasGaps;
  }

  /**
   * The number of input offsets that the task has not finished, including those that wait in a queue, for a call, or
   * behind an open transaction.
   */
  get lag(): number {
    return this.#inputs.reduce((sum, { topic, highWatermark }, index) => {
      const finished = this.#task.finishedOffsetOf(topic);
      return sum + Math.max(0, highWatermark - (finished < 0 ? this.#start.inputs[index]!.offset : finished));
    }, 0);
  }

  /**
   * Passes fetched records to the task and processes some of them. Returns the amount of work done.
   *
   * @throws the errors of the task.
   */
  step(): number {
    if (this.awaitsCommit) return 0;
    const { clock } = this.#dependencies.context;
    const startMs = clock.monotonicMs();
    const isStarved = this.#feed(startMs);
    const count = this.#guarded(() => this.#task.process(clock.nowMs(), this.#stepRecords));
    this.#pauseInputs(isStarved, count === 0);
    if (count === 0) return 0;
    const tookMs = clock.monotonicMs() - startMs;
    if (tookMs > STEP_MS) this.#stepRecords = Math.ceil(this.#stepRecords / 2);
    else if (count >= this.#stepRecords) this.#stepRecords = Math.min(MAX_STEP_RECORDS, this.#stepRecords * 2);
    return count;
  }

  /**
   * Flushes the task and returns the offsets to commit. Returns undefined if it must be called again, because there
   * is much to flush.
   *
   * @throws the errors of the task.
   */
  prepareCommit(): OffsetToCommit[] | undefined {
    const { partition } = this.#start.id;
    const nowMs = this.#dependencies.context.clock.nowMs();
    const extra = [...this.#stamp, ...this.#tableLag.prepareCommit((topic) => this.#task.finishedOffsetOf(topic))];
    const offsets = this.#guarded(() => this.#task.prepareCommit(nowMs, extra));
    return offsets?.map((offset) => ({ ...offset, partition }));
  }

  /** Call this after `prepareCommit`, before its offsets are committed. */
  saveTimes(): void {
    this.#changelogs.save(this.#task.barrier);
  }

  /**
   * Call this once the offsets from `prepareCommit` are committed. Only then may the store changes be written to disk.
   */
  onCommitted(offsets: readonly OffsetToCommit[]): void {
    const { state } = this.#start;
    this.#needsStamp = false;
    this.#changelogs.onCommitted(offsets, this.#inputs);
    if (state !== undefined) this.#dependencies.stateManager.commit(state);
  }

  /** Closes the task, and discards its uncommitted state changes. */
  close(): void {
    this.#task.close();
    this.#start.state?.abort();
    for (const assigned of this.#inputs) this.#dependencies.inputs.reader.assignment.remove(assigned);
  }

  get #isRenewalDue(): boolean {
    const { renewAtMs } = this.#changelogs;
    return renewAtMs !== Number.POSITIVE_INFINITY && renewAtMs <= this.#dependencies.context.clock.nowMs();
  }

  /**
   * Runs task code, and treats its errors as fatal, even user errors that have `retriable` set. There are two
   * exceptions: corrupted state, which a restoration fixes, and retriable schema registry errors.
   */
  #guarded<Result>(work: () => Result): Result {
    try {
      return work();
    } catch (error) {
      const isRetriable = error instanceof CorruptedStateError || (error instanceof StreamsError && error.retriable);
      if (!isRetriable) this.#dependencies.fail(error);
      throw error;
    }
  }

  /** Passes fetched records to the task. Returns true if an input waits for a fetch. */
  #feed(monotonicMs: number): boolean {
    const { inputs, context, config } = this.#dependencies;
    let isStarved = false;

    for (const assigned of this.#inputs) {
      const { topic } = assigned;
      while (assigned.hasRecords && !this.#task.isFull(topic)) {
        const records = assigned.takeFinished(RECORDS_PER_TAKE);
        inputs.reader.schedule();
        if (records.length === 0) continue;
        this.#checkKeys(assigned, records);
        this.#task.add(topic, records);
        context.tracing?.received(records, config.applicationId, context.clock.nowMs());
      }
      const lag = inputs.lagOf(assigned, monotonicMs);
      this.#task.setPosition(topic, assigned.position!.offset, lag);
      isStarved ||= !assigned.hasRecords && lag !== 0;
    }
    return isStarved;
  }

  /** @throws KafkaError with the code KEYS_NOT_COPARTITIONED. */
  #checkKeys({ topic, partition }: AssignedPartition, records: readonly InputRecord[]): void {
    const { copartitions, inputs, telemetry } = this.#dependencies;
    const count = inputs.reader.context.cluster.metadata.partitionCountOf(topic);
    const problem = copartitions.add(topic, partition, count, records);
    const advice = 'make their producers agree, or repartition each input before it is joined or grouped';
    if (problem?.isCertain) telemetry.failCheck('KEYS_NOT_COPARTITIONED', problem.text, advice);
    else if (problem !== undefined) telemetry.warn('KEYS_NOT_COPARTITIONED', `${problem.text} (${advice})`);
  }

  /**
   * Pauses the inputs that have fetched records which the task cannot take, because it waits for another input, for a
   * call or for upstream tasks. Paused inputs do not count towards `fetchMaxBytes`, so they cannot block the fetches of
   * other inputs and tasks, which may be what this task waits for.
   */
  #pauseInputs(isStarved: boolean, isWaiting: boolean): void {
    const { inputs } = this.#dependencies;
    for (const assigned of this.#inputs) {
      // A task with calls waits very often, so its input stays paused until the task has taken those records.
      if (!assigned.hasRecords) this.#backedUp.delete(assigned);
      else if (isWaiting && !isStarved) this.#backedUp.add(assigned);
      const isPaused = (isStarved && assigned.hasRecords) || this.#backedUp.has(assigned);
      if (isPaused !== assigned.isPaused) inputs.reader.schedule();
      assigned.isPaused = isPaused;
    }
  }
}
