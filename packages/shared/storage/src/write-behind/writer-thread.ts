/**
 * The entry point of a directory's writer thread: applies each list of changes with blocking calls, and reports the
 * outcome.
 */
import { workerData } from 'node:worker_threads';
import { serveCalls } from '@skarab/threads/calls';
import { DiskStorage } from '../disk/disk-storage.ts';
import { ChangeApplier } from './change.ts';
import type { WriterThread } from './writer-contract.ts';

const MAX_OPEN_FILES = 1024;

const shared = new Uint8Array(workerData as SharedArrayBuffer);
const applier = new ChangeApplier(new DiskStorage({ maxOpenFiles: MAX_OPEN_FILES }));

serveCalls({
  apply(changes) {
    for (const change of changes) {
      if (change.kind !== 'sharedWrite') applier.apply(change);
      else applier.apply({ ...change, kind: 'write', bytes: shared.subarray(change.start, change.end) });
    }
  },
} satisfies WriterThread);
