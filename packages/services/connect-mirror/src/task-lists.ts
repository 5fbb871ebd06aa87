/** Divides the partitions or groups of a connector among its tasks, whenever they change. */
import { sleep } from '@skarab/base';
import type { Properties } from '@skarab/connector';
import { type MirrorContext, RETRY_MS, warn } from './clients.ts';

export interface Work {
  /** The property with the names that a task gets. */
  readonly property: string;
  readonly maxTasks: number;
  /** The time between searches, or Infinity for a single one. */
  readonly intervalMs: number;
  /** Returns the names. If the search is not complete, or fails, it is repeated soon. */
  find(): Promise<{ readonly names: readonly string[]; readonly isComplete: boolean }>;
}

export async function* taskLists(context: MirrorContext, work: Work): AsyncGenerator<Properties[]> {
  const { clock, signal, properties } = context;
  let published: string | undefined;
  while (!signal.aborted) {
    const found = await work
      .find()
      .catch((error: unknown) => warn(context, 'cannot find the work of the tasks', error));
    const names = found?.names.toSorted();
    if (names !== undefined && names.join() !== published) {
      published = names.join();
      const length = Math.min(work.maxTasks, names.length);
      yield Array.from({ length }, (_, task) => ({
        ...properties,
        [work.property]: names.filter((_name, index) => index % length === task).join(),
        'task.index': String(task),
      }));
    }
    const delayMs = found?.isComplete === true ? work.intervalMs : Math.min(work.intervalMs, RETRY_MS);
    if (!Number.isFinite(delayMs)) return;
    await sleep(clock, delayMs, signal);
  }
}

/** Returns the names that `taskLists` has given a task. */
export function namesIn(properties: Properties, property: string): string[] {
  return (properties[property] ?? '').split(',').filter((name) => name !== '');
}
