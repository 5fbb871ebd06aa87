/**
 * Distributes a connector's partitions or groups among its tasks, and yields new task configurations whenever they
 * change.
 */
import { sleep } from '@skarab/base';
import type { ConnectorContext, Properties } from '@skarab/connector';
import { RETRY_MS, warn } from './clients.ts';
import type { CommonTable } from './core/settings.ts';

export interface TaskDistribution {
  /** The task property that lists the assigned names, such as `task.assigned.partitions`. */
  readonly property: string;
  readonly maxTasks: number;
  /** How often `find` is called, or Infinity to call it only once. */
  readonly intervalMs: number;
  /**
   * Returns the current partition or group names. If it fails or reports an incomplete result, it is retried after
   * `RETRY_MS`.
   */
  find(): Promise<{ readonly names: readonly string[]; readonly isComplete: boolean }>;
}

export async function* generateTaskConfigs(
  context: ConnectorContext<CommonTable>,
  work: TaskDistribution,
): AsyncGenerator<Properties[]> {
  const { clock, signal, properties } = context;
  let published: string | undefined;

  while (!signal.aborted) {
    let problem: string | undefined;
    const found = await work.find().catch((error: Error) => {
      problem = `New topics, partitions and groups are not found: ${error.message}`;
      warn(context, 'cannot refresh the partitions or groups of the tasks', error);
    });
    if (!signal.aborted) context.reportStall('refresh', problem);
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

/** Returns the partition or group names in a task's configuration. */
export function readAssignedNames(properties: Properties, property: string): string[] {
  return (properties[property] ?? '').split(',').filter((name) => name !== '');
}
