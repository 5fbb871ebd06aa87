/**
 * The life cycle of an active or standby task on this member, including the restoration of its state.
 *
 * A task's stores must match its committed input offsets exactly. Otherwise records are counted twice or lost. The
 * danger is a previous owner whose commit is still in progress. For example:
 *
 * 1. Member A processes input offsets 100 to 149, and writes changelog offsets 40 to 59. It starts to commit.
 * 2. The task moves to member B. If B read the changelog end first, it could get 40.
 * 3. A's commit completes. B then reads the committed input offset 150, and runs without the state of 50 records.
 *
 * So B fetches the committed offsets first. That request waits until A's transaction has committed or aborted. Only
 * then does B read the changelog's high watermark and restore up to it. It gets either input offset 150 with the
 * changelog records 40 to 59, or input offset 100 without them.
 *
 * A task that changes between active and standby is closed and reopened, which drops its caches.
 */
import { partitionName, sleep } from '@skarab/base';
import { type AssignedTask, taskName } from '../core/runtime/assignment.ts';
import type { TaskOffset } from '../core/task/task-ports.ts';
import { inputsOf, type Subtopology, tableInputsOf } from '../core/topology/plan.ts';
import type { WantedInput } from './input-reader.ts';
import type { MemberDependencies } from './member-dependencies.ts';
import { attemptWithState } from './restore-retries.ts';
import type { TaskPhase } from './streams-events.ts';
import { type RunDependencies, TaskRun } from './task-run.ts';
import type { TaskStart } from './task-start.ts';
import type { StoreState, TaskState } from './task-state.ts';

/**
 * How often a standby checks the committed offset of a source topic that serves as a changelog. It may restore only up
 * to that offset.
 */
const SOURCE_CHECK_MS = 2000;
/** How often a running task checks whether an input that lacks its partition has got it. */
const PARTITION_CHECK_MS = 10_000;

export class HostedTask {
  readonly id: AssignedTask;
  readonly name: string;
  phase: TaskPhase = 'closed';
  /** The task's local state. It is undefined until the database is open, and for a task without stores. */
  state: TaskState | undefined;
  /** Set while an active task is running. */
  run: TaskRun | undefined;
  readonly #dependencies: MemberDependencies;
  readonly #subtopology: Subtopology;
  #restoring: AbortController | undefined;
  /** The result of the restoration. It is set only between the end of the restoration and `begin`. */
  #start: TaskStart | undefined;
  #hasRun = false;

  constructor(dependencies: MemberDependencies, id: AssignedTask) {
    this.id = id;
    this.name = taskName(id);
    this.#dependencies = dependencies;
    this.#subtopology = dependencies.plan.subtopologies.find((one) => one.id === id.subtopology)!;
  }

  get isRestored(): boolean {
    return this.#start !== undefined;
  }

  /** Whether the task is running, or is a standby within `acceptableRecoveryLag` of the ends of its changelogs. */
  get isCaughtUp(): boolean {
    if (this.id.role === 'active' || this.state === undefined) return this.run !== undefined;
    return this.state.lag <= this.#dependencies.config.acceptableRecoveryLag;
  }

  /**
   * Starts restoring the task, unless it is already restoring or running. This member's previous transaction must have
   * ended.
   */
  restore(): void {
    if (this.#restoring !== undefined) return;
    const { checks } = this.#dependencies;
    const isActive = this.id.role === 'active';
    this.#restoring = new AbortController();
    this.#enter(isActive ? 'restoring' : 'running');
    const attempt = async (state: TaskState | undefined, signal: AbortSignal): Promise<void> => {
      this.state = state;
      await checks.passed;
      if (isActive && !this.#hasRun) await checks.checkDrained();
      signal.throwIfAborted();
      return isActive ? this.#prepare(state, signal) : this.#follow(state, signal);
    };
    const onCorrupted = (): void => {
      this.state = undefined;
    };
    const work = { name: this.name, plans: this.#subtopology.stores, attempt, onCorrupted };
    void attemptWithState(this.#dependencies, work, this.#restoring.signal);
  }

  /** Starts processing after the restoration has finished. */
  begin(dependencies: RunDependencies): void {
    const start = this.#start!;
    this.#start = undefined;
    this.#hasRun = true;
    this.run = new TaskRun(this.#dependencies, start, dependencies);
    for (const { topic, partition, offset, lostOffset } of start.inputs) {
      if (lostOffset === undefined) continue;
      const message = `offset ${lostOffset} of ${topic}-${partition} is not in the log: going on at offset ${offset}`;
      this.#dependencies.telemetry.report({ type: 'offset-reset', topic, partition, offset, message });
    }
    this.#enter('running');
  }

  /**
   * Discards the work since the last commit. The state stays open, so the next `restore` only needs to read the
   * changelog records of a commit whose outcome was unknown.
   */
  suspend(): void {
    this.#restoring?.abort();
    this.#restoring = undefined;
    this.#start = undefined;
    this.run?.close();
    this.run = undefined;
  }

  close(): void {
    this.suspend();
    this.state = undefined;
    this.#dependencies.stateManager.release(this.name);
    this.#enter('closed');
  }

  /**
   * Restores an active task. The committed offsets must be fetched before the changelog end offsets; the top of this
   * file explains why.
   */
  async #prepare(state: TaskState | undefined, signal: AbortSignal): Promise<void> {
    const { changelogReader, inputs, config, wake } = this.#dependencies;
    const { sourceTopics } = this.#subtopology;
    const { partition } = this.id;
    const all = inputsOf(this.#subtopology);

    // Skip input topics that lack this task's partition. Merged input topics may have different partition counts.
    const counts = await Promise.all(all.map((topic) => this.#partitionCountOf(topic)));
    const topics = all.filter((_, index) => partition < counts[index]!);
    const committed = await this.#committed(topics, signal);
    const offsetOf = (topic: string): number | undefined => committed.find((one) => one.topic === topic)?.offset;

    await Promise.all(
      (state?.logged ?? []).map((store) => {
        const end = isSource(store) ? (offsetOf(store.plan.changelog!) ?? 0) : 'high-watermark';
        return changelogReader.restore({ state: state!, store, partition }, end, signal);
      }),
    );

    const tableTopics = tableInputsOf(this.#subtopology);
    const wanted = topics.map((topic): WantedInput => {
      // A table that started at its end would lack its rows.
      const isTable = config.autoOffsetReset === 'latest' && tableTopics.includes(topic);
      const reset = sourceTopics.includes(topic) && !isTable ? config.autoOffsetReset : 'earliest';
      return { topic, partition, committedOffset: offsetOf(topic), reset };
    });
    const starts = await inputs.find(wanted, signal);
    signal.throwIfAborted();
    this.#start = { id: this.id, state, committed, inputs: starts };
    for (const topic of all) if (!topics.includes(topic)) void this.#watchForPartition(topic, this.#restoring!.signal);
    wake();
  }

  /** Restarts the task when a topic gets its partition. The group does not, because the set of tasks stays the same. */
  async #watchForPartition(topic: string, signal: AbortSignal): Promise<void> {
    const { context, interrupt } = this.#dependencies;
    const { partition } = this.id;
    while (!signal.aborted) {
      await sleep(context.clock, PARTITION_CHECK_MS, signal);
      const count = signal.aborted ? 0 : await this.#partitionCountOf(topic).catch(() => 0);
      if (partition < count && !signal.aborted)
        interrupt(new Error(`${partitionName({ topic, partition })} was added`));
    }
  }

  async #follow(state: TaskState | undefined, signal: AbortSignal): Promise<void> {
    const { changelogReader, context } = this.#dependencies;
    const { partition } = this.id;
    const follow = async (store: StoreState): Promise<void> => {
      const changelog = { state: state!, store, partition };
      while (isSource(store)) {
        const [committed] = await this.#committed([store.plan.changelog!], signal);
        await changelogReader.restore(changelog, committed?.offset ?? 0, signal);
        await sleep(context.clock, SOURCE_CHECK_MS, signal);
        signal.throwIfAborted();
      }
      await changelogReader.restore(changelog, 'never', signal);
    };
    await Promise.all((state?.logged ?? []).map(follow));
  }

  async #committed(topics: readonly string[], signal: AbortSignal): Promise<TaskOffset[]> {
    const places = topics.map((topic) => ({ topic, partition: this.id.partition }));
    const found = await this.#dependencies.group.committed(places, signal);
    return places.flatMap((place) => {
      const position = found.get(partitionName(place));
      return position === undefined
        ? []
        : [{ topic: place.topic, offset: position.offset, metadata: position.metadata }];
    });
  }

  /**
   * Returns a topic's partition count. It refreshes the metadata if the task's partition seems to be missing, because
   * partitions may have been added.
   */
  async #partitionCountOf(topic: string): Promise<number> {
    const { cluster } = this.#dependencies.inputs.reader.context;
    cluster.useTopic(topic);
    if (this.id.partition >= cluster.metadata.partitionCountOf(topic)) {
      const error = await cluster.refreshMetadata();
      if (error !== undefined) throw error;
    }
    if (cluster.metadata.partitionCountOf(topic) === 0) await cluster.leaderOf(topic, 0);
    return cluster.metadata.partitionCountOf(topic);
  }

  #enter(phase: TaskPhase): void {
    if (this.phase === phase) return;
    const { name: task, id } = this;
    this.phase = phase;
    const message = `the ${id.role} task ${task} is ${phase}`;
    this.#dependencies.telemetry.report({ type: 'task', task, role: id.role, phase, message });
  }
}

function isSource({ plan }: StoreState): boolean {
  return plan.changelogConfigs === undefined;
}
