import { getOrInsert, messageOf } from '@skarab/base';
import type { Serde } from '@skarab/client';
import { findTime, type LastCommit } from '../formats/commit-metadata.ts';
import { fieldOfKey } from '../formats/fields.ts';
import type { ByteStore } from '../state/byte-store.ts';
import { KeyValueStore } from '../state/key-value-store.ts';
import { openStore } from '../state/open-store.ts';
import { ReplacedValues } from '../state/replaced-values.ts';
import type { ChangelogWriter, StateStore } from '../state/state-store.ts';
import { StreamsError } from '../streams-error.ts';
import { replacedNameOf, type StorePlan, type StoreSpec } from '../topology/store-plan.ts';
import { type CommittedTime, EventTime } from './event-time.ts';
import { buildDlqRecords, checkDecision, describeFailure, describeInput, handlerOf, toBytes } from './failures.ts';
import { checkStoredKeys } from './key-checks.ts';
import type { StageBuffer } from './stage-buffer.ts';
import { NO_HEADERS, type RecordContext, type StreamRecord, TIMER_CONTEXT } from './stream-record.ts';
import type { DropReason, OutgoingRecord, RecordFailure, TaskEvent, TaskPorts, TaskSettings } from './task-ports.ts';
import { toUnconfirmedError, type UnconfirmedWrites } from './unconfirmed-writes.ts';
import { WriteLimits } from './write-limits.ts';

/** A buffer of updates that must be flushed before a commit. */
export interface Cache {
  readonly isEmpty: boolean;
  /** Flushes up to `count` of the oldest updates, and returns how many it flushed. */
  flush(count: number): number;
}

export interface Timer {
  readonly everyMs: number;
  readonly by: 'stream-time' | 'clock';
  fire(timeMs: number): void;
}

/** What all stages of a task have in common. */
interface TaskDescription {
  readonly applicationId: string;
  readonly partition: number;
  readonly stores: readonly StorePlan[];
  /** The committed stream times, by name. */
  readonly times: ReadonlyMap<string, number>;
  readonly settings: TaskSettings;
  readonly hasTimedInputs: boolean;
  readonly unconfirmed: UnconfirmedWrites;
  readonly lastCommit: LastCommit;
  readonly sortedTopics: readonly string[];
  /** By the name of a node, the tables that can be ahead of its records. */
  readonly trailed: ReadonlyMap<string, readonly StoreSpec[]>;
  /** The users of each store. A stage must keep what the later stages still need. */
  readonly users: Map<string, StateStore['users']>;
}

/** Does one page of a long-running job, and returns true if more work remains. */
export type Job = () => boolean;

/**
 * The state that all processors in one stage of a task share. It holds the stores and stream times, and the caches,
 * timers and jobs that processors register. Processors also use it to send records and report errors.
 */
export class TaskContext {
  readonly applicationId: string;
  readonly partition: number;
  readonly settings: TaskSettings;
  readonly trace: TaskPorts['trace'];
  readonly ports: TaskPorts;
  readonly limits: WriteLimits;
  /** Whether any store of the task writes a changelog. */
  readonly hasChangelogs: boolean;
  /** The buffer from which this stage gets its records, unless it is the first. */
  inbox: StageBuffer | undefined;
  /** The context of the next stage, unless this is the last. */
  next: TaskContext | undefined;
  readonly #description: TaskDescription;
  readonly #stores = new Map<string, StateStore>();
  readonly #shared = new Map<string | object, unknown>();
  nowMs = 0;
  streamTimeMs = -1;
  /** Whether `streamTimeMs` waits for the watermark of a repartition topic. */
  readonly hasTimedInputs: boolean;
  recordContext: RecordContext = TIMER_CONTEXT;
  /** Whether an empty input may have let records pass out of order, since the watermarks last advanced. */
  isStarved = false;
  /** Whether there is anything to commit, or in an earlier stage, anything that no barrier covers. */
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
   * This list and the three below are in topological order, sources first. Processors are initialized in reverse order,
   * so they add themselves with `unshift`.
   */
  readonly caches: Cache[] = [];
  readonly timers: Timer[] = [];
  readonly eventTimes: EventTime[] = [];
  readonly sweeps: (() => void)[] = [];
  /** Unfinished paged work. It must complete before the next record is processed. */
  readonly jobs = new Set<Job>();
  /** The jobs that need not complete before a commit, because a new task finds their remaining work in its stores. */
  readonly resumableJobs = new Set<Job>();

  constructor(description: TaskDescription, ports: TaskPorts) {
    this.applicationId = description.applicationId;
    this.partition = description.partition;
    this.settings = description.settings;
    this.hasChangelogs = description.stores.some(({ changelogConfigs }) => changelogConfigs !== undefined);
    this.hasTimedInputs = description.hasTimedInputs;
    this.#description = description;
    this.ports = ports;
    this.limits = ports.limits ?? new WriteLimits();
    this.trace = ports.trace;
  }

  /** The time up to which the stores of `process` may expire entries. */
  get retentionLimitMs(): number {
    return this.hasTimedInputs ? this.streamTimeMs : Number.POSITIVE_INFINITY;
  }

  get lastCommit(): LastCommit {
    return this.#description.lastCommit;
  }

  /** Whether a failed record can be skipped, so that its bytes must be kept until its results are written. */
  get keepsInputs(): boolean {
    return this.settings.deadLetters !== undefined || this.settings.onError !== undefined;
  }

  /** Returns the task-wide object with this name, and creates it on first use. */
  shared<T>(name: string | object, create: () => T): T {
    return getOrInsert(this.#shared, name, create) as T;
  }

  /** Returns a state store, and opens it on first use. `S` must be the class that matches the store's layout. */
  store<S extends StateStore>({ name, isGlobal = false }: Pick<StoreSpec, 'name' | 'isGlobal'>): S {
    return getOrInsert(this.#stores, name, () => {
      const plan = this.#description.stores.find((each) => each.name === name)!;
      this.prepare(plan.key, plan.serdeTopic, true, 'write');
      if (!isGlobal) this.prepare(plan.key, plan.serdeTopic, true, 'read');
      if (!isGlobal) this.prepare(plan.value, plan.serdeTopic, false, 'write');
      this.prepare(plan.value, plan.serdeTopic, false, 'read');
      const bytes = isGlobal ? this.ports.globalStore(name) : this.ports.store(name);
      const changelog = this.#changelogWriter(plan);
      const replaced = plan.layout.kind === 'key-value' ? this.#openReplaced(name) : undefined;
      const checkSize =
        changelog &&
        ((size: number) => {
          this.limits.checkSize(plan.changelog!, size);
          replaced?.checkSize(size);
        });
      const store = openStore(plan, this.guard(bytes, checkSize), changelog);
      if (checkSize !== undefined) store.checkSize = checkSize;
      store.users = getOrInsert(this.#description.users, name, () => []);
      if (store instanceof KeyValueStore) store.replaced = replaced;
      const mismatch = checkStoredKeys(store);
      if (mismatch !== undefined) this.failFatally(mismatch);
      return store;
    }) as S;
  }

  /** Returns the stores of the tables that can be ahead of a node's records. */
  findTrailedStores(node: string): readonly StoreSpec[] {
    return this.#description.trailed.get(node) ?? [];
  }

  /** Whether the readers of an internal topic sort it by time. `topic` lacks the application ID. */
  isSorted(topic: string): boolean {
    return this.#description.sortedTopics.includes(topic);
  }

  /** Makes a store notice the writes of another stage. */
  refreshStore(name: string): void {
    this.#stores.get(name)?.refresh();
  }

  refreshStores(): void {
    for (const store of this.#stores.values()) store.refresh();
  }

  time(name: string): CommittedTime {
    return getOrInsert(this.times, name, () => ({ ms: findTime(this.#description.times, name) ?? -1 }));
  }

  eventTime(name: string, node: string): EventTime {
    const time = this.shared(`time ${name}`, () => {
      this.eventTimes.unshift(new EventTime(this, name));
      return this.eventTimes[0]!;
    });
    time.nodes.push(node);
    return time;
  }

  /** Returns a time that tells what is held back before a sink. Call it after all processors are initialized. */
  addSinkTime(sink: string): EventTime {
    const time = new EventTime(this, sink);
    time.nodes.push(sink);
    this.eventTimes.push(time);
    return time;
  }

  /** Starts loading a serde's schemas. No record is processed until they are loaded. */
  prepare(serde: Serde<unknown>, topic: string, isKey: boolean, use: 'write' | 'read'): void {
    if (use === 'write') this.#description.unconfirmed.watch(serde);
    const loading = serde.prepareTopic?.({ topic, isKey }, use);
    if (loading !== undefined) this.waitFor(loading, topic);
  }

  /**
   * Pauses the task until a schema has loaded. A failure is fatal to the task, because it affects every record and
   * skipping would lose them all. If the error is retriable, the runtime recreates the task.
   */
  waitFor(loading: PromiseLike<unknown>, topic: string): void {
    this.#pauseFor(loading, (cause) => {
      const retriable = (cause as { retriable?: unknown } | undefined)?.retriable === true;
      const message = `cannot prepare the serdes of ${topic}: ${messageOf(cause)}`;
      return new StreamsError('SERDE_NOT_READY', message, { cause, retriable });
    });
  }

  /** Call this on the last stage before the task yields to the event loop; see `UnconfirmedWrites`. */
  awaitConfirmations(): void {
    for (const pending of this.#description.unconfirmed.findPending()) this.#pauseFor(pending, toUnconfirmedError);
  }

  /** Call this on the last stage when the task goes on. */
  sendConfirmed(): void {
    for (const record of this.#description.unconfirmed.takeHeld()) {
      const rejection = this.ports.send(record);
      if (rejection !== undefined) this.failFatally(toUnconfirmedError(rejection));
    }
  }

  wake(): void {
    if (!this.isClosed) this.ports.wake();
  }

  /**
   * Runs the first page of a job at once. The task runs the remaining pages later, so that the event loop is not
   * blocked.
   */
  start(job: Job): void {
    if (job()) this.jobs.add(job);
  }

  /**
   * Registers a job whose remaining work is always found in the stores and the committed times. It runs once when the
   * task starts, in case the last owner has committed in the middle of it.
   */
  addResumable(job: Job): void {
    this.resumableJobs.add(job);
    this.jobs.add(job);
  }

  /**
   * Produces a changelog or DLQ record, or else the first of `fallbacks` that is accepted. Skipping such a record would
   * lose data, so a rejection is fatal.
   */
  send(record: OutgoingRecord, fallbacks?: readonly OutgoingRecord[]): void {
    const { next } = this;
    if (next !== undefined) {
      next.inbox!.add(() => next.send(record, fallbacks), record.value?.length);
      return;
    }

    let rejection = this.offer(record);
    if (fallbacks !== undefined) for (const fallback of fallbacks) rejection &&= this.offer(fallback);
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
      if (this.next === undefined && this.#description.unconfirmed.hold(record)) return undefined;
      return this.ports.send(record);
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
    this.ports.report({ type, reason, processorNodeId, topic, partition: this.partition, offset, timestamp, message });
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
    failed: Pick<StreamRecord, 'timestamp' | 'headers'> & Partial<StreamRecord>,
  ): void {
    if (this.fatal !== undefined) throw this.fatal.error;
    if ((error as { isLoading?: unknown } | undefined)?.isLoading === true) {
      const message = `${processorNodeId} must wait for a schema: ${messageOf(error)}`;
      this.failFatally(new StreamsError('SERDE_NOT_READY', message, { cause: error, retriable: true }));
    }
    const { topic, offset, record } = this.recordContext;
    const { timestamp, headers } = failed;
    const [key, value] = record ? [record.keyBytes, record.valueBytes] : [toBytes(failed.key), toBytes(failed.value)];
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

    if (deadLetters !== undefined) {
      const [letter, ...smaller] = buildDlqRecords(failure, deadLetters, this.nowMs);
      this.send(letter!, smaller);
    }
    this.report('dropped', processorNodeId, 'error', timestamp, describeFailure(failure));
  }

  /** Marks the task as failed and throws. All later calls to the task throw the same error. */
  failFatally(error: unknown): never {
    this.fatal ??= { error };
    throw this.fatal.error;
  }

  #pauseFor(loading: PromiseLike<unknown>, toError: (cause: unknown) => StreamsError): void {
    this.loads++;
    const finish = (): void => {
      this.loads--;
      this.wake();
    };
    loading.then(finish, (cause) => {
      this.fatal ??= { error: toError(cause) };
      finish();
    });
  }

  #openReplaced(name: string): ReplacedValues | undefined {
    if (![...this.#description.trailed.values()].flat().some((spec) => spec.name === name)) return undefined;
    return new ReplacedValues(this.store({ name: replacedNameOf({ name }) }), () => this.nowMs);
  }

  #changelogWriter({ changelog: topic, changelogConfigs }: StorePlan): ChangelogWriter | undefined {
    if (topic === undefined || changelogConfigs === undefined) return undefined;
    const { partition } = this;
    return (key, value, timestamp, headers = NO_HEADERS) =>
      this.send({ topic, partition, partitionKey: undefined, key: fieldOfKey(key), value, headers, timestamp });
  }

  /**
   * Wraps a store so that its errors are fatal. Otherwise the error handler could mistake a full disk for a bad record,
   * and skip it. An entry that `checkSize` rejects is the record's fault, and leaves the store unchanged.
   */
  guard(bytes: ByteStore, checkSize?: (size: number) => void): ByteStore {
    return {
      get: (key) => {
        try {
          return bytes.get(key);
        } catch (error) {
          return this.failFatally(error);
        }
      },
      put: (key, value) => {
        if (value !== null) checkSize?.(key.length + value.length);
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
