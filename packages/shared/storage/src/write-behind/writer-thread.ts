/** The entry point of a directory's writer thread: applies each list of changes with blocking calls, and reports the outcome. */
import { parentPort, workerData } from 'node:worker_threads';
import { StorageError } from '@skarab/base';
import { DiskStorage } from '../disk/disk-storage.ts';
import { ChangeApplier } from './change.ts';
import type { FromWriterThread, ToWriterThread } from './writer-messages.ts';

const MAX_OPEN_FILES = 1024;

const shared = new Uint8Array(workerData as SharedArrayBuffer);
const applier = new ChangeApplier(new DiskStorage({ maxOpenFiles: MAX_OPEN_FILES }));

function apply(changes: ToWriterThread): FromWriterThread {
  try {
    for (const change of changes) {
      if (change.kind !== 'sharedWrite') applier.apply(change);
      else applier.apply({ ...change, kind: 'write', bytes: shared.subarray(change.start, change.end) });
    }
    return null;
  } catch (error) {
    if (!(error instanceof StorageError)) throw error;
    return { path: error.path, errno: error.errno, message: error.message };
  }
}

parentPort!.on('message', (changes: ToWriterThread) => parentPort!.postMessage(apply(changes)));
