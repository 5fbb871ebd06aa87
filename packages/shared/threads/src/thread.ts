/** A worker thread that exchanges messages with the main thread through a `Mailbox` on each side. */
import type { Worker } from 'node:worker_threads';
import { AssertionError, realTimers, StateError, stackOf, startThread } from '@skarab/base';
import { SharedRing } from './core/shared-ring.ts';
import { Mailbox, type Receiver, receiveEnvelopes } from './mailbox.ts';

const RING_BYTES = 4 * 1024 * 1024;

interface Rings {
  readonly toThread: SharedArrayBuffer;
  readonly fromThread: SharedArrayBuffer;
}

/** What metrics report about a thread. */
export interface ThreadLoad {
  readonly name: string;
  readonly busySeconds: number;
}

/** Matches "out of file descriptors" errors by their message, because Node's module loader omits their code. */
const NO_DESCRIPTORS = /\bE[MN]FILE\b|too many open files|file table overflow/;

interface ThreadOptions<Received> {
  /** The name in `top -H` and in errors, at most 15 characters. */
  readonly name: string;
  readonly onMessage: Receiver<Received>;
  /** Called once if the thread cannot start, or ends before `stop`. Its sockets are closed then. */
  readonly onEnded: () => void;
  /**
   * Called after `onEnded` if the thread has failed.
   * It is not called if the thread could not start because the process had no file descriptors left. Clients can cause
   * that shortage, and a later thread may start normally.
   */
  readonly onFailed: (error: StateError) => void;
}

export class Thread<Sent, Received> implements ThreadLoad {
  readonly name: string;
  /** Messages wait here until the thread has started. */
  readonly mailbox: Mailbox<Sent>;
  readonly #worker: Worker;
  #isStopping = false;

  /** `entry` and `besideUrl` are passed to `startThread`. The entry point must call `mailboxOfThread`. */
  constructor(entry: string, besideUrl: string, { name, onMessage, onEnded, onFailed }: ThreadOptions<Received>) {
    const rings: Rings = { toThread: SharedRing.memory(RING_BYTES), fromThread: SharedRing.memory(RING_BYTES) };
    this.name = name;
    this.#worker = startThread(entry, besideUrl, { name, workerData: rings });
    this.mailbox = new Mailbox(this.#worker, rings.toThread);

    receiveEnvelopes<Received>(this.#worker, rings.fromThread, (message, bytes) => {
      try {
        onMessage(message, bytes);
      } catch (error) {
        // Throw later, so that the other messages of this batch, which belong to other clients, are still handled.
        throwLater(error);
      }
    });

    let cause: unknown;
    this.#worker.on('error', (error) => {
      cause = error;
    });

    this.#worker.on('exit', (code) => {
      if (this.#isStopping) return;
      const reason = cause === undefined ? `exit code ${code}` : stackOf(cause);
      onEnded();
      if (NO_DESCRIPTORS.test(reason)) return;
      const advice = 'Start the node again, with SKARAB_CORES=1 if this repeats, and please report it';
      onFailed(new StateError(`The thread ${name} has ended, so the node stops. ${advice}: ${reason}`));
    });
  }

  /** The time that the thread's event loop has not spent waiting. */
  get busySeconds(): number {
    return this.#worker.performance.eventLoopUtilization().active / 1000;
  }

  /** Ends the thread, whatever it is doing. */
  async stop(): Promise<void> {
    this.#isStopping = true;
    await this.#worker.terminate();
  }
}

/**
 * For the entry point of a `Thread`: returns the mailbox to the main thread. The main thread's messages go to
 * `onMessage`.
 *
 * An error in `onMessage` or a broken invariant ends the thread. Any other uncaught error is rethrown in the main
 * thread, which handles it like its own uncaught errors.
 */
export function mailboxOfThread<Sent, Received>(onMessage: Receiver<Received>): Mailbox<Sent> {
  const { parentPort, workerData } = process.getBuiltinModule('node:worker_threads');
  const { toThread, fromThread } = workerData as Rings;
  let isBroken = false;
  process.on('uncaughtException', (error) => {
    if (isBroken || error instanceof AssertionError) throw error;
    parentPort!.postMessage(error instanceof Error ? error : new Error(String(error)));
  });
  receiveEnvelopes<Received>(parentPort!, toThread, (message, bytes) => {
    isBroken = true;
    onMessage(message, bytes);
    isBroken = false;
  });
  return new Mailbox(parentPort!, fromThread);
}

function throwLater(error: unknown): void {
  realTimers.queueMicrotask(() => {
    throw error;
  });
}
