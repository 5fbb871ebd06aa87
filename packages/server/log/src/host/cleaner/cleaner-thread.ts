/**
 * The entry point of a cleaning thread. Runs one task at a time on the files in the log directory.
 *
 * The thread shares no state with the main thread. Only the main thread changes the log, when it receives a commit
 * request from this thread.
 */
import { systemClock } from '@skarab/base';
import { DiskStorage } from '@skarab/storage';
import { serveCalls, type ThreadCalls } from '@skarab/threads/calls';
import type { CleanerMethods, MainThreadMethods } from './cleaner-contract.ts';
import { runCleaning } from './run-cleaning.ts';

/** Maximum delay until a cancellation is noticed. */
const SLICE_MS = 20;

let current: AbortController | undefined;

const main: ThreadCalls<MainThreadMethods> = serveCalls({
  ping() {},
  cancel: () => current?.abort(),
  async clean(task) {
    current = new AbortController();
    const storage = new DiskStorage();
    try {
      const environment = { storage, clock: systemClock, sliceMs: SLICE_MS, readsSynchronously: true };
      return await runCleaning(task, environment, (cleaned) => main.call('commit', cleaned), current.signal);
    } finally {
      storage.close();
    }
  },
} satisfies CleanerMethods);
