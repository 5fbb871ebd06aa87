/** The processor behind `mapAsync`. Calls start in record order and run concurrently, and their results are forwarded in record order. */
import { StreamsError } from '../streams-error.ts';
import { type Origin, type Row, rowOf } from '../task/row.ts';
import type { Operator, Step } from '../task/step.ts';
import type { Header } from '../task/task-ports.ts';
import type { Calls } from '../task/task-scope.ts';

/** What an asynchronous function gets besides the value. */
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

/** The context of one call. It creates its `AbortController` lazily, because that is expensive and most functions never read `signal`. */
class Call implements CallContext<unknown> {
  readonly key: unknown;
  readonly timestamp: number;
  readonly headers: readonly Header[];
  #controller: AbortController | undefined;

  constructor({ key, timestamp, headers }: Row) {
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

interface Slot {
  readonly row: Row;
  readonly origin: Origin;
  readonly call: Call;
  state: 'queued' | 'running' | 'fulfilled' | 'rejected';
  deadlineMs: number;
  outcome: unknown;
}

export function asyncCalls(spec: CallSpec): Operator {
  return (step) => {
    const calls = new CallQueue(spec, step);
    step.task.calls.unshift(calls);
    return (row) => calls.add(row);
  };
}

class CallQueue implements Calls {
  readonly #spec: CallSpec;
  readonly #step: Step;
  readonly #timeoutMs: number;
  readonly #slots: Slot[] = [];
  /** The number of calls at the front of `#slots` that have been started. */
  #started = 0;
  #running = 0;
  #hasWoken = false;

  constructor(spec: CallSpec, step: Step) {
    this.#spec = spec;
    this.#step = step;
    this.#timeoutMs = Math.min(spec.timeoutMs, step.task.settings.maxCallMs);
  }

  get isEmpty(): boolean {
    return this.#slots.length === 0;
  }

  /** Whether the task must stop taking input: either `concurrency` calls are running, or too many finished calls are queued behind a slow one. */
  get isFull(): boolean {
    const { concurrency } = this.#spec;
    return this.#running >= concurrency || this.#slots.length >= 8 * concurrency;
  }

  get deadlineMs(): number {
    const [first] = this.#slots;
    if (first === undefined) return Number.POSITIVE_INFINITY;
    return first.state === 'running' ? first.deadlineMs : 0;
  }

  add(row: Row): void {
    const { origin } = this.#step.task;
    this.#slots.push({ row, origin, call: new Call(row), state: 'queued', deadlineMs: 0, outcome: undefined });
    this.#startCalls();
  }

  advance(): number {
    const step = this.#step;
    this.#hasWoken = false;
    let finished = 0;
    for (; finished < this.#started; finished++) {
      const slot = this.#slots[finished]!;
      if (slot.state === 'running' && slot.deadlineMs <= step.task.nowMs) this.#timeOut(slot);
      if (slot.state === 'running') break;
      const { row, outcome, state } = slot;
      step.resume(slot.origin, row, () => {
        if (state === 'rejected') throw outcome;
        step.forward(rowOf(row.key, outcome ?? null, row.timestamp, row.headers));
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
      slot.deadlineMs = this.#step.task.nowMs + this.#timeoutMs;
      this.#running++;
      try {
        const result = this.#spec.call(slot.row.value, slot.call) as PromiseLike<unknown> | undefined;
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

  #timeOut(slot: Slot): void {
    const advice =
      this.#timeoutMs < this.#spec.timeoutMs
        ? 'the timeout of transactions allows no more'
        : 'raise its timeout if that is too short';
    const error = new StreamsError('CALL_TIMEOUT', `the call has not finished within ${this.#timeoutMs} ms; ${advice}`);
    this.#settle(slot, 'rejected', error);
    Call.abort(slot.call, error);
  }

  #finish(slot: Slot, state: Slot['state'], outcome: unknown): void {
    if (slot.state !== 'running') return;
    this.#settle(slot, state, outcome);
    if (!this.#hasWoken) this.#step.task.wake();
    this.#hasWoken = true;
  }

  #settle(slot: Slot, state: Slot['state'], outcome: unknown): void {
    slot.state = state;
    slot.outcome = outcome;
    this.#running--;
  }
}
