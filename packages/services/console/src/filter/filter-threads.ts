/**
 * The pool of worker threads that evaluates the CEL filters of all searches. A thread starts on demand. It is
 * terminated in these cases:
 *
 * - It has been idle for a while.
 * - It exceeds its time or memory limit.
 * - Its search is stopped.
 */
import { Buffer } from 'node:buffer';
import { type Clock, ConcurrencyLimit, startThread, type Timer } from '@skarab/base';
import { CallableThread } from '@skarab/threads/calls';
import { ConsoleError } from '../host/console-error.ts';
import type { FilterMethods, FilterResponse } from './cel-thread.ts';
import { MAX_BATCH_SIZE, type RecordBatch } from './record-batch.ts';

const MAX_THREADS = 4;
const MAX_HEAP_MB = 128;
/** The time limit for evaluating one batch of records. */
const MAX_BATCH_MS = 5000;
const IDLE_MS = 10_000;
const SIMPLIFY = 'Simplify it, or add a text filter.';

const shuttingDown = (): ConsoleError => new ConsoleError(503, 'The console is shutting down.');

type FilterWorker = CallableThread<FilterMethods>;

interface Thread {
  readonly worker: FilterWorker;
  /** The memory, shared with the worker, through which record bytes are passed. */
  readonly buffer: Buffer;
  idleTimer?: Timer;
}

export class FilterThreads {
  readonly #clock: Clock;
  readonly #limit = new ConcurrencyLimit(MAX_THREADS);
  readonly #workers = new Set<FilterWorker>();
  readonly #idle: Thread[] = [];
  #isClosed = false;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** The number of worker threads that have not exited. */
  get count(): number {
    return this.#workers.size;
  }

  /**
   * Code path: console-search, step 6 — passes a batch of records to a free thread, and terminates the thread if it
   * takes too long or the search stops.
   *
   * @throws ConsoleError 400 if the filter exceeds a limit.
   * @throws the signal's abort reason.
   */
  evaluate(expression: string, pack: (buffer: Buffer) => RecordBatch, signal: AbortSignal): Promise<FilterResponse> {
    return this.#limit.run(async () => {
      if (this.#isClosed) throw shuttingDown();
      const idle = this.#idle.pop();
      idle?.idleTimer?.cancel();
      const thread = idle ?? this.#start();
      const { worker, buffer } = thread;
      const onAbort = (): void => worker.close(signal.reason);
      const onTimeout = (): void =>
        worker.close(new ConsoleError(400, 'The filter is too slow for these records.', SIMPLIFY));
      signal.addEventListener('abort', onAbort);
      let timer: Timer | undefined;

      try {
        signal.throwIfAborted();
        if (idle === undefined) await worker.call('ping');
        timer = this.#clock.after(MAX_BATCH_MS, onTimeout);
        const response = await worker.call('evaluate', { expression, batch: pack(buffer) });
        signal.throwIfAborted();
        this.#keep(thread);
        return response;
      } catch (error) {
        await worker.terminate();
        if ((error as { code?: unknown }).code !== 'ERR_WORKER_OUT_OF_MEMORY') throw error;
        throw new ConsoleError(400, 'The filter needs too much memory for these records.', SIMPLIFY);
      } finally {
        timer?.cancel();
        signal.removeEventListener('abort', onAbort);
      }
    }, signal);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    for (const { idleTimer } of this.#idle.splice(0)) idleTimer?.cancel();
    await Promise.all([...this.#workers].map((worker) => worker.terminate(shuttingDown())));
  }

  #start(): Thread {
    const workerData = new SharedArrayBuffer(MAX_BATCH_SIZE);
    const resourceLimits = { maxOldGenerationSizeMb: MAX_HEAP_MB, maxYoungGenerationSizeMb: 12 };
    const started = startThread('cel-thread', import.meta.url, { name: 'filter', resourceLimits, workerData });
    const worker: FilterWorker = new CallableThread(started);
    this.#workers.add(worker);
    started.on('exit', () => this.#workers.delete(worker));
    return { worker, buffer: Buffer.from(workerData) };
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
