/**
 * The worker threads that validate, decompress and recompress batches before they are appended.
 *
 * The threads are only an optimization: the main thread validates any batch that they decline. The main thread also
 * validates the first few kilobytes of each event-loop turn itself, which is faster than waking a thread. Another
 * thread is started only when the running threads have been busy for a while.
 */
import type { Clock, StateError } from '@skarab/base';
import { type AppendOptions, type InspectedBatch, RecordBatch, type ValidationFailure } from '@skarab/records';
import { keptBytes, Thread, type ThreadLoad } from '@skarab/threads';
import type { InspectionRequest, InspectionResponse } from './messages.ts';

/** In each event loop iteration, the main thread validates batches itself until their total size reaches this limit. */
const KEPT_BYTES = 4 * 1024;
/** A thread with this many pending bytes counts as busy, because it needs most of a millisecond to validate them. */
const BUSY_BYTES = 256 * 1024;
/**
 * The limit on a thread's pending bytes. The main thread validates a batch that is larger, or that arrives while all
 * threads are at the limit.
 */
const MAX_PENDING_BYTES = 2 * 1024 * 1024;
/**
 * The time over which thread utilization is averaged before another thread is started. Averaging is needed because a
 * single large request can keep several threads busy for a moment.
 */
const OBSERVED_MS = 250;
const MAX_UTILIZATION = 0.7;
/**
 * A fixed cost that is added to the size of each batch, so that the byte limits also bound the number of tiny batches.
 */
const OVERHEAD_BYTES = 1024;

type Outcome = InspectedBatch | ValidationFailure | null;

interface InspectorThread {
  readonly thread: Thread<InspectionRequest, InspectionResponse>;
  readonly pending: { readonly bytes: Uint8Array; readonly resolve: (outcome: Outcome) => void }[];
  pendingBytes: number;
}

export class InspectorThreads {
  readonly #maxThreads: () => number;
  readonly #clock: Clock;
  readonly #onFailed: (error: StateError) => void;
  readonly #threads: InspectorThread[] = [];
  /** The bytes that the main thread has validated itself in this event-loop turn. */
  #keptBytes = 0;
  #observed = { atMs: 0, busySeconds: 0 };
  #isStopped = false;

  /** `onFailed` is called if a thread ends. */
  constructor(maxThreads: () => number, clock: Clock, onFailed: (error: StateError) => void) {
    this.#maxThreads = maxThreads;
    this.#clock = clock;
    this.#onFailed = onFailed;
  }

  get running(): ThreadLoad[] {
    return this.#threads.map(({ thread }) => thread);
  }

  /**
   * Validates the only batch in `bytes`, which must not change until the promise has resolved. Returns undefined, or
   * resolves with null, if the caller must validate the batch itself.
   */
  inspect(bytes: Uint8Array, rules: AppendOptions): Promise<Outcome> | undefined {
    if (this.#isStopped || bytes.length > MAX_PENDING_BYTES || this.#keeps(bytes.length)) return undefined;
    const target = this.#choose();
    if (target === undefined) return undefined;
    target.pendingBytes += bytes.length + OVERHEAD_BYTES;
    target.thread.mailbox.post(rules, [bytes]);
    return new Promise((resolve) => target.pending.push({ bytes, resolve }));
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    const threads = this.#threads.splice(0);
    await Promise.all(threads.map(({ thread }) => thread.stop()));
    for (const { pending } of threads) for (const { resolve } of pending.splice(0)) resolve(null);
  }

  #keeps(length: number): boolean {
    if (this.#keptBytes + length > KEPT_BYTES) return false;
    if (this.#keptBytes === 0) {
      this.#clock.soon(() => {
        this.#keptBytes = 0;
      });
    }
    this.#keptBytes += length;
    return true;
  }

  /**
   * Chooses the thread for the next batch. Prefers the earliest threads in the list, so that a light load uses only one
   * thread.
   */
  #choose(): InspectorThread | undefined {
    const maxThreads = this.#maxThreads();
    let best: InspectorThread | undefined;
    for (const each of this.#threads.slice(0, maxThreads)) {
      if (each.pendingBytes < BUSY_BYTES) return each;
      if (each.pendingBytes < (best?.pendingBytes ?? MAX_PENDING_BYTES)) best = each;
    }
    return this.#threads.length < maxThreads && this.#isOverworked() ? this.#start() : best;
  }

  /**
   * Returns whether to start another thread. Once a thread is running, this returns true at most once every
   * `OBSERVED_MS`.
   */
  #isOverworked(): boolean {
    const count = this.#threads.length;
    const before = this.#observed;
    const atMs = this.#clock.monotonicMs();
    if (count > 0 && atMs - before.atMs < OBSERVED_MS) return false;
    const busySeconds = this.running.reduce((sum, thread) => sum + thread.busySeconds, 0);
    this.#observed = { atMs, busySeconds };
    return 1000 * (busySeconds - before.busySeconds) >= MAX_UTILIZATION * count * (atMs - before.atMs);
  }

  #start(): InspectorThread {
    const thread = new Thread<InspectionRequest, InspectionResponse>('inspector-thread', import.meta.url, {
      name: `inspector-${this.#threads.length}`,
      onMessage: (response, rebuilt) => {
        const { bytes, resolve } = started.pending.shift()!;
        started.pendingBytes -= bytes.length + OVERHEAD_BYTES;
        if (response?.ok !== true) resolve(response);
        else resolve({ ...response, batch: new RecordBatch(response.isRebuilt ? keptBytes(rebuilt) : bytes) });
      },
      onEnded: () => {
        this.#threads.splice(this.#threads.indexOf(started), 1);
        for (const { resolve } of started.pending) resolve(null);
      },
      onFailed: this.#onFailed,
    });
    const started: InspectorThread = { thread, pending: [], pendingBytes: 0 };
    this.#threads.push(started);
    return started;
  }
}
