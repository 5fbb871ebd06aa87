/** The threads that evaluate filters for all searches. They start on demand, and end when they are idle, too slow, too large, or their search has stopped. */
import { Buffer } from 'node:buffer';
import type { Worker } from 'node:worker_threads';
import { type Clock, ConcurrencyLimit, startThread, type Timer } from '@skarab/base';
import { Refusal } from '../host/failure.ts';
import type { FilterRequest, FilterResponse } from './cel-thread.ts';
import { MAX_GROUP_SIZE, type RecordGroup } from './record-group.ts';

const MAX_THREADS = 4;
const MAX_HEAP_MB = 128;
/** For one group of records. */
const MAX_GROUP_MS = 5000;
const IDLE_MS = 10_000;
const SIMPLIFY = 'Simplify it, or add a text filter.';

const shuttingDown = (): Refusal => new Refusal(503, 'The console is shutting down.');

interface Thread {
  readonly worker: Worker;
  /** Both threads share it. */
  readonly buffer: Buffer;
  idleTimer?: Timer;
}

export class FilterThreads {
  readonly #clock: Clock;
  readonly #limit = new ConcurrencyLimit(MAX_THREADS);
  readonly #workers = new Set<Worker>();
  readonly #idle: Thread[] = [];
  #isClosed = false;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** The threads that have not ended. */
  get count(): number {
    return this.#workers.size;
  }

  /**
   * Errors: Refusal 400; the reason of the signal.
   *
   * Walk: console-search 6 — passes a group to a free thread, and ends that if it takes too long or the search stops.
   */
  evaluate(expression: string, pack: (buffer: Buffer) => RecordGroup, signal: AbortSignal): Promise<FilterResponse> {
    return this.#limit.run(async () => {
      if (this.#isClosed) throw shuttingDown();
      const idle = this.#idle.pop();
      idle?.idleTimer?.cancel();
      const thread = idle ?? this.#start();
      const { worker, buffer } = thread;
      try {
        if (idle === undefined) await this.#nextMessage(worker, signal);
        worker.postMessage({ expression, group: pack(buffer) } satisfies FilterRequest);
        const response = await this.#nextMessage(worker, signal, MAX_GROUP_MS);
        this.#keep(thread);
        return response as FilterResponse;
      } catch (error) {
        await worker.terminate();
        if ((error as { code?: unknown }).code !== 'ERR_WORKER_OUT_OF_MEMORY') throw error;
        throw new Refusal(400, 'The filter needs too much memory for these records.', SIMPLIFY);
      }
    }, signal);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    for (const { idleTimer } of this.#idle.splice(0)) idleTimer?.cancel();
    await Promise.all([...this.#workers].map((worker) => worker.terminate()));
  }

  #start(): Thread {
    const workerData = new SharedArrayBuffer(MAX_GROUP_SIZE);
    const resourceLimits = { maxOldGenerationSizeMb: MAX_HEAP_MB, maxYoungGenerationSizeMb: 12 };
    const worker = startThread('cel-thread', import.meta.url, { name: 'filter', resourceLimits, workerData });
    this.#workers.add(worker);
    // An error that comes while nothing waits for the thread must not end the process.
    worker.on('error', () => {}).on('exit', () => this.#workers.delete(worker));
    return { worker, buffer: Buffer.from(workerData) };
  }

  async #nextMessage(worker: Worker, signal: AbortSignal, maxMs?: number): Promise<unknown> {
    const { promise, resolve, reject } = Promise.withResolvers<unknown>();
    const onAbort = (): void => reject(signal.reason ?? shuttingDown());
    const onTimeout = (): void => reject(new Refusal(400, 'The filter is too slow for these records.', SIMPLIFY));
    signal.throwIfAborted();
    const timer = maxMs === undefined ? undefined : this.#clock.after(maxMs, onTimeout);
    signal.addEventListener('abort', onAbort);
    worker.on('message', resolve).on('error', reject).on('exit', onAbort);
    try {
      return await promise;
    } finally {
      timer?.cancel();
      signal.removeEventListener('abort', onAbort);
      worker.off('message', resolve).off('error', reject).off('exit', onAbort);
    }
  }

  #keep(thread: Thread): void {
    if (this.#isClosed) return;
    this.#idle.push(thread);
    thread.idleTimer = this.#clock.after(IDLE_MS, () => {
      this.#idle.splice(this.#idle.indexOf(thread), 1);
      void thread.worker.terminate();
    });
  }
}
