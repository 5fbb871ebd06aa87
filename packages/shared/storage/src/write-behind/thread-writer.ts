/** Applies the changes of one directory in a dedicated thread, so that a slow disk blocks only that thread. */
import { startThread } from '@skarab/base';
import { CallableThread } from '@skarab/threads/calls';
import { type Change, type ChangeWriter, MAX_LIST_BYTES } from './change.ts';
import type { WriterThread } from './writer-contract.ts';

export class ThreadWriter implements ChangeWriter {
  readonly #shared = new Uint8Array(new SharedArrayBuffer(MAX_LIST_BYTES));
  readonly #thread = new CallableThread<WriterThread>(
    startThread('writer-thread', import.meta.url, { name: 'disk-writer', workerData: this.#shared.buffer }),
    { unrefsWhenIdle: true },
  );

  apply(changes: readonly Change[]): Promise<void> {
    let end = 0;
    const shared = changes.map((change) => {
      if (change.kind !== 'write') return change;
      const start = end;
      this.#shared.set(change.bytes, start);
      end += change.bytes.length;
      return { kind: 'sharedWrite', path: change.path, position: change.position, start, end } as const;
    });
    return this.#thread.call('apply', shared);
  }

  /**
   * Ends the writer thread. Its files need not be closed first, because Node closes the descriptors of a thread when
   * the thread ends.
   */
  close(): Promise<void> {
    return this.#thread.terminate(new Error('the node is stopping, and nothing is wrong with the disk'));
  }
}
