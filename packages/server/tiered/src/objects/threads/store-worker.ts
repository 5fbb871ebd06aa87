/**
 * The event loop's handle to one thread of the segment store.
 *
 * The thread starts with the first call. It holds nothing but caches and connections. So if it ends unexpectedly, the
 * failure is logged, its calls fail as if the store were unavailable, and the next call starts a new thread.
 */
import { Buffer } from 'node:buffer';
import type { Worker } from 'node:worker_threads';
import { type ByteSource, type Clock, type Logger, stackOf, startThread, type Timer, withDeadline } from '@skarab/base';
import { ObjectStoreError } from '@skarab/object-store';
import type { ThreadLoad } from '@skarab/threads';
import { CallableThread, transferring } from '@skarab/threads/calls';
import type { CopyOptions } from '../segment-store.ts';
import {
  type EventLoopMethods,
  type OperationId,
  storeErrors,
  type ThreadMethods,
  type ThreadSetup,
} from './store-contract.ts';

export type StoreThread = CallableThread<ThreadMethods>;

interface Running {
  readonly worker: Worker;
  readonly thread: StoreThread;
  readonly opened: Promise<void>;
}

/** What the thread may ask the event loop for during an operation. */
interface Resources {
  readonly log?: ByteSource;
  readonly pace?: CopyOptions['pace'];
}

export interface StoreWorkerOptions {
  /** The name in `top -H` and in errors, at most 15 characters. */
  readonly name: string;
  /** Called for each start of the thread. */
  readonly setup: () => ThreadSetup;
  /** The thread ends after this long without calls. Default: never. */
  readonly idleMs?: number;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** How long a shutdown waits for the thread, which a hanging file system can block forever. */
const CLOSE_TIMEOUT_MS = 5000;

const closed = (): ObjectStoreError => new ObjectStoreError('UNAVAILABLE', 'The store is closed');

export class StoreWorker {
  readonly #options: StoreWorkerOptions;
  readonly #resources = new Map<OperationId, Resources>();
  #running: Running | undefined;
  #lastId = 0;
  #userCount = 0;
  #idleTimer: Timer | undefined;
  #isClosed = false;

  constructor(options: StoreWorkerOptions) {
    this.#options = options;
  }

  /** Empty while the thread is not running. */
  get load(): ThreadLoad[] {
    if (this.#running?.thread.isClosed !== false) return [];
    const { active } = this.#running.worker.performance.eventLoopUtilization();
    return [{ name: this.#options.name, busySeconds: active / 1000 }];
  }

  /** Runs `work` once the thread has opened the store. The works start in the order of the calls. */
  async use<Result>(work: (thread: StoreThread) => Result | Promise<Result>): Promise<Result> {
    if (this.#isClosed) throw closed();
    const { idleMs, clock } = this.#options;
    if (this.#running?.thread.isClosed !== false) this.#running = this.#start();
    const { thread, opened } = this.#running;

    this.#userCount++;
    this.#idleTimer?.cancel();
    try {
      await opened;
      return await work(thread);
    } finally {
      if (--this.#userCount === 0 && idleMs !== undefined && !this.#isClosed)
        this.#idleTimer = clock.after(idleMs, () => void thread.terminate(closed()));
    }
  }

  /** Like `use`, for changes of the caches. A thread that is not running has no caches, and is not started. */
  notify(work: (thread: StoreThread) => void): void {
    if (this.#running?.thread.isClosed === false) this.use(work).catch(() => {});
  }

  /** Like `use`, for work that `signal` aborts. It settles only after the thread has stopped using `resources`. */
  run<Result>(
    signal: AbortSignal,
    work: (thread: StoreThread, id: OperationId) => Promise<Result>,
    resources: Resources = {},
  ): Promise<Result> {
    return this.use(async (thread) => {
      using operation = this.begin(thread, signal, resources);
      return await work(thread, operation.id);
    });
  }

  /** Begins an operation, which ends when it is disposed or `signal` aborts. */
  begin(thread: StoreThread, signal: AbortSignal, resources: Resources = {}): Disposable & { id: OperationId } {
    const id = ++this.#lastId;
    const end = (): void => thread.send('end', id);
    this.#resources.set(id, resources);
    if (!signal.aborted) thread.send('begin', id);
    signal.addEventListener('abort', end);

    const dispose = (): void => {
      signal.removeEventListener('abort', end);
      this.#resources.delete(id);
      end();
    };
    return { id, [Symbol.dispose]: dispose };
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#idleTimer?.cancel();
    if (this.#running === undefined) return;
    const { thread, opened } = this.#running;
    const { name, clock, logger } = this.#options;

    const closing = opened.then(() => thread.call('close')).catch(() => {});
    const ending = closing.then(() => thread.terminate(closed()));
    await withDeadline(clock, CLOSE_TIMEOUT_MS, ending, () => {
      logger.warn({ thread: name }, 'a thread of tiered storage does not respond; stopping without it');
      void thread.terminate(closed());
    });
  }

  #start(): Running {
    const { name, setup, logger } = this.#options;
    const worker = startThread('store-thread', import.meta.url, { name });

    const onEnded = (reason: string): void => {
      if (thread.isClosed) return;
      logger.error({ thread: name, reason }, 'a thread of tiered storage has ended, and is replaced; please report it');
      thread.close(new ObjectStoreError('UNAVAILABLE', `The thread ${name} has ended: ${reason.split('\n', 1)[0]}`));
    };
    // These listeners precede those of `CallableThread`, so that the calls get a retriable error.
    worker.on('error', (error) => onEnded(stackOf(error)));
    worker.on('exit', (code) => onEnded(`exit code ${code}`));

    const thread: StoreThread = new CallableThread(worker, { methods: this.#methods(), errors: storeErrors });
    const opened = thread.call('open', setup());
    opened.catch(() => thread.terminate(closed()));
    return { worker, thread, opened };
  }

  #methods(): EventLoopMethods {
    return {
      log: (level, fields, message) => this.#options.logger[level](fields, message),
      pace: (id, size) => this.#resources.get(id)!.pace!(size),
      readLog: async (id, position, size) => {
        const bytes = Buffer.allocUnsafeSlow(size);
        const count = await this.#resources.get(id)!.log!.readInto(position, bytes);
        return transferring(bytes.subarray(0, count), [bytes.buffer]);
      },
    };
  }
}
