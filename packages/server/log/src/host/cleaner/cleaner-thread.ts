/**
 * The entry point of a cleaning thread. Runs one task at a time on the files in the log directory.
 *
 * Shares no state with the main thread, which alone changes the log when it receives a commit request.
 */
import { parentPort } from 'node:worker_threads';
import { assert, systemClock } from '@skarab/base';
import { DiskStorage } from '@skarab/storage';
import type { CleanedSegment, CleaningTask } from '../../core/cleaner/cleaning-task.ts';
import { runCleaning } from './run-cleaning.ts';
import { describeFailure, type FromCleanerThread, type ToCleanerThread } from './worker-messages.ts';

/** Maximum delay until a cancellation is noticed. */
const SLICE_MS = 20;

const port = parentPort;
assert(port !== null, 'not in a worker thread');
const send = (message: FromCleanerThread): void => port.postMessage(message);

let current: AbortController | null = null;
let onCommitted: (isCommitted: boolean) => void = () => {};

port.on('message', (message: ToCleanerThread) => {
  switch (message.type) {
    case 'clean':
      void clean(message.task);
      return;
    case 'committed':
      onCommitted(message.isCommitted);
      return;
    case 'cancel':
      current?.abort();
      return;
  }
});
send({ type: 'ready' });

async function clean(task: CleaningTask): Promise<void> {
  const controller = new AbortController();
  current = controller;
  const storage = new DiskStorage();
  try {
    const commit = (cleaned: CleanedSegment): Promise<boolean> =>
      new Promise((resolve) => {
        onCommitted = resolve;
        send({ type: 'commit', cleaned });
      });
    const environment = { storage, clock: systemClock, sliceMs: SLICE_MS, readsSynchronously: true };
    const outcome = await runCleaning(task, environment, commit, controller.signal);
    current = null;
    send({ type: 'done', outcome });
  } catch (error) {
    current = null;
    send({ type: 'failed', failure: describeFailure(error) });
  } finally {
    storage.close();
  }
}
