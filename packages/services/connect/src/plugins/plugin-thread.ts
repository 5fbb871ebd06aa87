/** The entry point of a thread that runs plugins from `plugin.path`. The worker's own thread never loads their code. */
import { registerHooks } from 'node:module';
import { type LogFields, type Logger, systemClock, systemRandom } from '@skarab/base';
import * as contract from '@skarab/connector';
import { serveCalls, type ThreadCalls } from '@skarab/threads/calls';
import { describePlugin, PluginCatalogue } from '../core/plugin-catalogue.ts';
import type { WorkerLink } from '../job/job-contract.ts';
import { LocalHost } from '../job/local-host.ts';
import type { WorkerContext } from '../job/worker-context.ts';
import { builtInPlugins } from './built-in-plugins.ts';
import { pluginErrors, type ThreadSide, type WorkerSide } from './thread-contract.ts';

/**
 * Makes plugins import the worker's copy of `@skarab/connector`, so that both use the same classes, such as `Decimal`.
 */
function shareContract(): void {
  Reflect.set(globalThis, Symbol.for('@skarab/connector'), contract);
  const source = `export const { ${Object.keys(contract).join(', ')} } = globalThis[Symbol.for('@skarab/connector')];`;
  const url = `data:text/javascript,${encodeURIComponent(source)}`;
  registerHooks({
    resolve: (specifier, context, next) =>
      specifier === '@skarab/connector' && context.conditions.includes('import')
        ? { url, shortCircuit: true }
        : next(specifier, context),
  });
}

async function importPlugins(module: string): Promise<readonly contract.Plugin[]> {
  const loaded = await import(module);
  const plugins: unknown = loaded.plugins ?? loaded.default?.plugins;
  if (!Array.isArray(plugins)) throw new TypeError(`${module} does not export an array named plugins`);
  return plugins;
}

function loggerWith(context: LogFields): Logger {
  const at = (level: Exclude<keyof Logger, 'child'>) => (fields: LogFields, message: string) =>
    worker.send('log', level, context, fields, message);
  const child = (fields: LogFields): Logger => loggerWith({ ...context, ...fields });
  return { debug: at('debug'), info: at('info'), warn: at('warn'), error: at('error'), child };
}

/**
 * Creates this thread's context. It uses the system clock and randomness, because custom ones cannot be shared across
 * threads.
 */
function createWorkerContext(plugins: PluginCatalogue, clock = systemClock, random = systemRandom): WorkerContext {
  return { plugins, clock, random, logger: loggerWith({}), kafka: undefined, clients: {} };
}

const link: WorkerLink = {
  onStarted: () => worker.send('onStarted'),
  onStalled: (stalls) => worker.send('onStalled', stalls),
  onTopic: (topic) => worker.send('onTopic', topic),
  copyOffsets: (records) => worker.send('copyOffsets', records),
  publishTasks: (tasks) => worker.call('publishTasks', tasks),
  readOffsets: () => worker.call('readOffsets'),
  writeOffsets: (records) => worker.call('writeOffsets', records),
  fenceZombieTasks: () => worker.call('fenceZombieTasks'),
  confirmOwnership: () => worker.call('confirmOwnership'),
};

let host: LocalHost;

const served: ThreadSide = {
  describe: async (module, version) =>
    (await importPlugins(module)).map((plugin) => describePlugin(plugin, version, module)),
  async load(spec, descriptions, modules) {
    const code = new Map<string | undefined, readonly (contract.Plugin | undefined)[]>();
    code.set(
      undefined,
      builtInPlugins().map(({ plugin }) => plugin),
    );
    for (const module of modules) code.set(module, await importPlugins(module));
    const entries = descriptions.map((described) => {
      return {
        ...described,
        plugin: code.get(described.module)?.find((one) => one?.className === described.className),
      };
    });
    host = new LocalHost(spec, createWorkerContext(new PluginCatalogue(entries)), link);
  },
  run: () => host.run(),
  setPaused: (isPaused) => host.setPaused(isPaused),
  stop: () => host.stop(),
  metrics: () => host.metrics(),
  validate: (stored) => host.validate(stored),
  checkOffsets: (changes) => host.checkOffsets(changes),
};

shareContract();
const worker: ThreadCalls<WorkerSide> = serveCalls(served, pluginErrors);
