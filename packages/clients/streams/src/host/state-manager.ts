/**
 * Opens and closes the local state of tasks, schedules its writes to disk, and deletes the state of tasks that are no
 * longer assigned.
 */
import { type Clock, type Random, randomUuid, type Timer } from '@skarab/base';
import { parseTaskName } from '../core/runtime/assignment.ts';
import type { TaskProgress } from '../core/runtime/offset-reports.ts';
import { StateCache } from '../core/runtime/state-cache.ts';
import type { Plan, StorePlan } from '../core/topology/plan.ts';
import { CorruptedStateError, type Engine } from '../engines/engine.ts';
import type { StreamsSettings } from './streams-settings.ts';
import type { StreamsTelemetry } from './streams-telemetry.ts';
import { TaskState, tableOf } from './task-state.ts';

interface StateManagerDependencies {
  readonly engine: Engine;
  readonly config: StreamsSettings;
  readonly clock: Clock;
  readonly random: Random;
  readonly telemetry: StreamsTelemetry;
  /** Called after each disk write, because the cache may have free space again, or the write may have failed. */
  readonly onWritten: () => void;
  readonly fail: (error: unknown) => void;
}

const TASK_NAME = /^\d+_\d+$/;

export class StateManager {
  readonly cache: StateCache;
  readonly #dependencies: StateManagerDependencies;
  readonly #opened = new Map<string, Promise<TaskState>>();
  readonly #states = new Set<TaskState>();
  /** The `TaskState.offset` of each database that has been closed and not removed. */
  readonly #closedOffsets = new Map<string, number>();
  /** The pending close and remove operations, keyed by database name. These promises never reject. */
  readonly #closing = new Map<string, Promise<void>>();
  /** The databases that were unused at the last cleanup, and have not been opened since. */
  #unused = new Set<string>();
  #isWriting = false;
  #writeTimer: Timer | undefined;
  #cleanupTimer: Timer | undefined;
  #isClosed = false;

  constructor(dependencies: StateManagerDependencies) {
    this.#dependencies = dependencies;
    this.cache = new StateCache(dependencies.config.stateCacheBytes);
    void this.#cleanUp();
  }

  /** The `TaskState.offset` of each task whose state this member has. It is complete after `scan`. */
  get offsets(): Map<string, number> {
    const open = [...this.#states].map(({ name, offset }) => [name, offset] as const);
    return new Map([...this.#closedOffsets, ...open].filter(([name]) => TASK_NAME.test(name)));
  }

  /** The `offsets`, with the ends of the changelogs of the open tasks. Tasks without changelogs are left out. */
  get progress(): TaskProgress[] {
    const open = new Map([...this.#states].map((state) => [state.name, state]));
    return [...this.offsets].flatMap(([task, offset]) => {
      const state = open.get(task);
      if (state === undefined ? offset === 0 : state.logged.length === 0) return [];
      const endOffset = offset + (state?.lag ?? Number.POSITIVE_INFINITY);
      return { task, offset, endOffset: Number.isFinite(endOffset) ? endOffset : undefined };
    });
  }

  /**
   * Reads the offsets of the tasks that earlier processes have left on the disk. Call it before any task is assigned.
   *
   * @throws the errors of the engine.
   */
  async scan({ subtopologies }: Plan): Promise<void> {
    for (const name of await this.#dependencies.engine.list()) {
      const stores = subtopologies.find(({ id }) => id === parseTaskName(name).subtopology)?.stores ?? [];
      if (this.#isClosed || stores.length === 0) continue;
      await this.open(name, stores);
      this.release(name);
      await this.#closing.get(name);
    }
  }

  /**
   * Opens a task's state, or returns the one that is already open. A corrupted database is replaced by an empty one.
   *
   * @throws the errors of the engine.
   */
  open(name: string, plans: readonly StorePlan[]): Promise<TaskState> {
    const opened = this.#opened.get(name) ?? this.#open(name, plans, this.#closing.get(name));
    this.#opened.set(name, opened);
    this.#unused.delete(name);
    return opened;
  }

  /** Writes a task's state to disk and closes it, in the background. A corrupted state is deleted instead. */
  release(name: string): void {
    const opened = this.#opened.get(name);
    if (opened === undefined) return;
    this.#opened.delete(name);
    this.#inBackground(name, async () => {
      const state = await opened.catch(() => undefined);
      if (state === undefined) return;
      this.#states.delete(state);
      this.#closedOffsets.set(name, state.offset);
      await state.write();
      state.close();
      if (state.failure instanceof CorruptedStateError) await this.#drop(name, state.failure);
      else if (state.failure !== undefined) throw state.failure;
    });
  }

  /**
   * Marks a state's uncommitted changes as committed, and schedules a disk write. The caller must update the state's
   * checkpoints just before this call, with no `await` in between.
   */
  commit(state: TaskState): void {
    state.commit(this.#dependencies.clock.monotonicMs());
    this.#maybeWrite();
  }

  /** Writes and closes all states. Never rejects. */
  async close(): Promise<void> {
    this.#isClosed = true;
    this.#writeTimer?.cancel();
    this.#cleanupTimer?.cancel();
    for (const name of [...this.#opened.keys()]) this.release(name);
    await Promise.all(this.#closing.values());
    await this.#dependencies.engine.close().catch(this.#dependencies.fail);
  }

  async #open(name: string, plans: readonly StorePlan[], closing: Promise<void> | undefined): Promise<TaskState> {
    const { engine, random } = this.#dependencies;
    const unique = randomUuid((length) => random.bytes(length));
    const tables = new Map(plans.map((plan) => [tableOf(plan, unique), plan]));
    const open = async (): Promise<TaskState> =>
      new TaskState(name, await engine.open(name, [...tables.keys()]), tables, this.cache);
    await closing;
    const state = await open().catch(async (error: unknown) => {
      if (!(error instanceof CorruptedStateError)) throw error;
      await this.#drop(name, error);
      return open();
    });
    this.#states.add(state);
    return state;
  }

  #drop(task: string, { message }: CorruptedStateError): Promise<void> {
    this.#dependencies.telemetry.report({
      type: 'state-dropped',
      task,
      message: `restoring ${task} from the beginning: ${message}`,
    });
    return this.#remove(task);
  }

  #remove(name: string): Promise<void> {
    this.#closedOffsets.delete(name);
    return this.#dependencies.engine.remove(name);
  }

  #inBackground(name: string, work: () => Promise<void>): void {
    const closing = work()
      .catch(this.#dependencies.fail)
      .then(() => {
        if (this.#closing.get(name) === closing) this.#closing.delete(name);
        this.#dependencies.onWritten();
      });
    this.#closing.set(name, closing);
  }

  /**
   * Starts the next disk write. Only one write runs at a time.
   *
   * If memory is short, the task state with the most unwritten bytes is written. Otherwise, the task state with the
   * oldest unwritten change is written once `checkpointIntervalMs` has passed.
   */
  #maybeWrite(): void {
    if (this.#isWriting || this.#isClosed || (this.#writeTimer !== undefined && !this.cache.needsWrite)) return;
    const { clock, config } = this.#dependencies;
    const changed = [...this.#states].filter((state) => state.changedAtMs !== undefined && state.failure === undefined);
    if (changed.length === 0) return;
    if (this.cache.needsWrite) {
      void this.#write(changed.reduce((a, b) => (b.unwrittenBytes > a.unwrittenBytes ? b : a)));
      return;
    }
    const oldest = changed.reduce((a, b) => (b.changedAtMs! < a.changedAtMs! ? b : a));
    const delayMs = oldest.changedAtMs! + config.checkpointIntervalMs - clock.monotonicMs();
    if (delayMs <= 0) void this.#write(oldest);
    else
      this.#writeTimer = clock.after(Math.ceil(delayMs), () => {
        this.#writeTimer = undefined;
        this.#maybeWrite();
      });
  }

  async #write(state: TaskState): Promise<void> {
    this.#isWriting = true;
    await state.write();
    this.#isWriting = false;
    this.#maybeWrite();
    this.#dependencies.onWritten();
  }

  /** Deletes the databases that have been unused for at least `stateCleanupDelayMs`. */
  async #cleanUp(): Promise<void> {
    const { engine, clock, config } = this.#dependencies;
    const names = await engine.list();
    if (this.#isClosed) return;
    const unused = names.filter((name) => !this.#opened.has(name) && !this.#closing.has(name));
    for (const name of unused) if (this.#unused.has(name)) this.#inBackground(name, () => this.#remove(name));
    this.#unused = new Set(unused);
    this.#cleanupTimer = clock.after(config.stateCleanupDelayMs, () => void this.#cleanUp());
  }
}
