import { getOrInsert } from '@skarab/base';
import type { Serde } from '@skarab/client';
import { fieldOfKey } from '../formats/fields.ts';
import type { ByteStore } from '../state/byte-store.ts';
import { openStore } from '../state/open-store.ts';
import type { ChangelogWriter, StateStore } from '../state/state-store.ts';
import { messageOf, StreamsError } from '../streams-error.ts';
import type { StorePlan, StoreSpec } from '../topology/store-plan.ts';
import { buildDlqRecord, checkDecision, describeFailure, describeInput, handlerOf } from './failures.ts';
import { NO_HEADERS, type RecordContext, type StreamRecord, TIMER_CONTEXT } from './stream-record.ts';
import type { DropReason, OutgoingRecord, RecordFailure, TaskEvent, TaskPorts, TaskSettings } from './task-ports.ts';

/** A processor's stream time, which is saved in the commit metadata. It is -1 until the first record. */
export interface CommittedTime {
  ms: number;
}

/** A buffer of updates that must be flushed before a commit. */
export interface Cache {
  /** Flushes up to `count` of the oldest updates, and returns how many it flushed. */
  flush(count: number): number;
}

/** The pending calls of one `mapAsync` processor. */
export interface PendingCalls {
  readonly isEmpty: boolean;
  readonly isFull: boolean;
  readonly deadlineMs: number;
  /** Forwards finished results in record order, and starts queued calls. Returns the number of results. */
  advance(): number;
  abort(): void;
}

export interface Timer {
  readonly everyMs: number;
  readonly by: 'stream-time' | 'clock';
  fire(timeMs: number): void;
}

/** A stream time that advances with the wall clock once the inputs have been idle for `afterMs`. */
export interface IdleTime {
  readonly afterMs: number;
  readonly time: CommittedTime;
  onAdvanced(): void;
}

/** Does one page of a long-running job, and returns true if more work remains. */
export type Job = () => boolean;

/**
 * The state that all processors of a task share. It holds the stores and stream times, and the caches, timers and jobs
 * that processors register. Processors also use it to send records and report errors.
 */
export class TaskContext {
  readonly applicationId: string;
  readonly partition: number;
  readonly settings: TaskSettings;
  readonly trace: TaskPorts['trace'];
  readonly #ports: TaskPorts;
  readonly #plans: readonly StorePlan[];
  readonly #shared = new Map<string, unknown>();
  nowMs = 0;
  streamTimeMs = -1;
  recordContext: RecordContext = TIMER_CONTEXT;
  /** Whether there is anything to commit. */
  isDirty = false;
  isClosed = false;
  /** True while `process` or `prepareCommit` is running. User code may write to stores only then. */
  isWorking = false;
  cachedBytes = 0;
  /** The number of schema loads in flight. No record is processed until it is 0. */
  loads = 0;
  /** Set after an error that the error handler may not skip, such as a store failure. */
  fatal: { readonly error: unknown } | undefined;
  readonly times = new Map<string, CommittedTime>();
  /**
   * This list and the four below are in topological order, sources first. Processors are initialized in reverse order,
   * so they add themselves with `unshift`.
   */
  readonly caches: Cache[] = [];
  readonly calls: PendingCalls[] = [];
  readonly timers: Timer[] = [];
  readonly idleTimes: IdleTime[] = [];
  readonly sweeps: (() => void)[] = [];
  /** Unfinished paged work. It must complete before the next record is processed, and before a commit. */
  readonly jobs = new Set<Job>();

  constructor(
    applicationId: string,
    partition: number,
    stores: readonly StorePlan[],
    ports: TaskPorts,
    settings: TaskSettings,
  ) {
    this.applicationId = applicationId;
    this.partition = partition;
    this.#plans = stores;
    this.#ports = ports;
    this.trace = ports.trace;
    this.settings = settings;
  }

  /** Returns the task-wide object with this name, and creates it on first use. */
  shared<T>(name: string, create: () => T): T {
    return getOrInsert(this.#shared, name, create) as T;
  }

  /** Returns a state store, and opens it on first use. `S` must be the class that matches the store's layout. */
  store<S extends StateStore>({ name, isGlobal = false }: StoreSpec): S {
    return this.shared(`store ${name}`, () => {
      const plan = this.#plans.find((each) => each.name === name)!;
      this.prepare(plan.key, plan.serdeTopic, true, 'write');
      if (!isGlobal) this.prepare(plan.key, plan.serdeTopic, true, 'read');
      if (!isGlobal) this.prepare(plan.value, plan.serdeTopic, false, 'write');
      this.prepare(plan.value, plan.serdeTopic, false, 'read');
      const bytes = isGlobal ? this.#ports.globalStore(name) : this.#ports.store(name);
      return openStore(plan, this.#guarded(bytes), this.#changelogWriter(plan)) as S;
    });
  }

  time(name: string): CommittedTime {
    return getOrInsert(this.times, name, () => ({ ms: -1 }));
  }

  /** Starts loading a serde's schemas. No record is processed until they are loaded. */
  prepare(serde: Serde<unknown>, topic: string, isKey: boolean, use: 'write' | 'read'): void {
    const loading = serde.prepareTopic?.({ topic, isKey }, use);
    if (loading !== undefined) this.waitFor(loading, topic);
  }

  /**
   * Pauses the task until a schema has loaded. A failure is fatal to the task, because it affects every record and
   * skipping would lose them all. If the error is retriable, the runtime recreates the task.
   */
  waitFor(loading: PromiseLike<unknown>, topic: string): void {
    this.loads++;
    const finish = (): void => {
      this.loads--;
      this.wake();
    };
    loading.then(finish, (cause) => {
      const retriable = (cause as { retriable?: unknown } | undefined)?.retriable === true;
      const message = `cannot prepare the serdes of ${topic}: ${messageOf(cause)}`;
      this.fatal ??= { error: new StreamsError('SERDE_NOT_READY', message, { cause, retriable }) };
      finish();
    });
  }

  wake(): void {
    if (!this.isClosed) this.#ports.wake();
  }

  /**
   * Runs the first page of a job at once. The task runs the remaining pages later, so that the event loop is not
   * blocked.
   */
  start(job: Job): void {
    if (job()) this.jobs.add(job);
  }

  /** Produces a changelog or DLQ record. Skipping such a record would lose data, so a rejection is fatal. */
  send(record: OutgoingRecord): void {
    const rejection = this.offer(record);
    if (rejection === undefined) return;
    const cause = describeInput({ ...this.recordContext, partition: this.partition });
    const advice =
      'Skipping it would lose data: raise producer.maxRequestSize and max.message.bytes of that topic if it is too large.';
    this.failFatally(
      new StreamsError('PRODUCTION', `${rejection.message}. It comes from ${cause}. ${advice}`, { cause: rejection }),
    );
  }

  /** Produces a record. If the record is rejected, it returns the error instead of throwing it. */
  offer(record: OutgoingRecord): Error | undefined {
    this.isDirty = true;
    try {
      return this.#ports.send(record);
    } catch (error) {
      return this.failFatally(error);
    }
  }

  drop(processorNodeId: string, reason: DropReason, timestamp: number, why: string): void {
    this.report('dropped', processorNodeId, reason, timestamp, `${processorNodeId} dropped a record: ${why}`);
  }

  report(
    type: TaskEvent['type'],
    processorNodeId: string,
    reason: DropReason | undefined,
    timestamp: number,
    message: string,
  ): void {
    const { topic, offset } = this.recordContext;
    this.#ports.report({ type, reason, processorNodeId, topic, partition: this.partition, offset, timestamp, message });
  }

  /**
   * Passes a failed record to the error handler. If the handler skips the record, it also goes to the DLQ.
   *
   * @throws Error unless the handler returns `skip`.
   */
  fail(
    processorNodeId: string,
    stage: RecordFailure['stage'],
    error: unknown,
    { timestamp, headers }: Pick<StreamRecord, 'timestamp' | 'headers'>,
  ): void {
    if (this.fatal !== undefined) throw this.fatal.error;
    const { topic, offset, record } = this.recordContext;
    const [key, value] = [record?.keyBytes ?? null, record?.valueBytes ?? null];
    const { partition } = this;

    const failure = {
      stage,
      processorNodeId,
      error,
      topic,
      partition,
      offset,
      key,
      value,
      headers: record?.headers ?? headers,
      timestamp,
    };

    const { deadLetters } = this.settings;
    try {
      checkDecision(handlerOf(this.settings)(failure), failure);
    } catch (thrown) {
      this.failFatally(thrown);
    }

    if (deadLetters !== undefined) this.send(buildDlqRecord(failure, deadLetters));
    this.report('dropped', processorNodeId, 'error', timestamp, describeFailure(failure));
  }

  /** Marks the task as failed and throws. All later calls to the task throw the same error. */
  failFatally(error: unknown): never {
    this.fatal ??= { error };
    throw this.fatal.error;
  }

  #changelogWriter({ changelog: topic, changelogConfigs }: StorePlan): ChangelogWriter | undefined {
    if (topic === undefined || changelogConfigs === undefined) return undefined;
    const { partition } = this;
    return (key, value, timestamp, headers = NO_HEADERS) =>
      this.send({ topic, partition, partitionKey: undefined, key: fieldOfKey(key), value, headers, timestamp });
  }

  /**
   * Wraps a store so that its errors are fatal. Otherwise the error handler could mistake a full disk for a bad record,
   * and skip it.
   */
  #guarded(bytes: ByteStore): ByteStore {
    return {
      get: (key) => {
        try {
          return bytes.get(key);
        } catch (error) {
          return this.failFatally(error);
        }
      },
      put: (key, value) => {
        try {
          bytes.put(key, value);
        } catch (error) {
          this.failFatally(error);
        }
      },
      range: (from, to, reverse, limit) => {
        try {
          return bytes.range(from, to, reverse, limit);
        } catch (error) {
          return this.failFatally(error);
        }
      },
    };
  }
}
