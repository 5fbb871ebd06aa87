/**
 * Loaded into all threads of the production soak's nodes. It appends the usage of its process to the file SOAK_SAMPLES
 * at each SIGUSR2. With SOAK_LEAK, each thread first leaks objects, a buffer and files.
 */
import { appendFileSync, openSync } from 'node:fs';
import { BroadcastChannel, isMainThread, threadId } from 'node:worker_threads';
import { measureUsage, type Usage } from './usage.ts';

const leaked: unknown[] = [];
const channel = new BroadcastChannel('soak').unref();

function measureThread(): Usage {
  if (process.env['SOAK_LEAK'] === 'true') {
    leaked.push(new Array(200_000).fill(0.5), Buffer.alloc(2 ** 22, 1));
    for (let i = 0; i < 10; i++) openSync(import.meta.filename, 'r');
  }
  return measureUsage();
}

function sampleAtSignals(): void {
  /** The latest response of each running thread, which belongs to the previous sample. */
  const threads = new Map<number, Usage | undefined>();
  process.on('worker', (worker) => {
    const id = worker.threadId;
    threads.set(id, undefined);
    worker.on('exit', () => threads.delete(id));
  });
  channel.onmessage = (event) => {
    const [id, usage] = (event as MessageEvent).data as [number, Usage];
    if (threads.has(id)) threads.set(id, usage);
  };

  process.on('SIGUSR2', () => {
    const total = { ...measureThread() };
    for (const usage of threads.values())
      for (const resource of ['heap MiB', 'buffer MiB', 'handles'] as const) total[resource] += usage?.[resource] ?? 0;
    appendFileSync(process.env['SOAK_SAMPLES']!, `${JSON.stringify(total)}\n`);
    channel.postMessage('measure');
  });
}

if (isMainThread) sampleAtSignals();
else
  channel.onmessage = (event) => {
    if ((event as MessageEvent).data === 'measure') channel.postMessage([threadId, measureThread()]);
  };
