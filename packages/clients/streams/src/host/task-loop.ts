/**
 * The main loop of a member, comparable to Java's `StreamThread`. It follows the assignment, runs the tasks, and
 * commits.
 *
 * A commit must keep four things consistent: output records, changelog records, input offsets and local stores. With
 * exactly-once, the first three go into one Kafka transaction. Changes to the local stores stay uncommitted in memory
 * until that transaction has committed.
 *
 * For example, a count is 5 at input offset 100. The task processes offsets 100 to 102, so the count is 8:
 *
 * 1. `prepareCommit` flushes the record cache, which produces 8 to the changelog and the output topic.
 * 2. The transaction commits these records together with input offset 103.
 * 3. `onCommitted` marks 8 as committed in the local store, which may now write it to disk.
 *
 * If step 2 times out, the member cannot know whether the transaction committed, and it does not guess. The tasks roll
 * their stores back to 5. A new producer with the same transactional ID forces the transaction to end. The tasks then
 * read the committed offsets and the changelogs, and continue either with 5 at offset 100, or with 8 at offset 103.
 * Every failed commit is handled this way, and no record is processed while a commit is in flight.
 */
import { backoffMs, KafkaError, nextTurn, sleep, TimeSlice } from '@skarab/base';
import type { OffsetToCommit } from '@skarab/client';
import { type AssignedTask, keyOf } from '../core/runtime/assignment.ts';
import { CorruptedStateError } from '../engines/engine.ts';
import type { GlobalTables } from './global-tables.ts';
import { HostedTask } from './hosted-task.ts';
import type { MemberDependencies } from './member-dependencies.ts';
import type { RecordCollector } from './record-collector.ts';
import { isRejection, type RejectedRecords } from './rejected-records.ts';
import type { RepartitionPurger } from './repartition-purger.ts';
import type { RoutedTargets } from './routed-targets.ts';
import type { TaskRun } from './task-run.ts';
import { UpstreamWatcher } from './upstream-watcher.ts';

interface LoopDependencies extends MemberDependencies {
  readonly globals: GlobalTables;
  readonly purger: RepartitionPurger;
  readonly rejected: RejectedRecords;
  readonly targets: RoutedTargets;
  readonly createCollector: () => RecordCollector;
}

/**
 * The errors that mean that the transaction timed out or this member was fenced. The loop recovers from them by
 * aborting and restoring.
 */
const FENCING_ERRORS: ReadonlySet<string> = new Set([
  'PRODUCER_FENCED',
  'INVALID_PRODUCER_EPOCH',
  'INVALID_PRODUCER_ID_MAPPING',
  'INVALID_TXN_STATE',
  'TRANSACTION_ABORTABLE',
  'UNKNOWN_PRODUCER_ID',
  'OUT_OF_ORDER_SEQUENCE_NUMBER',
  'UNKNOWN_MEMBER_ID',
  'ILLEGAL_GENERATION',
  'STALE_MEMBER_EPOCH',
  'FENCED_MEMBER_EPOCH',
  'GROUP_ID_NOT_FOUND',
  'PARTITION_LOST',
]);

const SLICE_MS = 5;
/**
 * The maximum number of steps before the loop yields to the event loop. This limit applies even if the clock does not
 * advance, as in the simulator.
 */
const MAX_STEPS_PER_TURN = 256;
const ABORT_TIMEOUT_MS = 2000;
/** How long a task that is about to be closed may wait for its calls. Its next owner repeats those that take longer. */
const DRAIN_MS = 5000;

export class TaskLoop {
  readonly tasks: Map<string, HostedTask> = new Map();
  collector: RecordCollector | undefined;
  readonly #dependencies: LoopDependencies;
  #target: readonly AssignedTask[] | undefined;
  /** The running tasks in round-robin order. The first one runs next. */
  #runs: TaskRun[] = [];
  #interruption: Error | undefined;
  #fatal: { readonly error: unknown } | undefined;
  readonly #opening = Promise.withResolvers<void>();
  #hasOpened = false;
  #isStopping = false;
  #commitAtMs = 0;
  #failures = 0;
  #isWoken = false;
  #wake: (() => void) | undefined;

  constructor(dependencies: LoopDependencies) {
    this.#dependencies = dependencies;
  }

  /** Resolves once the producer has been initialized for the first time. */
  get opened(): Promise<void> {
    return this.#opening.promise;
  }

  /**
   * Runs until `stop` is called, then commits and closes all tasks.
   *
   * @throws the fatal error, if there is one.
   */
  async run(): Promise<void> {
    const stopped = new AbortController();
    void new UpstreamWatcher(this.#dependencies, () => this.#runs).run(stopped.signal);
    try {
      while (!this.#isStopping) await this.#round().catch((error: unknown) => this.#recover(error));
      await this.#finish().catch((error: unknown) => this.#recover(error));
    } finally {
      stopped.abort();
      this.#closeTasks(() => true);
      await this.collector?.close(ABORT_TIMEOUT_MS);
    }
  }

  stop(): void {
    this.#isStopping = true;
    // With no running task there is nothing to commit, so do not wait for a producer that is still initializing.
    if (this.#runs.length === 0) void this.collector?.close(0);
    this.wake();
  }

  wake(): void {
    this.#isWoken = true;
    this.#wake?.();
  }

  interrupt(cause: Error): void {
    this.#interruption ??= cause;
    this.wake();
  }

  /**
   * Stops the loop with a fatal error. It also closes the producer, to interrupt a commit or flush that the loop is
   * waiting for.
   */
  fail(error: unknown): void {
    this.#fatal ??= { error };
    void this.collector?.close(ABORT_TIMEOUT_MS);
    this.wake();
  }

  async #round(): Promise<void> {
    const { group } = this.#dependencies;
    this.#isWoken = false;
    this.#check();
    if (this.collector === undefined) {
      await this.#openCollector();
      return;
    }
    if (group.member.target !== this.#target) return this.#reassign(group.member.target);
    this.#beginTasks(this.collector);
    await this.#work(this.collector, Number.POSITIVE_INFINITY);
  }

  /** Processes for one time slice. Then it commits, or waits for at most `limitMs`. */
  async #work(collector: RecordCollector, limitMs: number, isDone = () => false): Promise<void> {
    const { stateManager, context, targets } = this.#dependencies;
    const isBusy = this.#process(collector);
    const needsCommit = this.#runs.some((run) => run.needsCommit);
    const commitInMs = needsCommit ? this.#commitAtMs - context.clock.monotonicMs() : Number.POSITIVE_INFINITY;
    if (targets.isChecking) await targets.checked();
    else if (commitInMs <= 0 || (needsCommit && stateManager.cache.needsCommit)) await this.#commit();
    else if (collector.isFull) await this.#awaitBrokers(collector.drained());
    else if (isBusy || isDone()) await nextTurn(context.clock);
    else await this.#idle(stateManager.cache.isFull ? [] : this.#runs, Math.min(commitInMs, limitMs));
  }

  /** Commits for the last time. Java cannot skip the records that a sort buffer has passed. */
  async #finish(): Promise<void> {
    const { config, telemetry } = this.#dependencies;
    const hasGaps = (): boolean => config.leaveGroup === 'for-java' && this.#runs.some((run) => run.hasGaps);
    const hadGaps = hasGaps();
    await this.#drain(this.#runs, config.leaveGroup === 'for-java');
    if (hasGaps())
      telemetry.warn(
        'SORTED_RECORDS_LEFT',
        'Java would process some table updates again: before you start it, run this application until it has no lag',
      );
    else if (hadGaps)
      telemetry.warn(
        'DEPENDS_ON_TIMING',
        'table updates were applied ahead of their watermark, so that Java can take over; a stream may see them early',
      );
  }

  /** Lets tasks that are about to be closed finish the records that they have taken, and commits. */
  async #drain(runs: readonly TaskRun[], closesGaps = false): Promise<void> {
    const { clock } = this.#dependencies.context;
    const endMs = clock.monotonicMs() + DRAIN_MS;
    const isDone = (): boolean => !runs.some((run) => run.hasPendingWork);
    for (const run of runs) run.stopInput(closesGaps);

    do {
      while (!isDone() && clock.monotonicMs() < endMs) {
        this.#isWoken = false;
        this.#check();
        await this.#work(this.collector!, endMs - clock.monotonicMs(), isDone);
      }
      // The commit flushes the caches, which may start further calls.
      await this.#commit();
    } while (!isDone() && clock.monotonicMs() < endMs);
  }

  /**
   * Creates the producer and starts restoring the tasks. On the first attempt, even a retriable error is fatal, because
   * misconfiguration is a more likely cause than an outage.
   */
  async #openCollector(): Promise<void> {
    this.collector = this.#dependencies.createCollector();
    await this.collector.begin().catch((cause: KafkaError) => {
      if (this.#hasOpened || !cause.retriable) throw cause;
      const advice = 'with fewer than three brokers, lower their transaction.state.log.replication.factor and .min.isr';
      const text = cause.code === 'COORDINATOR_NOT_AVAILABLE' ? `${cause.message} (${advice})` : cause.message;
      throw new KafkaError(cause.code, text, { cause });
    });
    this.#hasOpened = true;
    this.#opening.resolve();
    for (const task of this.tasks.values()) task.restore();
  }

  /** Checks that the work since the last commit may be committed. If not, throws the error that prevents it. */
  #check(): void {
    const { group, globals } = this.#dependencies;
    if (this.#fatal !== undefined) throw this.#fatal.error;
    if (this.#interruption !== undefined) throw this.#interruption;
    if (group.member.isLost) throw new KafkaError('UNKNOWN_MEMBER_ID', 'the group has removed this member');
    const failure = this.collector?.failure ?? (this.#runs.length > 0 ? globals.failure : undefined);
    if (failure !== undefined) throw failure;
    for (const { run, state } of this.tasks.values())
      if (run !== undefined && state?.failure !== undefined) throw state.failure;
  }

  async #reassign(target: readonly AssignedTask[]): Promise<void> {
    const wanted = new Map(target.map((id) => [keyOf(id), id]));
    const isRevoked = ({ id }: HostedTask): boolean => !wanted.has(keyOf(id));
    const revoked = [...this.tasks.values()].filter(isRevoked).flatMap(({ run }) => run ?? []);
    if (revoked.length > 0) await this.#drain(revoked);
    this.#closeTasks(isRevoked);
    for (const [key, id] of wanted)
      if (!this.tasks.has(key)) this.tasks.set(key, new HostedTask(this.#dependencies, id));
    for (const task of this.tasks.values()) task.restore();
    this.#target = target;
    this.#dependencies.group.onRunning(target);
  }

  #closeTasks(isClosed: (task: HostedTask) => boolean): void {
    for (const [key, task] of this.tasks) {
      if (!isClosed(task)) continue;
      this.#runs = this.#runs.filter((run) => run !== task.run);
      this.tasks.delete(key);
      task.close();
    }
  }

  #beginTasks(collector: RecordCollector): void {
    const { globals, config } = this.#dependencies;
    if (!globals.isLoaded || globals.failure !== undefined) return;
    for (const task of this.tasks.values()) {
      if (!task.isRestored) continue;
      const stateful = [...this.tasks.values()].filter(({ id, state }) => id.role === 'active' && state !== undefined);
      task.begin({
        collector,
        globals,
        cacheBytes: Math.floor(config.recordCacheBytes / Math.max(1, stateful.length)),
      });
      this.#runs.push(task.run!);
      if (task.run!.awaitsCommit) this.#commitAtMs = 0;
    }
  }

  /** Runs the tasks round-robin for one time slice. Returns true if they may have more work. */
  #process(collector: RecordCollector): boolean {
    const { stateManager, context, telemetry } = this.#dependencies;
    const slice = new TimeSlice(context.clock, SLICE_MS);
    const runs = this.#runs;
    for (let idleCount = 0, steps = 0; idleCount < runs.length && !stateManager.cache.isFull; ) {
      const run = runs.shift()!;
      runs.push(run);
      const count = run.step();
      idleCount = count === 0 ? idleCount + 1 : 0;
      if (count === 0) continue;
      telemetry.processed.add(count);
      if (collector.isFull || stateManager.cache.needsCommit || slice.isOver || ++steps >= MAX_STEPS_PER_TURN)
        return true;
    }
    return false;
  }

  /** Waits until `wake` is called, a deadline of one of `runs` is due, or `limitMs` has passed. */
  async #idle(runs: readonly TaskRun[], limitMs: number): Promise<void> {
    const { clock } = this.#dependencies.context;
    const nowMs = clock.nowMs();
    const delayMs = runs.reduce((least, run) => Math.min(least, run.deadlineMs - nowMs), limitMs);
    if (this.#isWoken || delayMs <= 0) await nextTurn(clock);
    else {
      const { promise, resolve } = Promise.withResolvers<void>();
      const timer = delayMs === Number.POSITIVE_INFINITY ? undefined : clock.after(Math.ceil(delayMs), resolve);
      this.#wake = resolve;
      await promise;
      this.#wake = undefined;
      timer?.cancel();
    }
    this.#isWoken = false;
  }

  /**
   * Commits all tasks that have done any work. Such a task commits its offsets even if they have not changed, because
   * the group coordinator can fence a replaced member only through an offset commit.
   *
   * Code path: streams-record, step 7 — commits the outputs, changelogs and offsets of all tasks in one transaction,
   * and only then the changes of their stores.
   */
  async #commit(): Promise<void> {
    const { context, config, telemetry, purger, rejected, targets } = this.#dependencies;
    const startMs = context.clock.monotonicMs();
    const prepared = new Map<TaskRun, OffsetToCommit[]>();

    for (
      let pending = this.#runs.filter((run) => run.needsCommit);
      ;
      await this.#idle(pending, Number.POSITIVE_INFINITY)
    ) {
      this.#check();
      for (const run of pending) {
        const offsets = run.prepareCommit();
        if (offsets !== undefined) prepared.set(run, offsets);
      }
      pending = pending.filter((run) => !prepared.has(run));
      if (pending.length === 0) break;
    }

    if (prepared.size === 0) return;
    if (targets.isChecking) await targets.checked();
    this.#check();
    const all = [...prepared.values()].flat();
    const saveTimes = (): void => {
      for (const run of prepared.keys()) run.saveTimes();
    };
    await this.#awaitBrokers(this.collector!.commit(all, saveTimes));
    for (const [run, offsets] of prepared) run.onCommitted(offsets);
    purger.onCommitted(all);
    rejected.onCommitted();
    const endMs = context.clock.monotonicMs();
    telemetry.commits.add();
    telemetry.commitMs.observe(endMs - startMs);

    // After a slow commit, delay the next commit so that there is time for processing. The delay is as long as the
    // commit took, but at most one commit interval.
    this.#commitAtMs = Math.max(
      startMs + config.commitIntervalMs,
      endMs + Math.min(endMs - startMs, config.commitIntervalMs),
    );
    this.#failures = 0;
    await this.collector!.begin();
  }

  /**
   * Awaits a producer operation, and reports an event if it is slow. The producer can retry for minutes, for example
   * after an output topic is deleted. Without the event, the application would just look idle.
   */
  async #awaitBrokers(pending: Promise<void>): Promise<void> {
    const { context, config, telemetry } = this.#dependencies;
    const delayMs = Math.ceil(config.transactionTimeoutMs / 2);
    const timer = context.clock.after(delayMs, () => {
      const message = `the brokers have not acknowledged records or their commit for ${delayMs} ms (check that they run, and that the outputs exist)`;
      telemetry.report({ type: 'waiting', message });
    });
    try {
      await pending;
    } finally {
      timer.cancel();
    }
  }

  /**
   * Aborts the work since the last commit, so that the tasks restore and repeat it.
   *
   * @throws `error` if a retry cannot help.
   */
  async #recover(error: unknown): Promise<void> {
    const { group, context, telemetry, rejected, changelogReader } = this.#dependencies;
    if (this.#fatal !== undefined) throw this.#fatal.error;
    if (this.#isStopping && this.#runs.length === 0) return;

    const isTemporary = error === this.#interruption || (isRejection(error) ? rejected.mayRetry() : isTransient(error));
    if (!isTemporary) throw error;

    const { message } = error as Error;
    if (this.#runs.length === 0) telemetry.report({ type: 'waiting', message });
    else
      telemetry.report({
        type: 'aborted',
        error: error as Error,
        message: `discarding the work since the last commit: ${message}`,
      });

    this.#interruption = undefined;
    this.#runs = [];
    for (const task of this.tasks.values()) if (task.id.role === 'active') task.suspend();
    changelogReader.wake();
    if (group.member.isLost) {
      this.#closeTasks(() => true);
      group.onRunning([]);
    }

    await this.collector?.close(ABORT_TIMEOUT_MS);
    this.collector = undefined;
    await sleep(context.clock, backoffMs(context.cluster.settings.retry, this.#failures++));
  }
}

function isTransient(error: unknown): boolean {
  if (error instanceof CorruptedStateError) return true;
  return (
    error instanceof KafkaError && !isAboutMissingTarget(error) && (error.retriable || FENCING_ERRORS.has(error.code))
  );
}

/**
 * Whether the error, or one of its causes, is UNKNOWN_TOPIC_OR_PARTITION. The producer has already retried that until
 * its timeout, so the topic or partition really does not exist.
 */
function isAboutMissingTarget(error: unknown): boolean {
  return (
    error instanceof KafkaError && (error.code === 'UNKNOWN_TOPIC_OR_PARTITION' || isAboutMissingTarget(error.cause))
  );
}
