/**
 * Loaded into the nodes of the production soak. It appends the usage of its process to the file SOAK_SAMPLES at each
 * SIGUSR2. With SOAK_LEAK, it first leaks objects, a buffer and files.
 */
import { appendFileSync, openSync } from 'node:fs';
import { isMainThread } from 'node:worker_threads';
import { measureUsage } from './usage.ts';

const leaked: unknown[] = [];

function leak(): void {
  leaked.push(new Array(100_000).fill(0.5), Buffer.alloc(2 ** 21, 1));
  for (let i = 0; i < 3; i++) openSync(import.meta.filename, 'r');
}

if (isMainThread)
  process.on('SIGUSR2', () => {
    if (process.env['SOAK_LEAK'] === 'true') leak();
    appendFileSync(process.env['SOAK_SAMPLES']!, `${JSON.stringify(measureUsage())}\n`);
  });
