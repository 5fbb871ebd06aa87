/**
 * Tracks which connectors and tasks are really running, according to their plugins. It compares that with the status
 * that the workers report.
 */
import { ConnectError, type Herder } from '@skarab/connect';
import type { ConnectorContext, PluginSettings, Properties } from '@skarab/connector';
import type { SimProcess } from '../world/sim-process.ts';
import { hostOf } from './fleet.ts';

interface Run {
  readonly process: SimProcess;
  readonly connector: string;
  /** The task ID; undefined for the connector itself. */
  readonly task: number | undefined;
  /** Identifies the connector configuration. Each configuration that a user sends has a unique label. */
  readonly label: string | undefined;
}

type Context = ConnectorContext<PluginSettings> & { readonly taskId?: number };

export class RunningJobs {
  readonly #runs = new Set<Run>();

  /** Registers a running connector or task. Returns a function that unregisters it. */
  add(process: SimProcess, { name, taskId, properties }: Context): () => void {
    const run = { process, connector: name, task: taskId, label: properties['label'] };
    this.#runs.add(run);
    return () => void this.#runs.delete(run);
  }

  /** Implements a plugin's `tasks` method: all tasks get the connector's configuration. */
  tasks(process: SimProcess, context: Context, count: number): Properties[][] {
    if (!context.signal.aborted) context.signal.addEventListener('abort', this.add(process, context));
    return [Array.from({ length: count }, () => context.properties)];
  }

  /**
   * Checks that each job of the connector is in its requested state: paused, stopped, or running on exactly one worker.
   * The herder must report the same state. Returns what is wrong, if anything.
   */
  mismatch(herder: Herder, name: string): string | undefined {
    const runs = [...this.#runs].filter(({ process, connector }) => process.isAlive && connector === name);
    const found = runs.map(({ task = 'connector', process, label }) => `${task} on ${hostOf(process.id)} as ${label}`);
    if (!herder.connectors().includes(name))
      return runs.length > 0 ? `${name} is deleted, but has ${found}` : undefined;

    try {
      const { config, tasks: configured } = herder.info(name);
      const { connector, tasks } = herder.status(name);
      const { state } = connector;
      const count = { RUNNING: Number(config['tasks.max']), PAUSED: configured.length, STOPPED: 0 }[state as string];
      const shown = [{ id: 'connector', ...connector }, ...tasks];
      const expected = shown.map(({ id, worker_id }) => `${id} on ${worker_id} as ${config['label']}`);

      // A paused task may still count as running here, because pausing a connector does not stop the plugins of its
      // tasks.
      const isRight =
        state === 'RUNNING'
          ? String(found.toSorted()) === String(expected.toSorted())
          : runs.every(({ task = -1, process }) => tasks[task]?.worker_id === hostOf(process.id));
      if (isRight && tasks.length === count && tasks.every((task) => task.state === state)) return undefined;
      return `${name} has [${found}] with ${config['tasks.max']} tasks as ${config['label']}, and the status ${JSON.stringify(shown)}`;
    } catch (error) {
      if (error instanceof ConnectError) return error.message;
      throw error;
    }
  }
}
