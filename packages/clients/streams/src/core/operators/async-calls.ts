/**
 * The processor behind `mapAsync`. Calls start in record order and run concurrently. Their records wait in the
 * `StageBuffer`, which forwards the results in record order.
 */
import { messageOf } from '@skarab/base';
import { StreamsError } from '../streams-error.ts';
import { describeInput } from '../task/failures.ts';
import type { Operator, ProcessorNode } from '../task/processor-node.ts';
import type { PendingCalls } from '../task/stage-buffer.ts';
import { createRecord, type RecordContext, type StreamRecord, TIMER_CONTEXT } from '../task/stream-record.ts';
import type { Header } from '../task/task-ports.ts';

/** The context that a `mapAsync` function receives in addition to the value. */
export interface CallContext<Key> {
  /** The key of the record. */
  readonly key: Key;
  /** The timestamp of the record, in milliseconds since the epoch. */
  readonly timestamp: number;
  /** The headers of the record. */
  readonly headers: readonly Header[];
  /** The number of this attempt: 1 for the first call, and 2 for the first retry. */
  readonly attempt: number;
  /** Aborts when the call has timed out, or when its task is closed. Pass it on to `fetch` and the like. */
  readonly signal: AbortSignal;
}

export interface CallSpec {
  readonly call: (value: unknown, context: CallContext<unknown>) => unknown;
  readonly concurrency: number;
  readonly maxCallsPerRecord: number;
  readonly timeoutMs: number;
  readonly retries: number;
  readonly retryDelayMs: number;
  readonly retryIf: ((error: unknown) => boolean) | undefined;
}

const NEVER = Number.POSITIVE_INFINITY;
/** For each slot, this many calls wait to start, so that the slots stay in use while the member commits. */
const WAITING_PER_SLOT = 4;
/** For each slot, this many results may wait behind a slow call. */
const RESULTS_PER_SLOT = 256;
/** The delay before a retry doubles up to this, unless the first delay is longer. */
const MAX_RETRY_DELAY_MS = 30_000;

/**
 * The context of one attempt. It creates its `AbortController` lazily, because that is expensive and most functions
 * never read `signal`.
 */
class Attempt implements CallContext<unknown> {
  readonly key: unknown;
  readonly timestamp: number;
  readonly headers: readonly Header[];
  readonly attempt: number;
  #controller: AbortController | undefined;

  constructor({ key, timestamp, headers }: StreamRecord, attempt: number) {
    this.key = key;
    this.timestamp = timestamp;
    this.headers = headers;
    this.attempt = attempt;
  }

  get signal(): AbortSignal {
    this.#controller ??= new AbortController();
    return this.#controller.signal;
  }

  static abort(attempt: Attempt, reason: unknown): void {
    attempt.#controller ??= new AbortController();
    attempt.#controller.abort(reason);
  }
}

interface Call {
  readonly record: StreamRecord;
  readonly recordContext: RecordContext;
  /** The running attempt. It is undefined before the first one, between two, and after the last. */
  running: Attempt | undefined;
  attempts: number;
  /** The timeout of the running attempt, or the delay before the next. */
  waitMs: number;
  /** When `waitMs` ends. A wait that begins in a callback has no deadline until the task next learns the time. */
  deadlineMs: number | undefined;
  isExtended: boolean;
  isSettled: boolean;
  hasFailed: boolean;
  outcome: unknown;
}

export function asyncCalls(spec: CallSpec): Operator {
  return (node) => {
    const calls = new CallQueue(spec, node);
    node.task.inbox!.calls.unshift(calls);
    return (record) => calls.add(record);
  };
}

class CallQueue implements PendingCalls {
  deadlineMs = NEVER;
  readonly #spec: CallSpec;
  readonly #node: ProcessorNode;
  readonly #waiting: Call[] = [];
  /** The calls that have a slot. A call keeps it between its attempts, so that a failing service gets fewer calls. */
  readonly #active = new Set<Call>();
  #unforwarded = 0;
  #hasWoken = false;
  /** The latest record or timer that has caused calls, and how many. All timers have the same context. */
  readonly #cause = { recordContext: TIMER_CONTEXT, barriers: 0, count: 0 };

  constructor(spec: CallSpec, node: ProcessorNode) {
    this.#spec = spec;
    this.#node = node;
  }

  get isBusy(): boolean {
    return this.#waiting.length >= WAITING_PER_SLOT * this.#spec.concurrency;
  }

  get isFull(): boolean {
    return this.#unforwarded >= RESULTS_PER_SLOT * this.#spec.concurrency;
  }

  add(record: StreamRecord): void {
    const call: Call = {
      record,
      recordContext: this.#node.task.inbox!.recordContext,
      running: undefined,
      attempts: 0,
      waitMs: 0,
      deadlineMs: undefined,
      isExtended: false,
      isSettled: false,
      hasFailed: false,
      outcome: undefined,
    };
    this.#unforwarded++;
    this.#currentCause().count++;
    this.#node.task.inbox!.add(() => this.#forward(call), 0, call);
    this.#waiting.push(call);
    this.#startCalls();
  }

  checkLimit(): void {
    const { maxCallsPerRecord } = this.#spec;
    if (this.#currentCause().count < maxCallsPerRecord) return;
    throw new RangeError(
      `it has more than ${maxCallsPerRecord} results for ${this.#node.name}, which must all wait in memory for one commit; add repartition before that step, or raise its maxCallsPerRecord`,
    );
  }

  checkDeadlines(): void {
    const { nowMs } = this.#node.task;
    this.#hasWoken = false;
    if (this.deadlineMs > nowMs) return;
    this.deadlineMs = NEVER;
    for (const call of this.#active) {
      call.deadlineMs ??= nowMs + call.waitMs;
      if (call.deadlineMs <= nowMs) this.#onDeadline(call, nowMs - call.deadlineMs);
      if (!call.isSettled) this.deadlineMs = Math.min(this.deadlineMs, call.deadlineMs);
    }
    this.#startCalls();
  }

  abort(): void {
    const reason = new StreamsError('CLOSED', 'the task was closed; the record will be processed again');
    this.#waiting.length = 0;
    for (const call of this.#active) {
      const { running } = call;
      call.running = undefined;
      if (running !== undefined) Attempt.abort(running, reason);
    }
    this.#active.clear();
  }

  #currentCause(): { count: number } {
    const { recordContext, barriersAdded } = this.#node.task.inbox!;
    const cause = this.#cause;
    if (cause.recordContext !== recordContext || cause.barriers !== barriersAdded) {
      cause.recordContext = recordContext;
      cause.barriers = barriersAdded;
      cause.count = 0;
    }
    return cause;
  }

  #forward({ record, hasFailed, outcome }: Call): void {
    const node = this.#node;
    this.#unforwarded--;
    if (hasFailed) node.task.fail(node.name, 'process', outcome, record);
    else node.forward(createRecord(record.key, outcome ?? null, record.timestamp, record.headers));
  }

  #startCalls(): void {
    while (this.#active.size < this.#spec.concurrency && this.#waiting.length > 0) {
      const call = this.#waiting.shift()!;
      this.#active.add(call);
      this.#start(call);
    }
  }

  #start(call: Call): void {
    const attempt = new Attempt(call.record, ++call.attempts);
    call.running = attempt;
    call.isExtended = false;
    this.#wait(call, this.#spec.timeoutMs);

    try {
      const result = this.#spec.call(call.record.value, attempt) as PromiseLike<unknown> | undefined;
      if (typeof result?.then !== 'function') this.#endAttempt(call, false, result);
      else
        result.then(
          (value) => this.#onFinished(call, attempt, false, value),
          (error) => this.#onFinished(call, attempt, true, error),
        );
    } catch (error) {
      this.#endAttempt(call, true, error);
    }
  }

  #wait(call: Call, waitMs: number): void {
    const { isWorking, nowMs } = this.#node.task;
    call.waitMs = waitMs;
    call.deadlineMs = isWorking ? nowMs + waitMs : undefined;
    this.deadlineMs = Math.min(this.deadlineMs, call.deadlineMs ?? 0);
  }

  #onDeadline(call: Call, overdueMs: number): void {
    const { running } = call;
    const { timeoutMs } = this.#spec;
    if (running === undefined) {
      this.#start(call);
      return;
    }

    // If the deadline is noticed late, the process was paused or busy, and the response may be waiting in a socket.
    if (overdueMs > 0 && !call.isExtended && !this.#node.task.settings.isSequential) {
      call.isExtended = true;
      this.#wait(call, Math.min(overdueMs, timeoutMs));
      return;
    }

    const message = `the call has not finished within ${timeoutMs} ms; raise its timeout if that is too short`;
    const error = new StreamsError('CALL_TIMEOUT', message);
    this.#endAttempt(call, true, error);
    Attempt.abort(running, error);
  }

  #onFinished(call: Call, attempt: Attempt, hasFailed: boolean, outcome: unknown): void {
    if (call.running !== attempt) return;
    this.#endAttempt(call, hasFailed, outcome);
    this.#startCalls();
    if (!this.#hasWoken) this.#node.task.wake();
    this.#hasWoken = true;
  }

  #endAttempt(call: Call, hasFailed: boolean, outcome: unknown): void {
    const { retries, retryDelayMs } = this.#spec;
    call.running = undefined;
    call.hasFailed = hasFailed;
    call.outcome = outcome;
    if (!hasFailed || call.attempts > retries || !this.#mayRetry(call)) {
      call.isSettled = true;
      this.#active.delete(call);
      return;
    }

    this.#reportRetry(call);
    if (this.#node.task.settings.isSequential) this.#start(call);
    else
      this.#wait(
        call,
        Math.min(retryDelayMs * 2 ** Math.min(call.attempts - 1, 30), Math.max(retryDelayMs, MAX_RETRY_DELAY_MS)),
      );
  }

  #reportRetry({ record: { timestamp }, recordContext: { topic, offset }, attempts, outcome }: Call): void {
    const { name: processorNodeId, task } = this.#node;
    const place = { topic, partition: task.partition, offset };
    const message = `attempt ${attempts} of ${processorNodeId} for ${describeInput(place)} failed, and is retried: ${messageOf(outcome)}`;
    task.ports.report({ type: 'call-retried', reason: undefined, processorNodeId, ...place, timestamp, message });
  }

  #mayRetry(call: Call): boolean {
    try {
      return this.#spec.retryIf?.(call.outcome) ?? true;
    } catch (error) {
      call.outcome = error;
      return false;
    }
  }
}
