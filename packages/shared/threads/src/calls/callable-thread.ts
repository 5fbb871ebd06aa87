/**
 * A worker thread whose methods the main thread calls.
 *
 * @example
 * // adder-thread.ts
 * serveCalls({ add: (a, b) => a + b } satisfies Adder);
 * // The main thread.
 * const thread = new CallableThread<Adder>(startThread('adder-thread', import.meta.url));
 * await thread.call('add', 1, 2);
 */
import type { Worker } from 'node:worker_threads';
import type { ErrorCodec } from './error-codec.ts';
import { type CallOptions, type Methods, ThreadCalls } from './thread-calls.ts';

interface CallableThreadOptions extends CallOptions {
  /** If true, the thread keeps the process alive only while a call is pending. */
  readonly unrefsWhenIdle?: boolean;
}

/**
 * The main thread's handle to a worker thread. Once the thread has ended, pending and later calls are rejected. If an
 * uncaught error ended it, they are rejected with that error.
 */
export class CallableThread<Remote extends Methods<Remote>> extends ThreadCalls<Remote> {
  readonly #worker: Worker;
  readonly #unrefsWhenIdle: boolean;

  constructor(worker: Worker, options: CallableThreadOptions = {}) {
    super(worker, options);
    this.#worker = worker;
    this.#unrefsWhenIdle = options.unrefsWhenIdle ?? false;
    worker.on('error', (error: Error) => this.close(error));
    worker.on('exit', (code) => this.close(new Error(`The worker thread has exited with code ${code}`)));
    if (this.#unrefsWhenIdle) worker.unref();
  }

  override async call<Name extends keyof Remote & string>(
    method: Name,
    ...args: Parameters<Remote[Name]>
  ): Promise<Awaited<ReturnType<Remote[Name]>>> {
    if (this.#unrefsWhenIdle) this.#worker.ref();
    try {
      return await super.call(method, ...args);
    } finally {
      if (this.#unrefsWhenIdle && this.pendingCount === 0 && !this.isClosed) this.#worker.unref();
    }
  }

  /** Rejects the pending calls with `reason`, and resolves once the thread has ended. */
  async terminate(reason = new Error('The worker thread has been stopped')): Promise<void> {
    this.close(reason);
    await this.#worker.terminate();
  }
}

/**
 * Serves the main thread's calls. Call it in the entry point of a `CallableThread`. Returns an object through which the
 * worker can call the main thread.
 */
export function serveCalls<Remote extends Methods<Remote>>(methods: object, errors?: ErrorCodec): ThreadCalls<Remote> {
  const { parentPort } = process.getBuiltinModule('node:worker_threads');
  return new ThreadCalls(parentPort!, errors === undefined ? { methods } : { methods, errors });
}
