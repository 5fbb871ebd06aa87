/**
 * Measures the cost of a broker in a test process: CPU time and resident memory of the import and of the first broker,
 * then the times to start, restart and close.
 *
 * Usage: node packages/programs/testing/bench/main.ts [MODULE]
 *   MODULE directory of the installed package; default: the sources, which take much longer to load because they are a
 *   thousand files
 *
 * The first start includes the compilation of the code.
 */
import { createRequire } from 'node:module';
import { resolve } from 'node:path';
import type * as Testing from '../src/index.ts';

const MIB = 1024 * 1024;
const memoryAtStart = process.memoryUsage.rss();

function print(what: string, value: number, unit: string, digits = 0): void {
  console.log(`${what.padEnd(40)} ${value.toFixed(digits).padStart(5)} ${unit}`);
}

/** Prints the elapsed time of an action. */
async function timed<T>(what: string, action: () => Promise<T>): Promise<T> {
  const start = performance.now();
  const result = await action();
  print(what, performance.now() - start, 'ms');
  return result;
}

/** Prints the CPU time of an action, and the memory that the process has gained since its start. */
async function costed<T>(what: string, action: () => Promise<T>): Promise<T> {
  const before = process.cpuUsage();
  const result = await action();
  const { user, system } = process.cpuUsage(before);
  print(`${what}: CPU time`, (user + system) / 1000, 'ms');
  print(`${what}: resident memory so far`, (process.memoryUsage.rss() - memoryAtStart) / MIB, 'MiB', 1);
  return result;
}

const [directory] = process.argv.slice(2);
const { startBroker } = await costed('import', async (): Promise<typeof Testing> => {
  return directory === undefined ? import('../src/index.ts') : createRequire(import.meta.url)(resolve(directory));
});
const first = await costed('first broker', () =>
  timed('first broker, with a topic', () => startBroker({ topics: ['orders'] })),
);
const second = await timed('second broker', () => startBroker());
await timed('restart of the first', () => first.restart());
await timed('close', () => second.close());
await first.close();
