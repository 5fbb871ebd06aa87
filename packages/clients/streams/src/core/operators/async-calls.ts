/**
 * The processor behind `mapAsync`. Calls start in record order and run concurrently, and their results are forwarded in
 * record order.
 */
import { StreamsError } from '../streams-error.ts';
import type { Operator, ProcessorNode } from '../task/processor-node.ts';
import { createRecord, type RecordContext, type StreamRecord } from '../task/stream-record.ts';
import type { PendingCalls } from '../task/task-context.ts';
import type { Header } from '../task/task-ports.ts';

/** The context that a `mapAsync` function receives in addition to the value. */
export interface CallContext<Key> {
  /** The key of the record. */
  readonly key: Key;
  /** The timestamp of the record, in milliseconds since the epoch. */
  readonly timestamp: number;
  /** The headers of the record. */
  readonly headers: readonly Header[];
  /** Aborts when the call has timed out, or when its task is closed. Pass it on to `fetch` and the like. */
  readonly signal: AbortSignal;
}

export interface CallSpec {
  readonly call: (value: unknown, context: CallContext<unknown>) => unknown;
  readonly concurrency: number;
  readonly timeoutMs: number;
}

/**
 * The context of one call. It creates its `AbortController` lazily, because that is expensive and most functions never
 * read `signal`.
 */
class Call implements CallContext<unknown> {
  readonly key: unknown;
  readonly timestamp: number;
  readonly headers: readonly Header[];
  #controller: AbortController | undefined;

  constructor({ key, timestamp, headers }: StreamRecord) {
    this.key = key;
    this.timestamp = timestamp;
    this.headers = headers;
  }

  get signal(): AbortSignal {
    this.#controller ??= new AbortController();
    return this.#controller.signal;
  }

  static abort(call: Call, reason: unknown): void {
    call.#controller ??= new AbortController();
    call.#controller.abort(reason);
  }
}

interface PendingCall {
  readonly record: StreamRecord;
  readonly recordContext: RecordContext;
  readonly call: Call;
  state: 'queued' | 'running' | 'fulfilled' | 'rejected';
  deadlineMs: number;
  outcome: unknown;
}

export function asyncCalls(spec: CallSpec): Operator {
  return (node) => {
    const calls = new CallQueue(spec, node);
    node.task.calls.unshift(calls);
    return (record) => calls.add(record);
  };
}

class CallQueue implements PendingCalls {
  readonly #spec: CallSpec;
  readonly #node: ProcessorNode;
  readonly #timeoutMs: number;
  readonly #slots: PendingCall[] = [];
  /** The number of calls at the front of `#slots` that have been started. */
  #started = 0;
  #running = 0;
  #hasWoken = false;

  constructor(spec: CallSpec, node: ProcessorNode) {
    this.#spec = spec;
    this.#node = node;
    this.#timeoutMs = Math.min(spec.timeoutMs, node.task.settings.maxCallMs);
  }

  get isEmpty(): boolean {
    return this.#slots.length === 0;
  }

  /**
   * Whether the task must stop taking input: either `concurrency` calls are running, or too many finished calls are
   * queued behind a slow one.
   */
  get isFull(): boolean {
    const { concurrency } = this.#spec;
    return this.#running >= concurrency || this.#slots.length >= 8 * concurrency;
  }

  get deadlineMs(): number {
    const [first] = this.#slots;
    if (first === undefined) return Number.POSITIVE_INFINITY;
    return first.state === 'running' ? first.deadlineMs : 0;
  }

  add(record: StreamRecord): void {
    const { recordContext } = this.#node.task;
    this.#slots.push({
      record,
      recordContext,
      call: new Call(record),
      state: 'queued',
      deadlineMs: 0,
      outcome: undefined,
    });
    this.#startCalls();
  }

  advance(): number {
    const node = this.#node;
    this.#hasWoken = false;
    let finished = 0;
    for (; finished < this.#started; finished++) {
      const slot = this.#slots[finished]!;
      if (slot.state === 'running' && slot.deadlineMs <= node.task.nowMs) this.#timeOut(slot);
      if (slot.state === 'running') break;
      const { record, outcome, state } = slot;
      node.resume(slot.recordContext, record, () => {
        if (state === 'rejected') throw outcome;
        node.forward(createRecord(record.key, outcome ?? null, record.timestamp, record.headers));
      });
    }
    this.#slots.splice(0, finished);
    this.#started -= finished;
    this.#startCalls();
    return finished;
  }

  abort(): void {
    const reason = new StreamsError('CLOSED', 'the task was closed; the record will be processed again');
    for (const { state, call } of this.#slots.splice(0)) if (state === 'running') Call.abort(call, reason);
    this.#started = 0;
  }

  #startCalls(): void {
    while (this.#running < this.#spec.concurrency && this.#started < this.#slots.length) {
      const slot = this.#slots[this.#started++]!;
      slot.state = 'running';
      slot.deadlineMs = this.#node.task.nowMs + this.#timeoutMs;
      this.#running++;
      try {
        const result = this.#spec.call(slot.record.value, slot.call) as PromiseLike<unknown> | undefined;
        if (typeof result?.then !== 'function') this.#settle(slot, 'fulfilled', result);
        else
          result.then(
            (value) => this.#finish(slot, 'fulfilled', value),
            (error) => this.#finish(slot, 'rejected', error),
          );
      } catch (error) {
        this.#settle(slot, 'rejected', error);
      }
    }
  }

  #timeOut(slot: PendingCall): void {
    const advice =
      this.#timeoutMs < this.#spec.timeoutMs
        ? 'the timeout of transactions allows no more'
        : 'raise its timeout if that is too short';
    const error = new StreamsError('CALL_TIMEOUT', `the call has not finished within ${this.#timeoutMs} ms; ${advice}`);
    this.#settle(slot, 'rejected', error);
    Call.abort(slot.call, error);
  }

  #finish(slot: PendingCall, state: PendingCall['state'], outcome: unknown): void {
    if (slot.state !== 'running') return;
    this.#settle(slot, state, outcome);
    if (!this.#hasWoken) this.#node.task.wake();
    this.#hasWoken = true;
  }

  #settle(slot: PendingCall, state: PendingCall['state'], outcome: unknown): void {
    slot.state = state;
    slot.outcome = outcome;
    this.#running--;
  }
}
