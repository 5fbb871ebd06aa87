/**
 * Prints the stack of a node's main thread when one turn of its event loop takes more than a second. Loaded with
 * `node --import`.
 *
 * A second thread watches a counter of turns and interrupts the main thread through the debugger. It measures the CPU
 * time of the main thread, so that neither a busy machine nor the garbage collector's threads cause false alarms.
 */
import { readFileSync, writeSync } from 'node:fs';
import { type Debugger, Session } from 'node:inspector';
import { isMainThread, Worker, workerData } from 'node:worker_threads';

const MAX_TURN_MS = 1000;
const TURN_MS = 50;
const MAX_FRAMES = 14;
const STANDARD_ERROR = 2;

function countTurns(): void {
  const turns = new Int32Array(new SharedArrayBuffer(4));
  setInterval(() => Atomics.add(turns, 0, 1), TURN_MS).unref();
  new Worker(new URL(import.meta.url), { workerData: { watchedTurns: turns }, execArgv: [], env: {} }).unref();
}

function watch(turns: Int32Array): void {
  let last = -1;
  let sinceMs = cpuMs();
  let session: Session | undefined;
  setInterval(() => {
    const turn = Atomics.load(turns, 0);
    const nowMs = cpuMs();
    if (turn === last && nowMs - sinceMs < MAX_TURN_MS) return;
    if (turn === last) {
      // Attaches the debugger only when it is needed.
      session ??= debuggerOfMainThread();
      session.post('Debugger.pause');
    }
    last = turn;
    sinceMs = nowMs;
  }, TURN_MS);
}

function debuggerOfMainThread(): Session {
  const session = new Session();
  session.connectToMainThread();
  session.post('Debugger.enable');
  session.on('Debugger.paused', ({ params }: { params: Debugger.PausedEventDataType }) => {
    const names = params.callFrames.slice(0, MAX_FRAMES).map(({ functionName }) => functionName || '?');
    writeSync(STANDARD_ERROR, `LOOP BLOCKED at ${names.join(' < ')}\n`);
    session.post('Debugger.resume');
  });
  return session;
}

/** Returns the CPU time that the main thread has used. */
function cpuMs(): number {
  const nanoseconds = readFileSync(`/proc/self/task/${process.pid}/schedstat`, 'latin1').split(' ')[0];
  return Number(nanoseconds) / 1e6;
}

// Watches only the server's main thread, not its workers and not the storage tool.
if (isMainThread && process.argv.includes('kafka-server-start')) countTurns();
const watched = (workerData as { watchedTurns?: Int32Array } | null)?.watchedTurns;
if (watched !== undefined) watch(watched);
