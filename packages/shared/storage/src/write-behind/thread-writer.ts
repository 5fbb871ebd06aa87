/** Applies the changes of one directory in a thread of its own, which may wait for its disk as long as that takes. */
import type { Worker } from 'node:worker_threads';
import { StorageError, startThread } from '@skarab/base';
import { type Change, type ChangeWriter, MAX_LIST_BYTES } from './change.ts';
import type { FromWriterThread, ToWriterThread } from './writer-messages.ts';

export class ThreadWriter implements ChangeWriter {
  readonly #shared = new Uint8Array(new SharedArrayBuffer(MAX_LIST_BYTES));
  readonly #worker: Worker;
  #current: PromiseWithResolvers<void> | undefined;
  #failure: Error | undefined;

  constructor() {
    this.#worker = startThread('writer-thread', import.meta.url, {
      name: 'disk-writer',
      workerData: this.#shared.buffer,
    });
    this.#worker.on('message', (failure: FromWriterThread) => {
      this.#worker.unref();
      if (failure === null) this.#current?.resolve();
      else this.#current?.reject(new StorageError(failure.path, failure.errno, failure.message));
    });
    this.#worker.on('error', (error: Error) => this.#onEnded(error));
    this.#worker.on('exit', (code) => this.#onEnded(new Error(`its thread has exited with code ${code}`)));
    this.#worker.unref();
  }

  apply(changes: readonly Change[]): Promise<void> {
    if (this.#failure !== undefined) return Promise.reject(this.#failure);
    let end = 0;
    const message: ToWriterThread = changes.map((change) => {
      if (change.kind !== 'write') return change;
      const start = end;
      this.#shared.set(change.bytes, start);
      end += change.bytes.length;
      return { kind: 'sharedWrite', path: change.path, position: change.position, start, end };
    });
    this.#current = Promise.withResolvers();
    this.#worker.ref();
    this.#worker.postMessage(message);
    return this.#current.promise;
  }

  /** Node closes the descriptors of a thread when it ends. */
  async close(): Promise<void> {
    this.#failure ??= new Error('the node is stopping, and nothing is wrong with the disk');
    await this.#worker.terminate();
  }

  #onEnded(error: Error): void {
    this.#failure ??= error;
    this.#current?.reject(this.#failure);
  }
}
